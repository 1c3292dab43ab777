package dev.varve.search.index;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.RandomAccessInput;
import org.jspecify.annotations.Nullable;

/// Reads part of a stored file: from its contiguous copy if there is one, otherwise from its
/// blocks.
public final class BlockInput extends IndexInput implements RandomAccessInput {
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  public static final ValueLayout.OfFloat FLOAT =
      ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final byte[] NO_BLOCK = {};

  private final BlockDirectory directory;
  private final OpenFiles.Handle handle;
  private long start;
  private long length;
  private long position;
  private boolean ownsHandle = true;
  private @Nullable MemorySegment memory;
  private byte[] block = NO_BLOCK;
  private long blockStart;

  BlockInput(String name, BlockDirectory directory, OpenFiles.Handle handle) {
    super(name);
    this.directory = directory;
    this.handle = handle;
    length = handle.file.length();
    findMemory();
  }

  private void findMemory() {
    MemorySegment whole = handle.memory();
    memory = whole == null ? null : whole.asSlice(start, length);
  }

  /// Loads the block with a position, and returns the offset in that block.
  private int load(long at) throws IOException {
    if (at < 0 || at >= length) {
      throw new EOFException("read past the end of " + this);
    }
    if (start + at < blockStart || start + at >= blockStart + block.length) {
      int number = (int) ((start + at) / Manifest.BLOCK_BYTES);
      block = handle.block(directory, number);
      blockStart = (long) number * Manifest.BLOCK_BYTES;
      findMemory();
    }
    return (int) (start + at - blockStart);
  }

  private long fromBlocks(long at, int bytes) throws IOException {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      int offset = load(at + i);
      value |= (block[offset] & 0xffL) << (8 * i);
    }
    return value;
  }

  private long advance(long bytes) {
    position += bytes;
    return position - bytes;
  }

  @Override
  public byte readByte(long at) throws IOException {
    return memory != null ? memory.get(ValueLayout.JAVA_BYTE, at) : (byte) fromBlocks(at, 1);
  }

  @Override
  public byte readByte() throws IOException {
    return readByte(position++);
  }

  @Override
  public short readShort(long at) throws IOException {
    return memory != null ? memory.get(SHORT, at) : (short) fromBlocks(at, Short.BYTES);
  }

  @Override
  public int readInt(long at) throws IOException {
    return memory != null ? memory.get(INT, at) : (int) fromBlocks(at, Integer.BYTES);
  }

  @Override
  public int readInt() throws IOException {
    return readInt(advance(Integer.BYTES));
  }

  @Override
  public long readLong(long at) throws IOException {
    return memory != null ? memory.get(LONG, at) : fromBlocks(at, Long.BYTES);
  }

  @Override
  public long readLong() throws IOException {
    return readLong(advance(Long.BYTES));
  }

  @Override
  public void readBytes(long at, byte[] into, int offset, int count) throws IOException {
    if (memory != null) {
      MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at, into, offset, count);
      return;
    }
    for (int done = 0; done < count; ) {
      int from = load(at + done);
      int part = Math.min(count - done, block.length - from);
      System.arraycopy(block, from, into, offset + done, part);
      done += part;
    }
  }

  @Override
  public void readBytes(byte[] into, int offset, int count) throws IOException {
    readBytes(advance(count), into, offset, count);
  }

  @Override
  public void readFloats(float[] into, int offset, int count) throws IOException {
    if (memory != null) {
      MemorySegment.copy(memory, FLOAT, advance((long) count * Float.BYTES), into, offset, count);
      return;
    }
    byte[] bytes = new byte[count * Float.BYTES];
    readBytes(bytes, 0, bytes.length);
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(into, offset, count);
  }

  public void readLongs(long at, long[] into, int count) throws IOException {
    if (memory != null) {
      MemorySegment.copy(memory, LONG, at, into, 0, count);
      return;
    }
    byte[] bytes = new byte[count * Long.BYTES];
    readBytes(at, bytes, 0, bytes.length);
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(into, 0, count);
  }

  /// Loads the start of a range into the processor's cache. The result means nothing, but the
  /// caller must keep it, or the compiler removes the loads.
  public int touch(long at, int bytes) {
    MemorySegment copy = memory;
    return copy == null
        ? 0
        : copy.get(ValueLayout.JAVA_BYTE, at)
            + copy.get(ValueLayout.JAVA_BYTE, at + Math.min(bytes - 1, 64))
            + copy.get(ValueLayout.JAVA_BYTE, at + Math.min(bytes - 1, 128))
            + copy.get(ValueLayout.JAVA_BYTE, at + Math.min(bytes - 1, 192));
  }

  @Override
  public long getFilePointer() {
    return position;
  }

  @Override
  public void seek(long to) {
    position = to;
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public BlockInput slice(String description, long offset, long count) {
    Objects.checkFromIndexSize(offset, count, length);
    BlockInput slice = clone();
    slice.start += offset;
    slice.length = count;
    slice.position = 0;
    slice.findMemory();
    return slice;
  }

  /// Threads clone a shared input concurrently, so the copy does not inherit its block.
  @Override
  public BlockInput clone() {
    BlockInput copy = (BlockInput) super.clone();
    copy.ownsHandle = false;
    copy.block = NO_BLOCK;
    if (copy.memory == null) {
      copy.findMemory();
    }
    return copy;
  }

  @Override
  public void close() {
    if (ownsHandle) {
      ownsHandle = false;
      handle.release();
    }
  }
}
