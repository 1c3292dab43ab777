package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.txn.ModeLock;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A SQL transaction: a snapshot, buffered writes, locks and an optional schema change.
///
/// @threads one at a time
/// @lifetime until [#commit] or [#close]
public final class SqlTransaction implements AutoCloseable {
  /// Memory is reserved in steps of this size, and the first step is free.
  private static final long RESERVATION_STEP = 256 << 10;

  private static final int VERSION_BYTES = 56;

  /// A point to which the transaction can be rolled back.
  public record Mark(
      int statement,
      int writes,
      int locks,
      TransactionLocks.Mark others,
      @Nullable Schema schema) {}

  /// Signals that the statement must run again on a newer snapshot.
  private static final class Restart extends RuntimeException {
    private static final long serialVersionUID = 1;

    Restart() {
      super(null, null, false, false);
    }
  }

  final SqlStore store;
  final Interrupts interrupts;
  final @Nullable ReadSet reads;

  /// False while the transaction gives up on a lock instead of waiting for it.
  boolean waits = true;

  /// The schema with this transaction's changes, if it has made any.
  @Nullable Schema changedSchema;

  /// The spaces to forget at the end: those created here, or after a commit those it dropped.
  Set<Space> obsolete = new HashSet<>(0);

  /// Whether a derived index must be told of the commit.
  boolean recordedChanges;

  final SqlMemory.Account memory;
  final DeferredChecks deferred = new DeferredChecks();

  /// The sequences whose positions the commit stores.
  final List<SequenceCounter> sequences = new ArrayList<>(0);

  private final TransactionLocks locks = new TransactionLocks(this);

  /// The number of open results that may still read this transaction's writes.
  int readers;

  private final Isolation isolation;
  private final boolean readOnly;
  private final Map<Space, WriteSet> sets = new HashMap<>();
  private final Map<Integer, TableRows> tables = new HashMap<>();
  private final List<WriteSet> counted = new ArrayList<>();
  private final ArrayList<WriteSet.Node> written = new ArrayList<>();
  private final ArrayList<WriteSet.Node> locked = new ArrayList<>();
  private @Nullable ReadView view;
  @Nullable Instant now;

  private long credit = RESERVATION_STEP;
  private long reserved;
  private int statement;

  private boolean ended;
  private boolean submitted;
  private boolean retentionDue;

  SqlTransaction(SqlStore store, Isolation isolation, boolean readOnly, Interrupts interrupts) {
    this.store = store;
    this.isolation = isolation;
    this.readOnly = readOnly;
    this.interrupts = interrupts;
    memory = store.memory().of(interrupts);
    reads = isolation == Isolation.SERIALIZABLE && !readOnly ? new ReadSet() : null;
  }

  /// Returns the isolation level.
  public Isolation isolation() {
    return isolation;
  }

  /// Returns whether writes are rejected.
  public boolean isReadOnly() {
    return readOnly || interrupts.settings().get(SettingTable.TRANSACTION_READ_ONLY);
  }

  /// Returns the transaction's table and advisory locks.
  public TransactionLocks locks() {
    return locks;
  }

  /// Returns whether a statement has run or a table was locked.
  public boolean isStarted() {
    return statement > 0 || !sets.isEmpty();
  }

  /// Returns whether the transaction was committed, rolled back or aborted by a conflict.
  public boolean isEnded() {
    return ended;
  }

  /// Returns whether a commit would change rows or the schema.
  public boolean hasChanges() {
    return !written.isEmpty() || changedSchema != null;
  }

  /// Returns the schema that the next statement would see.
  public Schema schema() {
    return schemaOver(view != null && hasFixedSnapshot() ? view.schema : store.schema());
  }

  /// Returns the session's view of a committed schema with this transaction's changes.
  Schema schemaOver(Schema committed) {
    if (changedSchema == null) {
      return interrupts.schema(committed.catalog());
    }
    changedSchema = interrupts.schema(changedSchema.catalog().onto(committed.catalog()));
    return changedSchema;
  }

  boolean hasFixedSnapshot() {
    return isolation != Isolation.READ_COMMITTED;
  }

