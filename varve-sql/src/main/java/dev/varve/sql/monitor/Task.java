package dev.varve.sql.monitor;

import dev.varve.kv.Progress;
import java.util.concurrent.atomic.AtomicLong;

/// The progress of one phase of long work.
///
/// @threads one advances it, and any reads it
public final class Task {
  public final String command;

  /// The ids of the table and its index, or 0.
  public final int table;

  public final int index;
  public final String phase;
  public final String unit;

  /// The estimated amount of work, or -1.
  public final long total;

  private final AtomicLong done = new AtomicLong();

  /// Starts a phase that works on the rows of a table.
  public Task(String command, int table, int index, String phase, long rows) {
    this.command = command;
    this.table = table;
    this.index = index;
    this.phase = phase;
    unit = "rows";
    total = rows;
  }

  /// Describes work of the store.
  public Task(String command, Progress progress) {
    this.command = command;
    table = 0;
    index = 0;
    phase = progress.task();
    unit = progress.unit();
    total = progress.total();
    done.set(progress.done());
  }

  /// Counts one row.
  public void advance() {
    done.setOpaque(done.getPlain() + 1);
  }

  /// Returns the amount that is done.
  public long done() {
    return done.get();
  }
}
