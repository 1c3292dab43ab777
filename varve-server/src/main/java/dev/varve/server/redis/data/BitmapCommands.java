package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.Arrays;
import java.util.Locale;

/// Bitmap commands. Bit 0 is the most significant bit of a string's first byte.
final class BitmapCommands {
  private static final String BAD_OFFSET = "bit offset is not an integer or out of range";

  /// `BITOP` combines this much at a time, which stays in the processor's cache.
  private static final int COMBINED_BYTES = 32 << 10;

  private BitmapCommands() {}

  static void register(Family table) {
    table.add(
        "getbit key offset",
        3,
        "readonly fast",
        READS,
        "Returns one bit.",
        (c, a) -> Reply.of(bitAt(a).read(StringCommands.open(c, a))));
    table.add(
        "setbit key offset bit",
        4,
        "write denyoom",
        UPDATES,
        "Sets one bit and returns its old value.",
        BitmapCommands::set);
    table.add(
        "bitcount key [start [end [BYTE|BIT]]]",
        -2,
        "readonly",
        READS,
        "Counts the set bits.",
        BitmapCommands::count);
    table.add(
        "bitpos key bit [start [end [BYTE|BIT]]]",
        -3,
        "readonly",
        READS,
        "Finds the first set or clear bit.",
        BitmapCommands::position);
    table.add(
        "bitop AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE destination key [key ...]",
        -4,
        "write denyoom",
        Keys.at(2, WRITE).and(Keys.range(3, -1, 1, READ)),
        "Stores a bitwise combination.",
        BitmapCommands::combine);
    table.add(
        "bitfield key [GET type offset|SET type offset value|INCRBY type offset increment|OVERFLOW"
            + " WRAP|SAT|FAIL ...]",
        -2,
        "write denyoom",
        UPDATES,
        "Reads and writes integers of 1 to 64 bits.",
        (c, a) -> BitField.run(c, a, false));
    table.add(
        "bitfield_ro key [GET type offset ...]",
        -2,
        "readonly fast",
        READS,
        "Read-only BITFIELD.",
        (c, a) -> BitField.run(c, a, true));
  }

  /// Parses an offset in units of `unit` bits and returns it in bits.
  static long offset(byte[] text, int unit) {
    long offset = Numbers.parseLong(text, BAD_OFFSET);
    if (offset < 0 || offset > (8L * StringValue.BYTES_MAX - 1) / unit) {
      throw error(BAD_OFFSET);
    }
    return offset * unit;
  }

  private static BitField bitAt(Args args) {
    return new BitField(false, 1, offset(args.get(2), 1));
  }

  private static Reply set(Context context, Args args) {
    BitField bit = bitAt(args);
    if (!args.is(3, "0") && !args.is(3, "1")) {
      throw error("bit is not an integer or out of range");
    }
    StringValue string = StringCommands.open(context, args);
    long old = bit.read(string);
    bit.write(string, args.integer(3));
    if (string.wasWritten()) {
      string.announce("setbit");
    }
    return Reply.of(old);
  }

  /// Returns the number of bits per index that the optional argument at `at` selects.
  private static int unit(Args args, int at) {
    return at < args.size() && Pops.either(args, at, "bit", "byte") ? 1 : 8;
  }

  private static Span bits(StringValue string, long start, long end, int unit) {
    Span span = Span.ofString(start, end, 8L * string.length() / unit);
    return new Span(span.from() * unit, span.to() * unit);
  }

  /// Reads the bytes from bit `at`, a multiple of 8, with the bits outside `span` cleared.
  private static byte[] window(
      Tuning tuning, StringValue string, Span span, long at, boolean invert) {
    long left = Math.ceilDiv(span.to() - at, 8);
    long count =
        tuning.exceeds(Threshold.BITMAP_WINDOW_BYTES, left)
            ? tuning.get(Threshold.BITMAP_WINDOW_BYTES)
            : left;
    byte[] bytes = string.read((int) (at / 8), (int) count);
    for (int i = 0; invert && i < bytes.length; i++) {
      bytes[i] = (byte) ~bytes[i];
    }
    bytes[0] &= (byte) (0xff >> Math.max(0, span.from() - at));
    bytes[bytes.length - 1] &= (byte) (0xff << Math.max(0, at + 8L * bytes.length - span.to()));
    return bytes;
  }

