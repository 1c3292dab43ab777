package dev.varve.server.datatype;

import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A string or bitmap. A missing key reads as empty.
///
/// A long string is stored in [Blocks]. A partial write splits the blocks that it touches into
/// chunks. Later changes rewrite one chunk, and chunks that were never written take no space.
public final class StringValue {
  public static final int BYTES_MAX = 512 << 20;

  /// Part of the stored format.
  private static final int CHUNK = 2048;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final Entry entry;
  private boolean written;

  /// The block that was read last, since a command often reads it again.
  private byte @Nullable [] block;

  private int blockIndex = -1;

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
    if (!entry.isInline() && Blocks.of(entry).covered() < length()) {
      return Reply.bulk(bytes());
    }
    entry.allowance().chargeLoaded(length());
    return entry.isInline()
        ? new Reply.Bulk(entry.record(), entry.bodyOffset(), length())
        : Reply.bulk(read(0, length()));
  }

  /// Returns a copy of the string, charged to the command's allowance.
  public byte[] bytes() {
    entry.allowance().charge(length());
    return read(0, length());
  }

  /// Receives `count` bytes of an array from `start` on, which are at `position` in the string.
  private interface Piece {
    void accept(byte[] array, int start, int count, int position);
  }

  /// Visits the stored bytes in a range. The others are zero.
  private void visit(int from, int to, Piece visitor) {
    int end = Math.min(to, length());
    if (entry.isInline()) {
      if (from < end) {
        visitor.accept(entry.record(), entry.bodyOffset() + from, end - from, from);
      }
      return;
    }
    Blocks blocks = Blocks.of(entry);
    for (int at = from, size; at < end; at += size) {
      loadBlock(blocks, at / Blocks.BYTES);
      int unit = block == null ? CHUNK : Blocks.BYTES;
      byte[] part = block == null ? chunkAt(at) : block;
      size = span(at, end, unit);
      if (part != null && at % unit < part.length) {
        visitor.accept(part, at % unit, Math.min(size, part.length - at % unit), at);
      }
    }
  }

  /// Returns a copy of `count` bytes. Bytes after the end are zero.
  public byte[] read(int from, int count) {
    byte[] bytes = new byte[count];
    visit(
        from,
        from + count,
        (array, start, size, at) -> System.arraycopy(array, start, bytes, at - from, size));
    return bytes;
  }

  /// Returns true only if the string equals `other`. A string with gaps may never match.
  public boolean matches(byte[] other) {
    int[] unmatched = {other.length};
    if (length() == other.length) {
      visit(
          0,
          other.length,
          (array, start, size, at) ->
              unmatched[0] -=
                  Arrays.equals(array, start, start + size, other, at, at + size) ? size : 0);
    }
    return exists() && length() == other.length && unmatched[0] == 0;
  }

  /// Returns the number of set bits in a range of bytes within the string.
  public long countBits(int from, int end) {
    long[] count = {0};
    visit(from, end, (array, start, size, _) -> count[0] += countBits(array, start, start + size));
    return count[0];
  }

  private static int countBits(byte[] bytes, int from, int end) {
    int count = 0;
    int words = (end - from) / Long.BYTES;
    for (int i = 0; i < words; i++) {
      count += Long.bitCount((long) WORDS.get(bytes, from + i * Long.BYTES));
    }
    for (int at = from + words * Long.BYTES; at < end; at++) {
      count += Integer.bitCount(bytes[at] & 0xff);
    }
    return count;
  }

  private void loadBlock(Blocks blocks, int index) {
    if (index != blockIndex) {
      block = blocks.get(entry.parts(), index);
      blockIndex = index;
    }
  }

  /// Replaces the string and keeps its expiry.
  public void set(byte[] value) {
    blockIndex = -1;
    entry.setString(value, entry.expiresAt());
  }

  /// Overwrites bytes from `offset` on, padding the string with zeros as needed.
  public void write(long offset, byte[] data) {
    if (offset > BYTES_MAX - data.length) {
      throw CommandException.error("string exceeds maximum allowed size (proto-max-bulk-len)");
    }
    written = true;
    int length = Math.max(length(), (int) offset + data.length);
    if (!entry.storage().tuning.exceeds(Threshold.EDITED_STRING_BYTES, length)
        && !entry.storage().tuning.exceeds(Threshold.INLINE_STRING_BYTES, length)) {
      byte[] value = read(0, length);
      System.arraycopy(data, 0, value, (int) offset, data.length);
      set(value);
      return;
    }
    int covered = 0;
    if (entry.isInline()) {
      byte[] old = read(0, length());
      entry.parts().newNumber();
      writeChunks(0, old);
    } else {
      Blocks blocks = Blocks.of(entry);
      covered = blocks.covered();
      splitBlocks(blocks, (int) offset, (int) offset + data.length);
    }
    writeChunks((int) offset, data);
    entry.save(Type.STRING, new Blocks(length, covered, true).encode());
  }

  /// Overwrites bytes within the string. A [#write] must follow, which saves all of them at once.
  public void edit(int offset, byte[] data) {
    if (entry.isInline()) {
      write(offset, data);
    } else {
      splitBlocks(Blocks.of(entry), offset, offset + data.length);
      writeChunks(offset, data);
    }
  }

  private void splitBlocks(Blocks blocks, int from, int end) {
    for (int at = from; at < end; at += span(at, end, Blocks.BYTES)) {
      int index = at / Blocks.BYTES;
      loadBlock(blocks, index);
      if (block != null) {
        Blocks.delete(entry.parts(), index);
        writeChunks(index * Blocks.BYTES, block);
        block = null;
      }
    }
  }

  /// Returns whether [#write] was called on this object.
  public boolean wasWritten() {
    return written;
  }

  private void writeChunks(int from, byte[] data) {
    int end = from + data.length;
    for (int at = from; at < end; at += span(at, end, CHUNK)) {
      int start = at - from;
      int size = span(at, end, CHUNK);
      int position = at % CHUNK;
      Page old = size == CHUNK ? null : entry.parts().findPage(at / CHUNK, true);
      if (old == null) {
        byte[] chunk = new byte[CHUNK];
        System.arraycopy(data, start, chunk, position, size);
        entry.parts().putChunk(at / CHUNK, chunk);
      } else if (!Arrays.equals(old.bytes, position, position + size, data, start, start + size)) {
        entry.parts().overwrite(old, position, Arrays.copyOfRange(data, start, start + size));
      }
    }
  }

  /// Returns a chunk's bytes, which are valid until the next write.
  private byte @Nullable [] chunkAt(int offset) {
    Page page = entry.parts().findPage(offset / CHUNK, false);
    byte[] chunk = page == null ? null : page.bytes;
    assert chunk == null || chunk.length == CHUNK : "a chunk has " + chunk.length + " bytes";
    return chunk;
  }

  /// Returns how many of the bytes from `at` to `end` lie in the same chunk or block as `at`.
  private static int span(int at, int end, int unit) {
    return Math.min(end - at, unit - at % unit);
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(EventClass.STRING, event);
  }
}
