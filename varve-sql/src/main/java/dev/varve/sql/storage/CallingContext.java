package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.function.Variables;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.Names;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The part of a statement's context that lets it call routines, and be run by one.
public abstract sealed class CallingContext implements FunctionContext permits StatementContext {
  final SqlTransaction transaction;

  int statement;

  /// The transaction's last statement when this one called the routine that it waits for.
  int suspendedAt;

  /// The first deferred check that a nested statement examines.
  int firstCheck;

  /// The statement that the client sent, if a routine of it runs this one.
  final @Nullable StatementContext outermost;

  /// Whether the snapshot and the statement number are those of an enclosing statement.
  final boolean borrows;

  /// The statement's counterparts on data shards, once it has asked for them.
  @Nullable StatementShards shards;

  /// The numbers of the statements that this one's routines ran, counted from its own.
  private @Nullable BitSet nestedStatements;

  /// The changes for other shards, once there are any.
  @Nullable RemoteRows remoteRows;

  private @Nullable Variables variables;

  private @Nullable Set<Runnable> cleanups;

  CallingContext(SqlTransaction transaction, int statement, boolean borrows) {
    this.transaction = transaction;
    this.statement = statement;
    this.borrows = borrows;
    outermost = transaction.nesting.outermost();
    firstCheck = transaction.deferred.count();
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
    return transaction.store.storage.role();
  }

  /// Returns the cluster's shards. The role must be [ShardRole#COORDINATOR].
  public ShardAccess shards() {
    return statementShards();
  }

  StatementShards statementShards() {
    if (shards == null) {
      shards =
          new StatementShards(
              (StatementContext) this, requireNonNull(transaction.store.coordinator));
    }
    return shards;
  }

  /// Returns the session's `ef_search`, or 0 if each vector index uses its own.
  public int efSearch() {
    int pgvector = settings().get(SettingTable.HNSW_EF_SEARCH);
    return pgvector > 0 ? pgvector : settings().get(SettingTable.EF_SEARCH);
  }

  @Override
  public void checkDomain(DomainType domain, @Nullable Object value) {
    transaction.interrupts.names.domains.check((StatementContext) this, domain, domain, value);
  }

  RemoteRows remoteRows() {
    if (remoteRows == null) {
      remoteRows = new RemoteRows((StatementContext) this);
    }
    return remoteRows;
  }

  @Override
  public long estimateBytesOfAllShards(Space space) {
    for (Table table : schema().catalog().distributed()) {
      if (Distribution.of(table) != null && table.spaces().contains(space)) {
        role().requireAllShards();
        return estimateBytes(space)
            + (role() == ShardRole.COORDINATOR ? remoteRows().bytes(table, space) : 0);
      }
    }
    return estimateBytes(space);
  }

  /// Waits until other shards have made the statement's changes so far.
  public void flushRemoteRows() {
    if (remoteRows != null) {
      remoteRows.flush();
    }
  }

  /// Returns a context that sees what this one sees, for a routine.
  StatementContext borrow() {
    StatementContext self = (StatementContext) this;
    return new StatementContext(
        self, self.view.retain(), transaction.interrupts.schema(schema().catalog()));
  }

  /// Returns a context in which another thread reads the snapshot while this one's thread waits or
  /// works in a fork too. It sees no uncommitted changes and records no reads. This context's
  /// thread must close it.
  public StatementContext fork() {
    checkCancelled();
    return new ForkedContext((StatementContext) this);
  }

  /// Returns the threads that help the database's statements.
  public WorkerPool workers() {
    return transaction.store.workers;
  }

  /// Announces a number of inserts that are about to follow.
  public void expectInserts(int rows) {
    transaction.tables.expectsBulk |= VectorInsert.isBulk(tuning(), rows);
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
    flushRemoteRows();
    return transaction.interrupts.routines(transaction.store);
  }

  @Override
  public int triggerDepth() {
    return routines().triggerDepth();
  }

  @Override
  public PinAccess pins() {
    return new Pins((StatementContext) this);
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

  /// For work without a session: runs an action in a schema's database, with that schema at the end
  /// of the search path.
  public <T extends @Nullable Object> T runIn(Namespace home, Supplier<T> action) {
    Interrupts session = transaction.interrupts;
    int database = session.activity().database();
    Settings.Mark before = settings().mark();
    try {
      session.enterDatabase(home.database());
      settings()
          .set(
              SettingTable.SEARCH_PATH,
              settings().get(SettingTable.SEARCH_PATH) + ", " + Names.quote(home.name()),
              true);
      return action.get();
    } finally {
      settings().rollbackTo(before);
      session.enterDatabase(database);
    }
  }

  /// Throws if the client could not receive a row that the statement returns.
  public void checkReturned(@Nullable Object[] row) {
    if (!isNested()) {
      caller().checkReturned(row);
    }
  }

  /// Returns the actions that run when the context closes.
  public Set<Runnable> cleanups() {
    cleanups = cleanups != null ? cleanups : new HashSet<>();
    return cleanups;
  }

  boolean isNested() {
    return outermost != null;
  }

  /// Returns whether a routine of this statement ran the one with a number.
  boolean ran(int number) {
    return nestedStatements != null
        && number > statement
        && nestedStatements.get(number - statement);
  }

  /// Continues after a routine that ran statements, whose numbers its own writes must not share.
  void resume(boolean writes) {
    int next = transaction.nextStatement();
    if (writes) {
      nestedStatements = nestedStatements != null ? nestedStatements : new BitSet();
      nestedStatements.set(suspendedAt + 1 - statement, next - statement);
    }
  }

  void cleanUp() {
    if (cleanups != null) {
      List.copyOf(cleanups).forEach(Runnable::run);
    }
  }
}
