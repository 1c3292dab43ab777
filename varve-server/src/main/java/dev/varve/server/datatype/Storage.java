package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/// The tables that all databases share, the allocator of value ids, and the queue of deleted data
/// that awaits cleanup.
final class Storage {
  private static final byte[] HEADER_KEY = {'h'};
  private static final long DELETED_VALUE = 0;
  private static final long FLUSHED_DATABASE = 1;

  final ObservedTable keys;
  final ObservedTable parts;
  final Table expiry;
  final Table state;
  final View view;
  final Allowance allowance;
  final Tuning tuning;
  final LiveValues live;
  final Usage usage = new Usage(this);

  long version;
  private long lastId;
  private long queueHead;
  private long queueTail;

  Storage(View view, Allowance allowance) {
    this.allowance = allowance;
    tuning = view.tuning();
    this.view = view;
    live = new LiveValues(tuning);
    KeyspaceOptions lsm = KeyspaceOptions.of(EngineKind.LSM);
    keys = new ObservedTable(view.table("keys", lsm));
    parts = new ObservedTable(view.table("parts", lsm));
    expiry = view.table("expiry", lsm);
    state = view.table("state", KeyspaceOptions.of(EngineKind.RBTREE));
  }

  void load() {
    byte[] header =
        Objects.requireNonNullElse(state.get(HEADER_KEY), Bytes.ofLongs(RawData.VERSION, 0, 0, 0));
    version = Bytes.longAt(header, 0);
    if (version < 1 || version > RawData.VERSION) {
      throw new UsageException(
          "the server's data has format version "
              + version
              + ", but this release reads up to version "
              + RawData.VERSION
              + "; upgrade Varve");
    }
    lastId = Bytes.longAt(header, 8);
    queueHead = Bytes.longAt(header, 16);
    queueTail = Bytes.longAt(header, 24);
    usage.load();
  }

  void saveHeader() {
    assert queueHead <= queueTail : "the cleanup queue starts after its end";
    state.put(HEADER_KEY, Bytes.ofLongs(version, lastId, queueHead, queueTail));
  }

  long newId() {
    lastId++;
    saveHeader();
    return lastId;
  }

  long lastId() {
    return lastId;
  }

  /// Keeps ids up to `id` from being allocated again.
  void reserveIds(long id) {
    if (id > lastId) {
      lastId = id;
      saveHeader();
    }
  }

  /// Returns the ids of the `count` values that were discarded last.
  List<Long> lastDiscarded(long count) {
    return LongStream.range(queueTail - count, queueTail)
        .mapToObj(position -> Bytes.longAt(requireNonNull(parts.get(jobKey(position))), Long.BYTES))
        .toList();
  }

  long backlog() {
    return queueTail - queueHead;
  }

  void discardValue(long id) {
    live.drop(id);
    enqueue(DELETED_VALUE, Bytes.ofLongs(id));
  }

  void discardDatabase(byte[] prefix) {
    expiry.deleteRange(KeyRange.prefix(prefix));
    enqueue(FLUSHED_DATABASE, prefix);
  }

  void discardAll() {
    // Ids and generations are not negative, so this range covers every entry.
    KeyRange all = KeyRange.of(new byte[] {0}, new byte[] {(byte) 0x80});
    keys.deleteRange(all);
    parts.deleteRange(all);
    expiry.deleteRange(all);
    usage.cleared();
    queueHead = queueTail;
    saveHeader();
  }

  private void enqueue(long kind, byte[] prefix) {
    parts.put(jobKey(queueTail++), Bytes.prefixed(prefix, kind));
    saveHeader();
  }

  /// Jobs are stored under id 0, which no value has.
  private static byte[] jobKey(long position) {
    return Bytes.ofLongs(0, position);
  }

  /// Returns how many entries the removal of a key counts as, so that steps are bounded in bytes.
  static int weight(byte[] key) {
    return 1 + key.length / 64;
  }

  /// Removes about `limit` entries of deleted data and returns whether more remain.
  boolean clean(int limit) {
    int left = limit;
    while (left > 0 && backlog() > 0) {
      left -= 1 + runFirstJob(left);
    }
    return backlog() > 0;
  }

  /// A job stores the key at which it resumes, so that no scan passes over its earlier tombstones.
  private int runFirstJob(int limit) {
    byte[] job = requireNonNull(parts.get(jobKey(queueHead)));
    long kind = Bytes.longAt(job, 0);
    byte[] resume = Bytes.tail(job, Long.BYTES);
    Table table = kind == DELETED_VALUE ? parts : keys;
    byte[] prefix = Arrays.copyOf(resume, kind == DELETED_VALUE ? Long.BYTES : Integer.BYTES);
    int removed = 0;
    try (Scan scan =
        table.scan(KeyRange.prefix(prefix).intersect(KeyRange.atLeast(resume)), false)) {
      for (; scan.next(); removed += weight(scan.key())) {
        if (removed >= limit) {
          assert tuning.marks.hit(Threshold.CLEANUP_STEP);
          parts.put(jobKey(queueHead), Bytes.prefixed(scan.key(), kind));
          return removed;
        }
        long id = kind == FLUSHED_DATABASE ? Header.of(scan.value()).id() : 0;
        if (id != 0) {
          discardValue(id);
        }
        table.delete(scan.key());
      }
    }
    parts.delete(jobKey(queueHead++));
    saveHeader();
    return removed;
  }
}
