package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Snapshot;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.commit.CommitGate;
import dev.varve.sql.txn.BulkSink;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.Spill;
import dev.varve.sql.txn.Transaction;
import dev.varve.sql.txn.TransactionIds;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A SQL transaction: a snapshot, statements, tables and an optional schema change. Its helpers are
/// created on first use, so a query in auto-commit mode has none.
///
/// @threads one at a time
/// @lifetime until [#commit] or [#close]
public final class SqlTransaction extends Transaction implements AutoCloseable {
  /// A point to which the transaction can be rolled back.
  public record Mark(
      int statement,
      long writes,
      long[] inserts,
      long locks,
      TransactionLocks.Mark others,
      @Nullable Schema schema,
      List<long[]> participants) {}

  /// Why a transaction changes rows.
  public enum Purpose {
    CHANGE,
    /// Its deletes are those of retention.
    EVICT,
    /// It only moves rows between shards.
    MOVE,
    /// It applies the changes that a subscription has received.
    REPLICATE
  }

  /// Signals that the statement must run again on a newer snapshot.
  public static final class Restart extends RuntimeException {
    private static final long serialVersionUID = 1;

    Restart() {
      super(null, null, false, false);
    }
  }

  final SqlStore store;
  final Interrupts interrupts;
  final @Nullable ReadSet reads;

  /// The spaces to forget at the end: those created here, or after a commit those it dropped.
  Set<Space> obsolete = Set.of();

  /// The spaces that it had used at the last [Sealing#sealEarly].
  Set<Space> sealedEarly = Set.of();

  boolean mayRestart = true;

  int runningStatements;

  /// Whether a derived index must be told of the commit.
  boolean recordedChanges;

  private Purpose purpose = Purpose.CHANGE;

  /// Whether a statement has begun to change rows. Other threads read it.
  public volatile boolean changesRows;

  /// Whether it may commit on a full disk although it deletes no rows.
  boolean usesReserve;

  final SqlMemory.Account memory;
  private @Nullable DeferredChecks deferred;
  final Participants participants = new Participants();

  /// The schema with this transaction's changes, if it has made any.
  @Nullable Schema changedSchema;

  @Nullable CommitGate gate;
  RowVersions.@Nullable Moves moves;

  private boolean hasRead;

  private @Nullable Nesting nesting;

  /// The sequences whose positions the commit stores.
  List<SequenceCounter> sequences = Lazy.list();

  private @Nullable TransactionLocks locks;

  /// The number of open results that may still read this transaction's writes.
  private int readers;

  /// Keeps the staged writes for those results after the transaction has ended.
  private @Nullable Snapshot stagedWrites;

  private final Isolation isolation;
  private final boolean readOnly;
  private final boolean deputy;
  private @Nullable OpenTables tables;
  private @Nullable ReadView view;
  @Nullable Instant now;

  private boolean ended;

  /// Rolls back to the session's last savepoint, if it has one.
  private @Nullable Runnable toSavepoint;

  /// Whether a conflict has left it at that savepoint, where it accepts only a rollback.
  private boolean aborted;

  boolean submitted;

  /// The id, or 0 until one is needed.
  private long id;

  /// Whether the transaction ends well although it submits no batch.
  boolean succeeded;

  /// The ids just before the last snapshot was taken, so that all that had ended are in it.
  TransactionIds.State ids;

  boolean retentionDue;

  /// The store's last sequence number when the transaction began to write.
  long writingSince;

  SqlTransaction(SqlStore store, Isolation isolation, boolean readOnly, Interrupts interrupts) {
    super(interrupts, store.lockWaits, store.tuning);
    this.store = store;
    this.isolation = isolation;
    this.readOnly = readOnly;
    deputy = interrupts.deputy;
    ids = store.ids.state();
    this.interrupts = interrupts;
    memory = interrupts.memory(store);
    reads = isolation == Isolation.SERIALIZABLE && !readOnly ? new ReadSet() : null;
  }

