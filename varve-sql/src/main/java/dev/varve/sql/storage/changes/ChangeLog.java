package dev.varve.sql.storage.changes;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.function.SlotAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SlotSource;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.type.SqlException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The published changes of a store, in commit order. A transaction adds its entry to its own
/// batch, so the log is as durable, encrypted and replicated as the rows. A position (LSN) counts
/// the log's bytes.
///
/// @threads safe
public final class ChangeLog implements SlotSource {
  /// The position of the first entry. Stored slots and entries count from it.
  private static final long FIRST_POSITION = 0x1000_1000_0000L;

  public final Slots slots = new Slots(this);
  final SqlStore store;

  /// The tables of the catalog that was used last.
  volatile PublishedTable.@Nullable Cache tables;

  private final AtomicLong visible = new AtomicLong();
  private final AtomicLong durable = new AtomicLong();
  private final AtomicLong lastStream = new AtomicLong();
  private final Set<Thread> waiters = ConcurrentHashMap.newKeySet();
  private volatile long identifier;

  /// The last position that was assigned, possibly to a commit that failed. The commit lock guards
  /// it.
  private long assigned = FIRST_POSITION;

  /// Reads a store's slots, and deletes what no slot or transaction needs any more.
  public ChangeLog(SqlStore store) {
    this.store = store;
    if (load() && !store.isReadOnly()) {
      keyspace()
          .entries(LogKey.OPEN.all(), Integer.MAX_VALUE)
          .forEach(open -> discard(LogKey.number(open.key(), 0)));
      slots.limitResumption();
      slots.tidy();
    }
  }

  /// Returns the log of a store.
  public static ChangeLog of(SqlStore store) {
    return store.feature(ChangeLog.class);
  }

  private boolean load() {
    Optional<Keyspace> stored = store.storage.store().findLayerKeyspace(Storage.LAYER, "lsm");
    byte[] header = stored.isEmpty() ? null : stored.get().get(LogKey.HEADER.of());
    if (header == null) {
      return false;
    }
    long[] fields = TaggedRecord.decode(header, in -> new long[] {in.number(1), in.number(2)});
    assigned = Math.max(fields[0], lastNumber(LogKey.COMMIT));
    identifier = fields[1];
    visible.set(assigned);
    lastStream.set(lastNumber(LogKey.CHUNK));
    slots.load();
    return true;
  }

  private long lastNumber(LogKey kind) {
    try (Cursor cursor = keyspace().cursor(kind.all())) {
      return cursor.seekToLast() ? LogKey.number(cursor.key(), 0) : 0;
    }
  }

  /// A follower's log changes without its knowledge.
  void refresh() {
    if (store.storage.role() == ShardRole.FOLLOWER) {
      var _ = load();
    }
  }

  Keyspace keyspace() {
    return store.keyspace(TableEngine.LSM);
  }

  /// Returns the end of the last commit, once no crash can undo that. It is 0 until the log is
  /// first used.
  public long position() {
    refresh();
    long end = visible.get();
    if (end > durable.get()) {
      sync();
      durable.accumulateAndGet(end, Math::max);
    }
    return end;
  }

  /// Like [#position], without waiting.
  long visible() {
    return visible.get();
  }

  /// Makes all visible commits durable, as replicated ones already are.
  public void sync() {
    if (store.storage.isLocal() && !store.isReadOnly()) {
      store.storage.store().sync();
    }
  }

  /// Returns the number that tells this log from those of other stores, and first creates the log.
  public long identifier() {
    return store.committer.computeSerially(() -> {
      if (identifier == 0) {
        var _ = mark(_ -> new WriteBatch());
      }
      return identifier;
    });
  }

  /// Commits a batch at a position of its own, and returns that. All earlier commits are then
  /// visible. The caller holds the commit lock.
  long mark(LongFunction<WriteBatch> batch) {
    long position = assigned += LoggedCommit.COMMIT_BYTES;
    long id =
        identifier != 0 ? identifier : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    write(withHeader(batch.apply(position), position, id));
    identifier = id;
    reached(position);
    return position;
  }

  private WriteBatch withHeader(WriteBatch batch, long position, long id) {
    return batch.put(
        keyspace(),
        LogKey.HEADER.of(),
        TaggedRecord.encode(out -> out.number(1, position).number(2, id)));
  }

  void write(WriteBatch batch) {
    CommitAdditions.without(() -> store.committer.write(batch));
  }

  /// Adds the deletion of the commits up to a position to a batch.
  void trim(WriteBatch batch, long position) {
    Keyspace keyspace = keyspace();
    if (keyspace.entries(LogKey.COMMIT.through(position), 1).isEmpty()) {
      return;
    }
    // Streams of successive commits mostly have successive numbers, and share one range.
    long[] streams =
        keyspace.entries(LogKey.LARGE.through(position), Integer.MAX_VALUE).stream()
            .mapToLong(entry -> LogKey.number(entry.key(), 1))
            .sorted()
            .toArray();
    for (int first = 0, i = 0; i < streams.length; i++) {
      if (i + 1 == streams.length || streams[i + 1] != streams[i] + 1) {
        batch.deleteRange(
            keyspace,
            KeyRange.of(LogKey.CHUNK.of(streams[first]), LogKey.CHUNK.of(streams[i] + 1)));
        first = i + 1;
      }
    }
    if (streams.length > 0) {
      batch.deleteRange(keyspace, LogKey.LARGE.through(position));
    }
    withHeader(batch, visible(), identifier).deleteRange(keyspace, LogKey.COMMIT.through(position));
  }

  long newStream() {
    return lastStream.incrementAndGet();
  }

  /// Deletes the chunks of a transaction that has not committed.
  void discard(long stream) {
    try {
      write(
          new WriteBatch()
              .deleteRange(keyspace(), LogKey.CHUNK.all(stream))
              .delete(keyspace(), LogKey.OPEN.of(stream))
              .markFreesSpace());
    } catch (VarveException | SqlException _) {
      // The store cannot be written now. The next open deletes them.
    }
  }

  /// Notes a visible commit. Commits become visible in the order of their positions.
  void reached(long position) {
    visible.accumulateAndGet(position, Math::max);
    waiters.forEach(LockSupport::unpark);
  }

  /// Waits until the log has passed a position, the time is over, or the thread is unparked.
  public void await(long position, Duration timeout) {
    waiters.add(Thread.currentThread());
    try {
      if (visible() <= position) {
        LockSupport.parkNanos(timeout.toNanos());
      }
    } finally {
      waiters.remove(Thread.currentThread());
    }
  }

  /// Gives a transaction's records their position, under the commit lock.
  void append(ChangeBuffer changes, WriteBatch batch) {
    if (changes.hasChanges() && slots.exist(changes.database)) {
      assigned += LoggedCommit.GAP + changes.length() + LoggedCommit.COMMIT_BYTES;
      changes.addTo(batch, assigned);
    }
  }

  @Override
  public void restore(SqlTransaction transaction, Participant.Role role, byte[] piece) {
    if (role == Participant.Role.CHANGES) {
      ChangeBuffer.of(transaction, transaction.session().activity().database()).append(piece);
    }
  }

  @Override
  public void schemaChanged() {
    if (identifier != 0) {
      slots.tidy();
    }
  }

  @Override
  public SlotAccess access(StatementContext context) {
    return new SlotCalls(this, context);
  }
}
