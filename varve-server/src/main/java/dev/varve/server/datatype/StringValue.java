package dev.varve.server.datatype;

import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import org.jspecify.annotations.Nullable;

/// A string or bitmap. A missing key reads as empty.
///
/// A long string is split into chunks when part of it is first changed. Later changes rewrite one
/// chunk, and chunks that were never written take no space.
public final class StringValue {
  public static final int BYTES_MAX = 512 << 20;

  /// Part of the stored format.
  private static final int CHUNK = 2048;

  private final Entry entry;
  private boolean written;

  /// @throws CommandException if the key has another type
  public StringValue(Entry entry) {
    entry.holds(Type.STRING);
    this.entry = entry;
  }

  public boolean exists() {
    return entry.exists();
  }

  public int length() {
    if (!exists()) {
      return 0;
    }
    return entry.isInline()
        ? entry.record().length - entry.bodyOffset()
        : (int) Bytes.longAt(entry.record(), entry.bodyOffset());
  }

  /// Returns the string as a bulk reply, or a null reply if the key is missing.
  public Reply reply() {
    if (!exists()) {
      return Reply.NULL;
    }
    if (!entry.isInline()) {
      return Reply.bulk(bytes());
    }
    entry.allowance().chargeLoaded(length());
    return new Reply.Bulk(entry.record(), entry.bodyOffset(), length());
  }

  /// Returns a copy of the string, charged to the command's allowance.
  public byte[] bytes() {
    entry.allowance().charge(length());
    return read(0, length());
  }

  /// Returns a copy of `count` bytes. Bytes after the end are zero.
  public byte[] read(int from, int count) {
    byte[] bytes = new byte[count];
    int end = Math.min(from + count, length());
    if (!entry.isInline()) {
      for (int at = from; at < end; at += span(at, end)) {
        byte[] chunk = chunkAt(at);
        if (chunk != null) {
          System.arraycopy(chunk, at % CHUNK, bytes, at - from, span(at, end));
        }
      }
    } else if (from < end) {
      System.arraycopy(entry.record(), entry.bodyOffset() + from, bytes, 0, end - from);
    }
    return bytes;
  }

  /// Replaces the string and keeps its expiry.
  public void set(byte[] value) {
    entry.setString(value, entry.expiresAt());
  }

  /// Overwrites bytes from `offset` on, padding the string with zeros as needed.
  public void write(long offset, byte[] data) {
    if (offset > BYTES_MAX - data.length) {
      throw CommandException.error("string exceeds maximum allowed size (proto-max-bulk-len)");
    }
    written = true;
    int length = Math.max(length(), (int) offset + data.length);
    if (!entry.storage().tuning.exceeds(Threshold.INLINE_STRING_BYTES, length)) {
      byte[] value = read(0, length);
      System.arraycopy(data, 0, value, (int) offset, data.length);
      set(value);
      return;
    }
    if (entry.isInline()) {
      byte[] old = read(0, length());
      entry.parts().newNumber();
      writeChunks(0, old);
    }
    writeChunks((int) offset, data);
    entry.save(Type.STRING, Bytes.ofLongs(length));
  }

  /// Returns whether [#write] was called on this object.
  public boolean wasWritten() {
    return written;
  }

  private void writeChunks(int from, byte[] data) {
    int end = from + data.length;
    for (int at = from; at < end; at += span(at, end)) {
      byte[] old = span(at, end) == CHUNK ? null : chunkAt(at);
      byte[] chunk = old == null ? new byte[CHUNK] : old.clone();
      System.arraycopy(data, at - from, chunk, at % CHUNK, span(at, end));
      entry.parts().put(at / CHUNK, Bytes.EMPTY, chunk);
    }
  }

  private byte @Nullable [] chunkAt(int offset) {
    byte[] chunk = entry.parts().get(offset / CHUNK, Bytes.EMPTY);
    assert chunk == null || chunk.length == CHUNK : "a chunk has " + chunk.length + " bytes";
    return chunk;
  }

  /// Returns how many of the bytes from `at` to `end` lie in the same chunk as `at`.
  private static int span(int at, int end) {
    return Math.min(end - at, CHUNK - at % CHUNK);
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(EventClass.STRING, event);
  }
}