  /// Returns the transaction's id, which it gets now if it has none.
  public long id() {
    if (id == 0) {
      id = store.ids.begin();
      if (ended) {
        store.ids.end(id, true);
      } else {
        interrupts.activity().transactionId(id);
      }
    }
    return id;
  }

  /// Keeps the id of a prepared transaction running until this one ends.
  void hold(long prepared) {
    id = prepared;
    store.ids.resume(id);
  }

  /// Returns the store.
  public SqlStore store() {
    return store;
  }

  /// Returns the state of the transaction's session.
  public Interrupts session() {
    return interrupts;
  }

  /// Returns the participant in a role, or null if none has joined.
  public @Nullable Participant participant(Participant.Role role) {
    return participants.find(role);
  }

  /// Adds the participant in a role, and returns it.
  public <P extends Participant> P join(Participant.Role role, P participant) {
    participants.add(role, participant);
    return participant;
  }

  /// Returns why the transaction changes rows.
  public Purpose purpose() {
    return purpose;
  }

  /// Sets [#purpose].
  public void purpose(Purpose value) {
    purpose = value;
  }

  /// Lets the transaction commit on a full disk although it deletes no rows.
  public void useReserve() {
    usesReserve = true;
  }

  /// Commits as a part of the cluster's protocol.
  public void commit(CommitGate through) {
    gate = through;
    commit();
  }

  CommitGate.Intent intent() {
    return gate == null ? CommitGate.Intent.NONE : gate.intent();
  }

  /// Returns whether its changes may be stored on a full disk.
  public boolean mayUseReserve() {
    return usesReserve || Removals.mayUseReserve(this, List.of());
  }

  /// Returns whether a commit would change rows or the schema.
  public boolean hasChanges() {
    return hasLocalChanges() || participants.any(Participant::hasChanges);
  }

  /// Returns how many statements are running, one within the other.
  public int runningStatements() {
    return runningStatements;
  }

  /// Returns a number that grows with each row that is inserted, updated or deleted in this store.
  public long changeCount() {
    return writeCount() + bulkWrites() + (tables == null ? 0 : tables.appendedRows());
  }

  /// Returns whether a commit would change this store.
  public boolean hasLocalChanges() {
    return hasWrites()
        || changesSchema()
        || (tables != null && (tables.hasAppended() || tables.dropsBands()));
  }

  /// Returns whether the transaction has changed the schema.
  public boolean changesSchema() {
    return changedSchema != null;
  }

  /// Returns whether the transaction has read a table of this store.
  public boolean hasRead() {
    return hasRead;
  }

  /// Returns the checks that wait for the end of a statement or for the commit.
  public DeferredChecks deferred() {
    if (deferred == null) {
      deferred = join(Participant.Role.CHECKS, new DeferredChecks(this));
    }
    return deferred;
  }

  /// Returns the number of checks that have been deferred.
  int pendingChecks() {
    return deferred == null ? 0 : deferred.count();
  }

  /// Returns the tables that the transaction changes or locks rows of.
  public OpenTables tables() {
    if (tables == null) {
      tables = new OpenTables(this);
    }
    return tables;
  }

  /// Returns whether the commit fails if something that the transaction has read has changed.
  public boolean validatesReads() {
    return reads != null;
  }

  /// Notes keys that the commit must find unchanged, if it [#validatesReads].
  public void noteRead(Space space, KeyRange range) {
    if (reads != null) {
      reads.add(space, range);
    }
  }

  /// Like [#noteRead], for the result of a roll-up.
  public void noteRollUpRead(Space source, Space state) {
    if (reads != null) {
      reads.addRollUp(source, state);
    }
  }

  /// Returns whether the transaction was read-only from its start.
  public boolean beganReadOnly() {
    return readOnly;
  }

  /// Returns whether a follower coordinates the transaction.
  public boolean isOnDeputy() {
    return deputy;
  }

  /// Precedes a use of sequences, routines or other sessions, which a deputy leaves to the leader.
  void leaveDeputy() {
    if (deputy) {
      throw ShardRole.needsLeader();
    }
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
    if (locks == null) {
      locks = new TransactionLocks(this);
    }
    return locks;
  }

