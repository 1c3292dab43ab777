package dev.varve.engine.lsm.sstable;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/// The last data block that a lookup has read without caching it, in reused buffers.
///
/// @threads one at a time
@NullMarked
final class UncachedBlock {
  /// No larger buffer is kept for the next block.
  static final int BYTES_MAX = 32 << 10;

  private byte[] stored = {};
  private byte[] decoded = {};
  private boolean plain;
  private int length;
  private long file;
  private long offset;

  /// Opens a view on a block if it is this one. An update reads its row twice.
  boolean reopen(long cacheFile, long at, EntryBlock view) {
    boolean same = file == cacheFile && offset == at;
    if (same) {
      view.open(plain ? stored : decoded, 0, length);
    }
    return same;
  }

  /// Reads and validates a block of up to [#BYTES_MAX], and opens a view on it.
  void read(BlockSource source, long cacheFile, long at, int size, EntryBlock view)
      throws IOException {
    file = 0;
    stored = EntryBlockBuilder.ensure(stored, 0, size);
    source.readBlock(BlockType.DATA, at, stored, size);
    plain = source.isPlain(stored, 0, size);
    length = plain ? size - BlockSeal.BYTES : BlockSource.plainLength(stored, 0, size);
    byte[] payload = plain ? stored : decoded.length < length ? new byte[length] : decoded;
    if (!plain) {
      int _ = source.decode(BlockType.DATA, at, stored, 0, size, payload);
    }
    source.checkContent(BlockType.DATA, at, view, payload, 0, length);
    if (length <= BYTES_MAX) {
      decoded = plain ? decoded : payload;
      file = cacheFile;
      offset = at;
    }
  }
}
