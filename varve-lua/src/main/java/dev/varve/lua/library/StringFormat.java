package dev.varve.lua.library;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.Numerals;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import java.util.Locale;

/// `string.format`, with the conversions of C's `printf`.
final class StringFormat {
  private static final String FLAGS = "-+ #0";

  /// A string of this length is copied as it is. A shorter one ends at a zero byte.
  private static final int VERBATIM_BYTES = 100;

  private final Arguments args;
  private final byte[] format;
  private final Buffer out;
  private int at;
  private String flags = "";
  private int width;
  private int precision;

  private StringFormat(Arguments args) {
    this.args = args;
    format = args.string(1).bytes();
    out = new Buffer(args.meter());
  }

  static Object format(Arguments args) {
    return new StringFormat(args).run();
  }

  private int peek() {
    return at < format.length ? format[at] & 0xFF : 0;
  }

  private LuaString run() {
    for (int argument = 2; at < format.length; ) {
      byte c = format[at++];
      if (c != '%') {
        out.add(c);
      } else if (peek() == '%') {
        out.add(format[at++]);
      } else {
        args.check(argument <= args.count(), argument, "no value");
        args.meter().step(50);
        readModifiers();
        convert((char) peek(), argument++);
        at++;
      }
    }
    return out.build();
  }

  private void readModifiers() {
    int start = at;
    while (FLAGS.indexOf(peek()) >= 0) {
      at++;
    }
    if (at - start > FLAGS.length()) {
      throw LuaError.of("invalid format (repeated flags)");
    }
    flags = new String(format, start, at - start, ISO_8859_1);
    width = readNumber();
    precision = -1;
    if (peek() == '.') {
      at++;
      precision = readNumber();
    }
  }

  private int readNumber() {
    int number = 0;
    for (int digits = 0; peek() >= '0' && peek() <= '9'; digits++) {
      if (digits == 2) {
        throw LuaError.of("invalid format (width or precision too long)");
      }
      number = 10 * number + (format[at++] - '0');
    }
    return number;
  }

  private void convert(char conversion, int argument) {
    switch (conversion) {
      case 'c' -> {
        char c = (char) ((int) args.number(argument) & 0xFF);
        if (c != 0) {
          pad("", String.valueOf(c), false);
        } else if (!flags.contains("-")) {
          out.add(" ".repeat(Math.max(0, width - 1)));
        }
      }
      case 'd', 'i' -> {
        long value = args.whole(argument);
        integer(sign(value < 0), Long.toUnsignedString(value < 0 ? -value : value));
      }
      case 'o', 'u', 'x', 'X' -> unsigned(conversion, Values.toUnsignedLong(args.number(argument)));
      case 'e', 'E', 'f', 'g', 'G' -> {
        double value = args.number(argument);
        String text =
            Numerals.magnitude(
                value,
                (char) (conversion | 0x20),
                precision < 0 ? 6 : precision,
                flags.contains("#"));
        pad(
            sign(Numerals.isNegative(value)),
            conversion < 'a' ? text.toUpperCase(Locale.ROOT) : text,
            Double.isFinite(value));
      }
      case 'q' -> quote(args.string(argument).bytes());
      case 's' -> string(args.string(argument));
      default ->
          throw LuaError.of(
              "invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'");
    }
  }

  private String sign(boolean negative) {
    return negative ? "-" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
  }

  private void unsigned(char conversion, long value) {
    String digits =
        Long.toUnsignedString(value, conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16);
    boolean marked = flags.contains("#") && conversion != 'u';
    if (marked && conversion == 'o') {
      precision = precision < 0 && value == 0 ? -1 : precision == 0 ? 1 : precision;
      integer("", value == 0 ? digits : "0" + digits);
    } else {
      integer(
          marked && value != 0 ? "0" + conversion : "",
          conversion == 'X' ? digits.toUpperCase(Locale.ROOT) : digits);
    }
  }

  private void integer(String prefix, String digits) {
    String shown = precision == 0 && digits.equals("0") ? "" : digits;
    pad(prefix, "0".repeat(Math.max(0, precision - shown.length())) + shown, precision < 0);
  }

  private void string(LuaString string) {
    if (precision < 0 && string.length() >= VERBATIM_BYTES) {
      out.add(string);
      return;
    }
    int length = 0;
    while (length < string.length() && length != precision && string.bytes()[length] != 0) {
      length++;
    }
    pad("", new String(string.bytes(), 0, length, ISO_8859_1), false);
  }

  private void pad(String prefix, String text, boolean zerosAllowed) {
    int missing = Math.max(0, width - prefix.length() - text.length());
    if (flags.contains("-")) {
      out.add(prefix).add(text).add(" ".repeat(missing));
    } else if (zerosAllowed && flags.contains("0")) {
      out.add(prefix).add("0".repeat(missing)).add(text);
    } else {
      out.add(" ".repeat(missing)).add(prefix).add(text);
    }
  }

  private void quote(byte[] text) {
    out.add('"');
    for (byte c : text) {
      switch (c) {
        case '"', '\\', '\n' -> out.add('\\').add(c);
        case '\r' -> out.add("\\r");
        case 0 -> out.add("\\000");
        default -> out.add(c);
      }
    }
    out.add('"');
  }
}
