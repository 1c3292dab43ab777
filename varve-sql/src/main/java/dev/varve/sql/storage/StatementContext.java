package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.function.SequenceAccess;
import dev.varve.sql.function.SessionAccess;
import dev.varve.sql.function.SizeAccess;
import dev.varve.sql.function.Variables;
import dev.varve.sql.identity.Identity;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.column.BandScans;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.TimeRanges;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.TransactionIds;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.WorkMeter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The data that one statement sees: a snapshot and the transaction's earlier statements. A
/// statement never reads its own writes, so a scan can feed a writer of the same table.
///
/// @threads one at a time
public sealed class StatementContext implements FunctionContext, AutoCloseable
    permits ForkedContext {
  /// The transactions that had ended before the snapshot.
  final TransactionIds.State ids;

  final SqlTransaction transaction;

  int statement;

  /// The transaction's last statement when this one called the routine that it waits for.
  int suspendedAt;

  /// The first deferred check that a nested statement examines.
  int firstCheck;

  /// The statement that the client sent, if a routine of it runs this one.
  final @Nullable StatementContext outermost;

  /// Whether the snapshot and the statement number are those of an enclosing statement.
  private final boolean borrows;

  private @Nullable StatementWrites writes;
  private @Nullable Variables variables;
  private @Nullable BooleanSupplier streaming;

  private @Nullable Set<Runnable> cleanups;

  private @Nullable ShardWork shardWork;
  ReadView view;

  /// Set when a row was changed after the snapshot. The statement then only collects its locks.
  boolean stale;

  long generatedId;

  /// The stale buckets of the roll-ups that the statement has read, by their state tables.
  private Map<Integer, TimeRanges> staleBuckets = Map.of();

  private final long lastInsertId;
  private List<RowCursor> cursors = Lazy.list();
  private @Nullable Map<Space, DerivedIndex.Reader> readers;
  private Schema schema;
  private final boolean startsClock;
  private @Nullable Instant start;
  private long charged;
  private long scratch;

  /// What earlier expressions of a routine were charged, and the next can use without asking.
  private long credit;

  private boolean keepOpen;
  private boolean reading;
  private boolean closed;

  StatementContext(SqlTransaction transaction, ReadView view, long lastInsertId) {
    ids = transaction.ids;
    this.transaction = transaction;
    statement = transaction.nextStatement();
    borrows = false;
    outermost = transaction.outermost();
    firstCheck = transaction.pendingChecks();
    this.view = view;
    this.lastInsertId = lastInsertId;
    generatedId = lastInsertId;
    startsClock = transaction.now == null;
    schema = transaction.schemaOver(view.schema);
    transaction.interrupts.contexts++;
  }

  /// Creates a context that sees what another one sees.
  StatementContext(StatementContext enclosing, ReadView view, Schema schema) {
    ids = enclosing.ids;
    transaction = enclosing.transaction;
    statement = enclosing.statement;
    borrows = true;
    outermost = transaction.outermost();
    firstCheck = transaction.pendingChecks();
    this.view = view;
    lastInsertId = enclosing.generatedId;
    generatedId = lastInsertId;
    startsClock = false;
    this.schema = schema;
    transaction.interrupts.contexts++;
  }

  /// Returns the transaction.
  public SqlTransaction transaction() {
    return transaction;
  }

  /// Returns the database's thresholds and shortcuts.
  public Tuning tuning() {
    return transaction.store.tuning;
  }

  /// Returns what the database does with distributed tables.
  public ShardRole role() {
    return transaction.isOnDeputy() ? ShardRole.COORDINATOR : transaction.store.storage.role();
  }

  /// Returns the cluster's shards. The role must be [ShardRole#COORDINATOR].
  public ShardAccess shards() {
    return shardWork().access();
  }

  /// Returns the statement's work on data shards. The role must be [ShardRole#COORDINATOR].
  public ShardWork shardWork() {
    if (shardWork == null) {
      shardWork = requireNonNull(transaction.store.shards).open(this);
    }
    return shardWork;
  }

  /// Returns the session's `ef_search`, or 0 if each vector index uses its own.
  public int efSearch() {
    int pgvector = settings().get(SettingTable.HNSW_EF_SEARCH);
    return pgvector > 0 ? pgvector : settings().get(SettingTable.EF_SEARCH);
  }

  @Override
  public void checkDomain(DomainType domain, @Nullable Object value) {
    transaction.interrupts.domains.check(this, domain, domain, value);
  }

  /// Waits until other shards have made the statement's changes so far.
  public void flushRemoteRows() {
    if (shardWork != null) {
      shardWork.flush();
    }
  }

  /// Returns a context that sees what this one sees, for a routine.
  StatementContext borrow() {
    return new StatementContext(
        this, view.retain(), transaction.interrupts.schema(schema().catalog()));
  }

  /// Returns a context in which another thread reads the snapshot while this one's thread waits or
  /// works in a fork too. It sees no uncommitted changes and records no reads. This context's
  /// thread must close it.
  public StatementContext fork() {
    checkCancelled();
    return new ForkedContext(this);
  }

  /// Returns the context that a fork belongs to, or else this one.
  StatementContext unforked() {
    return this;
  }

  /// Sets the test of whether the statement accepts `StreamedBytes`. It runs only if there are any.
  public void streamValuesIf(BooleanSupplier accepted) {
    streaming = accepted;
  }

  /// Returns whether the statement's rows and parameters may hold `StreamedBytes`.
  public boolean streamsValues() {
    BooleanSupplier test = unforked().streaming;
    return test != null && test.getAsBoolean();
  }

  /// Returns the reader of values that are stored in pieces.
  public PieceReader pieces() {
    return new PieceReader(this, PieceReader.READS_ALL);
  }

  /// Returns the threads that help the database's statements.
  public WorkerPool workers() {
    return transaction.store.workers;
  }

  /// Announces a number of inserts that are about to follow.
  public void expectInserts(int rows) {
    transaction.expectWrites(rows);
    transaction.tables().expectsBulk |= TableRows.isBulk(tuning(), rows);
  }

  /// Returns whether the transaction has changed a table.
  public boolean hasOwnWrites(Table table) {
    WriteSet own = transaction.findWrites(table.space());
    return own != null && !own.isEmpty();
  }

  /// Notes that the result depends on any key of a space.
  void observe(Space space) {
    transaction.observe(space);
  }

  /// Returns what runs the users' routines.
  public Routines routines() {
    transaction.leaveDeputy();
    flushRemoteRows();
    return transaction.interrupts.routines(transaction.store);
  }

  @Override
  public int triggerDepth() {
    return routines().triggerDepth();
  }

  @Override
  public PinAccess pins() {
    return requireNonNull(transaction.store.pins).apply(this);
  }

  /// Returns the variables of the routine that runs this statement, or null.
  public @Nullable Variables variables() {
    return variables;
  }

  /// Sets [#variables].
  public void variables(Variables value) {
    variables = value;
  }

  /// Runs an action with another user's name and privileges.
  public <T extends @Nullable Object> T runAs(Caller user, Supplier<T> action) {
    Caller before = caller();
    transaction.interrupts.caller(user);
    try {
      return action.get();
    } finally {
      transaction.interrupts.caller(before);
    }
  }

  /// Throws if the client could not receive a row that the statement returns.
  public void checkReturned(@Nullable Object[] row) {
    if (!isNested()) {
      caller().checkReturned(row);
    }
  }

  /// Returns the store's snapshot, for reading another layer's data. The caller must not close it.
  public Snapshot snapshot() {
    return view.snapshot;
  }

  /// Returns the actions that run when the context closes.
  public Set<Runnable> cleanups() {
    cleanups = cleanups != null ? cleanups : new HashSet<>();
    return cleanups;
  }

  public boolean isNested() {
    return outermost != null;
  }

  /// Continues after a routine that ran statements, whose numbers its own writes must not share.
  private void resume(boolean changes) {
    int next = transaction.nextStatement();
    if (changes) {
      writes().noteNested(suspendedAt + 1, next);
    }
  }

  /// Continues on a data shard, where the transaction's statements after this number were run by
  /// the routines of this one.
  public void resumeAfter(int number) {
    suspendedAt = Math.max(number, statement);
    if (transaction.lastStatement() > suspendedAt) {
      resume(true);
    }
  }

  private void cleanUp() {
    if (cleanups != null) {
      List.copyOf(cleanups).forEach(Runnable::run);
    }
  }

  /// Returns the snapshot, without the transaction's own writes.
  public ReadView view() {
    return view;
  }

  /// Replaces the snapshot with one that agrees with those of other shards.
  public void view(ReadView cut) {
    view = cut;
  }

  /// Returns the number of the statement in its transaction.
  public int statement() {
    return statement;
  }

  /// Returns whether the snapshot and the number are those of an enclosing statement.
  public boolean borrows() {
    return borrows;
  }

  Schema see(Schema current) {
    schema = current;
    return current;
  }

  /// Continues after a routine that ran statements, which may have changed the schema.
  void resume() {
    resume(hasWriters());
    if (transaction.changedSchema != null) {
      schema = transaction.interrupts.schema(transaction.changedSchema.catalog());
    }
  }

  @Override
  public Caller caller() {
    return transaction.interrupts.caller();
  }

  /// Returns the session's users.
  public Identity identity() {
    return transaction.interrupts.identity(transaction.store);
  }

  @Override
  public SessionAccess session() {
    transaction.leaveDeputy();
    return new LiveState(this);
  }

  @Override
  public String sessionUser() {
    return identity().sessionUser();
  }

  @Override
  public Rights rights() {
    return new Rights(latestSchema().catalog(), caller());
  }

  @Override
  public Settings settings() {
    return transaction.interrupts.settings();
  }

  @Override
  public void query(String sql, List<SqlType> columns, Consumer<@Nullable Object[]> rows) {
    routines().query(this, sql, columns, rows);
  }

  @Override
  public void notice(Notice notice) {
    transaction.interrupts.notices().add(notice);
  }

  /// Sends the notices so far, if the client can take them while the statement runs.
  public void sendNotices() {
    transaction.interrupts.notices().flush(transaction.interrupts.activity()::sendNotices);
  }

  @Override
  public AdvisoryLocks advisoryLocks() {
    return transaction.locks().advisory();
  }

  /// Notes that the statement reads some tables, and waits while one is locked against readers.
  public void beginReading(List<Table> tables) {
    if (transaction.validatesReads()) {
      // A partitioned table has no rows to read, but it may get another partition.
      tables.stream()
          .filter(Table::isPartitioned)
          .forEach(table -> transaction.noteRead(table.space(), Keys.all(table.space())));
    }
    if (transaction.store.readBlockers.get() > 0 && !keepOpen && !transaction.isEnded()) {
      transaction.locks().awaitReadable(tables);
    }
  }

  @Override
  public Schema schema() {
    return schema;
  }

  /// Returns the schema whose privileges apply: the latest one, even if the transaction keeps an
  /// older snapshot.
  public Schema latestSchema() {
    return transaction.hasFixedSnapshot()
        ? new Schema(schema.catalog().onto(transaction.store.schema().catalog()), schema.path())
        : schema;
  }

  public void schema(Schema changed) {
    schema = transaction.interrupts.schema(changed.catalog());
    transaction.changedSchema = schema;
    transaction.interrupts.changing = transaction;
  }

  /// Returns the store, for memory reservations and spill files.
  public Store store() {
    return transaction.store.storage.store();
  }

  @Override
  public Instant now() {
    return transaction.now();
  }

  @Override
  public Instant statementStart() {
    if (outermost != null) {
      return outermost.statementStart();
    }
    if (start == null) {
      Instant first = now();
      start = startsClock ? first : Instant.now().truncatedTo(ChronoUnit.MICROS);
    }
    return start;
  }

  /// Takes over the start time of the coordinator's statement.
  public void statementStart(Instant value) {
    start = value;
  }

  @Override
  public long lastInsertId() {
    return lastInsertId;
  }

  @Override
  public SequenceAccess sequences() {
    transaction.leaveDeputy();
    return new Sequences(this);
  }

  /// Returns the last auto-increment value generated, by this statement or an earlier one.
  public long generatedId() {
    return generatedId;
  }

  /// Restores an earlier [#generatedId()].
  public void generatedId(long value) {
    generatedId = value;
  }

  @Override
  public void checkCancelled() {
    transaction.interrupts.activity().noteProgress();
    transaction.interrupts.check();
  }

  /// Runs work in which a long computation notices a cancellation, and values are as strict as the
  /// session.
  public <T> T metered(Supplier<T> work) {
    return WorkMeter.run(Strict.check(isStrict(), this::checkCancelled), work);
  }

  @Override
  public void charge(long bytes) {
    assert !closed : "charged to a closed statement";
    long prepaid = Math.clamp(bytes, 0, credit);
    transaction.memory.charge(bytes - prepaid);
    credit -= prepaid;
    charged += bytes;
  }

  @Override
  public void chargeScratch(long bytes) {
    if (bytes > scratch) {
      charge(bytes - scratch);
      scratch = bytes;
    }
  }

  /// Releases what has been charged, for a context that runs one thing after another.
  public void releaseCharges() {
    if (charged > 0) {
      transaction.memory.charge(-charged);
      charged = 0;
      scratch = 0;
    }
  }

  /// Like [#releaseCharges], but keeps up to a sixteenth of the budget for the routine's next
  /// expression. A loop over a large value would otherwise reserve it in every round.
  public void endExpression() {
    if (charged > 0 && credit + charged <= store().options().memory().bytes() / 16) {
      credit += charged;
      charged = 0;
      scratch = 0;
    }
    releaseCharges();
  }

  /// Releases what [#endExpression] has kept, before another context needs memory.
  void releaseCredit() {
    if (credit > 0) {
      transaction.memory.charge(-credit);
      credit = 0;
    }
  }

  /// Returns whether the statement only collects its locks, and will then run again.
  public boolean isStale() {
    return stale;
  }

  /// Makes the statement stale if a row has changed after its snapshot.
  public void noteStale(boolean changed) {
    stale |= changed;
  }

  /// Returns the stale buckets of a roll-up that the statement has read before, or null.
  public @Nullable TimeRanges staleBuckets(int state) {
    return staleBuckets.get(state);
  }

  /// Keeps the stale buckets of a roll-up, by the id of its state table.
  public void staleBuckets(int state, TimeRanges buckets) {
    staleBuckets = new HashMap<>(staleBuckets);
    staleBuckets.put(state, buckets);
  }

  /// Returns the table's latest number of rows, which may differ from the snapshot's.
  @Override
  public long rowCount(Table table) {
    return new TableSizes(this).rows(table);
  }

  @Override
  public SizeAccess sizes() {
    return new TableSizes(this);
  }

  /// Returns the reader of tables' rows.
  public TableReads reads() {
    return new TableReads(this);
  }

  /// Returns the source of the system tables' rows.
  public SystemRows systemRows() {
    return transaction.store.systemRows();
  }

  @Override
  public @Nullable List<Boolean> assignableColumns(Entry relation) {
    return systemRows().assignableColumns(schema, relation);
  }

  @Override
  public SqlText deparser(boolean pretty) {
    return systemRows().deparser(this, pretty);
  }

  @Override
  public List<SystemRow> findSystemRows(String table, String column, Object value) {
    SystemTable declared = SystemTable.named(table);
    int position = declared.table().columnIndex(column);
    int key = declared.key(position) == SystemTable.Key.NONE ? -1 : position;
    List<SystemRow> found = new ArrayList<>();
    systemRows()
        .rows(this, declared, key, Set.of(value), declared.table().allColumns())
        .forEachRemaining(found::add);
    found.removeIf(row -> !value.equals(row.values()[position]));
    return found;
  }

  /// Returns the kind of an index that is not ordered.
  public IndexKind indexKind(Index index) {
    return transaction.store.indexKind(index);
  }

  /// Returns the registered kind of this name if it is a derived one, or null.
  public @Nullable DerivedKind derivedKind(String name) {
    return transaction.store.derivedKind(name);
  }

  /// Returns this statement's reader of a derived index. Any row can affect a ranking, so a
  /// serializable transaction counts the whole table as read.
  public DerivedIndex.Reader derived(Table table, Index index) {
    transaction.noteRead(table.space(), Keys.all(table.space()));
    transaction.observe(table.space());
    if (readers == null) {
      readers = new HashMap<>();
    }
    return readers.computeIfAbsent(
        index.space(),
        _ -> transaction.store.derived(table, index).read(new DerivedView(this, table, index)));
  }

  private void closeReaders() {
    if (readers != null) {
      readers.values().forEach(DerivedIndex.Reader::close);
      readers = null;
    }
  }

  /// Estimates the memory of the open scans' batches and segments.
  public long scanBytes() {
    long bytes = 0;
    for (int i = 0; i < cursors.size(); i++) {
      bytes += cursors.get(i).memoryBytes();
    }
    return bytes;
  }

  /// Has a cursor closed with this context at the latest.
  void keep(RowCursor cursor) {
    assert !closed : "opened a cursor in a closed statement";
    cursors = Lazy.add(cursors, cursor);
  }

  void forget(RowCursor cursor) {
    cursors.remove(cursor);
  }

  public final byte @Nullable [] read(Space space, byte[] key) {
    return read(space, key, null);
  }

  byte @Nullable [] read(Space space, byte[] key, @Nullable BitSet slots) {
    WriteSet own = transaction.findWrites(space);
    WriteSet.Version version = own == null ? null : own.visible(key, statement);
    if (version != null) {
      return version.value();
    }
    if (transaction.reads != null) {
      transaction.reads.add(space, KeyRange.closed(key, key));
    }
    transaction.observe(key);
    return view.get(space, key, slots);
  }

  public Entries entries(Space space, KeyRange range, boolean reverse) {
    transaction.noteRead(space, range);
    return untrackedEntries(space, range, reverse);
  }

  public Entries untrackedEntries(Space space, KeyRange range, boolean reverse) {
    return space.banded()
        ? BandScans.of(space, range, reverse, part -> withOwnWrites(space, part, reverse))
        : withOwnWrites(space, range, reverse);
  }

  private Entries withOwnWrites(Space space, KeyRange range, boolean reverse) {
    Entries stored = view.withStaged(space, range, reverse);
    WriteSet own = transaction.findWrites(space);
    return own == null || own.isEmpty()
        ? stored
        : MergedEntries.of(stored, own, range, reverse, statement);
  }

  /// Returns the state of the statement's changes and row locks.
  public StatementWrites writes() {
    if (writes == null) {
      writes = new StatementWrites(this);
    }
    return writes;
  }

  boolean hasWriters() {
    return writes != null && writes.hasWriters();
  }

  /// Runs referential actions and deferred checks, then makes the writes so far visible to reads.
  public void advance() {
    settle(false);
    if (shardWork != null) {
      shardWork.advance();
    }
    statement = transaction.nextStatement();
  }

  public boolean isSettled() {
    return !stale && (writes == null || !writes.hasDeferred());
  }

  public void settle(boolean staysOpen) {
    if (borrows) {
      return;
    }
    if (stale) {
      throw transaction.conflict();
    }
    if (writes != null) {
      writes.settle();
    }
    if (shardWork != null) {
      shardWork.settle(writes != null && writes.hasTriggers());
    }
    transaction.participants.settle(this, staysOpen);
  }

  /// Completes the writes, and keeps the context readable after its statement returns. The caller
  /// must close it.
  public void keepOpen() {
    settle(true);
    keepReadable();
  }

  public void keepReadable() {
    keepOpen = true;
    // The rows that a change returns are complete by now.
    if (!reading && !hasWriters()) {
      reading = true;
      transaction.addReaders(1);
    }
  }

  /// Returns whether the statement ran in this transaction after the mark.
  public boolean isAfter(SqlTransaction other, SqlTransaction.@Nullable Mark mark) {
    return transaction == other && (mark == null || statement > mark.statement());
  }

  void finish() {
    if (!keepOpen) {
      settle(false);
      close();
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      transaction.interrupts.contexts--;
      transaction.memory.charge(-charged - credit);
      transaction.addReaders(reading ? -1 : 0);
      while (!cursors.isEmpty()) {
        cursors.getLast().close();
      }
      cleanUp();
      closeReaders();
      view.release();
    }
  }
}
