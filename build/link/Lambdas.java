package link;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Assigns the lambdas and method references of one top-level class to [LambdaClass]es.
final class Lambdas {
  /// Keeps a shared method small enough for the JIT compiler to inline.
  private static final int PER_METHOD = 10;

  private final ClassModel host;
  private final Map<ClassDesc, ClassModel> jar;
  private final List<LambdaClass> added = new ArrayList<>();
  private final Map<LambdaClass.Shape, LambdaClass> shared = new HashMap<>();

  Lambdas(ClassModel host, Map<ClassDesc, ClassModel> jar) {
    this.host = host;
    this.jar = jar;
  }

  List<LambdaClass> added() {
    return added;
  }

  /// Writes the replacement of an instruction in `method`, or returns false.
  boolean replace(MethodModel method, InvokeDynamicInstruction call, CodeBuilder out) {
    if (!call.bootstrapMethod().methodName().equals("metafactory")) {
      return false;
    }
    ClassDesc face = call.typeSymbol().returnType();
    MethodTypeDesc erased = (MethodTypeDesc) call.bootstrapArgs().get(0);
    DirectMethodHandleDesc body = (DirectMethodHandleDesc) call.bootstrapArgs().get(1);
    // A class initializes its interface first, whose initializer could need that class.
    boolean mayCycle = hasInitializer(face);
    if (body.kind().name().endsWith("SPECIAL") || (mayCycle && !isInitializer(method))) {
      return false;
    }
    List<ClassDesc> captured = call.typeSymbol().parameterList();
    boolean alone = mayCycle || runsPerElement(face, erased);
    LambdaClass.Shape shape =
        alone
            ? new LambdaClass.Shape(face, captured, false)
            : new LambdaClass.Shape(isGeneral(face) ? CD_Object : face, widen(captured), true);
    LambdaClass.Method implemented = new LambdaClass.Method(call.name().stringValue(), erased);
    LambdaClass target = shared.get(shape);
    if (alone || target == null || target.numbersOf(implemented).size() == PER_METHOD) {
      target = new LambdaClass(host, added.size(), shape);
      added.add(target);
      shared.put(shape, target);
    }
    target.add(
        new LambdaClass.Lambda(
            face, implemented, captured.size(), body, (MethodTypeDesc) call.bootstrapArgs().get(2)),
        out);
    return true;
  }

  /// One class can implement several of these, because no code tells them apart by `instanceof`.
  private static boolean isGeneral(ClassDesc face) {
    return face.packageName().equals("java.util.function")
        || face.equals(ClassDesc.of("java.lang.Runnable"));
  }

  /// Inner loops call such functions, and the JIT compiler tells them apart only by their class.
  private static boolean runsPerElement(ClassDesc face, MethodTypeDesc method) {
    return face.displayName().equals("Comparator")
        || (method.parameterList().stream().anyMatch(ClassDesc::isPrimitive)
            && !method.returnType().equals(CD_Object));
  }

  /// Returns fields that suit more lambdas: untyped references, and an even number of them.
  private static List<ClassDesc> widen(List<ClassDesc> captured) {
    List<ClassDesc> fields = new ArrayList<>(captured);
    fields.replaceAll(type -> type.isPrimitive() ? type : CD_Object);
    while (fields.isEmpty() || fields.size() % 2 != 0) {
      fields.add(CD_Object);
    }
    return fields;
  }

  private boolean hasInitializer(ClassDesc face) {
    ClassModel type = jar.get(face);
    return type != null
        && (type.methods().stream().anyMatch(Lambdas::isInitializer)
            || type.interfaces().stream().anyMatch(parent -> hasInitializer(parent.asSymbol())));
  }

  private static boolean isInitializer(MethodModel method) {
    return method.methodName().equalsString(CLASS_INIT_NAME);
  }
}
