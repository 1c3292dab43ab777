package dev.varve.zstd;

import static dev.varve.zstd.MalformedException.require;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/// Decompresses a `.zst` stream of any length, keeping only its window in memory. Dictionaries are
/// not supported.
///
/// @threads one at a time
public final class ZstdStream extends InputStream {
  private static final int BLOCK_BYTES = FrameEncoder.BLOCK_BYTES_MAX;
  private static final int SKIPPABLE = 0x184D2A50;

  private final InputStream in;
  private final int windowMax;
  private final Checksum hash;
  private final DecoderTables tables = DecoderTables.take();
  private final byte[] block = new byte[BLOCK_BYTES];
  private byte[] output = {};

  /// Null between frames.
  private @Nullable BlockDecoder blocks;

  private int window;
  private boolean hasChecksum;
  private long declared;
  private long decoded;
  private int position;
  private int end;

  /// @param windowMax the largest window, in bytes; the stream needs a quarter more memory
  /// @param hash computes XXH64 with seed 0, for the frames that have a checksum
  public ZstdStream(InputStream in, int windowMax, Checksum hash) {
    this.in = in;
    this.windowMax = Math.min(windowMax, 1 << 30);
    this.hash = hash;
  }

  @Override
  public int read() throws IOException {
    return fill() ? output[position++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, end - position);
    System.arraycopy(output, position, target, offset, count);
    position += count;
    return count;
  }

  private boolean fill() throws IOException {
    try {
      while (position == end) {
        if (blocks != null) {
          readBlock(blocks);
        } else if (!startFrame()) {
          return false;
        }
      }
      return true;
    } catch (MalformedException | EOFException e) {
      throw new IOException("the Zstandard data is truncated or corrupt", e);
    }
  }

  private long take(int bytes) throws IOException {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      long next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      value |= next << (8 * i);
    }
    return value;
  }

  private boolean startFrame() throws IOException, MalformedException {
    int first = in.read();
    if (first < 0) {
      return false;
    }
    int magic = (int) (first | take(3) << 8);
    if ((magic & ~0xF) == SKIPPABLE) {
      in.skipNBytes(take(4));
      return true;
    }
    int descriptor = (int) take(1);
    require(magic == FrameEncoder.MAGIC && (descriptor & 0b1000) == 0);
    boolean single = (descriptor & 0b10_0000) != 0;
    int code = single ? 0 : (int) take(1);
    if (take((1 << (descriptor & 3)) >> 1) != 0) {
      throw new IOException("the Zstandard data needs a dictionary; decompress it with zstd -D");
    }
    int form = descriptor >>> 6;
    boolean sized = form > 0 || single;
    declared = sized ? take(1 << form) + (form == 1 ? 256 : 0) : -1;
    require(!sized || declared >= 0);
    long size = single ? declared : (8L + (code & 7)) << (7 + (code >>> 3));
    allocate(sized ? Math.min(size, declared) : size);
    hasChecksum = (descriptor & 0b100) != 0;
    hash.reset();
    decoded = 0;
    blocks = new BlockDecoder(tables, block, output, 0, output.length);
    return true;
  }

  private void allocate(long size) throws IOException {
    if (size > windowMax) {
      throw new IOException(
          "the Zstandard data needs a window of %d MiB, and the limit is %d MiB; decompress it with zstd"
              .formatted(Math.ceilDiv(size, 1 << 20), windowMax >> 20));
    }
    window = (int) size;
    int capacity = window + window / 4 + 2 * BLOCK_BYTES;
    if (output.length < capacity) {
      output = new byte[capacity];
    }
  }

  private void readBlock(BlockDecoder decoder) throws IOException, MalformedException {
    if (output.length - decoder.position() < BLOCK_BYTES) {
      decoder.keepLast(window);
    }
    int start = decoder.position();
    int header = (int) take(FrameEncoder.BLOCK_HEADER_BYTES);
    int type = header >>> 1 & 3;
    int size = header >>> 3;
    require(size <= BLOCK_BYTES && type != 3);
    require(type == 1 || in.readNBytes(block, 0, size) == size);
    switch (type) {
      case 0 -> decoder.copy(0, size);
      case 1 -> decoder.fill((byte) take(1), size);
      default -> decoder.decode(0, size);
    }
    int count = decoder.position() - start;
    decoded += count;
    if (hasChecksum) {
      hash.update(output, start, count);
    }
    if ((header & 1) != 0) {
      require(declared < 0 || declared == decoded);
      require(!hasChecksum || (int) take(4) == (int) hash.getValue());
      blocks = null;
    }
    position = start;
    end = start + count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
