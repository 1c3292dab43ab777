package dev.varve.server.redis.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.CommandException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Reads the numbers, strings and containers of untrusted input. Every allocation is bounded by the
/// input at hand or charged first.
class DumpReader {
  static final String MALFORMED = "Bad data format";

  /// How far back LZF can refer.
  private static final int WINDOW_BYTES = 8192;

  /// The most that one LZF instruction produces.
  private static final int RUN_BYTES = 264;

  final ByteBuffer in;
  final LongConsumer charge;

  /// @param charge receives the size of each element, and throws if memory is short
  DumpReader(ByteBuffer in, LongConsumer charge) {
    this.in = in;
    this.charge = charge;
  }

  static void check(boolean valid) {
    if (!valid) {
      throw CommandException.error(MALFORMED);
    }
  }

  /// Puts more input into the empty buffer.
  void refill() {
    check(false);
  }

  boolean atEnd() {
    return !in.hasRemaining();
  }

  int unsignedByte() {
    if (!in.hasRemaining()) {
      refill();
    }
    return in.get() & 0xff;
  }

  /// Reads a signed little-endian number of `width` bytes.
  long little(int width) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value |= (long) (i == width - 1 ? (byte) unsignedByte() : unsignedByte()) << (8 * i);
    }
    return value;
  }

  /// Reads an unsigned number of variable length.
  long number() {
    return number(unsignedByte());
  }

  private long number(int first) {
    check(first <= 0x81);
    return switch (first) {
      case 0x80 -> Long.reverseBytes(little(4)) >>> 32;
      case 0x81 -> Long.reverseBytes(little(8));
      default -> first < 0x40 ? first : ((first & 0x3f) << 8) | unsignedByte();
    };
  }

  /// Reads a count, then runs `element`, which must consume input, that many times.
  void repeat(Runnable element) {
    for (long left = number(); left != 0; left--) {
      charge.accept(0);
      element.run();
    }
  }

  StreamId id() {
    return new StreamId(number(), number());
  }

  StreamId rawId() {
    return new StreamId(Long.reverseBytes(little(8)), Long.reverseBytes(little(8)));
  }

  byte[] raw(long length) {
    check(length >= 0 && length <= in.remaining());
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return bytes;
  }

  byte[] string() {
    byte[][] whole = new byte[1][];
    string(StringValue.BYTES_MAX, piece -> whole[0] = piece);
    return whole[0];
  }

  /// Passes on a string in one or more pieces of about `pieceBytes`.
  void string(int pieceBytes, Consumer<byte[]> pieces) {
    int first = unsignedByte();
    if (first >= 0xc0 && first <= 0xc2) {
      pieces.accept(Numbers.bytes(little(1 << (first & 3))));
    } else if (first == 0xc3) {
      decompress(number(), number(), pieceBytes, pieces);
    } else {
      long left = number(first);
      check(left >= 0 && left <= StringValue.BYTES_MAX);
      do {
        pieces.accept(raw(Math.min(left, pieceBytes)));
        left -= pieceBytes;
      } while (left > 0);
    }
  }

  private void decompress(long compressed, long length, int pieceBytes, Consumer<byte[]> pieces) {
    check(length >= 0 && length <= StringValue.BYTES_MAX);
    int capacity = (int) Math.min(length, (long) pieceBytes + WINDOW_BYTES + RUN_BYTES);
    charge.accept(capacity);
    ByteBuffer out = ByteBuffer.allocate(capacity);
    long unread = compressed;
    long missing = length;
    while (unread > 0) {
      if (out.position() >= pieceBytes + WINDOW_BYTES) {
        byte[] piece = new byte[pieceBytes];
        out.flip().get(piece).compact();
        pieces.accept(piece);
      }
      int control = unsignedByte();
      boolean literal = control < 32;
      int count =
          literal ? control + 1 : 2 + (control >> 5) + (control >> 5 == 7 ? unsignedByte() : 0);
      int from = literal ? 0 : out.position() - 1 - ((control & 31) << 8) - unsignedByte();
      check(from >= 0 && count <= missing);
      for (int i = 0; i < count; i++) {
        out.put(literal ? (byte) unsignedByte() : out.get(from + i));
      }
      missing -= count;
      unread -= literal ? count + 1 : control >> 5 == 7 ? 3 : 2;
    }
    check(unread == 0 && missing == 0);
    pieces.accept(out.hasRemaining() ? Arrays.copyOf(out.array(), out.position()) : out.array());
  }

  /// Returns a reader of the next string's contents.
  DumpReader nested() {
    return new DumpReader(ByteBuffer.wrap(string()), charge);
  }

  void integerSet(Consumer<byte[]> items) {
    DumpReader set = nested();
    int width = (int) set.little(4);
    check(width == 2 || width == 4 || width == 8);
    for (long left = set.little(4); left != 0; left--) {
      charge.accept(0);
      items.accept(Numbers.bytes(set.little(width)));
    }
    check(set.atEnd());
  }

  void listpack(Consumer<byte[]> items) {
    DumpReader pack = nested();
    pack.raw(6); // The total length and the count.
    for (int first = pack.unsignedByte(); first != 0xff; first = pack.unsignedByte()) {
      int start = pack.in.position() - 1;
      charge.accept(0);
      items.accept(pack.listpackItem(first));
      pack.raw(backLengthBytes(pack.in.position() - start));
    }
    check(pack.atEnd());
  }

  private byte[] listpackItem(int first) {
    check(first <= 0xf4);
    return switch (first >> 4) {
      case 0x8, 0x9, 0xa, 0xb -> raw(first & 0x3f);
      case 0xc, 0xd -> Numbers.bytes(((first << 27) >> 19) | unsignedByte()); // 13 bits, signed.
      case 0xe -> raw(((first & 0xf) << 8) | unsignedByte());
      case 0xf ->
          first == 0xf0
              ? raw(little(4))
              : Numbers.bytes(little(first == 0xf4 ? 8 : (first & 0xf) + 1));
      default -> Numbers.bytes(first);
    };
  }

  /// Returns the size of the field that repeats a listpack item's length after it.
  static int backLengthBytes(int length) {
    return length < 128
        ? 1
        : Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length + 1), 7);
  }

  /// Reads the predecessor of the listpack, in which each item starts with the previous one's size.
  void ziplist(Consumer<byte[]> items) {
    DumpReader list = nested();
    list.raw(8); // The total length and the offset of the last item.
    long stated = list.little(2) & 0xffff;
    long count = 0;
    for (int first = list.unsignedByte(); first != 0xff; first = list.unsignedByte()) {
      list.raw(first == 0xfe ? 4 : 0);
      charge.accept(0);
      items.accept(list.ziplistItem(list.unsignedByte()));
      count++;
    }
    check(list.atEnd() && (stated == count || stated == 0xffff));
  }

  private byte[] ziplistItem(int first) {
    if (first <= 0x80) {
      return raw(number(first));
    }
    return Numbers.bytes(
        switch (first) {
          case 0xfe -> little(1);
          case 0xc0 -> little(2);
          case 0xf0 -> little(3);
          case 0xd0 -> little(4);
          case 0xe0 -> little(8);
          default -> {
            check(first > 0xf0 && first < 0xfe);
            yield first - 0xf1;
          }
        });
  }

  /// Reads the oldest form of a small hash, whose values may be followed by unused bytes.
  void zipmap(Consumer<byte[]> items) {
    DumpReader map = nested();
    map.raw(1); // The count.
    for (int first = map.unsignedByte(); first != 0xff; first = map.unsignedByte()) {
      charge.accept(0);
      items.accept(map.raw(map.zipmapLength(first)));
      long length = map.zipmapLength(map.unsignedByte());
      int unused = map.unsignedByte();
      items.accept(map.raw(length));
      map.raw(unused);
    }
  }

  private long zipmapLength(int first) {
    return first == 0xfe ? little(4) : first;
  }
}
