package dev.varve.engine.lsm.sstable;

import dev.varve.kv.Varints;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Says where the data blocks of one file are. A small index is in memory as a whole; of a large
/// one only the top is, and the leaves are read through the block cache.
///
/// @threads safe; a [Position] belongs to one
final class SstableIndex {
  /// A data block, as seen by who looks for one.
  ///
  /// @threads one at a time
  static final class Position {
    private int at;
    private int atLeaf;

    /** Of the index's own blocks, where it is read page by page. */
    private @Nullable EntryBlock leaf;

    private @Nullable FlatIndex flat;
    private long offset;
    private long size;
    private boolean continues;

    /// Drops the references to the index.
    void release() {
      flat = null;
      if (leaf != null) {
        leaf.release();
      }
    }

    private EntryBlock leaf() {
      EntryBlock known = leaf;
      if (known == null) {
        known = new EntryBlock();
        leaf = known;
      }
      return known;
    }

    /// The block's number in the file, or -1 when that is not known.
    int number() {
      return flat == null ? -1 : at;
    }

    /// A number that is the same as [#end] of the block before, and of no other.
    long begin() {
      return flat == null ? offset : at;
    }

    /// A number that is the same as [#begin] of the next block, and of no other.
    long end() {
      return flat == null ? offset + size : at + 1L;
    }

    /// Where the block begins in the file.
    long offset() {
      FlatIndex own = flat;
      return own == null ? offset : own.offset(at);
    }

    /// How many bytes it has there.
    long size() {
      FlatIndex own = flat;
      return own == null ? size : own.size(at);
    }

    /// Whether its first key is also the last of the block before.
    boolean continues() {
      return continues;
    }
  }

  private final BlockStore blocks;
  private final FlatIndex flat;

  /** Whether {@link #flat} is of leaves, not of data blocks. */
  private final boolean paged;

  private final long dataEnd;

  private SstableIndex(BlockStore blocks, FlatIndex flat, boolean paged, long dataEnd) {
    this.blocks = blocks;
    this.flat = flat;
    this.paged = paged;
    this.dataEnd = dataEnd;
  }

  /// Reads the index of a file; null for a file without entries.
  ///
  /// @throws dev.varve.kv.CorruptionException when it is damaged
  /// @throws IOException when the device refuses
  static @Nullable SstableIndex load(BlockStore blocks, SstableFooter footer, ResidentLimit limit)
      throws IOException {
    BlockSource source = blocks.source();
    long size = footer.properties() - footer.top();
    if (size == 0) {
      if (footer.leaves() != footer.top() || footer.filter() != SstableFooter.DATA) {
        throw source.damaged(footer.top(), "an index", "none");
      }
      return null;
    }
    byte[] bytes = source.load(BlockType.INDEX_TOP, footer.top(), size);
    EntryBlock block = new EntryBlock();
    block.open(bytes, 0, bytes.length - BlockSeal.BYTES);
    FlatIndex top = build(source, footer.top(), block, footer.leaves(), footer.top());
    if (!limit.allows(footer.top() - footer.leaves())) {
      return new SstableIndex(blocks, top, true, footer.filter());
    }
    FlatIndex.Builder all = new FlatIndex.Builder(SstableFooter.DATA);
    for (int i = 0; i < top.count(); i++) {
      byte[] leaf = source.load(BlockType.INDEX_LEAF, top.offset(i), top.size(i));
      block.open(leaf, 0, leaf.length - BlockSeal.BYTES);
      String problem = all.add(block);
      if (problem != null) {
        throw source.damaged(top.offset(i), "an index", problem);
      }
    }
    if (all.end() != footer.filter()) {
      throw source.damaged(
          footer.leaves(), "an index of blocks up to " + footer.filter(), "up to " + all.end());
    }
    return new SstableIndex(blocks, all.finish(), false, footer.filter());
  }

  private static FlatIndex build(
      BlockSource source, long offset, EntryBlock block, long begin, long end) {
    FlatIndex.Builder builder = new FlatIndex.Builder(begin);
    String problem = builder.add(block);
    if (problem == null && builder.end() != end) {
      problem = "one that ends at " + builder.end() + ", not at " + end;
    }
    if (problem != null) {
      throw source.damaged(offset, "an index", problem);
    }
    return builder.finish();
  }

  long memoryBytes() {
    return flat.memoryBytes();
  }

  /// How many data blocks there are, or 0 when that is not known.
  int blockCount() {
    return paged ? 0 : flat.count();
  }

  /// Where a data block begins whose number is below [#blockCount].
  long blockOffset(int number) {
    return flat.offset(number);
  }

