package dev.varve.checks;

import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the tests in the modules' class files. Unlike JUnit, it also finds those that never run.
///
/// The *marks* of a class or method are its tags, and its annotations' names after `@`.
final class TestFinder {
  private static final Set<String> TESTS =
      Set.of("@Test", "@ParameterizedTest", "@RepeatedTest", "@TestFactory", "@TestTemplate");

  private final Map<String, ClassModel> classes = new HashMap<>();
  private final Set<ClassModel> visited = new HashSet<>();
  private final List<TestMethod> tests = new ArrayList<>();

  private TestFinder() {}

  /// Returns the tests of modules in `checkout`, in the order of the modules and of class names.
  static List<TestMethod> find(Path checkout, List<String> modules) throws IOException {
    TestFinder finder = new TestFinder();
    Map<String, List<ClassModel>> byModule = new LinkedHashMap<>();
    for (String module : modules) {
      byModule.put(module, finder.read(checkout.resolve(module).resolve("target/test-classes")));
    }
    byModule.forEach(finder::addModule);
    return finder.tests;
  }

  private List<ClassModel> read(Path directory) throws IOException {
    List<ClassModel> concrete = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).sorted().toList()) {
        ClassModel type = ClassFile.of().parse(file);
        classes.put(nameOf(type), type);
        if (!type.flags().has(AccessFlag.ABSTRACT)) {
          concrete.add(type);
        }
      }
    }
    return concrete;
  }

  private void addModule(String module, List<ClassModel> types) {
    for (ClassModel type : types) {
      if (isEntry(nameOf(type))) {
        int before = tests.size();
        add(module, nameOf(type), type, Set.of());
        if (tests.size() == before) {
          // The class inherits all its tests from a library.
          tests.add(new TestMethod(module, nameOf(type), "*", Tier.of(marks(type)), null));
        }
      }
    }
    for (ClassModel type : types) {
      if (!visited.contains(type)) {
        add(module, nameOf(type), type, Set.of());
      }
    }
  }

  private void add(String module, String entry, ClassModel type, Set<String> enclosing) {
    List<ClassModel> ancestry = ancestry(type).toList();
    visited.addAll(ancestry);
    Set<String> inherited = new HashSet<>(enclosing);
    ancestry.forEach(each -> inherited.addAll(marks(each)));
    Set<String> signatures = new HashSet<>();
    for (ClassModel declaring : ancestry) {
      for (MethodModel method : declaring.methods()) {
        String name = method.methodName().stringValue();
        Set<String> marks = marks(method);
        if (signatures.add(name + method.methodType()) && !Collections.disjoint(marks, TESTS)) {
          marks.addAll(inherited);
          tests.add(new TestMethod(module, entry, name, Tier.of(marks), obstacle(entry, marks)));
        }
      }
      members(declaring)
          .filter(member -> marks(member).contains("@Nested"))
          .forEach(member -> add(module, entry, member, inherited));
    }
  }

  private static @Nullable String obstacle(String entry, Set<String> marks) {
    if (!isEntry(entry)) {
      return "its class is neither named *Test nor @Nested in such a class";
    }
    return marks.stream()
        .filter(mark -> mark.matches("@Disabled|@EnabledIf(SystemPropert|EnvironmentVariable).*"))
        .map(mark -> "it is marked " + mark + "; use a tier's tag")
        .findFirst()
        .orElse(null);
  }

  private static boolean isEntry(String name) {
    return name.endsWith("Test") && !name.contains("$");
  }

  private Stream<ClassModel> ancestry(ClassModel type) {
    return Stream.concat(
        Stream.of(type),
        Stream.concat(type.superclass().stream(), type.interfaces().stream())
            .flatMap(this::known)
            .flatMap(this::ancestry));
  }

  private Stream<ClassModel> members(ClassModel type) {
    return type.findAttribute(Attributes.innerClasses()).stream()
        .flatMap(attribute -> attribute.classes().stream())
        .filter(inner -> inner.outerClass().filter(type.thisClass()::equals).isPresent())
        .flatMap(inner -> known(inner.innerClass()));
  }

  private Stream<ClassModel> known(ClassEntry name) {
    return Stream.ofNullable(classes.get(name.asInternalName()));
  }

  private static String nameOf(ClassModel type) {
    return type.thisClass().asInternalName();
  }

  private static Set<String> marks(AttributedElement element) {
    Set<String> marks = new HashSet<>();
    for (Annotation annotation :
        element
            .findAttribute(Attributes.runtimeVisibleAnnotations())
            .map(RuntimeVisibleAnnotationsAttribute::annotations)
            .orElse(List.of())) {
      String name = annotation.classSymbol().displayName();
      marks.add("@" + name);
      if (name.equals("Tag") || name.equals("Tags")) {
        addTags(AnnotationValue.ofAnnotation(annotation), marks);
      }
    }
    return marks;
  }

  private static void addTags(AnnotationValue value, Set<String> marks) {
    switch (value) {
      case AnnotationValue.OfAnnotation tag ->
          addTags(tag.annotation().elements().getFirst().value(), marks);
      case AnnotationValue.OfArray tags -> tags.values().forEach(each -> addTags(each, marks));
      case AnnotationValue.OfString text -> marks.add(text.stringValue());
      default -> throw new IllegalArgumentException("expected a tag, found " + value);
    }
  }
}
