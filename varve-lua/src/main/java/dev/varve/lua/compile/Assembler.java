package dev.varve.lua.compile;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects the instructions, constants and registers of one function.
final class Assembler {
  /// An empty list of jumps. Until a jump has its target, it holds the list's previous jump.
  static final int NO_JUMPS = -1;

  final List<@Nullable Object> constants = new ArrayList<>();
  final Map<Long, Prototype.Name> names = new HashMap<>();

  /// The line of the next instructions.
  int line = 1;

  /// The first unused register.
  int free;

  int registers;
  private final Map<@Nullable Object, Integer> constantIndex = new HashMap<>();
  private int[] code = new int[16 * Op.WORDS];
  private int[] lines = new int[16];
  private int size;

  static long nameKey(int pc, int operand) {
    return ((long) pc << 16) + operand;
  }

  int[] code() {
    return Arrays.copyOf(code, size);
  }

  int[] lines() {
    return Arrays.copyOf(lines, size / Op.WORDS);
  }

  /// Returns the address of the next instruction.
  int here() {
    return size;
  }

  /// Adds an instruction and returns its address.
  int emit(int op, int a, int b, int c) {
    if (size == code.length) {
      code = Arrays.copyOf(code, 2 * size);
      lines = Arrays.copyOf(lines, 2 * lines.length);
    }
    lines[size / Op.WORDS] = line;
    code[size] = op;
    code[size + 1] = a;
    code[size + 2] = b;
    code[size + 3] = c;
    size += Op.WORDS;
    return size - Op.WORDS;
  }

  /// Names an operand of the last instruction.
  void name(int operand, Prototype.@Nullable Name name) {
    if (name != null) {
      names.put(nameKey(size - Op.WORDS, operand), name);
    }
  }

  /// Points a list of jumps at the next instruction.
  void land(int jumps) {
    for (int jump = jumps; jump != NO_JUMPS; ) {
      int previous = code[jump + 1];
      code[jump + 1] = size;
      jump = previous;
    }
  }

  /// Returns the operand for a constant.
  int constant(@Nullable Object value) {
    return ~constantIndex.computeIfAbsent(
        value,
        _ -> {
          constants.add(value);
          return constants.size() - 1;
        });
  }

  /// Takes consecutive registers and returns the first.
  int reserve(int count) {
    free += count;
    registers = Math.max(registers, free);
    return free - count;
  }
}
