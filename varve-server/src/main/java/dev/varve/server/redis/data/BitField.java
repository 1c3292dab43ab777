package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.Reply;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// An integer of `width` bits at a bit offset in a string, and the `BITFIELD` command.
record BitField(boolean signed, int width, long offset) {
  private static final Pattern TYPE = Pattern.compile("[iu]([1-9]|[1-5]\\d|6[0-3])|i64");

  private record Operation(String name, BitField field, long operand, String overflow) {}

  static Reply run(Context context, Args args, boolean readOnly) {
    List<Operation> operations = new ArrayList<>();
    String overflow = "wrap";
    for (int i = 2; i < args.size(); i++) {
      String name = args.word(i);
      if (name.equals("overflow")) {
        overflow = args.word(++i);
        if (!List.of("wrap", "sat", "fail").contains(overflow)) {
          throw error("Invalid OVERFLOW type specified");
        }
      } else if (name.equals("get") && i + 2 < args.size()) {
        operations.add(new Operation(name, parse(args, i + 1), 0, overflow));
        i += 2;
      } else if ((name.equals("set") || name.equals("incrby")) && i + 3 < args.size()) {
        operations.add(new Operation(name, parse(args, i + 1), args.integer(i + 3), overflow));
        i += 3;
      } else {
        throw syntax();
      }
    }
    if (readOnly && !operations.stream().allMatch(each -> each.name.equals("get"))) {
      throw error("BITFIELD_RO only supports the GET subcommand");
    }
    StringValue string = StringCommands.open(context, args);
    Reply replies = Replies.array(operations, each -> each.field.apply(string, each));
    if (string.wasWritten()) {
      string.announce("setbit");
    }
    return replies;
  }

  private static BitField parse(Args args, int at) {
    String type = args.text(at);
    if (!TYPE.matcher(type).matches()) {
      throw error(
          "Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64"
              + " is.");
    }
    int width = Integer.parseInt(type.substring(1));
    byte[] text = args.get(at + 1);
    long offset =
        text.length > 0 && text[0] == '#'
            ? BitmapCommands.offset(Arrays.copyOfRange(text, 1, text.length), width)
            : BitmapCommands.offset(text, 1);
    return new BitField(type.startsWith("i"), width, offset);
  }

  private Reply apply(StringValue string, Operation operation) {
    long old = read(string);
    if (operation.name.equals("get")) {
      return Reply.of(old);
    }
    boolean set = operation.name.equals("set");
    BigInteger exact = BigInteger.valueOf(operation.operand).add(BigInteger.valueOf(set ? 0 : old));
    long value = wrap(exact.longValue());
    boolean overflows = !exact.equals(BigInteger.valueOf(value));
    if (overflows && operation.overflow.equals("fail")) {
      write(string, old); // The string grows even so.
      return Reply.NULL;
    }
    if (overflows && operation.overflow.equals("sat")) {
      long min = signed ? -1L << (width - 1) : 0;
      // SET reads a negative operand for an unsigned field as a large positive one.
      value = exact.signum() < 0 && (signed || !set) ? min : wrap(~min);
    }
    write(string, value);
    return Reply.of(set ? old : value);
  }

  private long wrap(long value) {
    int unused = Long.SIZE - width;
    return signed ? (value << unused) >> unused : (value << unused) >>> unused;
  }

  private byte[] bytes(StringValue string) {
    return string.read((int) (offset / 8), Math.ceilDiv(firstBit() + width, 8));
  }

  private int firstBit() {
    return (int) (offset % 8);
  }

  long read(StringValue string) {
    byte[] bytes = bytes(string);
    long value = 0;
    for (int bit = firstBit(); bit < firstBit() + width; bit++) {
      value = (value << 1) | ((bytes[bit / 8] >> (7 - bit % 8)) & 1);
    }
    return wrap(value);
  }

  void write(StringValue string, long value) {
    byte[] bytes = bytes(string);
    long flips = value ^ read(string);
    if (flips == 0 && offset + width <= 8L * string.length()) {
      return;
    }
    for (int bit = firstBit() + width - 1; bit >= firstBit(); bit--, flips >>= 1) {
      bytes[bit / 8] ^= (byte) ((flips & 1) << (7 - bit % 8));
    }
    string.write(offset / 8, bytes);
  }
}
