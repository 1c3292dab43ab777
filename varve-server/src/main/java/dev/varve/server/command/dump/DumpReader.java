package dev.varve.server.command.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Allowance;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.CommandException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Reads the numbers, strings and containers of an untrusted payload. Every allocation is bounded
/// by the remaining input or charged to the command's allowance first.
record DumpReader(ByteBuffer in, Allowance allowance) {
  static final String MALFORMED = "Bad data format";

  static void check(boolean valid) {
    if (!valid) {
      throw CommandException.error(MALFORMED);
    }
  }

  int unsignedByte() {
    return in.get() & 0xff;
  }

  /// Reads a signed little-endian number of `width` bytes.
  long little(int width) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value |= (long) (i == width - 1 ? in.get() : unsignedByte()) << (8 * i);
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
      allowance.charge(0);
      element.run();
    }
  }

  StreamId id() {
    return new StreamId(number(), number());
  }

  StreamId rawId() {
    return new StreamId(Long.reverseBytes(little(8)), Long.reverseBytes(little(8)));
  }

  private byte[] raw(long length) {
    check(length >= 0 && length <= in.remaining());
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return bytes;
  }

  byte[] string() {
    int first = unsignedByte();
    return switch (first) {
      case 0xc0, 0xc1, 0xc2 -> Numbers.bytes(little(1 << (first & 3)));
      case 0xc3 -> decompressLzf(number(), number());
      default -> raw(number(first));
    };
  }

  private byte[] decompressLzf(long compressed, long length) {
    check(length >= 0 && length <= StringValue.BYTES_MAX);
    allowance.charge(length);
    long end = in.position() + compressed;
    ByteBuffer out = ByteBuffer.allocate((int) length);
    while (in.position() < end) {
      int control = unsignedByte();
      if (control < 32) {
        check(control < out.remaining());
        out.put(raw(control + 1L));
        continue;
      }
      int count = 2 + (control >> 5) + (control >> 5 == 7 ? unsignedByte() : 0);
      int from = out.position() - 1 - ((control & 31) << 8) - unsignedByte();
      check(from >= 0 && count <= out.remaining());
      for (int i = 0; i < count; i++) {
        out.put(out.get(from + i));
      }
    }
    check(!out.hasRemaining());
    return out.array();
  }

  /// Returns a reader of the next string's contents.
  DumpReader nested() {
    return new DumpReader(ByteBuffer.wrap(string()), allowance);
  }

  List<byte[]> strings(int perElement) {
    List<byte[]> items = new ArrayList<>();
    repeat(() -> IntStream.range(0, perElement).forEach(i -> items.add(string())));
    return items;
  }

  /// Reads a list whose nodes are single elements (kind 1) or listpacks.
  List<byte[]> quicklist() {
    List<byte[]> items = new ArrayList<>();
    repeat(() -> items.addAll(number() == 1 ? List.of(string()) : listpack()));
    return items;
  }

  List<byte[]> integerSet() {
    DumpReader set = nested();
    int width = (int) set.little(4);
    check(width == 2 || width == 4 || width == 8);
    List<byte[]> items = new ArrayList<>();
    for (long left = set.little(4); left != 0; left--) {
      allowance.charge(0);
      items.add(Numbers.bytes(set.little(width)));
    }
    return items;
  }

  List<byte[]> listpack() {
    DumpReader pack = nested();
    pack.raw(6); // The total length and the count.
    List<byte[]> items = new ArrayList<>();
    for (int first = pack.unsignedByte(); first != 0xff; first = pack.unsignedByte()) {
      int start = pack.in.position() - 1;
      allowance.charge(0);
      items.add(pack.listpackItem(first));
      pack.raw(backLengthBytes(pack.in.position() - start));
    }
    return items;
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
}