  /// What [Position#begin] is of the first block.
  long begin() {
    return paged ? dev.varve.format.Envelope.SIZE : 0;
  }

  /// Where the data blocks end.
  long dataEnd() {
    return dataEnd;
  }

  /// Moves to the block where an entry with this key and stamp stands, or would stand.
  void seek(Position position, byte[] key, int offset, int length, long stamp) throws IOException {
    int found = flat.find(key, offset, length, stamp);
    if (!paged) {
      moveTo(position, found);
      return;
    }
    openLeaf(position, found);
    EntryBlock leaf = position.leaf();
    int next = leaf.find(key, offset, length, stamp);
    boolean exact =
        next < leaf.count() && leaf.stamp(next) == stamp && leaf.hasKey(next, key, offset, length);
    moveInLeaf(position, exact ? next : Math.max(0, next - 1));
  }

  void first(Position position) throws IOException {
    if (!paged) {
      moveTo(position, 0);
      return;
    }
    openLeaf(position, 0);
    moveInLeaf(position, 0);
  }

  void last(Position position) throws IOException {
    if (!paged) {
      moveTo(position, flat.count() - 1);
      return;
    }
    openLeaf(position, flat.count() - 1);
    moveInLeaf(position, position.leaf().count() - 1);
  }

  /// Moves to the next block; false, without moving, when there is none.
  boolean next(Position position) throws IOException {
    if (paged && position.atLeaf + 1 < position.leaf().count()) {
      moveInLeaf(position, position.atLeaf + 1);
      return true;
    }
    if (position.at + 1 == flat.count()) {
      return false;
    }
    if (paged) {
      openLeaf(position, position.at + 1);
      moveInLeaf(position, 0);
    } else {
      moveTo(position, position.at + 1);
    }
    return true;
  }

  /// Moves to the block before; false, without moving, when there is none.
  boolean previous(Position position) throws IOException {
    if (paged && position.atLeaf > 0) {
      moveInLeaf(position, position.atLeaf - 1);
      return true;
    }
    if (position.at == 0) {
      return false;
    }
    if (paged) {
      openLeaf(position, position.at - 1);
      moveInLeaf(position, position.leaf().count() - 1);
    } else {
      moveTo(position, position.at - 1);
    }
    return true;
  }

  /// As [#next], but moves not to a block whose keys are all at `past` or behind; null: to any.
  boolean nextBefore(Position position, byte @Nullable [] past) throws IOException {
    if (past != null) {
      if (paged && position.atLeaf + 1 < position.leaf().count()) {
        if (position.leaf().compareKey(position.atLeaf + 1, past) >= 0) {
          return false;
        }
      } else if (position.at + 1 < flat.count() && flat.compare(position.at + 1, past) >= 0) {
        return false;
      }
    }
    return next(position);
  }

  /// As [#previous], but moves not to a block whose keys are all before `least`; null: to any.
  boolean previousFrom(Position position, byte @Nullable [] least) throws IOException {
    if (least != null && !position.continues) {
      int order =
          paged
              ? position.leaf().compareKey(position.atLeaf, least)
              : flat.compare(position.at, least);
      if (order <= 0) {
        return false;
      }
    }
    return previous(position);
  }

  private void moveTo(Position position, int at) {
    position.at = at;
    position.flat = flat;
    position.continues = flat.continues(at);
  }

  private void openLeaf(Position position, int at) throws IOException {
    byte[] bytes = blocks.get(BlockType.INDEX_LEAF, flat.offset(at), flat.size(at), true);
    position.at = at;
    position.leaf().open(bytes, 0, bytes.length - BlockSeal.BYTES);
  }

  private void moveInLeaf(Position position, int atLeaf) {
    EntryBlock leaf = position.leaf();
    int at = leaf.valueOffset(atLeaf);
    int limit = at + leaf.valueLength(atLeaf);
    long offset = Varints.read(leaf.array(), at, limit);
    at += Varints.size(offset & Long.MAX_VALUE);
    long size = at < limit ? Varints.read(leaf.array(), at, limit) : Varints.MALFORMED;
    if (offset < 0 || size < 0 || size > dataEnd - offset) {
      throw blocks
          .source()
          .damaged(
              flat.offset(position.at),
              "the place of a data block",
              size + " bytes from " + offset);
    }
    position.flat = null;
    position.atLeaf = atLeaf;
    position.offset = offset;
    position.size = size;
    position.continues = leaf.stamp(atLeaf) != Stamp.MAX;
  }
}
