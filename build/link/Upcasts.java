package link;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_Throwable;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Casts a new object or a result to the supertype as which the next instruction uses it. The
/// verifier would otherwise load both classes to compare them, even if that code never runs. The
/// JIT compiler knows the class, and removes the cast.
final class Upcasts {
  private final MethodModel method;
  private final Map<ClassDesc, ClassModel> jar;
  private final Map<Label, ClassDesc> stackTops = new HashMap<>();

  /// The class that the last instruction constructed or returned, or void.
  private ClassDesc created = CD_void;

  private int unconstructed;

  Upcasts(MethodModel method, CodeModel code, Map<ClassDesc, ClassModel> jar) {
    this.jar = jar;
    this.method = method;
    for (StackMapFrameInfo frame :
        code.findAttribute(Attributes.stackMapTable())
            .map(StackMapTableAttribute::entries)
            .orElse(List.of())) {
      if (!frame.stack().isEmpty()
          && frame.stack().getLast() instanceof ObjectVerificationTypeInfo top) {
        stackTops.put(frame.target(), top.classSymbol());
      }
    }
  }

  /// Must see every element of the method in order, before it is written.
  void before(CodeElement step, CodeBuilder out) {
    if (!(step instanceof Instruction || step instanceof LabelTarget)) {
      return;
    }
    if (!created.equals(CD_void)) {
      ClassDesc used = usedAs(step);
      if (!used.equals(created) && !used.equals(CD_Object) && isAccessible(used)) {
        out.checkcast(used);
      }
      created = CD_void;
    }
    if (step instanceof Instruction instruction && instruction.opcode() == Opcode.NEW) {
      unconstructed++;
    } else if (unconstructed > 0
        && step instanceof InvokeInstruction call
        && call.name().equalsString(INIT_NAME)) {
      unconstructed--;
      created = call.owner().asSymbol();
    } else if (step instanceof InvokeInstruction call && isClass(call.typeSymbol().returnType())) {
      created = call.typeSymbol().returnType();
    }
  }

  private boolean isClass(ClassDesc type) {
    return jar.containsKey(type) && !jar.get(type).flags().has(AccessFlag.INTERFACE);
  }

  /// A cast needs access to its class, which an implicit conversion does not.
  private boolean isAccessible(ClassDesc type) {
    ClassModel known = jar.get(type);
    String home = method.parent().orElseThrow().thisClass().asSymbol().packageName();
    return type.equals(CD_Throwable)
        || type.packageName().equals(home)
        || type.packageName().equals("java.sql")
        || (known != null && known.flags().has(AccessFlag.PUBLIC));
  }

  private ClassDesc usedAs(CodeElement step) {
    return switch (step) {
      case ThrowInstruction _ -> CD_Throwable;
      case ReturnInstruction _ -> method.methodTypeSymbol().returnType();
      case LabelTarget target -> stackTops.getOrDefault(target.label(), CD_Object);
      case BranchInstruction jump when jump.opcode() == Opcode.GOTO ->
          stackTops.getOrDefault(jump.target(), CD_Object);
      case FieldInstruction field when field.opcode() == Opcode.PUTFIELD -> field.typeSymbol();
      case InvokeInstruction call when call.typeSymbol().parameterCount() > 0 ->
          call.typeSymbol().parameterList().getLast();
      default -> CD_Object;
    };
  }
}
