package dev.varve.engine.lsm;

import dev.varve.base.ReaderEpochs;
import dev.varve.engine.EngineContext;
import dev.varve.engine.lsm.compaction.Superseded;
import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.sstable.SstableLookup;
import dev.varve.engine.lsm.sstable.SstableReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// Finds the entries that a durable write elsewhere in the keyspace hides from every reader.
///
/// A flush or compaction normally drops only what its own inputs hide. On a full disk it could then
/// never get past data whose tombstones are in a later memtable or file. The check costs a lookup
/// per entry, so it is used only when space is short.
///
/// @threads one at a time
/// @lifetime until [#close]
final class NewerWrites implements Superseded {
  private static final long SPARE_BYTES_MAX = 512 << 20;

  private final long oldestReader;
  private final List<Memtable> memtables;
  private final ReaderEpochs epochs;
  private final FileSet files;
  private final SstableLookup lookup = new SstableLookup();

  private NewerWrites(long oldestReader, LsmState state) {
    this.oldestReader = oldestReader;
    this.memtables = state.now().memtables();
    this.epochs = state.epochs();
    this.files = state.hold();
  }

  /// Returns the check for a job that would write up to `bytes`.
  static Superseded forJob(EngineContext context, LsmState state, long bytes) {
    long spare = Math.min(SPARE_BYTES_MAX, context.services().diskBytes() / 16);
    if (context.services().freeDiskBytes() > 2 * bytes + spare) {
      return Superseded.NOTHING;
    }
    long oldestReader = context.visibility().readable()[0];
    // Recovery must replay the writes on whose account entries are dropped.
    context.services().syncLog(oldestReader);
    return new NewerWrites(oldestReader, state);
  }

  @Override
  public boolean includes(byte[] array, int offset, int length, long sequence) throws IOException {
    if (sequence >= oldestReader) {
      return false;
    }
    byte[] key = Arrays.copyOfRange(array, offset, offset + length);
    if (isHiddenInMemory(key, sequence)) {
      return true;
    }
    for (SstableRun run : files.runs()) {
      int file = run.fileOf(key);
      if (file >= 0 && run.meta(file).largestSequence() > sequence) {
        SstableReader reader = run.reader(file);
        if (reader.rangeTombstones().covering(key, 0, length, oldestReader) > sequence
            || (reader.get(key, oldestReader, lookup) && lookup.sequence() > sequence)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isHiddenInMemory(byte[] key, long sequence) {
    int token = epochs.enter();
    try {
      for (Memtable memtable : memtables) {
        int found = memtable.findIfKept(key, oldestReader);
        if ((found != 0 && memtable.sequence(found) > sequence)
            || memtable.rangeTombstoneCovering(key, oldestReader) > sequence) {
          return true;
        }
      }
      return false;
    } finally {
      epochs.exit(token);
    }
  }

  @Override
  public void close() throws IOException {
    lookup.release();
    files.release();
  }
}