  /// Returns the session's memory account.
  public SqlMemory.Account memory() {
    return memory;
  }

  /// Returns a context that belongs to no statement, for a procedure that may end the transaction.
  /// The caller closes it.
  public StatementContext context(long lastInsertId) {
    requireOpen();
    return new StatementContext(this, currentView().retain(), lastInsertId);
  }

  /// Returns a context on a data shard, which takes over a view that the coordinator has chosen.
  ///
  /// @param before it sees no writes of this statement or later ones
  public StatementContext context(ReadView chosen, int before) {
    StatementContext context = new StatementContext(this, chosen, 0);
    context.statement = Math.min(context.statement, before);
    return context;
  }

  /// Returns the statements that are waiting for routines.
  public Nesting nesting() {
    if (nesting == null) {
      nesting = new Nesting(this);
    }
    return nesting;
  }

  /// Returns the statement that the client sent, if it is waiting for a routine.
  @Nullable StatementContext outermost() {
    return nesting == null ? null : nesting.outermost();
  }

  /// Returns whether a statement has run or a table was locked.
  public boolean isStarted() {
    return statement > 0 || isWriter();
  }

  /// Returns whether the transaction was committed, rolled back or aborted by a conflict.
  public boolean isEnded() {
    return ended;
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

  /// Starts to use an empty space, which is forgotten unless the commit keeps it.
  public Space create(Space empty) {
    Space space = store.open(empty).space;
    obsolete = obsolete.isEmpty() ? new HashSet<>() : obsolete;
    obsolete.add(space);
    return space;
  }

  /// Returns whether a space exists only in this open transaction.
  public boolean created(Space space) {
    return obsolete.contains(space);
  }

  public boolean hasFixedSnapshot() {
    return isolation != Isolation.READ_COMMITTED;
  }

  /// Runs one statement atomically. At `READ COMMITTED`, `body` runs again if the schema has
  /// changed after its snapshot, or if a changed row cannot be tested again. The context is then
  /// closed, unless [StatementContext#keepOpen] was called.
  public <T> T run(long lastInsertId, Function<StatementContext, T> body) {
    return StatementAttempts.run(this, lastInsertId, body);
  }

  ReadView currentView() {
    if (view == null || !hasFixedSnapshot()) {
      ids = store.ids.state();
    }
    ShardWork.Source shards = store.shards;
    if (view == null
        || (!hasFixedSnapshot()
            && (view.commit != store.committer.visible()
                || (shards != null && shards.isSharded())))) {
      replaceView(shards != null ? shards.view(this) : store.view());
    }
    return requireNonNull(view);
  }

  /// Returns the snapshot of the running statement.
  ReadView lastView() {
    return requireNonNull(view);
  }

  public void replaceView(ReadView fresh) {
    releaseView();
    view = fresh;
  }

  /// Makes this transaction read a snapshot that another has exported.
  public void importSnapshot(String id) {
    ExportedSnapshots.checkImport(isStarted() || view != null, hasFixedSnapshot());
    view = store.exportedSnapshots.open(id);
    nextStatement();
  }

  public int lastStatement() {
    return statement;
  }

  int nextStatement() {
    statement = Math.incrementExact(statement);
    return statement;
  }

  /// Takes over the start time of the coordinator's transaction.
  public void now(Instant start) {
    now = start;
  }

  public Instant now() {
    if (now == null) {
      now = Instant.now().truncatedTo(ChronoUnit.MICROS);
    }
    return now;
  }

  /// Returns the exception to throw when something has changed since the snapshot.
  public RuntimeException conflict() {
    return hasFixedSnapshot()
        ? new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            "conflict with a concurrent transaction; roll back and retry the transaction")
        : new Restart();
  }

  /// Returns the current point, for [#rollbackTo].
  public Mark mark() {
    return point(Participant.Point.SAVEPOINT);
  }

