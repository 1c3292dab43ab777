package link;

import static java.lang.constant.ConstantDescs.CD_Number;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_char;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.stream.Stream;

/// Casts, boxes, unboxes and widens values as `LambdaMetafactory` specifies.
final class Conversions {
  private static final List<ClassDesc> PRIMITIVES =
      Stream.of("Z", "B", "S", "C", "I", "J", "F", "D").map(ClassDesc::ofDescriptor).toList();

  private Conversions() {}

  static ClassDesc wrapperOf(ClassDesc primitive) {
    Class<?> type = Class.forPrimitiveName(primitive.displayName());
    return ClassDesc.of(MethodType.methodType(type).wrap().returnType().getName());
  }

  /// Converts the top of the stack, whose type was `declared` before it was erased to `from`.
  static void convert(ClassDesc from, ClassDesc declared, ClassDesc to, CodeBuilder out) {
    if (from.equals(to)) {
      return;
    }
    if (from.isPrimitive() && to.isPrimitive()) {
      out.conversion(TypeKind.from(from).asLoadable(), TypeKind.from(to).asLoadable());
    } else if (from.isPrimitive()) {
      out.invokestatic(wrapperOf(from), "valueOf", MethodTypeDesc.of(wrapperOf(from), from));
    } else if (to.isPrimitive()) {
      ClassDesc held =
          PRIMITIVES.stream().filter(each -> wrapperOf(each).equals(declared)).findAny().orElse(to);
      boolean exact =
          wrapperOf(held).equals(declared) || held.equals(CD_boolean) || held.equals(CD_char);
      ClassDesc box = exact ? wrapperOf(held) : CD_Number;
      out.checkcast(box).invokevirtual(box, held.displayName() + "Value", MethodTypeDesc.of(held));
      convert(held, held, to, out);
    } else if (!to.equals(CD_Object)) {
      out.checkcast(to);
    }
  }
}
