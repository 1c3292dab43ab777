package dev.varve.store.commit;

import dev.varve.base.Bytes;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineCursor;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.PreparedStats;
import dev.varve.kv.PreparedTransaction;
import dev.varve.kv.Resolution;
import dev.varve.kv.UsageException;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import dev.varve.store.state.OwnKeyspaces;
import dev.varve.txn.LockOutcome;
import dev.varve.txn.TransactionLife;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Transactions that are prepared, and what became of the last ones that were.
///
/// @threads safe
public final class PreparedTransactions {
  /* They are entries of a keyspace of the store's own (docs/format/prepared.md): to prepare one is a
   * commit that puts an entry, to resolve it one that takes the entry away, writes what it was to
   * write, and notes the outcome. So a crash finds it prepared or resolved, and flushes, checks and
   * the log's segments need to know nothing of it.
   *
   * What it holds is in memory, made from the entry, at its preparing and at each opening alike. */

  /** The ids of so many that were resolved last are known. */
  public static final int OUTCOMES_MAX = 10_000;

  private static final int ID_BYTES_MAX = 255;

  /** Begins the keys of those that are not resolved. */
  public static final byte PREPARED = 1;

  /** Begins the keys of outcomes. */
  private static final byte RESOLVED = 2;

  /** Far more than an entry takes besides what the transaction writes. */
  private static final int ROOM_BYTES = 1 << 10;

  /** An outcome, and its place in the order of all. */
  private record Outcome(long number, Resolution resolution) {}

  /// A transaction that is to be prepared.
  ///
  /// @param writes what it writes
  /// @param dependencies what nobody else may write before it is committed
  public record Draft(String id, MutationWriter writes, MutationWriter dependencies) {}

  private final StoreCore store;
  private final PreparedHolds holds;

  // Whoever has all lanes.
  private final Map<String, Outcome> outcomes = new LinkedHashMap<>();
  private long lastOutcome;

  PreparedTransactions(StoreCore store) {
    this.store = store;
    this.holds = new PreparedHolds(store.clock());
  }

  public PreparedHolds holds() {
    return holds;
  }

  private static byte[] checkId(String id) {
    byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
    if (bytes.length < 1 || bytes.length > ID_BYTES_MAX) {
      throw new LimitException(
          "a prepared transaction's id must have 1 to "
              + ID_BYTES_MAX
              + " bytes in UTF-8, this one has "
              + bytes.length);
    }
    if (!new String(bytes, StandardCharsets.UTF_8).equals(id)) {
      throw new UsageException("a prepared transaction's id must be encodable as UTF-8");
    }
    return bytes;
  }

  private static byte[] preparedKey(byte[] id) {
    byte[] key = new byte[1 + id.length];
    key[0] = PREPARED;
    System.arraycopy(id, 0, key, 1, id.length);
    return key;
  }

  private static byte[] outcomeKey(long number) {
    byte[] key = new byte[1 + Long.BYTES];
    key[0] = RESOLVED;
    Bytes.putLongBigEndian(key, 1, number);
    return key;
  }

  private @Nullable KeyspaceState keyspace() {
    return store.keyspaceTable().find(OwnKeyspaces.PREPARED);
  }

  // Opening.

