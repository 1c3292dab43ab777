package dev.varve.release;

import dev.varve.Varve;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The signatures of the exported packages, one per line, each starting with its class.
final class PublicApi {
  private static final List<String> PACKAGES =
      List.of("dev.varve", "dev.varve.engine", "dev.varve.fs", "dev.varve.kv");
  private static final String ABSTRACT = " [abstract]";

  private PublicApi() {}

  /// Returns the signatures of the core classes on the class path.
  static Set<String> signatures() throws Exception {
    Path root = Path.of(Varve.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Set<String> lines = new TreeSet<>();
    for (String name : PACKAGES) {
      try (Stream<Path> files = Files.list(root.resolve(name.replace('.', '/')))) {
        for (Path file : files.filter(f -> f.toString().endsWith(".class")).toList()) {
          String simple = file.getFileName().toString().replace(".class", "");
          Class<?> type = Class.forName(name + "." + simple, false, Varve.class.getClassLoader());
          if (isPublic(type)) {
            describe(type).forEach(line -> lines.add(shorten(type.getName() + " " + line)));
          }
        }
      }
    }
    return lines;
  }

  /// Returns the differences that would break a caller or an implementer of `released`.
  static List<String> breaks(Collection<String> released, Collection<String> current) {
    List<String> breaks = new ArrayList<>();
    for (String line : released) {
      if (!current.contains(line) && !current.contains(line.replace(ABSTRACT, ""))) {
        breaks.add("removed: " + line);
      }
    }
    Set<String> types = released.stream().map(PublicApi::owner).collect(Collectors.toSet());
    for (String line : current) {
      if (line.endsWith(ABSTRACT) && types.contains(owner(line)) && !released.contains(line)) {
        breaks.add("needs a default: " + line);
      }
    }
    return breaks;
  }

  private static List<String> describe(Class<?> type) throws IllegalAccessException {
    List<String> lines = new ArrayList<>(List.of(type.isInterface() ? "interface" : "class"));
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      lines.add("extensible");
    }
    for (Class<?> base = type; base != null; base = base.getSuperclass()) {
      if (base != type && base != Object.class) {
        lines.add("extends " + base.getName());
      }
    }
    for (Type base : type.getGenericInterfaces()) {
      lines.add("implements " + base.getTypeName());
    }
    for (var constructor : type.getConstructors()) {
      lines.add(
          "new"
              + list(constructor.getGenericParameterTypes())
              + thrown(constructor.getExceptionTypes()));
    }
    for (Field field : type.getFields()) {
      // Callers inline primitive constants, so their values are part of the API.
      boolean constant = field.getType().isPrimitive() && Modifier.isStatic(field.getModifiers());
      lines.add(head(field, field.getGenericType()) + (constant ? " = " + field.get(null) : ""));
    }
    for (Method method : type.getMethods()) {
      boolean isAbstract = Modifier.isAbstract(method.getModifiers());
      boolean own = method.getDeclaringClass().getName().startsWith("dev.varve");
      if ((own || isAbstract) && !method.getName().matches("equals|hashCode|toString")) {
        lines.add(
            head(method, method.getGenericReturnType())
                + list(method.getGenericParameterTypes())
                + thrown(method.getExceptionTypes())
                + (isAbstract ? ABSTRACT : ""));
      }
    }
    return lines;
  }

  private static String head(Member member, Type type) {
    return (Modifier.isStatic(member.getModifiers()) ? "static " : "")
        + type.getTypeName()
        + " "
        + member.getName();
  }

  private static String list(Type[] types) {
    return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", ", "(", ")"));
  }

  private static String thrown(Type[] types) {
    return types.length == 0 ? "" : " throws " + list(types);
  }

  private static boolean isPublic(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
  }

  private static String owner(String line) {
    return line.substring(0, line.indexOf(' '));
  }

  private static String shorten(String line) {
    return line.replace("dev.varve.", "").replace("java.lang.", "");
  }
}
