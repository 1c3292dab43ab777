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
import org.jspecify.annotations.Nullable;

/// The table `cmsgpack`. An instance reads one input.
final class MessagePackLibrary {
  /// Deeper tables are packed as nil, which ends cycles.
  private static final int PACK_DEPTH = 16;

  private static final int UNPACK_DEPTH = 1000;

  private final Meter meter;
  private final byte[] input;
  private int at;

  private MessagePackLibrary(Meter meter, byte[] input, int at) {
    this.meter = meter;
    this.input = input;
    this.at = at;
  }

  static LuaTable create(Meter meter) {
    LuaTable library =
        new LuaTable(meter)
            .with("_NAME", LuaString.of("cmsgpack"))
            .with("_VERSION", LuaString.of("lua-cmsgpack 0.4.0"));
    define(library, "pack", MessagePackLibrary::pack);
    define(library, "unpack", args -> unpack(args, 0, 0));
    define(library, "unpack_one", args -> unpack(args, 1, args.integer(2, 0)));
    define(library, "unpack_limit", args -> unpack(args, args.integer(2), args.integer(3, 0)));
    return library;
  }

  private static Object pack(Arguments args) {
    args.check(args.count() > 0, 0, "MessagePack pack needs input.");
    Buffer out = new Buffer(args.meter());
    for (int i = 1; i <= args.count(); i++) {
      write(out, args.get(i), 0);
    }
    return out.build();
  }

  private static void write(Buffer out, @Nullable Object value, int depth) {
    if (value instanceof LuaString text) {
      if (text.length() >= 32 && text.length() <= 0xFF) {
        out.add(0xD9).add(text.length());
      } else {
        writeHeader(out, text.length(), 32, 0xA0, 0xDA);
      }
      out.add(text);
    } else if (value instanceof Double number) {
      writeNumber(out, number);
    } else if (value instanceof LuaTable table && depth < PACK_DEPTH) {
      writeTable(out, table, depth + 1);
    } else {
      out.add(value instanceof Boolean flag ? (flag ? 0xC3 : 0xC2) : 0xC0);
    }
  }

  /// Writes a size inside the tag `small`, or in two bytes after the tag `wide`, or in four.
  private static void writeHeader(Buffer out, int size, int smallLimit, int small, int wide) {
    if (size < smallLimit) {
      out.add(small | size);
    } else {
      out.add(size <= 0xFFFF ? wide : wide + 1).addBigEndian(size, size <= 0xFFFF ? 2 : 4);
    }
  }

  private static void writeNumber(Buffer out, double number) {
    long whole = Values.toLong(number);
    if ((double) whole != number) {
      if ((float) number == number) {
        out.add(0xCA).addBigEndian(Float.floatToRawIntBits((float) number), 4);
      } else {
        out.add(0xCB).addBigEndian(Double.doubleToRawLongBits(number), 8);
      }
    } else if (whole >= -32 && whole <= 127) {
      out.add((int) whole);
    } else {
      int bits =
          Long.SIZE - Long.numberOfLeadingZeros(whole < 0 ? ~whole : whole) + (whole < 0 ? 1 : 0);
      int rank = bits <= 8 ? 0 : bits <= 16 ? 1 : bits <= 32 ? 2 : 3;
      out.add((whole < 0 ? 0xD0 : 0xCC) + rank).addBigEndian(whole, 1 << rank);
    }
  }

  private static void writeTable(Buffer out, LuaTable table, int depth) {
    int count = 0;
    boolean list = true;
    for (int at = table.advance(0); at != 0; at = table.advance(at)) {
      count++;
      list &= table.key(at) instanceof Double key && key == count;
    }
    writeHeader(out, count, 16, list ? 0x90 : 0x80, list ? 0xDC : 0xDE);
    for (int at = table.advance(0); at != 0; at = table.advance(at)) {
      if (!list) {
        write(out, table.key(at), depth);
      }
      write(out, table.value(at), depth);
    }
  }

  /// Returns all values, or with a limit or an offset, the next offset and some values.
  private static Object unpack(Arguments args, int limit, int offset) {
    byte[] input = args.string(1).bytes();
    if (offset < 0 || limit < 0) {
      throw LuaError.of(
          "Invalid request to unpack with offset of "
              + offset
              + " and limit of "
              + input.length
              + ".");
    } else if (offset > input.length) {
      throw LuaError.of(
          "Start offset " + offset + " greater than input length " + input.length + ".");
    }
    boolean all = limit == 0 && offset == 0;
    MessagePackLibrary reader = new MessagePackLibrary(args.meter(), input, offset);
    List<@Nullable Object> values = new ArrayList<>();
    while (reader.at < input.length && (all || values.size() < limit)) {
      if (values.size() >= Libraries.RESULTS_MAX) {
        throw LuaError.of(
            "stack overflow (too many return values at once; use unpack_one or unpack_limit"
                + " instead.)");
      }
      values.add(reader.read(0));
    }
    if (!all) {
      values.addFirst(reader.at == input.length ? -1.0 : (double) reader.at);
    }
    return values.toArray();
  }

  /// Skips bytes and returns their start.
  private int take(long count) {
    if (count > input.length - at) {
      throw LuaError.of("Missing bytes in input.");
    }
    at += (int) count;
    return at - (int) count;
  }

  private long unsigned(int width) {
    long value = 0;
    for (int i = take(width); i < at; i++) {
      value = (value << 8) | (input[i] & 0xFF);
    }
    return value;
  }

  private @Nullable Object read(int depth) {
    meter.step(2);
    int tag = (int) unsigned(1);
    if (tag < 0x80 || tag >= 0xE0) {
      return (double) (byte) tag;
    } else if (tag < 0xA0) {
      return readTable(tag & 0xF, tag >= 0x90, depth);
    } else if (tag < 0xC0) {
      return readString(tag & 0x1F);
    }
    return switch (tag) {
      case 0xC0 -> null;
      case 0xC2, 0xC3 -> tag == 0xC3;
      case 0xCA -> (double) Float.intBitsToFloat((int) unsigned(4));
      case 0xCB -> Double.longBitsToDouble(unsigned(8));
      case 0xCC, 0xCD, 0xCE, 0xCF -> Values.unsigned(unsigned(1 << (tag - 0xCC)));
      case 0xD0 -> (double) (byte) unsigned(1);
      case 0xD1 -> (double) (short) unsigned(2);
      case 0xD2 -> (double) (int) unsigned(4);
      case 0xD3 -> (double) unsigned(8);
      case 0xD9, 0xDA, 0xDB -> readString(unsigned(1 << (tag - 0xD9)));
      case 0xDC, 0xDD, 0xDE, 0xDF -> readTable(unsigned(2 << (tag & 1)), tag < 0xDE, depth);
      default -> throw LuaError.of("Bad data format in input.");
    };
  }

  private LuaString readString(long length) {
    return LuaString.copyOf(meter, input, take(length), at);
  }

  private LuaTable readTable(long count, boolean list, int depth) {
    if (depth >= UNPACK_DEPTH) {
      throw LuaError.of("stack overflow (the input is nested too deeply)");
    }
    int expected = (int) Math.min(count, 16);
    LuaTable table = new LuaTable(meter, list ? expected : 0, list ? 0 : expected);
    for (long i = 1; i <= count; i++) {
      if (list) {
        table.put((int) i, read(depth + 1));
      } else {
        table.put(read(depth + 1), read(depth + 1));
      }
    }
    return table;
  }
}
