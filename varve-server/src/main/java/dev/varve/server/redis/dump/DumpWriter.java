package dev.varve.server.redis.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.StreamId;
import java.io.ByteArrayOutputStream;
import java.util.List;

/// Writes the numbers, strings and listpacks of a payload.
final class DumpWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  byte[] bytes() {
    return out.toByteArray();
  }

  DumpWriter raw(byte[] bytes) {
    out.writeBytes(bytes);
    return this;
  }

  /// Writes a little-endian number of `width` bytes.
  DumpWriter little(long value, int width) {
    for (int i = 0; i < width; i++) {
      out.write((int) (value >> (8 * i)));
    }
    return this;
  }

  /// Writes an unsigned number of variable length.
  DumpWriter number(long value) {
    if (value >>> 6 == 0) {
      return little(value, 1);
    }
    return value >>> 14 == 0
        ? little(0x40 | (value >> 8), 1).little(value, 1)
        : little(0x81, 1).little(Long.reverseBytes(value), 8);
  }

  DumpWriter id(StreamId id) {
    return number(id.millis()).number(id.sequence());
  }

  DumpWriter string(byte[] value) {
    return number(value.length).raw(value);
  }

  void listpack(List<byte[]> items) {
    DumpWriter body = new DumpWriter();
    items.forEach(body::listpackItem);
    long total = body.out.size() + 7L;
    number(total)
        .little(total, 4)
        .little(Math.min(items.size(), 0xffff), 2)
        .raw(body.bytes())
        .little(0xff, 1);
  }

  private void listpackItem(byte[] item) {
    int start = out.size();
    if (Numbers.isLong(item)) {
      long value = Numbers.parseLong(item, Numbers.NOT_INTEGER);
      if (value >>> 7 == 0) {
        little(value, 1);
      } else {
        little(0xf4, 1).little(value, 8);
      }
    } else if (item.length < 64) {
      little(0x80 | item.length, 1).raw(item);
    } else {
      little(0xf0, 1).little(item.length, 4).raw(item);
    }
    int length = out.size() - start;
    int width = DumpReader.backLengthBytes(length);
    for (int i = width - 1; i >= 0; i--) {
      out.write(((length >> (7 * i)) & 0x7f) | (i == width - 1 ? 0 : 0x80));
    }
  }

  int size() {
    return out.size();
  }

  void clear() {
    out.reset();
  }
}
