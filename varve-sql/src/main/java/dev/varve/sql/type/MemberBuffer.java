package dev.varve.sql.type;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/// Collects the bytes of a value's members. Its superclass would take a lock for each byte.
///
/// @threads one at a time
@NullMarked
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
final class MemberBuffer extends ByteArrayOutputStream {
  @Override
  public void write(int value) {
    reserve(1);
    buf[count++] = (byte) value;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    reserve(length);
    System.arraycopy(bytes, offset, buf, count, length);
    count += length;
  }

  @Override
  public int size() {
    return count;
  }

  private void reserve(int length) {
    if (length > buf.length - count) {
      buf = Arrays.copyOf(buf, Math.max(Math.addExact(count, length), 2 * count));
    }
  }
}
