package dev.varve.foreign;

import dev.varve.kv.UsageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The bytes that typed keys and values become.
final class Encoding {
  private Encoding() {}

  /// Bytes stay what they are, text becomes UTF-8, whole numbers and UUIDs become their 1 to 16
  /// bytes, the highest first, as [ByteBuffer] writes them.
  ///
  /// @param where what has the value, for the error
  /// @throws UsageException for a value of any other type
  static byte[] of(@Nullable Object value, String where) {
    return switch (value) {
      case byte[] bytes -> bytes;
      case String text -> {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (!text.equals(new String(bytes, StandardCharsets.UTF_8))) {
          throw new UsageException(
              where
                  + " has a string with an unpaired surrogate, which UTF-8 cannot hold; select"
                  + " other maps with --only");
        }
        yield bytes;
      }
      case Byte number -> new byte[] {number};
      case Short number -> ByteBuffer.allocate(Short.BYTES).putShort(number).array();
      case Integer number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
      case Long number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array();
      case UUID id ->
          ByteBuffer.allocate(2 * Long.BYTES)
              .putLong(id.getMostSignificantBits())
              .putLong(id.getLeastSignificantBits())
              .array();
      case null, default ->
          throw new UsageException(
              where
                  + " has "
                  + (value == null ? "null" : "a " + value.getClass().getName())
                  + ", but only bytes, text, integers and UUIDs can be imported; exclude it by"
                  + " selecting other maps with --only, or convert it in your own program");
    };
  }
}
