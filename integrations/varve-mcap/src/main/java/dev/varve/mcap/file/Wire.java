package dev.varve.mcap.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.UsageException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32;

/// The little-endian field encodings of MCAP.
enum Wire {
  U8(1),
  U16(2),
  U32(4),
  U64(8),
  TEXT(4),
  BYTES32(4),
  BYTES64(8),
  REST(0),
  TEXTS(4),
  NUMBERS(4);

  /// The size of the number, or of the length prefix.
  private final int width;

  Wire(int width) {
    this.width = width;
  }

  /// Reads a value, or throws [BufferUnderflowException].
  Object read(ByteBuffer in) {
    return switch (this) {
      case U8, U16, U32, U64 -> number(in);
      case TEXT -> new String(take(in, number(in)), UTF_8);
      case BYTES32, BYTES64 -> take(in, number(in));
      case REST -> take(in, in.remaining());
      case TEXTS -> readMap(in, TEXT, TEXT);
      case NUMBERS -> readMap(in, U16, U64);
    };
  }

  long number(ByteBuffer in) {
    long value = 0;
    for (int i = 0; i < width; i++) {
      value |= (in.get() & 0xFFL) << (8 * i);
    }
    return value;
  }

  private Map<Object, Object> readMap(ByteBuffer in, Wire keys, Wire values) {
    ByteBuffer entries = ByteBuffer.wrap(take(in, number(in)));
    Map<Object, Object> map = new LinkedHashMap<>();
    while (entries.hasRemaining()) {
      map.put(keys.read(entries), values.read(entries));
    }
    return map;
  }

  static ByteBuffer slice(ByteBuffer in, long length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    ByteBuffer slice = in.slice(in.position(), (int) length);
    in.position(in.position() + (int) length);
    return slice;
  }

  static byte[] take(ByteBuffer in, long length) {
    ByteBuffer slice = slice(in, length);
    byte[] bytes = new byte[slice.remaining()];
    slice.get(bytes);
    return bytes;
  }

  void write(ByteArrayOutputStream out, Object value) {
    switch (this) {
      case U8, U16, U32, U64 -> writeNumber(out, ((Number) value).longValue());
      case TEXT -> BYTES32.write(out, ((String) value).getBytes(UTF_8));
      case BYTES32, BYTES64 -> {
        writeNumber(out, ((byte[]) value).length);
        REST.write(out, value);
      }
      case REST -> out.writeBytes((byte[]) value);
      case TEXTS -> writeMap(out, (Map<?, ?>) value, TEXT, TEXT);
      case NUMBERS -> writeMap(out, (Map<?, ?>) value, U16, U64);
    }
  }

  private void writeNumber(ByteArrayOutputStream out, long value) {
    if (width < 8 && value >>> (8 * width) != 0) {
      throw new UsageException(value + " does not fit an MCAP field of " + width + " bytes");
    }
    for (int i = 0; i < width; i++) {
      out.write((int) (value >>> (8 * i)));
    }
  }

  private static void writeMap(ByteArrayOutputStream out, Map<?, ?> map, Wire keys, Wire values) {
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    map.forEach(
        (key, value) -> {
          keys.write(entries, key);
          values.write(entries, value);
        });
    BYTES32.write(out, entries.toByteArray());
  }

  static long crc(ByteBuffer bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes.duplicate());
    return crc.getValue();
  }
}
