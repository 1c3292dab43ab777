package dev.varve.sync.protocol;

import dev.varve.kv.Varints;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.ValueCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Writes and reads the numbers, texts and lists of which messages consist.
public final class Bytes {
  private static final int TEXT_BYTES_MAX = 4096;

  private Bytes() {}

  public static SqlException invalid(String problem) {
    return new SqlException(SqlState.PROTOCOL_VIOLATION, "invalid sync message: " + problem);
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  public static final class Out extends ByteArrayOutputStream {
    private static final int ATTACHED_BYTES_MIN = 64 << 10;

    /// The contents before those that are in the buffer. Only [#input] has them.
    private final List<byte[]> earlier = new ArrayList<>(0);

    /// Writes a value of a message's body, without copying a long one.
    public void attach(byte[] value) {
      if (value.length < ATTACHED_BYTES_MIN) {
        writeBytes(value);
      } else {
        earlier.add(toByteArray());
        earlier.add(value);
        reset();
      }
    }

    long length() {
      return earlier.stream().mapToLong(each -> each.length).sum() + size();
    }

    /// Writes an unsigned LEB128 number.
    public Out number(long value) {
      Varints.put(this::write, value);
      return this;
    }

    public Out text(String value) {
      byte[] bytes = ValueCodec.utf8(value);
      number(bytes.length).writeBytes(bytes);
      return this;
    }

    public <T> Out list(List<T> values, Consumer<T> element) {
      number(values.size());
      values.forEach(element);
      return this;
    }

    /// Returns the first 8 bytes of the contents' SHA-256 hash.
    public long hash() {
      return ByteBuffer.wrap(sha256().digest(toByteArray())).getLong();
    }

    InputStream input() {
      List<InputStream> parts = new ArrayList<>();
      earlier.forEach(each -> parts.add(new ByteArrayInputStream(each)));
      parts.add(new ByteArrayInputStream(buf, 0, count));
      return new SequenceInputStream(Collections.enumeration(parts));
    }
  }

  public record In(ByteBuffer buffer) {
    public long number() {
      try {
        return Varints.get(buffer);
      } catch (BufferUnderflowException _) {
        throw invalid(buffer.hasRemaining() ? "a number is too long" : "it ends early");
      }
    }

    /// Reads a number from 0 to `max`.
    public long upTo(long max) {
      long value = number();
      if (value < 0 || value > max) {
        throw invalid(Long.toUnsignedString(value) + " exceeds " + max);
      }
      return value;
    }

    public int count(int max) {
      return (int) upTo(max);
    }

    ByteBuffer slice(long length) {
      if (length > buffer.remaining()) {
        throw invalid("it ends early");
      }
      ByteBuffer slice = buffer.slice(buffer.position(), (int) length);
      buffer.position(buffer.position() + (int) length);
      return slice;
    }

    public String text() {
      return text(TEXT_BYTES_MAX);
    }

    public String text(int bytesMax) {
      String text = ValueCodec.text(slice(count(bytesMax)));
      if (text.indexOf(0) >= 0) {
        throw invalid("a name contains a zero byte");
      }
      return text;
    }

    public void requireEnd() {
      if (buffer.hasRemaining()) {
        throw invalid("it goes on after its end");
      }
    }

    public <T> List<T> list(int max, Supplier<T> element) {
      List<T> values = new ArrayList<>();
      for (int left = count(max); left > 0; left--) {
        values.add(element.get());
      }
      return values;
    }
  }
}
