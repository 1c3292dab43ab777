package dev.varve.lua.vm;

import static java.util.Objects.requireNonNull;

import dev.varve.lua.compile.Op;
import dev.varve.lua.compile.Prototype;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs instructions. Calls between Lua functions use no Java stack.
final class Interpreter {
  private static final Cell[] NO_CELLS = {};
  private static final LuaString COUNT_FIELD = LuaString.of("n");
  private static final List<String> RANGE_PARTS = List.of("initial value", "limit", "step");

  private final Lua lua;
  private final Meter meter;

  Interpreter(Lua lua, Meter meter) {
    this.lua = lua;
    this.meter = meter;
  }

  /// Runs the function at `slot` to its end. Its results then lie from there to the top.
  void enter(Coroutine thread, int slot, int count) {
    if (call(thread, slot, count, Op.ALL, false) == Outcome.ENTERED) {
      thread.frame().entry = true;
      run(thread);
    }
  }

  /// Starts or continues a coroutine.
  void resume(Coroutine thread, @Nullable Object[] arguments) {
    if (thread.depth == 0) {
      thread.place(arguments, 0, arguments.length, 1, Op.ALL);
      enter(thread, 0, arguments.length);
    } else {
      Frame frame = thread.frame();
      int[] code = frame.prototype.code;
      thread.place(
          arguments, 0, arguments.length, frame.base + code[frame.pc + 1], code[frame.pc + 3]);
      run(thread);
    }
  }

  private enum Outcome {
    /// A Lua function has a new frame.
    ENTERED,
    /// A builtin has left its results.
    RETURNED,
    SUSPENDED
  }

  private Outcome call(Coroutine thread, int slot, int count, int wanted, boolean named) {
    Object function = thread.stack[slot];
    if (function instanceof Closure closure) {
      var _ = thread.push(closure, slot, count, wanted);
      return Outcome.ENTERED;
    } else if (function instanceof Builtin builtin) {
      meter.settle();
      meter.step(4L + count);
      thread.top = slot + 1 + count;
      Object result = builtin.body.call(new Arguments(lua, thread.stack, slot, count));
      if (result == Lua.YIELD) {
        return Outcome.SUSPENDED;
      } else if (result instanceof Object[] values) {
        thread.place(values, 0, values.length, slot, wanted);
      } else {
        thread.stack[slot] = result;
        thread.top = slot + 1;
        for (int i = 1; i < wanted; i++) {
          thread.stack[slot + i] = null;
        }
      }
      return Outcome.RETURNED;
    }
    LuaFunction handler = lua.operations.callHandler(function, named);
    thread.place(thread.stack, slot, count + 1, slot + 1, Op.ALL);
    thread.stack[slot] = handler;
    return call(thread, slot, count + 1, wanted, false);
  }

  /// Runs until the function that Java called returns, or the coroutine yields.
  private void run(Coroutine thread) {
    try {
      boolean more = true;
      while (more) {
        more = runFrame(thread, thread.frame());
      }
    } catch (LuaError e) {
      locate(e, thread);
      throw e;
    }
  }

  private static void locate(LuaError error, Coroutine thread) {
    Frame frame = thread.frame();
    int pc = Math.max(frame.pc, 0);
    error.noteOrigin(frame.prototype.position(pc));
    Prototype.Name callee = frame.prototype.name(pc, 0);
    int depth = thread.depth - 1;
    int level = error.level();
    boolean hidden = false;
    for (; level > 1 && depth >= 0; level--) {
      // Java code and functions that made a tail call count as levels without a frame.
      hidden = !hidden && (thread.frames[depth].entry || thread.frames[depth].tail);
      depth -= hidden ? 0 : 1;
    }
    Frame blamed = hidden || depth < 0 ? null : thread.frames[depth];
    error.locate(
        blamed == null ? "" : blamed.prototype.position(Math.max(blamed.pc, 0)),
        callee == null ? "?" : callee.name(),
        callee != null && callee.kind().equals("method"));
  }

  private static @Nullable Object value(
      @Nullable Object[] stack, int base, @Nullable Object[] constants, int operand) {
    return operand >= 0 ? stack[base + operand] : constants[~operand];
  }

  private static Cell cell(@Nullable Object register) {
    return (Cell) requireNonNull(register);
  }

