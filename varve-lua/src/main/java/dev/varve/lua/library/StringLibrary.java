package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;
import static java.util.Objects.requireNonNull;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import dev.varve.lua.vm.Closure;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The table `string`.
final class StringLibrary {
  private StringLibrary() {}

  static LuaTable create(Meter meter) {
    LuaTable library = new LuaTable(meter);
    define(library, "len", args -> (double) args.string(1).length());
    define(library, "sub", StringLibrary::substring);
    define(library, "byte", StringLibrary::codes);
    define(library, "char", StringLibrary::fromCodes);
    define(library, "lower", args -> changeCase(args, 'A'));
    define(library, "upper", args -> changeCase(args, 'a'));
    define(library, "rep", StringLibrary::repeat);
    define(library, "reverse", StringLibrary::reverse);
    define(library, "dump", StringLibrary::dump);
    define(library, "format", StringFormat::format);
    define(library, "find", args -> find(args, true));
    define(library, "match", args -> find(args, false));
    define(library, "gmatch", StringLibrary::matches);
    define(library, "gfind", StringLibrary::matches);
    define(library, "gsub", StringLibrary::substitute);
    return library;
  }

  /// Resolves a position that may count from the end.
  private static long position(long given, int length) {
    return given < 0 ? Math.max(0, length + given + 1) : given;
  }

  private static Object substring(Arguments args) {
    byte[] text = args.string(1).bytes();
    int from = Math.clamp(position(args.whole(2), text.length) - 1, 0, text.length);
    int to = Math.clamp(position(args.whole(3, -1), text.length), from, text.length);
    return LuaString.copyOf(args.meter(), text, from, to);
  }

  private static Object codes(Arguments args) {
    byte[] text = args.string(1).bytes();
    long first = position(args.whole(2, 1), text.length);
    int from = Math.clamp(first - 1, 0, text.length);
    int to = Math.clamp(position(args.whole(3, first), text.length), from, text.length);
    if (to - from >= Libraries.RESULTS_MAX) {
      throw LuaError.of("stack overflow (string slice too long)");
    }
    Object[] codes = new Object[to - from];
    Arrays.setAll(codes, i -> (double) (text[from + i] & 0xFF));
    return codes;
  }

  private static Object fromCodes(Arguments args) {
    Buffer out = new Buffer(args.meter());
    for (int i = 1; i <= args.count(); i++) {
      int code = args.integer(i);
      args.check(code >= 0 && code <= 255, i, "invalid value");
      out.add(code);
    }
    return out.build();
  }

  private static byte[] allocate(Arguments args, long length) {
    args.meter().allocate(LuaString.OVERHEAD + length);
    return new byte[Buffer.checkLength(length)];
  }

  private static Object changeCase(Arguments args, char first) {
    byte[] text = args.string(1).bytes();
    byte[] out = allocate(args, text.length);
    for (int i = 0; i < text.length; i++) {
      out[i] = (byte) (text[i] >= first && text[i] < first + 26 ? text[i] ^ 0x20 : text[i]);
    }
    return new LuaString(out);
  }

  private static Object repeat(Arguments args) {
    byte[] text = args.string(1).bytes();
    byte[] out = allocate(args, (long) text.length * Math.max(0, args.integer(2)));
    System.arraycopy(text, 0, out, 0, Math.min(text.length, out.length));
    for (int filled = text.length; filled < out.length; filled *= 2) {
      System.arraycopy(out, 0, out, filled, Math.min(filled, out.length - filled));
    }
    return new LuaString(out);
  }

  private static Object reverse(Arguments args) {
    byte[] text = args.string(1).bytes();
    byte[] out = allocate(args, text.length);
    for (int i = 0; i < text.length; i++) {
      out[i] = text[text.length - 1 - i];
    }
    return new LuaString(out);
  }

  /// Returns a function's instructions. As in Redis, nothing loads them again.
  private static Object dump(Arguments args) {
    if (!(args.function(1) instanceof Closure closure)) {
      throw LuaError.of("unable to dump given function");
    }
    Buffer out = new Buffer(args.meter()).add("\033Lua");
    Arrays.stream(closure.prototype().code).forEach(word -> out.addBigEndian(word, Integer.BYTES));
    return out.build();
  }

