package dev.varve.store.state;

import dev.varve.kv.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/// The sorted runs of an engine that are not closed. They keep it open after a switch.
///
/// @threads safe
@NullMarked
public final class OpenRuns {
  private final Set<Run> open = ConcurrentHashMap.newKeySet();

  /// One run's entry.
  public final class Run {
    private volatile byte[] key = {};
    private volatile long bytes;

    private Run() {}

    /// Records one of the run's keys, and the bytes that adopting it would add.
    public void measure(byte[] anyKey, long size) {
      key = anyKey;
      bytes = size;
    }

    /// Removes the entry.
    public void close() {
      open.remove(this);
    }
  }

  /// Adds an empty run.
  public Run add() {
    Run run = new Run();
    open.add(run);
    return run;
  }

  /// Returns whether all runs are closed.
  public boolean isEmpty() {
    return open.isEmpty();
  }

  /// Returns the size of the runs in some ranges.
  public long bytesIn(List<KeyRange> ranges) {
    return open.stream()
        .filter(run -> run.bytes > 0 && ranges.stream().anyMatch(range -> range.contains(run.key)))
        .mapToLong(run -> run.bytes)
        .sum();
  }
}
