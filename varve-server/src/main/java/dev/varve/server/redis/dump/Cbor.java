package dev.varve.server.redis.dump;

import static dev.varve.server.redis.dump.DumpReader.check;

import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Text;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/// Converts the CBOR that Redis writes to JSON: items of definite length (RFC 8949), and
/// little-endian typed arrays (RFC 8746).
final class Cbor {
  /// Redis's own tag for an array of bfloat16 numbers.
  private static final int BFLOAT16_ARRAY = 0x10000;

  private final ByteBuffer in;
  private final Text out;

  private Cbor(ByteBuffer in, Text out) {
    this.in = in;
    this.out = out;
  }

  static byte[] toJson(ByteBuffer in, LongConsumer charge) {
    Text out = new Text(in.remaining(), charge);
    new Cbor(in, out).item(0);
    check(!in.hasRemaining());
    return out.bytes();
  }

  private long big(int width) {
    check(in.remaining() >= width);
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = (value << 8) | (in.get() & 0xff);
    }
    return value;
  }

  private long argument(int first) {
    int info = first & 31;
    check(info < 28);
    return info < 24 ? info : big(1 << (info - 24));
  }

  /// Reads the head of a string of the given major type, and returns its length.
  private int length(int first, int major) {
    long length = argument(first);
    check(first >> 5 == major && length >= 0 && length <= in.remaining());
    return (int) length;
  }

  private void text(int first) {
    byte[] utf8 = new byte[length(first, 3)];
    in.get(utf8);
    out.string(Text.decode(utf8));
  }

  private void item(int depth) {
    check(depth <= Node.DEPTH_MAX);
    int first = (int) big(1);
    switch (first >> 5) {
      case 0 -> out.ascii(Long.toUnsignedString(argument(first)));
      case 1 -> {
        long value = argument(first);
        check(value >= 0);
        out.ascii(Long.toString(~value));
      }
      case 4, 5 -> {
        boolean object = first >> 5 == 5;
        out.add(object ? '{' : '[');
        for (long left = argument(first); left != 0; left--) {
          out.separate();
          if (object) {
            text((int) big(1));
            out.add(':');
          }
          item(depth + 1);
        }
        out.add(object ? '}' : ']');
      }
      case 6 -> typedArray(argument(first));
      case 7 -> {
        switch (first & 31) {
          case 20 -> out.ascii("false");
          case 21 -> out.ascii("true");
          case 22 -> out.ascii("null");
          case 25, 26, 27 -> floating(argument(first), 1 << ((first & 31) - 24));
          default -> check(false);
        }
      }
      default -> text(first);
    }
  }

  private void floating(long bits, int width) {
    out.number(
        switch (width) {
          case 2 -> Float.float16ToFloat((short) bits);
          case 4 -> Float.intBitsToFloat((int) bits);
          default -> Double.longBitsToDouble(bits);
        });
  }

  /// A standard tag has the bits `010fsell`: floating, signed, little-endian, and the width.
  private void typedArray(long tag) {
    boolean bfloat = tag == BFLOAT16_ARRAY;
    boolean floats = (tag & 16) != 0;
    int width = bfloat ? 2 : 1 << ((tag & 3) + (floats ? 1 : 0));
    check(bfloat || (tag >= 64 && tag <= 86 && width <= 8 && (width == 1) == ((tag & 4) == 0)));
    int length = length((int) big(1), 2);
    check(length % width == 0);
    out.add('[');
    for (int i = 0; i < length; i += width) {
      int unused = Long.SIZE - 8 * width;
      long high = Long.reverseBytes(big(width));
      out.separate();
      if (bfloat) {
        floating(high >>> 32, 4);
      } else if (floats) {
        floating(high >>> unused, width);
      } else {
        out.ascii(
            (tag & 8) != 0
                ? Long.toString(high >> unused)
                : Long.toUnsignedString(high >>> unused));
      }
    }
    out.add(']');
  }
}
