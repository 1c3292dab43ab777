package dev.varve.lua.vm;

import static java.util.Objects.requireNonNull;

import dev.varve.lua.compile.Op;
import dev.varve.lua.compile.Prototype;
import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Values;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operators with their coercions, metamethods and errors.
final class Operations {
  private static final int CHAIN_MAX = 100;
  private static final int UNNAMED = -1;
  private static final LuaString INDEX = LuaString.of("__index");
  private static final LuaString NEW_INDEX = LuaString.of("__newindex");
  private static final LuaString CALL = LuaString.of("__call");
  private static final LuaString CONCAT = LuaString.of("__concat");
  private static final LuaString EQUAL = LuaString.of("__eq");
  private static final LuaString LESS = LuaString.of("__lt");
  private static final LuaString AT_MOST = LuaString.of("__le");

  /// In the order of the instructions.
  private static final List<LuaString> ARITHMETIC =
      Stream.of("__add", "__sub", "__mul", "__div", "__mod", "__pow", "__unm")
          .map(LuaString::of)
          .toList();

  private final Lua lua;

  Operations(Lua lua) {
    this.lua = lua;
  }

  private @Nullable Object handler(@Nullable Object value, LuaString event) {
    LuaTable metatable = lua.metatable(value);
    return metatable == null ? null : metatable.get(event);
  }

  /// Returns the error for an operand of the running instruction.
  private LuaError wrongType(String action, @Nullable Object value, int operand) {
    Prototype.Name name = null;
    if (operand != UNNAMED) {
      Frame frame = lua.running.frame();
      name = frame.prototype.name(frame.pc, operand);
    }
    String type = "a " + Values.typeName(value) + " value";
    return LuaError.of(
        "attempt to "
            + action
            + " "
            + (name == null ? type : name.kind() + " '" + name.name() + "' (" + type + ")"));
  }

  @Nullable Object get(@Nullable Object target, @Nullable Object key) {
    Object current = target;
    for (int i = 0; i < CHAIN_MAX; i++) {
      Object value = current instanceof LuaTable table ? table.get(key) : null;
      Object handler = value == null ? handler(current, INDEX) : null;
      if (handler instanceof LuaFunction) {
        return lua.metamethod(handler, current, key);
      } else if (handler != null) {
        current = handler;
      } else if (current instanceof LuaTable) {
        return value;
      } else {
        throw wrongType("index", current, i == 0 ? 0 : UNNAMED);
      }
    }
    throw LuaError.of("loop in gettable");
  }

  void set(@Nullable Object target, @Nullable Object key, @Nullable Object value) {
    Object current = target;
    for (int i = 0; i < CHAIN_MAX; i++) {
      Object handler = handler(current, NEW_INDEX);
      if (current instanceof LuaTable table && (handler == null || table.get(key) != null)) {
        table.put(key, value);
        return;
      } else if (handler instanceof LuaFunction) {
        var _ = lua.metamethod(handler, current, key, value);
        return;
      } else if (handler == null) {
        throw wrongType("index", current, i == 0 ? 0 : UNNAMED);
      }
      current = handler;
    }
    throw LuaError.of("loop in settable");
  }

  /// Returns the `__call` metamethod of a value that is no function.
  LuaFunction callHandler(@Nullable Object value, boolean named) {
    if (handler(value, CALL) instanceof LuaFunction function) {
      return function;
    }
    throw wrongType("call", value, named ? 0 : UNNAMED);
  }

  @Nullable Object arithmetic(int op, @Nullable Object left, @Nullable Object right) {
    Double a = Values.toNumber(lua.meter(), left);
    Double b = Values.toNumber(lua.meter(), right);
    if (a != null && b != null) {
      return compute(op, a, b);
    }
    Object handler = eitherHandler(left, right, ARITHMETIC.get(op - Op.ADD));
    if (handler == null) {
      throw wrongType("perform arithmetic on", a == null ? left : right, a == null ? 0 : 1);
    }
    return lua.metamethod(handler, left, right);
  }

  static double compute(int op, double a, double b) {
    return switch (op) {
      case Op.ADD -> a + b;
      case Op.SUBTRACT -> a - b;
      case Op.MULTIPLY -> a * b;
      case Op.DIVIDE -> a / b;
      case Op.MODULO -> a - Math.floor(a / b) * b;
      case Op.POWER -> Values.power(a, b);
      default -> -a;
    };
  }

