package link;

import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.classfile.ClassFile.ACC_SUPER;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.NestHostAttribute;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// A generated class that implements one or more lambdas. It is a nestmate of their class, so it
/// can call their private bodies.
final class LambdaClass {
  /// The type of the instances, and the fields for captured values.
  ///
  /// @param face the interface, or `Object` if there may be several
  /// @param shared whether a further field holds the number of the lambda
  record Shape(ClassDesc face, List<ClassDesc> fields, boolean shared) {}

  /// The abstract method of an interface.
  record Method(String name, MethodTypeDesc type) {}

  /// One lambda or method reference.
  ///
  /// @param declared the type of the interface's method before erasure
  record Lambda(
      ClassDesc face,
      Method method,
      int captures,
      DirectMethodHandleDesc body,
      MethodTypeDesc declared) {}

  private final ClassModel host;
  private final ClassDesc name;
  private final Shape shape;
  private final List<ClassDesc> fields;
  private final List<Lambda> lambdas = new ArrayList<>();

  LambdaClass(ClassModel host, int number, Shape shape) {
    this.host = host;
    this.shape = shape;
    name = ClassDesc.ofInternalName(host.thisClass().asInternalName() + "$$Lambda" + number);
    fields = new ArrayList<>(shape.fields());
    if (shape.shared()) {
      fields.add(CD_int);
    }
  }

  ClassDesc name() {
    return name;
  }

  /// Returns the numbers of the lambdas that implement a method.
  List<Integer> numbersOf(Method method) {
    return IntStream.range(0, size())
        .filter(i -> lambdas.get(i).method().equals(method))
        .boxed()
        .toList();
  }

  private int size() {
    return lambdas.size();
  }

  /// Adds a lambda, and writes the code that turns the captured values on the stack into it.
  void add(Lambda lambda, CodeBuilder out) {
    lambdas.add(lambda);
    if (lambda.captures() == 0) {
      out.getstatic(name, "constant" + (size() - 1), shape.face());
    } else {
      create(size() - 1, out);
    }
  }

  private void create(int number, CodeBuilder out) {
    for (int i = lambdas.get(number).captures(); i < shape.fields().size(); i++) {
      out.aconst_null();
    }
    if (shape.shared()) {
      out.loadConstant(number);
    }
    out.invokestatic(name, "of$", MethodTypeDesc.of(shape.face(), fields));
  }

  void write(ClassBuilder out) {
    out.withVersion(host.majorVersion(), host.minorVersion())
        .withFlags(ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC)
        .withInterfaceSymbols(lambdas.stream().map(Lambda::face).distinct().toList())
        .with(NestHostAttribute.of(host.thisClass().asSymbol()));
    for (int i = 0; i < fields.size(); i++) {
      out.withField("field" + i, fields.get(i), ACC_PRIVATE | ACC_FINAL);
    }
    out.withMethodBody(INIT_NAME, MethodTypeDesc.of(CD_void, fields), ACC_PRIVATE, this::construct)
        .withMethodBody("of$", MethodTypeDesc.of(shape.face(), fields), ACC_STATIC, this::allocate);
    for (Method method : lambdas.stream().map(Lambda::method).distinct().toList()) {
      out.withMethodBody(
          method.name(), method.type(), ACC_PUBLIC, code -> dispatch(numbersOf(method), code));
    }
    List<Integer> constants = new ArrayList<>();
    for (int i = 0; i < size(); i++) {
      if (lambdas.get(i).captures() == 0) {
        constants.add(i);
        out.withField("constant" + i, shape.face(), ACC_STATIC | ACC_FINAL);
      }
    }
    if (!constants.isEmpty()) {
      out.withMethodBody(
          CLASS_INIT_NAME, MTD_void, ACC_STATIC, code -> initialize(constants, code));
    }
  }

  private void initialize(List<Integer> constants, CodeBuilder out) {
    for (int number : constants) {
      create(number, out);
      out.putstatic(name, "constant" + number, shape.face());
    }
    out.return_();
  }

  private void construct(CodeBuilder out) {
    out.aload(0).invokespecial(CD_Object, INIT_NAME, MTD_void);
    for (int i = 0; i < fields.size(); i++) {
      out.aload(0)
          .loadLocal(TypeKind.from(fields.get(i)), out.parameterSlot(i))
          .putfield(name, "field" + i, fields.get(i));
    }
    out.return_();
  }

  private void allocate(CodeBuilder out) {
    out.new_(name).dup();
    for (int i = 0; i < fields.size(); i++) {
      out.loadLocal(TypeKind.from(fields.get(i)), out.parameterSlot(i));
    }
    out.invokespecial(name, INIT_NAME, MethodTypeDesc.of(CD_void, fields)).areturn();
  }

  private void dispatch(List<Integer> numbers, CodeBuilder out) {
    List<SwitchCase> cases =
        numbers.stream().skip(1).map(number -> SwitchCase.of(number, out.newLabel())).toList();
    if (!cases.isEmpty()) {
      Label first = out.newLabel();
      out.aload(0).getfield(name, "field" + (fields.size() - 1), CD_int);
      out.lookupswitch(first, cases).labelBinding(first);
    }
    call(lambdas.get(numbers.getFirst()), out);
    for (SwitchCase each : cases) {
      call(lambdas.get(each.caseValue()), out.labelBinding(each.target()));
    }
  }

  private void call(Lambda lambda, CodeBuilder out) {
    DirectMethodHandleDesc body = lambda.body();
    MethodTypeDesc wanted = body.invocationType();
    if (body.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR) {
      out.new_(body.owner()).dup();
    }
    for (int i = 0; i < lambda.captures(); i++) {
      out.aload(0).getfield(name, "field" + i, fields.get(i));
      Conversions.convert(fields.get(i), fields.get(i), wanted.parameterType(i), out);
    }
    for (int i = 0; i < lambda.method().type().parameterCount(); i++) {
      ClassDesc given = lambda.method().type().parameterType(i);
      out.loadLocal(TypeKind.from(given), out.parameterSlot(i));
      Conversions.convert(
          given,
          lambda.declared().parameterType(i),
          wanted.parameterType(lambda.captures() + i),
          out);
    }
    MethodTypeDesc type = MethodTypeDesc.ofDescriptor(body.lookupDescriptor());
    switch (body.kind()) {
      case STATIC, INTERFACE_STATIC ->
          out.invokestatic(body.owner(), body.methodName(), type, body.isOwnerInterface());
      case VIRTUAL -> out.invokevirtual(body.owner(), body.methodName(), type);
      case INTERFACE_VIRTUAL -> out.invokeinterface(body.owner(), body.methodName(), type);
      case CONSTRUCTOR -> out.invokespecial(body.owner(), INIT_NAME, type);
      default -> throw new IllegalArgumentException("not the body of a lambda: " + body);
    }
    ClassDesc result = lambda.method().type().returnType();
    if (!result.equals(CD_void)) {
      Conversions.convert(wanted.returnType(), wanted.returnType(), result, out);
    }
    out.return_(TypeKind.from(result));
  }
}
