package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A sequence of rows with access by number. Full pages go to disk while memory is short.
public final class PagedRows {
  private static final int CACHED_PAGES = 8;

  /// Consecutive rows, starting with the number `first`.
  public record Page(long first, Batch rows) {
    /// Returns the position of a row in this page.
    public int index(long row) {
      return (int) (row - first);
    }

    private boolean contains(long row) {
      return row >= first && row < first + rows.size;
    }
  }

  private record Stored(long end, long bytes, Supplier<Page> reader) {}

  private final Workspace workspace;
  private final Workspace.Account memory;
  private final List<SqlType> types;
  private final TreeMap<Long, Stored> full = new TreeMap<>();
  private final Deque<Page> recent = new ArrayDeque<>();
  private @Nullable BlockFile file;
  private Page last;

  /// The full page that was read last.
  private @Nullable Page current;

  private long lastBytes;
  private long bytes;

  public PagedRows(Workspace workspace, List<SqlType> types) {
    this.workspace = workspace;
    this.types = types;
    memory = workspace.account();
    last = new Page(0, new Batch(types));
  }

  /// Returns the number of rows added so far.
  public long size() {
    return last.first + last.rows.size;
  }

  /// Appends a row.
  public void add(Batch batch, int row) {
    add(batch, row, 1);
  }

  /// Appends all rows.
  public void add(Batch batch) {
    add(batch, 0, batch.size);
  }

  private void add(Batch batch, int start, int count) {
    int limit = Math.min(BlockFile.BLOCK_BYTES, workspace.tuning.get(Threshold.SPILL_BYTES));
    long more = batch.bytes(start, start + count);
    if (count > 1 && more > 4L * limit) {
      add(batch, start, count / 2);
      add(batch, start + count / 2, count - count / 2);
      return;
    }
    if (lastBytes >= limit) {
      full.put(last.first, store(last));
      last = new Page(size(), new Batch(types));
      lastBytes = 0;
    }
    last.rows.append(batch, start, count);
    lastBytes += more;
  }

  private Stored store(Page page) {
    if (memory.resize(bytes + lastBytes)) {
      bytes += lastBytes;
      return new Stored(size(), lastBytes, () -> page);
    }
    BlockFile target = file == null ? new BlockFile(workspace, types) : file;
    file = target;
    long offset = target.write(page.rows);
    long first = page.first;
    return new Stored(size(), 0, () -> new Page(first, target.load(offset, new Batch(types))));
  }

  /// Returns the page that holds a row.
  public Page page(long row) {
    if (row >= last.first) {
      return last;
    }
    if (current == null || !current.contains(row)) {
      current = find(row);
    }
    return current;
  }

  private Page find(long row) {
    for (Page page : recent) {
      if (page.contains(row)) {
        return page;
      }
    }
    if (recent.size() == CACHED_PAGES) {
      recent.removeLast();
    }
    recent.addFirst(requireNonNull(full.floorEntry(row)).getValue().reader.get());
    return recent.getFirst();
  }

  /// Allows the rows before this one to be forgotten.
  public void discardBefore(long row) {
    while (!full.isEmpty() && full.firstEntry().getValue().end <= row) {
      bytes -= full.pollFirstEntry().getValue().bytes;
    }
  }

  /// Releases the memory and the file.
  public void close() {
    memory.release();
    if (file != null) {
      file.close();
    }
  }
}
