package dev.varve.lua.compile;

import dev.varve.lua.value.HeapObject;
import dev.varve.lua.value.LuaString;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A compiled function. Its arrays are never modified.
public final class Prototype extends HeapObject {
  public final String chunk;

  /// See [Op].
  public final int[] code;

  public final @Nullable Object[] constants;

  /// For each upvalue, the register `x` or the upvalue `~x` of the enclosing function.
  public final int[] captures;

  public final int parameters;
  public final boolean varargs;
  public final int registers;
  private final int[] lines;
  private final Map<Long, Name> names;

  /// What the source calls an operand.
  ///
  /// @param kind `local`, `upvalue`, `global`, `field` or `method`
  public record Name(String kind, String name) {}

  Prototype(String chunk, Expr.Body body, Assembler assembled, int[] captures) {
    this.chunk = chunk;
    this.captures = captures;
    parameters = body.parameters().size();
    varargs = body.varargs();
    code = assembled.code();
    constants = assembled.constants.toArray();
    registers = assembled.registers;
    lines = assembled.lines();
    names = assembled.names;
  }

  /// Returns the chunk and line of an instruction, as in `name:3`.
  public String position(int pc) {
    return chunk + ":" + lines[pc / Op.WORDS];
  }

  /// Returns the name of an instruction's operand, counted from 0, if it has one.
  public @Nullable Name name(int pc, int operand) {
    return names.get(Assembler.nameKey(pc, operand));
  }

  /// Returns the estimated size with the constants and inner functions.
  public long totalBytes() {
    long bytes = heapBytes();
    for (Object constant : constants) {
      bytes +=
          constant instanceof Prototype inner
              ? inner.totalBytes()
              : constant instanceof LuaString text ? LuaString.OVERHEAD + text.length() : 0;
    }
    return bytes;
  }

  @Override
  protected long heapBytes() {
    return 200 + 5L * code.length + 24L * constants.length + 128L * names.size();
  }

  @Override
  protected void visitReferences(Consumer<@Nullable Object> visitor) {
    Arrays.asList(constants).forEach(visitor);
  }
}
