package dev.varve.sql.exec.batch;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A stable external merge sort. With a limit it discards rows that cannot be among the first.
public final class Sorter {
  private static final int SORT_BYTES_PER_ROW = 24;
  private static final int MAX_MERGE_WIDTH = 256;

  /// After this many consecutive rows from one run, a merge searches for the end of the streak.
  private static final int STREAK_ROWS = 4;

  private final Workspace workspace;
  private final Workspace.Account memory;
  private final List<SqlType> types;
  private final RowOrder order;
  private final long limit;
  private List<BlockFile.Run> runs = new ArrayList<>();
  private @Nullable BlockFile file;
  private Batch rows;
  private int[] sorted = {};
  private long bytes;
  private long largestRunBytes;
  private long blockBytes = BlockFile.BLOCK_BYTES;

  /// The last row within the limit so far.
  private @Nullable Batch threshold;

  /// Creates a sorter of whose result only the first `limit` rows, at least one, will be read.
  public Sorter(Workspace workspace, List<SqlType> types, RowOrder order, long limit) {
    this.workspace = workspace;
    this.types = types;
    this.order = order;
    this.limit = limit;
    memory = workspace.account();
    rows = new Batch(types);
  }

  /// Adds rows.
  public void add(Batch batch) {
    int before = rows.size;
    if (threshold == null) {
      rows.append(batch, 0, batch.size);
    } else {
      for (int row = 0; row < batch.size; row++) {
        if (order.compare(batch, row, threshold, 0) < 0) {
          rows.appendRow(batch, row);
        }
      }
    }
    count(before);
    if (rows.size / 2 > limit) {
      rows = new Batch(types).gather(rows, RadixSort.of(rows, order, workspace), 0, (int) limit);
      threshold = new Batch(types).append(rows, rows.size - 1, 1);
      bytes = 0;
      count(0);
    }
    if (!memory.resize(bytes)) {
      spill();
    }
  }

  private void count(int from) {
    bytes += rows.bytes(from, rows.size) + (long) SORT_BYTES_PER_ROW * (rows.size - from);
    for (ColumnVector column : rows.columns) {
      long shared = Vectors.sharedBytes(column, from, rows.size);
      bytes -= shared > 0 && workspace.tuning.allows(Shortcut.SHARED_TEXTS) ? shared : 0;
    }
  }

  private void spill() {
    if (file == null) {
      file = new BlockFile(workspace, types);
    }
    runs.add(file.newRun().addAll(sortedInMemory()));
    largestRunBytes = Math.max(largestRunBytes, bytes);
    blockBytes = Math.max(blockBytes, bytes / Math.max(1, rows.size));
    rows = new Batch(types);
    bytes = 0;
    sorted = new int[0];
  }

  /// Ends the input and returns the rows in order.
  public Source sorted() {
    if (file == null) {
      return sortedInMemory();
    }
    spill();
    int width = Math.clamp(largestRunBytes / blockBytes, 2, MAX_MERGE_WIDTH);
    while (runs.size() > width) {
      BlockFile target = new BlockFile(workspace, types);
      List<BlockFile.Run> merged = new ArrayList<>();
      for (int i = 0; i < runs.size(); i += width) {
        merged.add(
            target.newRun().addAll(new Merge(runs.subList(i, Math.min(i + width, runs.size())))));
      }
      file.close();
      file = target;
      runs = merged;
    }
    memory.release();
    memory.resize(runs.size() * blockBytes);
    return new Merge(runs);
  }

  private Source sortedInMemory() {
    sorted = RadixSort.of(rows, order, workspace);
    return read(0, sorted.length);
  }

  /// Returns the result of [#sorted] in pieces for several threads, or none if it is small or on
  /// disk.
  ///
  /// @param together a prefix of the order; rows that are equal in it stay in one piece
  public List<Supplier<Source>> pieces(RowOrder together) {
    List<Supplier<Source>> pieces = new ArrayList<>();
    int step = workspace.pieceRows(sorted.length);
    for (int at = 0; step > 0 && at < sorted.length; ) {
      int from = at;
      int to = endOfEqual(together, Math.min(sorted.length, at + step) - 1);
      pieces.add(() -> read(from, to));
      at = to;
    }
    return pieces;
  }