  Mark point(Participant.Point point) {
    requireOpen();

    return new Mark(
        statement,
        writeCount(),
        sink == null ? Participant.NO_MARK : sink.mark(),
        lockCount(),
        locks == null ? TransactionLocks.Mark.NONE : locks.mark(),
        changedSchema,
        participants.mark(point));
  }

  /// Undoes later changes, and releases the locks taken for them.
  public void rollbackTo(Mark mark) {
    rejectIf(ended);
    undo(mark, true);
    if (deferred != null) {
      deferred.suspended &= outermost() != null;
    }
    unlockAfter(mark.locks());
    locks().rollbackTo(mark.others());
    store.lockWaits.released(interrupts);
    trimMemory();
  }

  public void undo(Mark mark, boolean releasesLocks) {
    undoAfter(mark.writes());
    if (sink != null) {
      sink.rollBack(mark.inserts());
    }
    changedSchema = mark.schema();
    participants.rollBack(mark.participants(), mark.statement(), releasesLocks);
  }

  /// Sets the action that rolls back to the last savepoint, or null if there is none.
  public void onAbort(@Nullable Runnable undo) {
    toSavepoint = undo;
  }

  /// After a conflict or a deadlock, rolls back to the last savepoint, or else ends the
  /// transaction.
  public void abort() {
    if (toSavepoint == null || ended) {
      close();
    } else {
      aborted = true;
      toSavepoint.run();
    }
  }

  /// Accepts statements again once the session has rolled back to a savepoint.
  public void resume() {
    aborted = false;
  }

  public void requireOpen() {
    rejectIf(ended || aborted);
  }

  private static void rejectIf(boolean unusable) {
    if (unusable) {
      throw new SqlException(
          SqlState.IN_FAILED_SQL_TRANSACTION,
          "the transaction was aborted; roll it back and retry it");
    }
  }

  public void requireWritable() {
    requireOpen();
    if (isReadOnly()) {
      throw new SqlException(
          SqlState.READ_ONLY_SQL_TRANSACTION, "cannot write in a read-only transaction");
    }
  }

  public SpaceState state(Space space) {
    SpaceState state = store.find(space);
    if (state == null) {
      throw conflict();
    }
    return state;
  }

  /// Locks a table against schema changes, and checks that `schema` still describes it.
  public TableRows rows(Table table, Schema schema) {
    return rows(table, schema, LockMode.ROW_SHARE);
  }

  public TableRows rows(Table table, Schema schema, LockMode mode) {
    return tables().rows(table, schema, mode);
  }

  @Override
  protected void reserve(long bytes) {
    memory.charge(bytes);
  }

  @Override
  protected boolean isSpillDue(long bytes) {
    return store.staged.isSpillDue(bytes, spilled() != null);
  }

  @Override
  protected Spill newSpill() {
    return store.staged.newSpill();
  }

  @Override
  protected BulkSink.Host newSinkHost() {
    return new SinkHost(this, store);
  }

  @Override
  protected void startedWriting() {
    store.writers.incrementAndGet();
    writingSince = store.storage.store().lastSequence();
  }

  @Override
  public void observe(byte[] key) {
    hasRead = true;
    if (interrupts.tracksReads()) {
      interrupts.observe(store.unsynced.lastWriter(key));
    }
  }

  /// Notes that a result depends on any keys of a space.
  public void observe(Space space) {
    hasRead = true;
    if (interrupts.tracksReads()) {
      SpaceState state = store.find(space);
      interrupts.observe(state == null ? store.unsynced.last : state.lastCommit);
    }
  }

  /// Notes that a result depends on a range of a space whose entries are stored one by one.
  void observe(Space space, KeyRange range) {
    hasRead = true;
    if (interrupts.tracksReads()) {
      SpaceState state = store.find(space);
      long last = state == null ? store.unsynced.last : state.lastCommit;
      if (last > interrupts.observed) {
        interrupts.observe(store.unsynced.lastWriter(range, last));
      }
    }
  }

