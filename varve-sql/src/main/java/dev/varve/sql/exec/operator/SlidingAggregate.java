package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Accumulator;
import dev.varve.sql.type.ColumnVector;

/// An aggregate over a window frame, in constant amortized time for each row.
///
/// A range of rows is split at `middle`: each row before it has the aggregate from itself to
/// `middle`, and one running aggregate covers the rest. With `EXCLUDE` there are two ranges, before
/// and after the excluded rows, whose groups alternate in one accumulator.
final class SlidingAggregate {
  private static final int RESULT = 0;

  private final Accumulator state;
  private final WindowFrame frame;
  private final Workspace.Account memory;
  private final int stride;
  private final Range first = new Range(1);
  private final Range second = new Range(2);
  private long lastStart;
  private long lastEnd;

  SlidingAggregate(Accumulator state, WindowFrame frame, Workspace.Account memory) {
    this.state = state;
    this.frame = frame;
    this.memory = memory;
    stride = frame.hasExclusion() ? 2 : 1;
    state.reserve(1 + stride);
  }

  /// Stores the current row's result after those of the earlier rows of its batch.
  void store(ColumnVector into, int at) {
    long start = frame.start();
    long end = frame.end();
    if (at > 0 && start == lastStart && end == lastEnd && !frame.hasExclusion()) {
      Vectors.copyValue(into, at - 1, into, at);
    } else {
      lastStart = start;
      lastEnd = end;
      state.store(aggregate(start, end), into, at);
    }
  }

  /// Returns the group that holds the aggregate of a frame.
  private int aggregate(long start, long end) {
    first.moveTo(start, frame.hasExclusion() ? Math.min(end, frame.excludedStart()) : end);
    if (!frame.hasExclusion() && start == first.middle) {
      return first.tail;
    }
    state.clear(RESULT);
    first.mergeFrom(start);
    if (frame.hasExclusion()) {
      long current = frame.current;
      if (current >= start && current < end && frame.included(current) == current) {
        add(current, RESULT);
      }
      long resumed = Math.max(start, frame.excludedEnd());
      second.moveTo(resumed, end);
      second.mergeFrom(resumed);
    }
    return RESULT;
  }

  private void add(long row, int group) {
    PagedRows.Page page = frame.rows.pages().page(row);
    state.add(page.rows(), page.index(row), group);
    memory.require(state.bytes(), "a sliding window frame");
  }

  /// Rows whose start and end only move forward.
  private final class Range {
    /// The group of the running aggregate.
    final int tail;

    /// The first row in [#tail], and the row after its last.
    long middle;

    private long added;

    Range(int tail) {
      this.tail = tail;
    }

    void moveTo(long start, long end) {
      if (start > middle) {
        split(start);
      }
      for (; added < end; added++) {
        add(added, tail);
      }
    }

    void mergeFrom(long start) {
      if (start < middle) {
        state.merge(RESULT, suffix(start));
      }
      state.merge(RESULT, tail);
    }

    private void split(long start) {
      added = Math.max(added, start);
      middle = added;
      state.clear(tail);
      for (long row = middle - 1; row >= start; row--) {
        state.reserve(suffix(row) + 1);
        state.clear(suffix(row));
        add(row, suffix(row));
        if (row + 1 < middle) {
          state.merge(suffix(row), suffix(row + 1));
        }
      }
    }

    private int suffix(long row) {
      return tail + stride * (int) (middle - row);
    }
  }
}