  /// Runs one statement atomically. At `READ COMMITTED`, `body` runs again if a row it changes was
  /// changed after its snapshot. The context is then closed, unless [StatementContext#keepOpen] was
  /// called.
  public <T> T run(long lastInsertId, Function<StatementContext, T> body) {
    Mark start = mark();
    while (true) {
      interrupts.check();
      StatementContext context = new StatementContext(this, currentView().retain(), lastInsertId);
      try {
        T result = body.apply(context);
        interrupts.observe(store.unsynced.lastBulk);
        context.finish();
        return result;
      } catch (RuntimeException | Error e) {
        context.close();
        if (!recover(e, context, start)) {
          throw e;
        }
      }
    }
  }

  /// Undoes a failed attempt, and returns whether to try again.
  private boolean recover(Throwable failure, StatementContext context, Mark start) {
    String code = failure instanceof SqlException e ? e.state().code() : "";
    if (failure instanceof Restart || (context.stale && code.startsWith("2"))) {
      // The locks are kept, so the same rows cannot cause another restart.
      undo(start);
      interrupts.notices().clear();
      return true;
    }
    if (code.startsWith("40")) {
      close();
    } else {
      rollbackTo(start);
    }
    return false;
  }

  private ReadView currentView() {
    if (view == null || (!hasFixedSnapshot() && view.commit != store.commits())) {
      ReadView fresh = store.view();
      if (view != null) {
        view.release();
      }
      view = fresh;
    }
    return view;
  }

  int nextStatement() {
    statement = Math.incrementExact(statement);
    return statement;
  }

  public Instant now() {
    if (now == null) {
      now = Instant.now().truncatedTo(ChronoUnit.MICROS);
    }
    return now;
  }