  /// Returns whether a bulk operation should commit now to stay well within the memory limit.
  public boolean isLarge() {
    long bytes = reserved() + (sink != null ? sink.flushedBytes() : 0);
    return spilled() != null
        || bytes > store.storage.store().options().memory().bytes() / 16
        || participants.any(Participant::isLarge);
  }

  boolean reserves(double share) {
    return reserved() > 0 && reserved() > store.storage.store().options().memory().bytes() * share;
  }

  /// Throws if the transaction is serializable and its reads are outdated.
  public void validate() {
    watchReads();
    store.committer.serially(() -> {
      store.committer.awaitStored();
      validateReads();
    });
  }

  /// Does the reading for [#validateReads] before the commit lock is taken.
  void watchReads() {
    if (reads != null && view != null && !reads.watch(store, view)) {
      throw conflict();
    }
  }

  void validateReads() {
    if (reads != null
        && view != null
        && (!reads.isUnchanged(store, view) || store.prepared.haveRead(this))) {
      throw conflict();
    }
  }

  /// Runs the deferred checks and triggers, as a commit would.
  public void runDeferred() {
    if (!ended && pendingChecks() > 0) {
      boolean working = interrupts.setWorking(true);
      try {
        deferred().prepare();
      } finally {
        interrupts.setWorking(working);
      }
    }
  }

  /// Returns the work that can precede the commit.
  public Sealing sealing() {
    return new Sealing(this);
  }

  /// Makes a statement that would run again end the transaction with 40001 instead.
  public void forbidRestarts() {
    mayRestart = false;
  }

  /// Commits and waits for the store's durability level. The transaction ends even on failure.
  public void commit() {
    requireOpen();
    new CommitSteps(this).run();
  }

  boolean adoptsRuns() {
    return sink != null && sink.adopts();
  }

  /// Open results read the sink's runs after the transaction has ended.
  private void closeSink() {
    if (ended && readers == 0 && sink != null) {
      sink.close();
    }
  }

  /// Lets open results read the staged writes, which others may delete once the commit is decided.
  Spill keptForReaders(Spill spill) {
    if (readers > 0 && stagedWrites == null) {
      stagedWrites = store.storage.store().snapshot();
      spill.readAt(stagedWrites, writeSets());
    }
    return spill;
  }

  /// Hands the transaction's memory to the engines, which may need as much again for its batch.
  void submit() {
    if (readers == 0 && reserves(3.0 / 8) && !adoptsRuns()) {
      discardWrites();
    }
    if (reserved() > 0) {
      memory.lend(reserved());
    }
    submitted = true;
  }

  /// Counts an open result that may read this transaction's writes, or the end of one.
  void addReaders(int count) {
    readers += count;
    if (readers == 0 && stagedWrites != null) {
      stagedWrites.close();
    }
    if (tables != null) {
      tables.noteReaders(readers);
    }
    closeSink();
  }

  /// Returns whether an open result may read this transaction's writes.
  public boolean hasReaders() {
    return readers > 0;
  }

  boolean isSubmitted() {
    return submitted;
  }

  /// Returns whether a prepared commit that has failed may still take effect.
  boolean isUndecided() {
    return submitted && intent() != CommitGate.Intent.NONE;
  }

  void releaseView() {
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
    if (interrupts.changing == this) {
      interrupts.changing = null;
    }
    if (reads != null) {
      store.watchers.remove(reads);
    }
    if (id != 0) {
      store.ids.end(id, submitted || succeeded);
      interrupts.activity().transactionId(0);
    }
    participants.forEach(Participant::close);
    store.forget(obsolete);
    if (isWriter()) {
      store.writers.decrementAndGet();
      interrupts.trimCodec();
    }
    // Table locks go first, because leaving also forgets the waits for this transaction.
    if (locks != null) {
      locks.release();
    }
    leave();
    if (gate != null) {
      gate.ended();
    }
    closeSink();
    releaseView();
    Spill spill = spilled();
    if (spill != null) {
      store.staged.finish(keptForReaders(spill), interrupts);
    }
  }
}