  /// Takes the locks of those that a process before has prepared. Before the store is open.
  ///
  /// @throws CorruptionException when an entry is damaged
  void load() {
    KeyspaceState keyspace = keyspace();
    if (keyspace == null) {
      return;
    }
    try (Moments.Pin pin = store.moments().pinForJob();
        EngineCursor cursor = keyspace.engine().cursor(KeyRange.all(), pin.sequence())) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        load(cursor.key(), cursor.value());
      }
    }
  }

  private void load(byte[] key, byte[] value) {
    if (key[0] == PREPARED) {
      @Nullable PreparedRecord record = PreparedRecord.decode(value);
      if (record != null) {
        String id = new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
        TransactionLife life = newLife();
        lock(life, record.writes(), true);
        // What it has only read is locked by nobody: many may have.
        lock(life, record.held(), false);
        holds.add(new PreparedHold(id, record, life), record);
        return;
      }
    } else if (key[0] == RESOLVED && key.length == 1 + Long.BYTES && value.length > 1) {
      lastOutcome = Bytes.getLongBigEndian(key, 1);
      Resolution resolution = value[0] == 1 ? Resolution.COMMITTED : Resolution.ROLLED_BACK;
      String id = new String(value, 1, value.length - 1, StandardCharsets.UTF_8);
      outcomes.put(id, new Outcome(lastOutcome, resolution));
      return;
    }
    throw new CorruptionException(
        store.directory(), 0, "a prepared transaction, or an outcome", "another entry");
  }

  /** A life that nobody ends but who resolves the transaction. */
  private TransactionLife newLife() {
    TransactionLife life =
        new TransactionLife(store.nextTransaction(), 0, 0, store.locks(), store.recentCommits());
    boolean _ = life.beginCommit();
    return life;
  }

  private void lock(TransactionLife life, MutationReader mutations, boolean deleted) {
    while (mutations.next()) {
      if (mutations.kind() == MutationReader.Kind.PUT
          || (deleted && mutations.kind() == MutationReader.Kind.DELETE)) {
        LockOutcome outcome = store.locks().lock(life, mutations.keyspace(), mutations.key(), 0);
        assert outcome == LockOutcome.GRANTED;
      }
    }
  }

  // Preparing.

  /// Makes the keyspace that they are in, if need be, and waits until it has room. With no lane
  /// taken.
  public void makeRoom(Draft draft) {
    byte[] _ = checkId(draft.id);
    KeyspaceState keyspace =
        store.catalog().openAny(OwnKeyspaces.PREPARED, KeyspaceOptions.of(EngineKind.RBTREE));
    long bytes = (long) draft.writes.byteSize() + draft.dependencies.byteSize() + ROOM_BYTES;
    store.pipeline().awaitRoom(keyspace.engine(), bytes, true);
  }

  /// Prepares a transaction; answers the number of the commit that did. Whoever calls has all
  /// lanes.
  ///
  /// @param life has the transaction's locks, and gives them away
  /// @throws KeysHeld when another one that is prepared is in the way
  /// @throws UsageException when the id is in use, or was
  public long prepare(Draft draft, TransactionLife life) {
    String id = draft.id;
    if (holds.find(id) != null || outcomes.containsKey(id)) {
      throw new UsageException(
          "a transaction was prepared as '"
              + id
              + "' before; ids cannot be reused: choose another");
    }
    PreparedRecord record =
        PreparedRecord.of(store.clock().wallMillis(), draft.writes, draft.dependencies);
    holds.requireFree(record);
    // What its commit would be refused for is better told now.
    store.pipeline().prepare(0, draft.writes, null);
    MutationWriter entry = new MutationWriter(record.bytes().length + ROOM_BYTES);
    entry.put(Objects.requireNonNull(keyspace()).id(), preparedKey(checkId(id)), record.bytes());
    long sequence = store.pipeline().commit(0, entry, Durability.GROUP, false);
    TransactionLife heir = newLife();
    store.locks().hand(life, heir);
    holds.add(new PreparedHold(id, record, heir), record);
    return sequence;
  }

  // Resolving.

  /// Commits one, or rolls it back; answers what became of it, now or before.
  public Resolution resolve(String id, boolean commits) {
    byte[] idBytes = checkId(id);
    CommitPipeline pipeline = store.pipeline();
    if (commits) {
      awaitRoom(holds.find(id));
    }
    Resolution resolution;
    long sequence;
    pipeline.lockAll();
    try {
      pipeline.requireUsable();
      @Nullable PreparedHold hold = holds.find(id);
      if (hold == null) {
        @Nullable Outcome outcome = outcomes.get(id);
        resolution = outcome == null ? Resolution.UNKNOWN : outcome.resolution();
        // Whoever resolved it may be waiting for the device still.
        sequence = outcome == null ? 0 : store.moments().visibleThrough();
      } else {
        resolution = commits ? Resolution.COMMITTED : Resolution.ROLLED_BACK;
        sequence = resolve(hold, idBytes, resolution);
      }
    } finally {
      pipeline.unlockAll();
    }
    pipeline.awaitDurable(sequence, Durability.GROUP);
    return resolution;
  }

  private void awaitRoom(@Nullable PreparedHold hold) {
    if (hold != null) {
      for (int number : hold.keyspaces()) {
        @Nullable KeyspaceState keyspace = store.keyspaceTable().find(number);
        if (keyspace != null) {
          store.pipeline().awaitRoom(keyspace.engine(), hold.byteSize(), true);
        }
      }
    }
  }

  private long resolve(PreparedHold hold, byte[] id, Resolution resolution) {
    KeyspaceState own = Objects.requireNonNull(keyspace());
    byte[] key = preparedKey(id);
    boolean commits = resolution == Resolution.COMMITTED;
    MutationWriter writer =
        new MutationWriter(ROOM_BYTES + (commits ? Math.toIntExact(hold.byteSize()) : 0));
    byte[] bytes = Objects.requireNonNull(own.engine().get(key, Engine.LATEST));
    PreparedRecord record = Objects.requireNonNull(PreparedRecord.decode(bytes));
    if (commits) {
      MutationReader writes = record.writes();
      while (writes.next()) {
        PreparedRecord.copy(writes, writes.keyspace(), writer);
      }
    }
    writer.delete(own.id(), key);
    byte[] outcome = new byte[1 + id.length];
    outcome[0] = (byte) (commits ? 1 : 0);
    System.arraycopy(id, 0, outcome, 1, id.length);
    writer.put(own.id(), outcomeKey(lastOutcome + 1), outcome);
    @Nullable String oldest =
        outcomes.size() < OUTCOMES_MAX ? null : outcomes.keySet().iterator().next();
    if (oldest != null) {
      writer.delete(own.id(), outcomeKey(Objects.requireNonNull(outcomes.get(oldest)).number()));
    }
    long sequence = commit(hold, record, writer, !commits);
    if (oldest != null) {
      outcomes.remove(oldest);
    }
    lastOutcome++;
    outcomes.put(hold.id(), new Outcome(lastOutcome, resolution));
    hold.life().end(commits ? TransactionLife.State.COMMITTED : TransactionLife.State.ROLLED_BACK);
    hold.resolved();
    return sequence;
  }

  /** Makes a commit that the transaction's own hold is not in the way of. */
  private long commit(
      PreparedHold hold, PreparedRecord record, MutationWriter writer, boolean freesSpace) {
    holds.remove(hold);
    boolean committed = false;
    try {
      long sequence = store.pipeline().commit(0, writer, Durability.GROUP, freesSpace);
      committed = true;
      return sequence;
    } finally {
      if (!committed) {
        // The device or the memory is full; it is prepared still.
        holds.add(hold, record);
      }
    }
  }

  // What there is.

  /// Those that are not resolved, the oldest first.
  public List<PreparedTransaction> list() {
    List<PreparedTransaction> all = new ArrayList<>();
    for (PreparedHold hold : holds.all()) {
      List<String> names = new ArrayList<>();
      for (int number : hold.keyspaces()) {
        @Nullable KeyspaceState keyspace = store.keyspaceTable().find(number);
        if (keyspace != null) {
          names.add(keyspace.name());
        }
      }
      names.sort(Comparator.naturalOrder());
      Instant at = Instant.ofEpochMilli(hold.preparedMillis());
      all.add(new PreparedTransaction(hold.id(), at, names, hold.byteSize()));
    }
    all.sort(
        Comparator.comparing(PreparedTransaction::preparedAt)
            .thenComparing(PreparedTransaction::id));
    return all;
  }

  PreparedStats stats() {
    long now = store.clock().wallMillis();
    long oldest = now;
    int count = 0;
    for (PreparedHold hold : holds.all()) {
      count++;
      oldest = Math.min(oldest, hold.preparedMillis());
    }
    return new PreparedStats(count, Duration.ofMillis(now - oldest));
  }

  /// Checks that none has anything to do with a keyspace that is to be dropped. Whoever calls has
  /// all lanes.
  ///
  /// @throws UsageException when one has
  void requireNoneIn(KeyspaceState keyspace) {
    for (PreparedHold hold : holds.all()) {
      if (hold.keyspaces().contains(keyspace.id())) {
        throw new UsageException(
            "the keyspace '"
                + keyspace.name()
                + "' cannot be dropped: the prepared transaction '"
                + hold.id()
                + "' needs it. Resolve that first: Store.commitPrepared or Store.rollbackPrepared");
      }
    }
  }
}
