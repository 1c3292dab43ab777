package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import java.util.ArrayList;
import java.util.List;

/// The table `struct`, which packs values as C structures on a 64-bit little-endian machine.
///
/// An instance walks through the items of one format.
final class StructLibrary {
  private static final int INTEGER_BYTES_MAX = 32;

  private final Arguments args;
  private final byte[] format;
  private int at;
  private boolean bigEndian;
  private int alignment = 1;
  private char kind;
  private int size;

  private StructLibrary(Arguments args) {
    this.args = args;
    format = args.string(1).bytes();
  }

  static LuaTable create(Meter meter) {
    LuaTable library = new LuaTable(meter);
    define(library, "pack", args -> new StructLibrary(args).pack());
    define(library, "unpack", args -> new StructLibrary(args).unpack());
    define(library, "size", args -> new StructLibrary(args).measure());
    return library;
  }

  /// Moves to the next item that has data, and returns whether there is one.
  private boolean next() {
    while (at < format.length && format[at] != 0) {
      args.meter().step(4);
      kind = (char) (format[at++] & 0xFF);
      switch (kind) {
        case ' ' -> {}
        case '>', '<' -> bigEndian = kind == '>';
        case '!' -> {
          alignment = readNumber(Long.BYTES);
          if (Integer.bitCount(alignment) != 1) {
            throw LuaError.of("alignment " + alignment + " is not a power of 2");
          }
        }
        default -> {
          size = itemSize();
          return true;
        }
      }
    }
    return false;
  }

  private int itemSize() {
    return switch (kind) {
      case 'b', 'B', 'x' -> 1;
      case 'h', 'H' -> 2;
      case 'f' -> 4;
      case 'l', 'L', 'T', 'd' -> 8;
      case 's' -> 0;
      case 'c' -> readNumber(1);
      case 'i', 'I' -> {
        int bytes = readNumber(Integer.BYTES);
        if (bytes > INTEGER_BYTES_MAX) {
          throw LuaError.of(
              "integral size " + bytes + " is larger than limit of " + INTEGER_BYTES_MAX);
        }
        yield bytes;
      }
      default -> throw LuaError.argument(1, "invalid format option '" + kind + "'");
    };
  }

  private int readNumber(int otherwise) {
    int start = at;
    long number = 0;
    while (at < format.length && format[at] >= '0' && format[at] <= '9') {
      number = 10 * number + (format[at++] - '0');
      if (number > Integer.MAX_VALUE) {
        throw LuaError.of("integral size overflow");
      }
    }
    return at == start ? otherwise : (int) number;
  }

  private int padding(long offset) {
    int unit = size == 0 || kind == 'c' ? 1 : Math.min(size, alignment);
    return (int) (unit - (offset & (unit - 1))) & (unit - 1);
  }

  private Object measure() {
    long total = 0;
    while (next()) {
      args.check(kind != 's', 1, "option 's' has no fixed size");
      args.check(kind != 'c' || size > 0, 1, "option 'c0' has no fixed size");
      total += (long) padding(total) + size;
    }
    return (double) total;
  }

  private Object pack() {
    Buffer out = new Buffer(args.meter());
    int argument = 2;
    while (next()) {
      out.add("\0".repeat(padding(out.length())));
      switch (kind) {
        case 'x' -> out.add(0);
        case 's' -> out.add(args.string(argument++)).add(0);
        case 'c' -> {
          byte[] text = args.string(argument++).bytes();
          args.check(text.length >= size, argument, "string too short");
          out.add(text, 0, size == 0 ? text.length : size);
        }
        case 'f' -> write(out, Float.floatToRawIntBits((float) args.number(argument++)));
        case 'd' -> write(out, Double.doubleToRawLongBits(args.number(argument++)));
        default -> write(out, Values.toUnsignedLong(args.number(argument++)));
      }
    }
    return out.build();
  }

  private void write(Buffer out, long bits) {
    for (int i = 0; i < size; i++) {
      int rank = bigEndian ? size - 1 - i : i;
      out.add(rank < Long.BYTES ? (int) (bits >> (8 * rank)) : 0);
    }
  }

  private Object unpack() {
    byte[] data = args.string(2).bytes();
    long offset = args.whole(3, 1) - 1;
    args.check(offset >= 0, 3, "offset must be 1 or greater");
    List<Object> values = new ArrayList<>();
    while (next()) {
      offset += padding(offset);
      if (kind == 'c' && size == 0) {
        Double length =
            values.isEmpty() ? null : Values.toNumber(args.meter(), values.removeLast());
        if (length == null) {
          throw LuaError.of("format 'c0' needs a previous size");
        }
        size = length.intValue();
      }
      args.check(
          size >= 0 && offset >= 0 && offset <= data.length - size, 2, "data string too short");
      if (values.size() >= Libraries.RESULTS_MAX) {
        throw LuaError.of("stack overflow (too many results)");
      } else if (kind != 'x') {
        values.add(read(data, (int) offset));
      }
      offset += size;
    }
    values.add((double) offset + 1);
    return values.toArray();
  }

  private Object read(byte[] data, int offset) {
    if (kind == 's') {
      while (offset + size < data.length && data[offset + size] != 0) {
        size++;
      }
      if (offset + size == data.length) {
        throw LuaError.of("unfinished string in data");
      }
      return LuaString.copyOf(args.meter(), data, offset, offset + size++);
    } else if (kind == 'c') {
      return LuaString.copyOf(args.meter(), data, offset, offset + size);
    }
    long bits = 0;
    for (int i = 0; i < size; i++) {
      bits = (bits << 8) | (data[offset + (bigEndian ? i : size - 1 - i)] & 0xFF);
    }
    int spare = Math.max(0, Long.SIZE - 8 * size);
    return switch (kind) {
      case 'f' -> (double) Float.intBitsToFloat((int) bits);
      case 'd' -> Double.longBitsToDouble(bits);
      default -> kind >= 'a' ? (double) ((bits << spare) >> spare) : Values.unsigned(bits);
    };
  }
}
