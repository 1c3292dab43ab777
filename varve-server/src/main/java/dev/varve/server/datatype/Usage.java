package dev.varve.server.datatype;

import dev.varve.kv.KeyRange;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import java.util.Arrays;

/// Counts the bytes of the stored keys and parts, while `maxmemory` is set.
///
/// The count is stored with the data, so it survives a restart, a rollback and a new leader. It
/// starts with a scan in steps. A write changes it only if the scan has passed the written key.
final class Usage {
  private static final byte[] STATE_KEY = {'m'};
  private static final int STEP_ENTRIES = 4096;
  private static final long STEP_BYTES = 4 << 20;

  // The phases of the scan.
  private static final int KEYS = 0;
  private static final int PARTS = 1;
  private static final int COMPLETE = 2;

  private final Storage storage;
  private boolean active;
  private long bytes;
  private int phase;

  /// The first key that the scan has not counted.
  private byte[] resume = Bytes.EMPTY;

  Usage(Storage storage) {
    this.storage = storage;
  }

  void load() {
    byte[] state = storage.state.get(STATE_KEY);
    active = state != null;
    bytes = state == null ? 0 : Bytes.longAt(state, 0);
    phase = state == null ? KEYS : (int) Bytes.longAt(state, 8);
    resume = state == null ? Bytes.EMPTY : Bytes.tail(state, 16);
    storage.keys.meter = active ? (key, growth) -> written(KEYS, key, growth) : null;
    storage.parts.meter = active ? (key, growth) -> written(PARTS, key, growth) : null;
  }

  /// Returns the count, which is too low until [#isComplete].
  long bytes() {
    return bytes;
  }

  boolean isActive() {
    return active;
  }

  boolean isComplete() {
    return phase == COMPLETE;
  }

  private void written(int table, byte[] key, long growth) {
    boolean passed = table < phase || (table == phase && Arrays.compareUnsigned(key, resume) < 0);
    boolean cleanupJob = table == PARTS && Bytes.longAt(key, 0) == 0;
    if (growth != 0 && passed && !cleanupJob) {
      bytes += growth;
      save();
    }
  }

  private void save() {
    storage.state.put(STATE_KEY, Bytes.prefixed(resume, bytes, phase));
  }

  /// Starts or continues the scan.
  void advance() {
    if (!active) {
      resume = new byte[] {0};
      save();
      load();
    }
    if (phase == KEYS && countStep(storage.keys)) {
      phase = PARTS;
      resume = Bytes.ofLongs(1);
    }
    if (phase == PARTS && countStep(storage.parts)) {
      phase = COMPLETE;
      resume = Bytes.EMPTY;
    }
    save();
  }

  /// Returns whether the scan reached the table's end.
  private boolean countStep(Table table) {
    long before = bytes;
    try (Scan scan = table.scan(KeyRange.atLeast(resume), false)) {
      for (int seen = 0; scan.next(); seen++) {
        if (seen == STEP_ENTRIES || bytes - before > STEP_BYTES) {
          resume = scan.key();
          return false;
        }
        bytes += (long) scan.key().length + scan.value().length;
      }
    }
    return true;
  }

  /// Notes that the tables were emptied.
  void cleared() {
    if (active) {
      bytes = 0;
      phase = COMPLETE;
      resume = Bytes.EMPTY;
      save();
    }
  }

  void stop() {
    storage.state.delete(STATE_KEY);
    load();
  }
}