  private @Nullable Object eitherHandler(
      @Nullable Object left, @Nullable Object right, LuaString event) {
    Object handler = handler(left, event);
    return handler == null ? handler(right, event) : handler;
  }

  /// Returns the metamethod if both operands have the same.
  private @Nullable Object commonHandler(
      @Nullable Object left, @Nullable Object right, LuaString event) {
    Object handler = handler(left, event);
    return Values.rawEquals(handler, handler(right, event)) ? handler : null;
  }

  double length(@Nullable Object value) {
    if (value instanceof LuaTable table) {
      return table.length();
    } else if (value instanceof LuaString string) {
      return string.length();
    }
    throw wrongType("get length of", value, 0);
  }

  boolean equal(@Nullable Object left, @Nullable Object right) {
    if (left instanceof LuaString string) {
      lua.meter().scan(string.length());
    } else if (left != right && left instanceof LuaTable && right instanceof LuaTable) {
      Object handler = commonHandler(left, right, EQUAL);
      return handler != null && Values.isTrue(lua.metamethod(handler, left, right));
    }
    return Values.rawEquals(left, right);
  }

  boolean less(@Nullable Object left, @Nullable Object right) {
    return (left instanceof Double a && right instanceof Double b)
        ? a < b
        : ordered(left, right, LESS);
  }

  boolean atMost(@Nullable Object left, @Nullable Object right) {
    return (left instanceof Double a && right instanceof Double b)
        ? a <= b
        : ordered(left, right, AT_MOST);
  }

  private boolean ordered(@Nullable Object left, @Nullable Object right, LuaString event) {
    if (left instanceof LuaString a && right instanceof LuaString b) {
      lua.meter().scan(Math.min(a.length(), b.length()));
      return a.compareTo(b) < (event == LESS ? 0 : 1);
    }
    String leftType = Values.typeName(left);
    String rightType = Values.typeName(right);
    if (!leftType.equals(rightType)) {
      throw LuaError.of("attempt to compare " + leftType + " with " + rightType);
    }
    Object handler = commonHandler(left, right, event);
    if (handler != null) {
      return Values.isTrue(lua.metamethod(handler, left, right));
    }
    handler = commonHandler(left, right, LESS);
    if (handler == null) {
      throw LuaError.of("attempt to compare two " + leftType + " values");
    }
    return !Values.isTrue(lua.metamethod(handler, right, left));
  }

  private static boolean isText(@Nullable Object value) {
    return value instanceof LuaString || value instanceof Double;
  }

  /// Concatenates temporary registers from right to left.
  @Nullable Object concatenate(Coroutine thread, int first, int count) {
    lua.meter().settle();
    int last = first + count - 1;
    while (last > first) {
      Object left = thread.stack[last - 1];
      Object right = thread.stack[last];
      int start = last - 1;
      Object joined;
      if (isText(left) && isText(right)) {
        while (start > first && isText(thread.stack[start - 1])) {
          start--;
        }
        joined = join(thread.stack, start, last);
      } else {
        Object handler = eitherHandler(left, right, CONCAT);
        if (handler == null) {
          throw wrongType(
              "concatenate", isText(left) ? right : left, (isText(left) ? last : start) - first);
        }
        joined = lua.metamethod(handler, left, right);
      }
      thread.stack[start] = joined;
      last = start;
    }
    return thread.stack[first];
  }

  private LuaString join(@Nullable Object[] stack, int first, int last) {
    long length = 0;
    for (int i = first; i <= last; i++) {
      LuaString part = requireNonNull(Values.toText(stack[i]));
      stack[i] = part;
      length += part.length();
    }
    lua.meter().allocate(LuaString.OVERHEAD + length);
    byte[] joined = new byte[Buffer.checkLength(length)];
    for (int i = first, at = 0; i <= last; i++) {
      byte[] part = ((LuaString) requireNonNull(stack[i])).bytes();
      System.arraycopy(part, 0, joined, at, part.length);
      at += part.length;
      stack[i] = null;
    }
    return new LuaString(joined);
  }
}
