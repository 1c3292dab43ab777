package dev.varve.simulation;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A bug that is written into a copy of a production class, so that the class needs no switch.
///
/// In `method` of the class `type`, and in its lambdas, each call of a method named `callee` is
/// left out. The call yields `result` instead: a number, 0 or 1 for a boolean, null for an object.
public record InjectedBug(String type, String method, String callee, int result) {
  /// Returns the first failure of a scenario with this bug, if one of the seeds has any.
  ///
  /// @param packages prefixes of the classes to load again: the changed one, the scenario, and all
  ///   that pass their types between the two
  public Optional<AssertionError> find(
      Class<? extends Consumer<Simulation>> scenario, int seeds, String... packages)
      throws ReflectiveOperationException {
    Loader loader = new Loader(this, List.of(packages));
    var _ = loader.loadClass(type);
    if (!loader.changed) {
      throw new IllegalArgumentException("there is no such call: " + this);
    }
    Constructor<?> constructor = loader.loadClass(scenario.getName()).getDeclaredConstructor();
    constructor.setAccessible(true);
    for (int seed = 1; seed <= seeds; seed++) {
      @SuppressWarnings("unchecked")
      Consumer<Simulation> copy = (Consumer<Simulation>) constructor.newInstance();
      try {
        var _ = Simulation.run(seed, copy);
      } catch (AssertionError e) {
        if (e.getCause() instanceof LinkageError wrongPackages) {
          throw wrongPackages;
        }
        return Optional.of(e);
      }
    }
    return Optional.empty();
  }

  private boolean isIn(MethodModel model) {
    String name = model.methodName().stringValue();
    return name.equals(method) || name.startsWith("lambda$" + method + "$");
  }

  private void replace(CodeBuilder code, InvokeInstruction call) {
    for (ClassDesc parameter : call.typeSymbol().parameterList().reversed()) {
      var _ = TypeKind.from(parameter).slotSize() == 2 ? code.pop2() : code.pop();
    }
    if (call.opcode() != Opcode.INVOKESTATIC) {
      code.pop();
    }
    switch (TypeKind.from(call.typeSymbol().returnType())) {
      case VOID -> code.nop();
      case REFERENCE -> code.aconst_null();
      case LONG -> code.loadConstant((long) result);
      case DOUBLE -> code.loadConstant((double) result);
      case FLOAT -> code.loadConstant((float) result);
      default -> code.loadConstant(result);
    }
  }

  private static final class Loader extends ClassLoader {
    private final InjectedBug bug;
    private final List<String> packages;
    private boolean changed;

    Loader(InjectedBug bug, List<String> packages) {
      super(InjectedBug.class.getClassLoader());
      this.bug = bug;
      this.packages = packages;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (findLoadedClass(name) != null || packages.stream().noneMatch(name::startsWith)) {
        return super.loadClass(name, resolve);
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] original = requireNonNull(in, name).readAllBytes();
        byte[] bytes = name.equals(bug.type) ? inject(original) : original;
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    private byte[] inject(byte[] original) {
      ClassFile files = ClassFile.of();
      return files.transformClass(
          files.parse(original),
          ClassTransform.transformingMethodBodies(
              bug::isIn,
              (code, element) -> {
                if (element instanceof InvokeInstruction call
                    && call.name().equalsString(bug.callee)) {
                  changed = true;
                  bug.replace(code, call);
                } else {
                  code.with(element);
                }
              }));
    }
  }
}
