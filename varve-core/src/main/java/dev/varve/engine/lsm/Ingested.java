package dev.varve.engine.lsm;

import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.sstable.SstableLookup;
import dev.varve.engine.lsm.sstable.SstableReader;
import dev.varve.engine.lsm.version.SstableMeta;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Files that a commit took in and that the manifest does not name yet.
///
/// @threads safe
final class Ingested {
  private final long sequence;
  private final long below;
  private final List<SstableMeta> metas;
  private final SstableRun run;
  private @Nullable Memtable rest;
  private volatile boolean complete;

  /// @param sequence the commit
  /// @param below memtables with this number or a greater one are newer, the others older
  /// @param metas the files, by key
  /// @param readers the same, open; the files of the state keep them so
  Ingested(long sequence, long below, List<SstableMeta> metas, SstableReader[] readers) {
    this.sequence = sequence;
    this.below = below;
    this.metas = List.copyOf(metas);
    this.run = new SstableRun(metas.toArray(new SstableMeta[0]), readers);
  }

  long sequence() {
    return sequence;
  }

  long below() {
    return below;
  }

  /// Notes that the commit has been applied.
  void complete(@Nullable Memtable otherWrites) {
    rest = otherWrites;
    complete = true;
  }

  boolean isComplete() {
    return complete;
  }

  /// Returns the commit's other writes, if any. One edit must add both to the manifest, because
  /// recovery replays a commit whole or not at all.
  @Nullable Memtable rest() {
    return rest;
  }

  List<SstableMeta> metas() {
    return metas;
  }

  /// The files, open.
  SstableRun run() {
    return run;
  }

  /// Finds the entry of a key for a reader at `at`.
  ///
  /// @throws IOException when the device refuses
  boolean find(byte[] key, long at, SstableLookup lookup) throws IOException {
    int file = at < sequence ? -1 : run.fileOf(key);
    return file >= 0 && run.reader(file).get(key, at, lookup);
  }
}