  private static Reply count(Context context, Args args) {
    StringValue string = StringCommands.open(context, args);
    if (!string.exists()) {
      return Reply.ZERO;
    }
    if (args.size() > 5) {
      throw syntax();
    }
    long start = args.size() > 2 ? args.integer(2) : 0;
    long end = args.size() > 3 ? args.integer(3) : -1;
    if (start < 0 && end < start) {
      return Reply.ZERO;
    }
    Span span = bits(string, start, end, unit(args, 4));
    long count = 0;
    if (span.from() < span.to()) {
      int first = (int) (span.from() / 8);
      int last = (int) ((span.to() - 1) / 8);
      count =
          string.countBits(first, last + 1)
              - Integer.bitCount((string.read(first, 1)[0] & 0xff) >> (8 - span.from() % 8))
              - Integer.bitCount(string.read(last, 1)[0] & (0x7f >> ((span.to() - 1) % 8)));
    }
    return Reply.of(count);
  }

  private static Reply position(Context context, Args args) {
    boolean clear = args.integer(2) == 0;
    if (!clear && args.integer(2) != 1) {
      throw error("The bit argument must be 1 or 0.");
    }
    StringValue string = StringCommands.open(context, args);
    if (!string.exists()) {
      return Reply.of(clear ? 0 : -1);
    }
    if (args.size() > 6) {
      throw syntax();
    }
    long start = args.size() > 3 ? args.integer(3) : 0;
    int unit = unit(args, 5);
    Span span = bits(string, start, args.size() > 4 ? args.integer(4) : -1, unit);
    Tuning tuning = context.db().tuning();
    for (long at = span.from() & -8;
        at < span.to();
        at += 8L * tuning.get(Threshold.BITMAP_WINDOW_BYTES)) {
      byte[] bytes = window(tuning, string, span, at, clear);
      for (int i = 0; i < bytes.length; i++) {
        if (bytes[i] != 0) {
          return Reply.of(at + 8L * i + Integer.numberOfLeadingZeros(bytes[i] << 24));
        }
      }
    }
    // Without an explicit end, the string counts as padded with zeros.
    return Reply.of(clear && args.size() <= 4 && span.size() > 0 ? span.to() : -1);
  }

  private static Reply combine(Context context, Args args) {
    String name = args.word(1);
    // DIFF, DIFF1 and ANDOR combine the first source with the union of the others.
    BitOperation withFirst =
        switch (name) {
          case "and", "andor" -> BitOperation.AND;
          case "or" -> BitOperation.OR;
          case "xor", "one", "not" -> BitOperation.XOR;
          case "diff" -> BitOperation.SOURCE_ONLY;
          case "diff1" -> BitOperation.RESULT_ONLY;
          default -> throw syntax();
        };
    boolean unites = name.startsWith("diff") || name.equals("andor");
    if (name.equals("not") && args.size() != 4) {
      throw error("BITOP NOT must be called with a single source key.");
    } else if (unites && args.size() < 5) {
      throw error(
          "BITOP "
              + name.toUpperCase(Locale.ROOT)
              + " must be called with at least two source keys.");
    }
    Database db = context.db();
    int length =
        args.from(3).stream()
            .mapToInt(key -> new StringValue(db.entry(key)).length())
            .max()
            .orElse(0);
    db.allowance().charge(length);
    byte[] whole = new byte[length];
    for (int from = 0; from < length; from += COMBINED_BYTES) {
      byte[] result = new byte[Math.min(COMBINED_BYTES, length - from)];
      // ONE is XOR without the bits that occur repeatedly.
      byte[] repeated = new byte[name.equals("one") ? result.length : 0];
      Arrays.fill(result, (byte) (name.equals("and") || name.equals("not") ? -1 : 0));
      for (int at = args.size() - 1; at >= 3; at--) {
        byte[] source = new StringValue(db.load(args.get(at))).read(from, result.length);
        for (int i = 0; i < repeated.length; i++) {
          repeated[i] |= (byte) (source[i] & result[i]);
        }
        (unites && at > 3 ? BitOperation.OR : withFirst).apply(source, result);
      }
      BitOperation.RESULT_ONLY.apply(repeated, result);
      System.arraycopy(result, 0, whole, from, result.length);
    }
    if (length == 0) {
      KeyCommands.delete(db.entry(args.get(2)));
    } else {
      Entry target = db.entry(args.get(2));
      target.setString(whole, 0, true);
      target.announce(EventClass.STRING, "set");
    }
    return Reply.of(length);
  }
}
