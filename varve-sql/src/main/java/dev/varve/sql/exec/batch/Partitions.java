package dev.varve.sql.exec.batch;

import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/// Rows on disk, divided by the hash of their leading columns.
public final class Partitions {
  /// The number of partitions.
  public static final int COUNT = 32;

  /// The blocks that are being filled, until the rows are [complete][#finish].
  public static final long BUFFER_BYTES = (long) COUNT * BlockFile.BLOCK_BYTES;

  private final Workspace workspace;
  private final BlockFile file;
  private final BlockFile.Run[] runs = new BlockFile.Run[COUNT];
  private final long[] sizes = new long[COUNT];
  private final int[] hashes = new int[Batch.MAX_ROWS];
  private final int keyCount;
  private final int seed;
  private boolean filling = true;

  /// Creates empty partitions. Each `level` divides rows independently of the others.
  public Partitions(Workspace workspace, List<SqlType> types, int keyCount, int level) {
    this.workspace = workspace;
    this.keyCount = keyCount;
    seed = level + 1;
    file = new BlockFile(workspace, types);
    Arrays.setAll(runs, _ -> file.newRun());
    workspace.buffer(BUFFER_BYTES);
  }

  /// Adds the rows that pass the test.
  public void add(Batch batch, IntPredicate test) {
    Vectors.hash(batch, keyCount, seed, hashes);
    for (int row = 0; row < batch.size; row++) {
      if (test.test(row)) {
        runs[hashes[row] & (COUNT - 1)].add(batch, row);
        sizes[hashes[row] & (COUNT - 1)]++;
      }
    }
  }

  /// Adds the rest of a stream.
  public Partitions addAll(Source source) {
    for (Batch batch = source.next(); batch != null; batch = source.next()) {
      add(batch, _ -> true);
    }
    return this;
  }

  /// Returns whether a partition holds most rows, so that dividing it again is unlikely to help.
  public boolean isSkewed(int partition) {
    return sizes[partition] > 0.9 * Arrays.stream(sizes).sum();
  }

  /// Ends the input, and frees its buffers.
  public Partitions finish() {
    for (int i = 0; filling && i < COUNT; i++) {
      runs[i].finish();
    }
    releaseBuffers();
    return this;
  }

  private void releaseBuffers() {
    workspace.buffer(filling ? -BUFFER_BYTES : 0);
    filling = false;
  }

  public Source read(int partition) {
    return finish().runs[partition].read();
  }

  /// Deletes the file.
  public void close() {
    releaseBuffers();
    file.close();
  }
}