  /// Runs until another frame is on top, and returns whether to go on with that one.
  ///
  /// The JVM does not compile a method of more than 8,000 bytes, so rare work stays outside.
  private boolean runFrame(Coroutine thread, Frame frame) {
    Operations operations = lua.operations;
    int[] code = frame.prototype.code;
    @Nullable Object[] constants = frame.prototype.constants;
    int base = frame.base;
    Cell[] upvalues = ((Closure) requireNonNull(thread.stack[base - 1])).upvalues;
    int pc = frame.pc + Op.WORDS;
    while (true) {
      @Nullable Object[] stack = thread.stack;
      frame.pc = pc;
      int op = code[pc];
      int a = code[pc + 1];
      int b = code[pc + 2];
      int c = code[pc + 3];
      pc += Op.WORDS;
      // Whatever may call a function may replace the stack, so its result is stored in a second
      // step.
      switch (op) {
        case Op.MOVE -> stack[base + a] = value(stack, base, constants, b);
        case Op.NEW_CELL -> {
          meter.allocate(Cell.BYTES);
          stack[base + a] = new Cell(stack[base + a]);
        }
        case Op.GET_CELL -> stack[base + a] = cell(stack[base + b]).value;
        case Op.SET_CELL -> cell(stack[base + a]).value = value(stack, base, constants, b);
        case Op.GET_UPVALUE -> stack[base + a] = upvalues[b].value;
        case Op.SET_UPVALUE -> upvalues[a].value = value(stack, base, constants, b);
        case Op.GET_GLOBAL -> {
          Object result = operations.get(lua.globals, constants[~b]);
          thread.stack[base + a] = result;
        }
        case Op.SET_GLOBAL ->
            operations.set(lua.globals, constants[~b], value(stack, base, constants, c));
        case Op.GET, Op.METHOD -> {
          Object target = value(stack, base, constants, b);
          Object result = operations.get(target, value(stack, base, constants, c));
          thread.stack[base + a] = result;
          if (op == Op.METHOD) {
            thread.stack[base + a + 1] = target;
          }
        }
        case Op.SET ->
            operations.set(
                value(stack, base, constants, a),
                value(stack, base, constants, b),
                value(stack, base, constants, c));
        case Op.NEW_TABLE -> stack[base + a] = new LuaTable(meter, b, c);
        case Op.SET_LIST ->
            ((LuaTable) requireNonNull(stack[base + a]))
                .putAll(c, stack, base + a + 1, b == Op.ALL ? thread.top - base - a - 1 : b);
        case Op.ADD, Op.SUBTRACT, Op.MULTIPLY, Op.DIVIDE, Op.MODULO, Op.POWER, Op.NEGATE -> {
          Object left = value(stack, base, constants, b);
          Object right = op == Op.NEGATE ? left : value(stack, base, constants, c);
          if (left instanceof Double x && right instanceof Double y) {
            stack[base + a] = Operations.compute(op, x, y);
          } else {
            Object result = operations.arithmetic(op, left, right);
            thread.stack[base + a] = result;
          }
        }
        case Op.NOT -> stack[base + a] = !Values.isTrue(value(stack, base, constants, b));
        case Op.LENGTH -> stack[base + a] = operations.length(value(stack, base, constants, b));
        case Op.CONCAT -> {
          Object result = operations.concatenate(thread, base + b, c);
          thread.stack[base + a] = result;
        }
        case Op.JUMP -> pc = a;
        case Op.LOOP -> pc = loop(pc, a);
        case Op.IF_TRUE -> pc = Values.isTrue(value(stack, base, constants, b)) ? a : pc;
        case Op.IF_FALSE -> pc = Values.isTrue(value(stack, base, constants, b)) ? pc : a;
        case Op.IF_EQUAL, Op.IF_NOT_EQUAL -> {
          boolean holds =
              operations.equal(value(stack, base, constants, b), value(stack, base, constants, c));
          pc = holds == (op == Op.IF_EQUAL) ? a : pc;
        }
        case Op.IF_LESS, Op.IF_NOT_LESS -> {
          boolean holds =
              operations.less(value(stack, base, constants, b), value(stack, base, constants, c));
          pc = holds == (op == Op.IF_LESS) ? a : pc;
        }
        case Op.IF_AT_MOST, Op.IF_NOT_AT_MOST -> {
          boolean holds =
              operations.atMost(value(stack, base, constants, b), value(stack, base, constants, c));
          pc = holds == (op == Op.IF_AT_MOST) ? a : pc;
        }
        case Op.CALL, Op.TAIL_CALL -> {
          int count = b == Op.ALL ? thread.top - base - a - 1 : b;
          Outcome outcome = call(thread, base + a, count, c, true);
          if (outcome != Outcome.RETURNED) {
            if (outcome == Outcome.ENTERED && op == Op.TAIL_CALL) {
              replaceCaller(thread, frame);
            }
            return outcome == Outcome.ENTERED;
          }
        }
        case Op.RETURN -> {
          thread.place(
              stack, base + a, b == Op.ALL ? thread.top - base - a : b, base - 1, frame.wanted);
          thread.unwind(thread.depth - 1);
          return !frame.entry;
        }
        case Op.COUNT_START -> {
          checkRange(stack, base + b);
          pc = a;
        }
        case Op.COUNT -> pc = count(stack, base + b) ? loop(pc, a) : pc;
        case Op.ITERATE -> pc = iterate(thread, base + b, c) ? loop(pc, a) : pc;
        case Op.CLOSURE ->
            stack[base + a] =
                closure((Prototype) requireNonNull(constants[b]), stack, base, upvalues);
        case Op.VARARGS -> thread.place(frame.varargs, 0, frame.varargs.length, base + a, b);
        case Op.ARG_TABLE -> stack[base + a] = argTable(frame.varargs);
        default -> throw new IllegalStateException("unknown instruction " + op);
      }
    }
  }