  private int endOfEqual(RowOrder together, int position) {
    int low = position + 1;
    for (int high = sorted.length; low < high; ) {
      int middle = (low + high) >>> 1;
      if (together.compare(rows, sorted[middle], rows, sorted[position]) == 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Source read(int from, int to) {
    Batch out = new Batch(types);
    return new Source() {
      private int at = from;

      @Override
      public @Nullable Batch next() {
        int count = Batch.limit(workspace.tuning, to - at);
        at += count;
        return count == 0 ? null : out.clear().gather(rows, sorted, at - count, count);
      }
    };
  }

  /// Releases the memory and the file.
  public void close() {
    memory.release();
    if (file != null) {
      file.close();
    }
  }

  /// Merges runs with a tournament tree, in which node `n` holds the winner of `2n` and `2n + 1`.
  private final class Merge implements Source {
    private final List<Source> sources;
    private final @Nullable Batch[] blocks;
    private final int[] positions;
    private final int[] winners;
    private final Batch out = new Batch(types);

    Merge(List<BlockFile.Run> inputs) {
      sources = inputs.stream().map(BlockFile.Run::read).toList();
      blocks = new Batch[sources.size()];
      positions = new int[blocks.length];
      winners = new int[2 * blocks.length];
      for (int i = 0; i < blocks.length; i++) {
        blocks[i] = sources.get(i).next();
        winners[blocks.length + i] = i;
      }
      for (int node = blocks.length - 1; node > 0; node--) {
        play(node);
      }
    }

    private void play(int node) {
      int a = Math.min(winners[2 * node], winners[2 * node + 1]);
      int b = Math.max(winners[2 * node], winners[2 * node + 1]);
      Batch x = blocks[a];
      Batch y = blocks[b];
      winners[node] =
          (y == null || (x != null && order.compare(x, positions[a], y, positions[b]) <= 0))
              ? a
              : b;
    }

    /// Returns how many rows of the winner's block precede the rows of all other runs.
    private int streakLength(int run, Batch block) {
      int start = positions[run];
      int end = Math.min(block.size, start + Batch.MAX_ROWS - out.size);
      for (int node = blocks.length + run; node > 1; node /= 2) {
        int rival = winners[node ^ 1];
        Batch other = blocks[rival];
        // The last row comes first, since most rivals do not shorten the streak.
        for (int low = start + 1, row = end - 1;
            other != null && low < end;
            row = (low + end) >>> 1) {
          int sign = order.compare(block, row, other, positions[rival]);
          if (sign < 0 || (sign == 0 && run < rival)) {
            low = row + 1;
          } else {
            end = row;
          }
        }
      }
      return end - start;
    }

    @Override
    public @Nullable Batch next() {
      out.clear();
      int previous = -1;
      int streak = 0;
      for (long loaded = 0; out.size < Batch.MAX_ROWS && loaded < Batch.TARGET_BYTES; ) {
        int run = winners[1];
        Batch block = blocks[run];
        if (block == null) {
          break;
        }
        streak = run == previous ? streak + 1 : 0;
        previous = run;
        if (streak < STREAK_ROWS || !workspace.tuning.allows(Shortcut.MERGED_STREAKS)) {
          out.appendRow(block, positions[run]++);
        } else {
          int count = streakLength(run, block);
          out.append(block, positions[run], count);
          positions[run] += count;
        }
        if (positions[run] == block.size) {
          blocks[run] = sources.get(run).next();
          positions[run] = 0;
          loaded += blockBytes;
        }
        for (int node = (blocks.length + run) / 2; node > 0; node /= 2) {
          play(node);
        }
      }
      return out.size == 0 ? null : out;
    }
  }
}
