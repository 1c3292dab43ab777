package dev.varve.cluster.backup;

import dev.varve.kv.KeyProvider;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the data of a shard by merging its runs. The newest run decides which keyspaces exist.
///
/// @threads one at a time
final class Chain implements AutoCloseable {
  /// Newest first.
  private final List<RunReader> readers = new ArrayList<>();

  private List<RunReader> active = List.of();

  /// The current entry's key; null after the keyspace's last one.
  byte @Nullable [] key;

  byte[] value = {};

  /// @param runs oldest first
  Chain(List<Manifest.Run> runs, Function<String, InputStream> files, @Nullable KeyProvider keys) {
    try {
      runs.forEach(run -> readers.addFirst(new RunReader(run, files.apply(run.file()), keys)));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Moves to the first entry of a keyspace. Names must be given in ascending order.
  void open(String name) {
    // A run without the keyspace means that it was dropped, so older entries are obsolete.
    active = readers.stream().takeWhile(reader -> reader.seek(name)).toList();
    next();
  }

  /// Moves to the first entry of the next keyspace, and returns it, or null at the end.
  RunReader.@Nullable Section openNext() {
    RunReader newest = readers.getFirst();
    if (!active.isEmpty()) {
      newest.nextSection();
    }
    RunReader.Section section = newest.section;
    if (section != null) {
      open(section.name());
    }
    return section;
  }

  void next() {
    while (true) {
      byte[] least = null;
      byte[] newest = null;
      for (RunReader reader : active) {
        if (reader.key != null
            && (least == null || Arrays.compareUnsigned(reader.key, least) < 0)) {
          least = reader.key;
          newest = reader.value;
        }
      }
      key = least;
      if (least == null) {
        return;
      }
      for (RunReader reader : active) {
        if (Arrays.equals(reader.key, least)) {
          reader.nextEntry();
        }
      }
      if (newest != null) {
        value = newest;
        return;
      }
    }
  }

  /// Reads all runs to their end, which verifies them, and returns the newest one's keyspaces.
  List<RunReader.Section> finish() {
    for (RunReader reader : readers) {
      while (reader.section != null) {
        reader.nextSection();
      }
    }
    return readers.isEmpty() ? List.of() : readers.getFirst().sections;
  }

  @Override
  public void close() {
    readers.forEach(RunReader::close);
  }
}