  private int loop(int pc, int target) {
    meter.settle();
    meter.step((pc - target) / Op.WORDS);
    return target;
  }

  /// Moves the new top frame into the place of its caller's.
  private static void replaceCaller(Coroutine thread, Frame caller) {
    Frame callee = thread.frame();
    System.arraycopy(
        thread.stack,
        callee.base - 1,
        thread.stack,
        caller.base - 1,
        callee.prototype.parameters + 1);
    caller.prototype = callee.prototype;
    caller.varargs = callee.varargs;
    caller.pc = callee.pc;
    caller.tail = true;
    thread.unwind(thread.depth - 1);
  }

  private static double number(@Nullable Object register) {
    return (Double) requireNonNull(register);
  }

  private void checkRange(@Nullable Object[] stack, int state) {
    for (int i = 0; i < RANGE_PARTS.size(); i++) {
      stack[state + i] = Values.toNumber(meter, stack[state + i]);
      if (stack[state + i] == null) {
        throw LuaError.of("'for' " + RANGE_PARTS.get(i) + " must be a number");
      }
    }
    stack[state] = number(stack[state]) - number(stack[state + 2]);
  }

  private static boolean count(@Nullable Object[] stack, int state) {
    double step = number(stack[state + 2]);
    double limit = number(stack[state + 1]);
    double next = number(stack[state]) + step;
    boolean within = step > 0 ? next <= limit : next >= limit;
    if (within) {
      stack[state] = next;
      stack[state + 3] = stack[state];
    }
    return within;
  }

  private boolean iterate(Coroutine thread, int state, int variables) {
    int slot = state + 3;
    if (!(thread.stack[state] instanceof LuaFunction)) {
      var _ = lua.operations.callHandler(thread.stack[state], false);
    }
    thread.place(thread.stack, state, 3, slot, Op.ALL);
    thread.entries++;
    try {
      if (call(thread, slot, 2, variables, false) == Outcome.ENTERED) {
        lua.checkEntries();
        thread.frame().entry = true;
        lua.entries++;
        try {
          run(thread);
        } finally {
          lua.entries--;
        }
      }
    } finally {
      thread.entries--;
    }
    thread.stack[state + 2] = thread.stack[slot];
    return thread.stack[slot] != null;
  }

  private Closure closure(Prototype prototype, @Nullable Object[] stack, int base, Cell[] outer) {
    Cell[] upvalues =
        prototype.captures.length == 0 ? NO_CELLS : new Cell[prototype.captures.length];
    for (int i = 0; i < upvalues.length; i++) {
      int source = prototype.captures[i];
      upvalues[i] = source >= 0 ? cell(stack[base + source]) : outer[~source];
    }
    Closure closure = new Closure(prototype, upvalues);
    meter.allocate(closure.heapBytes());
    return closure;
  }

  private LuaTable argTable(@Nullable Object[] varargs) {
    LuaTable table = new LuaTable(meter, varargs.length, 1);
    table.putAll(1, varargs, 0, varargs.length);
    table.put(COUNT_FIELD, (double) varargs.length);
    return table;
  }
}
