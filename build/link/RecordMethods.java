package link;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/// Writes out the implicit `equals` and `hashCode` of records, with the JDK's results.
final class RecordMethods {
  private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");

  private RecordMethods() {}

  /// Writes the replacement of a whole method, or returns false.
  static boolean replace(CodeModel code, CodeBuilder out) {
    for (CodeElement step : code) {
      if (step instanceof InvokeDynamicInstruction call
          && call.bootstrapMethod().owner().displayName().equals("ObjectMethods")
          && !call.name().equalsString("toString")) {
        ClassDesc owner = call.typeSymbol().parameterType(0);
        List<DirectMethodHandleDesc> fields =
            call.bootstrapArgs().stream().skip(2).map(DirectMethodHandleDesc.class::cast).toList();
        if (call.name().equalsString("equals")) {
          compare(owner, fields, out);
        } else {
          hash(owner, fields, out);
        }
        return true;
      }
    }
    return false;
  }

  private static void compare(
      ClassDesc owner, List<DirectMethodHandleDesc> fields, CodeBuilder out) {
    Label same = out.newLabel();
    Label different = out.newLabel();
    out.aload(0).aload(1).if_acmpeq(same).aload(1).instanceOf(owner).ifeq(different);
    for (DirectMethodHandleDesc field : fields) {
      ClassDesc type = field.invocationType().returnType();
      out.aload(0).getfield(owner, field.methodName(), type);
      out.aload(1).checkcast(owner).getfield(owner, field.methodName(), type);
      if (type.isPrimitive()) {
        MethodTypeDesc compare = MethodTypeDesc.of(CD_int, type, type);
        out.invokestatic(Conversions.wrapperOf(type), "compare", compare).ifne(different);
      } else {
        MethodTypeDesc equals = MethodTypeDesc.of(CD_boolean, CD_Object, CD_Object);
        out.invokestatic(OBJECTS, "equals", equals).ifeq(different);
      }
    }
    out.labelBinding(same).iconst_1().ireturn().labelBinding(different).iconst_0().ireturn();
    List<StackMapFrameInfo.VerificationTypeInfo> locals =
        List.of(ObjectVerificationTypeInfo.of(owner), ObjectVerificationTypeInfo.of(CD_Object));
    out.with(
        StackMapTableAttribute.of(
            List.of(
                StackMapFrameInfo.of(same, locals, List.of()),
                StackMapFrameInfo.of(different, locals, List.of()))));
  }

  private static void hash(ClassDesc owner, List<DirectMethodHandleDesc> fields, CodeBuilder out) {
    out.iconst_0();
    for (DirectMethodHandleDesc field : fields) {
      ClassDesc type = field.invocationType().returnType();
      out.bipush(31).imul().aload(0).getfield(owner, field.methodName(), type);
      if (type.isPrimitive()) {
        out.invokestatic(Conversions.wrapperOf(type), "hashCode", MethodTypeDesc.of(CD_int, type));
      } else {
        out.invokestatic(OBJECTS, "hashCode", MethodTypeDesc.of(CD_int, CD_Object));
      }
      out.iadd();
    }
    out.ireturn();
  }
}
