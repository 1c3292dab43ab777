package link;

import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.SimpleVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.VerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/// Turns the pattern switches of one class into methods with a chain of `instanceof`. Like
/// `SwitchBootstraps.typeSwitch`, each returns the first matching case from a given one on, or -1
/// for null.
final class TypeSwitches {
  private static final MethodTypeDesc TYPE = MethodTypeDesc.of(CD_int, CD_Object, CD_int);
  private static final List<VerificationTypeInfo> LOCALS =
      List.of(ObjectVerificationTypeInfo.of(CD_Object), SimpleVerificationTypeInfo.INTEGER);

  private final ClassModel owner;
  private final List<List<ConstantDesc>> switches = new ArrayList<>();

  TypeSwitches(ClassModel owner) {
    this.owner = owner;
  }

  /// Writes the replacement of an instruction, or returns false.
  boolean replace(InvokeDynamicInstruction call, CodeBuilder out) {
    if (!call.bootstrapMethod().methodName().equals("typeSwitch")
        || call.typeSymbol().parameterType(0).isPrimitive()
        || !call.bootstrapArgs().stream()
            .allMatch(label -> label instanceof ClassDesc type && !type.isPrimitive())) {
      return false;
    }
    out.invokestatic(
        owner.thisClass().asSymbol(),
        "typeSwitch$" + switches.size(),
        TYPE,
        owner.flags().has(AccessFlag.INTERFACE));
    switches.add(call.bootstrapArgs());
    return true;
  }

  void write(ClassBuilder out) {
    for (int i = 0; i < switches.size(); i++) {
      List<ConstantDesc> cases = switches.get(i);
      out.withMethodBody(
          "typeSwitch$" + i,
          TYPE,
          ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC,
          code -> select(cases, code));
    }
  }

  private static void select(List<ConstantDesc> cases, CodeBuilder out) {
    List<StackMapFrameInfo> frames = new ArrayList<>();
    for (int i = -1; i < cases.size(); i++) {
      Label next = out.newLabel();
      if (i < 0) {
        out.aload(0).ifnonnull(next);
      } else {
        out.aload(0).instanceOf((ClassDesc) cases.get(i)).ifeq(next);
        out.iload(1).loadConstant(i).if_icmpgt(next);
      }
      out.loadConstant(i).ireturn().labelBinding(next);
      frames.add(StackMapFrameInfo.of(next, LOCALS, List.of()));
    }
    out.loadConstant(cases.size()).ireturn().with(StackMapTableAttribute.of(frames));
  }
}