  /// Returns the exception to throw when something has changed since the snapshot.
  RuntimeException conflict() {

    return hasFixedSnapshot()
        ? new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            "conflict with a concurrent transaction; this transaction was rolled back and can be"
                + " retried")
        : new Restart();
  }

  /// Returns the current point, for [#rollbackTo].
  public Mark mark() {
    requireOpen();
    return new Mark(statement, written.size(), locked.size(), locks.mark(), changedSchema);
  }

  /// Undoes later changes, and releases the locks taken for them.
  public void rollbackTo(Mark mark) {
    requireOpen();
    undo(mark);
    deferred.suspended = false;
    unlockAfter(mark.locks());
    locks.rollbackTo(mark.others());
    store.lockWaits.released(interrupts);
    long spare = Math.min(reserved, credit - RESERVATION_STEP);
    if (spare > 0) {
      memory.charge(-spare);
      reserved -= spare;
      credit -= spare;
    }
  }

  int lockCount() {
    return locked.size();
  }

  /// Releases the key locks after the first `count`, which must not cover any writes.
  void unlockAfter(int count) {
    if (locked.size() > count) {
      while (locked.size() > count) {
        WriteSet.Node node = locked.removeLast();
        node.set.space.unlock(node);
      }
      store.lockWaits.released(interrupts);
    }
  }

  private void undo(Mark mark) {
    while (written.size() > mark.writes()) {
      WriteSet.Node node = written.removeLast();
      WriteSet.Version version = requireNonNull(node.version);
      node.set.rowDelta -= version.rowDelta();
      node.version = version.older();
      credit += cost(node, version.value());
    }
    changedSchema = mark.schema();
    deferred.undoAfter(mark.statement());
  }

  void requireOpen() {
    if (ended) {
      throw new SqlException(
          SqlState.IN_FAILED_SQL_TRANSACTION,
          "the transaction was aborted; roll it back and retry it");
    }
  }

  void requireWritable() {
    requireOpen();
    if (isReadOnly()) {
      throw new SqlException(
          SqlState.READ_ONLY_SQL_TRANSACTION, "cannot write in a read-only transaction");
    }
  }

  @Nullable WriteSet findWrites(Space space) {
    return sets.isEmpty() ? null : sets.get(space);
  }

  SpaceState state(Space space) {
    SpaceState state = store.find(space);
    if (state == null) {
      throw conflict();
    }
    return state;
  }

  WriteSet writes(SpaceState state) {
    WriteSet writes = sets.get(state.space);
    if (writes == null) {
      writes = state.join(this);
      sets.put(state.space, writes);
      if (sets.size() == 1) {
        store.writers.incrementAndGet();
      }
    }
    return writes;
  }

  /// Locks a table against schema changes, and checks that `schema` still describes it.
  TableRows rows(Table table, Schema schema) {
    return rows(table, schema, LockMode.ROW_SHARE);
  }

  TableRows rows(Table table, Schema schema, LockMode mode) {
    requireOpen();
    if (isReadOnly() && (table.isVirtual() || !schema.isTemporary(schema.entry(table.id())))) {
      requireWritable();
    }
    TableRows known = tables.get(table.id());
    if (known != null && known.table == table) {
      known.hold = locks.forStatement(known.writes.space, mode, known.hold);
      return known;
    }
    requireStored(table);
    SpaceState state = state(table.space());
    ModeLock.Hold hold = locks.forStatement(state, mode, null);
    WriteSet writes = writes(state);
    Schema latest = store.schema();
    Catalog seen = schema.catalog().base();
    if (latest.catalog() != seen && !latest.catalog().hasSameTable(seen, table.id())) {
      throw conflict();
    }
    TableRows rows = new TableRows(table, writes, schema);
    rows.hold = hold;
    tables.put(table.id(), rows);
    return rows;
  }

  static void requireStored(Table table) {
    if (table.isVirtual()) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, table.name() + " is read-only");
    }
  }

  void await(SpaceState monitor, Supplier<@Nullable SqlTransaction> holder) {
    if (holder.get() != null) {
      await(monitor, System.nanoTime(), holder);
    }
  }

  /// Waits for a lock that is taken.
  void await(SpaceState monitor, long start, Supplier<@Nullable SqlTransaction> holder) {
    if (!waits) {
      throw LockWaits.notAvailable("a row");
    }
    store.lockWaits.await(
        interrupts,
        monitor,
        start,
        () -> {
          SqlTransaction other = holder.get();
          return other == null ? null : other.interrupts;
        });
  }

  void locked(WriteSet.Node node) {
    locked.add(node);
  }

  /// Sets the value of a key; null deletes it.
  void write(WriteSet.Node node, byte @Nullable [] value, int rowDelta) {
    charge(cost(node, value));
    WriteSet.Version version = new WriteSet.Version(value, statement, rowDelta, node.version);
    written.add(node);
    node.version = version;
    node.set.rowDelta += rowDelta;
    if (rowDelta != 0) {
      saveCounters(node.set);
    }
  }

  /// Includes a table's counters in the commit.
  void saveCounters(WriteSet rows) {
    if (!counted.contains(rows)) {
      counted.add(rows);
    }
  }

  List<WriteSet.Node> written() {
    return written;
  }

  /// Notes that a result depends on the value of a key.
  void observe(byte[] key) {
    if (interrupts.tracksReads()) {
      interrupts.observe(store.unsynced.lastWriter(key));
    }
  }

  /// Notes that a result depends on any keys of a space.
  void observe(Space space) {
    if (interrupts.tracksReads()) {
      SpaceState state = store.find(space);
      interrupts.observe(state == null ? store.unsynced.last : state.lastCommit);
    }
  }

  List<WriteSet> counted() {
    return counted;
  }

  /// A value counts twice, because the commit copies it into a batch. A large row of a time series
  /// is also copied into a segment of its own size.
  private static long cost(WriteSet.Node node, byte @Nullable [] value) {
    long length = value == null ? 0 : value.length;
    return VERSION_BYTES
        + length * (length > RESERVATION_STEP && node.set.space.space.columnar() ? 3 : 2);
  }

  /// Charges memory. It may wait, so the caller must hold no monitor.
  void charge(long bytes) {
    if (bytes > credit) {
      long more = Math.max(bytes - credit, RESERVATION_STEP);
      memory.charge(more);
      reserved += more;
      credit += more;
    }
    credit -= bytes;
  }

  /// Notes memory that the next [#charge] pays for.
  void owe(long bytes) {
    credit -= bytes;
  }

  /// Returns whether a bulk operation should commit now to stay well within the memory limit.
  public boolean isLarge() {
    return reserved > 0 && reserved > store.storage.store().options().memory().bytes() / 16;
  }

  void validateReads() {
    if (reads != null && view != null && !reads.isUnchanged(store, view)) {
      throw conflict();
    }
  }

  /// Commits and waits for the store's durability level. The transaction ends even on failure.
  public void commit() {
    requireOpen();
    CompletableFuture<Void> durable;
    boolean working = interrupts.working;
    interrupts.working = true;
    try {
      if (written.isEmpty() && changedSchema == null) {
        return;
      }
      deferred.checkBeforeCommit(this);
      durable = apply();
    } catch (OutOfMemoryError e) {
      if (!submitted) {
        throw e;
      }
      durable = null;
    } finally {
      close();
      interrupts.working = working;
    }
    if (durable == null) {
      throw new SqlException(
          SqlState.STATEMENT_COMPLETION_UNKNOWN,
          "the heap ran out during the commit, which may or may not have taken effect");
    }
    try {
      durable.join();
    } catch (CompletionException e) {
      throw new SqlException(
          SqlState.IO_ERROR, "the commit may not be durable: " + e.getMessage(), e);
    }
    if (changedSchema != null) {
      store.derivedIndexes.close(false);
    }
    if (recordedChanges) {
      tables.values().forEach(TableRows::reportChanges);
    }
    if (retentionDue || changedSchema != null) {
      store.enforceRetention();
    }
  }

  private CompletableFuture<Void> apply() {
    if (readers > 0 && reserved > store.storage.store().options().memory().bytes() / 2) {
      throw new SqlException(
          SqlState.OUT_OF_MEMORY,
          "uncommitted changes above half of the store's memory cannot commit while their"
              + " transaction has an open result; the transaction was rolled back");
    }
    WriteBatch batch = new WriteBatch();
    List<WriteSet.Node> lastWrites = new ArrayList<>();
    for (WriteSet writes : sets.values()) {
      addWrites(writes, batch, lastWrites);
    }
    // The engines need not keep old values for this snapshot.
    if (reads == null) {
      releaseView();
    }
    return store.commit(this, batch, lastWrites, changedSchema);
  }

  private static void addWrites(WriteSet writes, WriteBatch batch, List<WriteSet.Node> lastWrites) {
    WriteSet.Node last = null;
    for (WriteSet.Node node = writes.first(); node != null; node = node.next) {
      if (node.version != null && writes.space.space.columnar()) {
        last = node;
      } else if (node.version != null) {
        byte[] value = node.version.value();
        if (value == null) {
          batch.delete(writes.space.keyspace, node.key);
        } else {
          batch.put(writes.space.keyspace, node.key, value);
        }
        last = node;
      }
    }
    if (last != null) {
      lastWrites.add(last);
    }
  }

  /// Hands the transaction's memory to the engines, which may need as much again for its batch.
  void submit() {
    if (readers == 0 && isLarge()) {
      written.clear();
      written.trimToSize();
      locked.clear();
      locked.trimToSize();
      sets.values().forEach(writes -> writes.space.discard(writes));
    }
    if (reserved > 0) {
      memory.lend(reserved);
    }
    submitted = true;
  }

  /// Adds the writes to time series. Their stored form depends on the latest committed segments.
  void writeSeries(WriteBatch batch, Schema schema) {
    for (TableRows rows : tables.values()) {
      Table table = rows.table.series() == null ? null : schema.findTable(rows.table.id());
      WriteSet writes = table == null ? null : sets.get(table.space());
      if (table != null && writes != null) {
        retentionDue |= new SeriesCommit(table, writes, batch).write(store);
      }
    }
  }

  private void releaseView() {
    if (view != null) {
      view.release();
      view = null;
    }
  }

  /// Rolls back, unless the transaction has ended. Open results stay readable.
  @Override
  public void close() {
    if (ended) {
      return;
    }
    ended = true;
    store.forget(obsolete);
    if (!sets.isEmpty()) {
      sets.forEach((_, writes) -> writes.space.leave(writes));
      store.writers.decrementAndGet();
    }
    locks.release();
    if (!sets.isEmpty()) {
      store.lockWaits.released(interrupts);
    }
    if (reserved > 0) {
      memory.charge(-reserved);
    }
    releaseView();
  }
}