  private static @Nullable Object find(Arguments args, boolean positions) {
    byte[] text = args.string(1).bytes();
    byte[] pattern = args.string(2).bytes();
    int from = Math.clamp(position(args.whole(3, 1), text.length) - 1, 0, text.length);
    args.meter().step(pattern.length);
    if (positions && (Values.isTrue(args.get(4)) || PatternMatcher.isLiteral(pattern))) {
      for (int at = from; at <= text.length - pattern.length; at++) {
        int differs = Arrays.mismatch(text, at, at + pattern.length, pattern, 0, pattern.length);
        if (differs < 0) {
          return Builtin.values(at + 1.0, (double) (at + pattern.length));
        }
        args.meter().scan(differs + 32L);
      }
      return null;
    }
    PatternMatcher matcher = new PatternMatcher(args.meter(), text, pattern, true);
    for (int at = from; at <= (matcher.anchored ? from : text.length); at++) {
      if (matcher.matchAt(at)) {
        return positions ? matcher.positionsAndCaptures() : matcher.captures();
      }
    }
    return null;
  }

  private static Object matches(Arguments args) {
    LuaString text = args.string(1);
    LuaString pattern = args.string(2);
    PatternMatcher matcher = new PatternMatcher(args.meter(), text.bytes(), pattern.bytes(), false);
    int[] next = {0};
    return Libraries.closure(
        args.meter(),
        _ -> {
          for (int at = next[0]; at <= text.length(); at++) {
            if (matcher.matchAt(at)) {
              next[0] = Math.max(matcher.end, at + 1);
              return matcher.captures();
            }
          }
          return Builtin.NOTHING;
        },
        text,
        pattern);
  }

  private static Object substitute(Arguments args) {
    byte[] text = args.string(1).bytes();
    PatternMatcher matcher = new PatternMatcher(args.meter(), text, args.string(2).bytes(), true);
    long limit = args.integer(4, text.length + 1);
    LuaString template = Values.toText(args.get(3));
    args.check(
        template != null || args.get(3) instanceof LuaTable || args.get(3) instanceof LuaFunction,
        3,
        "string/function/table expected");
    Buffer out = new Buffer(args.meter());
    int at = 0;
    long count = 0;
    args.lua().hold(out);
    try {
      for (boolean more = true; more && count < limit; more &= !matcher.anchored) {
        boolean found = matcher.matchAt(at);
        if (found) {
          count++;
          if (template == null) {
            replace(args, matcher, out);
          } else {
            expand(args.meter(), template.bytes(), matcher, out);
          }
        }
        if (found && matcher.end > at) {
          at = matcher.end;
        } else if (at < text.length) {
          out.add(text[at++]);
        } else {
          more = false;
        }
      }
      return Builtin.values(out.add(text, at, text.length).build(), (double) count);
    } finally {
      args.lua().release();
    }
  }

  private static void replace(Arguments args, PatternMatcher matcher, Buffer out) {
    Object source = args.get(3);
    Object value =
        source instanceof LuaTable
            ? args.lua().index(source, matcher.capture(0))
            : args.lua().call(source, matcher.captures());
    LuaString text = Values.isTrue(value) ? Values.toText(value) : matcher.whole();
    if (text == null) {
      throw LuaError.of("invalid replacement value (a " + Values.typeName(value) + ")");
    }
    out.add(text);
  }

  private static void expand(Meter meter, byte[] template, PatternMatcher matcher, Buffer out) {
    meter.settle();
    meter.step(template.length);
    for (int i = 0; i < template.length; i++) {
      boolean escaped = template[i] == '%';
      int c = !escaped ? template[i] : ++i < template.length ? template[i] : 0;
      if (escaped && c >= '0' && c <= '9') {
        out.add(
            c == '0' ? matcher.whole() : requireNonNull(Values.toText(matcher.capture(c - '1'))));
      } else {
        out.add(c);
      }
    }
  }
}
