package dev.varve.lua.compile;

/// The instructions. Each has four words: its code and the operands `a`, `b` and `c`.
///
/// `R` is a register, `K` a constant, and `V` either: register `x`, or constant `~x` if `x` is
/// negative. A count of [#ALL] means every value up to the end of the last open list of values.
public final class Op {
  public static final int WORDS = 4;
  public static final int ALL = -1;

  /// `R[a] = V[b]`
  public static final int MOVE = 0;

  /// `R[a]` = a new cell that holds `R[a]`
  public static final int NEW_CELL = 1;

  /// `R[a]` = the content of the cell `R[b]`
  public static final int GET_CELL = 2;

  /// The content of the cell `R[a]` = `V[b]`
  public static final int SET_CELL = 3;

  /// `R[a]` = upvalue `b`
  public static final int GET_UPVALUE = 4;

  /// Upvalue `a` = `V[b]`
  public static final int SET_UPVALUE = 5;

  /// `R[a] = _G[V[b]]`
  public static final int GET_GLOBAL = 6;

  /// `_G[V[b]] = V[c]`
  public static final int SET_GLOBAL = 7;

  /// `R[a] = V[b][V[c]]`
  public static final int GET = 8;

  /// `V[a][V[b]] = V[c]`
  public static final int SET = 9;

  /// `R[a]` = a table for `b` elements and `c` other entries
  public static final int NEW_TABLE = 10;

  /// The elements of `R[a]` from `c` on = the `b` registers after it
  public static final int SET_LIST = 11;

  /// `R[a + 1] = V[b]; R[a] = V[b][V[c]]`
  public static final int METHOD = 12;

  /// `R[a] = V[b] + V[c]`, and likewise the next five
  public static final int ADD = 13;

  public static final int SUBTRACT = 14;
  public static final int MULTIPLY = 15;
  public static final int DIVIDE = 16;
  public static final int MODULO = 17;
  public static final int POWER = 18;

  /// `R[a] = -V[b]`, and likewise the next two
  public static final int NEGATE = 19;

  public static final int NOT = 20;
  public static final int LENGTH = 21;

  /// `R[a]` = the concatenation of `c` registers from `b` on
  public static final int CONCAT = 22;

  /// Continues at `a`.
  public static final int JUMP = 23;

  /// Continues at the earlier `a`, and counts the steps of the loop.
  public static final int LOOP = 24;

  /// Continues at `a` if `V[b]` is true. The code after each condition is that of its negation.
  public static final int IF_TRUE = 25;

  public static final int IF_FALSE = 26;

  /// Continues at `a` if `V[b] == V[c]`, and likewise the next five.
  public static final int IF_EQUAL = 27;

  public static final int IF_NOT_EQUAL = 28;
  public static final int IF_LESS = 29;
  public static final int IF_NOT_LESS = 30;
  public static final int IF_AT_MOST = 31;
  public static final int IF_NOT_AT_MOST = 32;

  /// `c` registers from `a` on = `R[a]` called with the `b` registers after it
  public static final int CALL = 33;

  /// Like [#CALL], but a Lua function takes over the caller's frame.
  public static final int TAIL_CALL = 34;

  /// Returns `b` registers from `a` on.
  public static final int RETURN = 35;

  /// Checks the start, limit and step in the registers from `b` on, and continues at `a`.
  public static final int COUNT_START = 36;

  /// Adds the step to `R[b]`. Within the limit, copies it to `R[b + 3]` and continues at `a`.
  public static final int COUNT = 37;

  /// `c` registers from `b + 3` on = `R[b](R[b + 1], R[b + 2])`. Unless the first is nil, copies it
  /// to `R[b + 2]` and continues at `a`.
  public static final int ITERATE = 38;

  /// `R[a]` = a closure of the function `K[b]`
  public static final int CLOSURE = 39;

  /// `b` registers from `a` on = the extra arguments
  public static final int VARARGS = 40;

  /// `R[a]` = a table of the extra arguments and their number `n`
  public static final int ARG_TABLE = 41;

  private Op() {}
}
