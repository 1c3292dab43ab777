package link;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Replaces the `invokedynamic` instructions of a jar with plain code, which the JVM would
/// otherwise generate at every start. An instruction of an unknown form stays. Linking twice
/// changes nothing. See `docs/internals/startup.md`.
public final class Linker {
  /// Methods keep javac's stack maps. Computing them again would need the class path.
  private static final ClassFile FILES = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

  private final ClassModel type;
  private final Map<ClassDesc, ClassModel> jar;
  private final Lambdas lambdas;
  private final TypeSwitches switches;

  private Linker(ClassModel type, Lambdas lambdas, Map<ClassDesc, ClassModel> jar) {
    this.jar = jar;
    this.type = type;
    this.lambdas = lambdas;
    switches = new TypeSwitches(type);
  }

  /// Rewrites and adds classes among the contents of a jar, which are keyed by file name.
  public static void link(Map<String, byte[]> files) {
    Map<ClassDesc, ClassModel> classes = new HashMap<>();
    Map<String, List<ClassModel>> nests = new TreeMap<>();
    new TreeMap<>(files)
        .forEach(
            (name, bytes) -> {
              if (name.endsWith(".class") && name.contains("/")) {
                ClassModel type = FILES.parse(bytes);
                classes.put(type.thisClass().asSymbol(), type);
                nests.computeIfAbsent(fileOf(hostOf(type)), _ -> new ArrayList<>()).add(type);
              }
            });
    for (List<ClassModel> nest : nests.values()) {
      // The host comes last, because it lists the classes that were added for its members.
      nest.sort(Comparator.comparing(Linker::isHost));
      Lambdas lambdas = new Lambdas(nest.getLast(), classes);
      for (ClassModel type : nest) {
        ClassDesc name = type.thisClass().asSymbol();
        files.put(fileOf(name), FILES.build(name, new Linker(type, lambdas, classes)::writeClass));
      }
      for (LambdaClass added : lambdas.added()) {
        files.put(fileOf(added.name()), ClassFile.of().build(added.name(), added::write));
      }
    }
  }

  private static ClassDesc hostOf(ClassModel type) {
    return type.findAttribute(Attributes.nestHost())
        .map(attribute -> attribute.nestHost())
        .orElse(type.thisClass())
        .asSymbol();
  }

  private static boolean isHost(ClassModel type) {
    return type.findAttribute(Attributes.nestHost()).isEmpty();
  }

  private static String fileOf(ClassDesc type) {
    String descriptor = type.descriptorString();
    return descriptor.substring(1, descriptor.length() - 1) + ".class";
  }

  private void writeClass(ClassBuilder out) {
    List<ClassDesc> members = new ArrayList<>();
    for (ClassElement element : type) {
      switch (element) {
        case NestMembersAttribute nest ->
            nest.nestMembers().forEach(member -> members.add(member.asSymbol()));
        case MethodModel method ->
            out.transformMethod(
                method,
                (copy, part) -> {
                  if (part instanceof CodeModel code) {
                    copy.withCode(body -> writeCode(method, code, body));
                  } else {
                    copy.with(part);
                  }
                });
        default -> out.with(element);
      }
    }
    switches.write(out);
    if (isHost(type)) {
      lambdas.added().forEach(added -> members.add(added.name()));
    }
    if (!members.isEmpty()) {
      out.with(NestMembersAttribute.ofSymbols(members));
    }
  }

  private void writeCode(MethodModel method, CodeModel code, CodeBuilder out) {
    if (RecordMethods.replace(code, out)) {
      return;
    }
    Upcasts upcasts = new Upcasts(method, code, jar);
    for (CodeElement step : code) {
      upcasts.before(step, out);
      if (!(step instanceof InvokeDynamicInstruction call
          && (lambdas.replace(method, call, out) || switches.replace(call, out)))) {
        out.with(step);
      }
    }
    code.findAttribute(Attributes.stackMapTable())
        .ifPresent(frames -> out.with(StackMapTableAttribute.of(frames.entries())));
  }
}
