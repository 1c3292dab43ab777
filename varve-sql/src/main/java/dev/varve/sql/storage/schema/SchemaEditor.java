package dev.varve.sql.storage.schema;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableCodec;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.identity.SessionSchema;
import dev.varve.sql.memory.Admission;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Sequencer;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.IndexKeys;
import dev.varve.sql.storage.OpenTables;
import dev.varve.sql.storage.PartitionKeys;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.RowBatches;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.Sequences;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.Violations;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.transfer.BandConversion;
import dev.varve.sql.storage.write.Orphans;
import dev.varve.sql.storage.write.ParentKeys;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.WriteSet;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The storage operations of a schema change. It locks the entries and names that it changes.
public final class SchemaEditor {
  private final StatementContext context;
  private final SqlTransaction transaction;
  private final CatalogLocks locks;
  private LockMode level = LockMode.ACCESS_EXCLUSIVE;

  /// A table that counts as locked, although its writers continue until [#excludeWriters].
  private @Nullable Table stillWritten;

  /// Whether the statement has copied a table online, which it should not have to repeat.
  private boolean copiedOnline;

  /// Fails in a read-only transaction.
  public SchemaEditor(StatementContext context) {
    this(context, false);
  }

  /// Returns an editor for the end of temporary objects, which a read-only transaction allows.
  public static SchemaEditor forTemporaryObjects(StatementContext context) {
    return new SchemaEditor(context, true);
  }

  private SchemaEditor(StatementContext context, boolean temporary) {
    this.context = context;
    transaction = context.transaction();
    if (!temporary) {
      transaction.requireWritable();
      transaction.store().observeAll(transaction.session());
    }
    locks = new CatalogLocks(context);
  }

  /// Returns the schema with the changes so far.
  public Schema schema() {
    return context.schema();
  }

  /// Replaces the schema with one derived from it. The commit deletes the spaces that it no longer
  /// uses.
  public void set(Schema schema) {
    context.advance();
    locks.cover(schema().catalog(), schema.catalog());
    if (context.role() == ShardRole.COORDINATOR) {
      ShardSchema.follow(context, locks, schema().catalog(), schema.catalog());
    }
    context.schema(schema);
  }

  /// Runs an action with a schema at the front of the search path.
  public void searchingFirst(Namespace namespace, Runnable action) {
    SessionSchema names = transaction.session().names;
    try {
      names.first(namespace.name());
      context.schema(schema());
      action.run();
    } finally {
      names.first(null);
    }
    context.schema(schema());
  }

  /// Runs an action with a user's privileges and name, or with the caller's if `user` is null.
  public void runAs(@Nullable String user, Runnable action) {
    var _ =
        context
            .identity()
            .asOwner(
                user,
                () -> {
                  action.run();
                  return true;
                });
  }

  /// Returns the exception to throw if an entry has changed since the snapshot.
  public RuntimeException conflict() {
    return transaction.conflict();
  }

  /// Keeps others from changing the database's settings, whose entry may not exist yet.
  public void lockDatabaseSettings() {
    locks.slot(DatabaseSettings.ID);
  }

  /// Allocates the id of an entry that has no space.
  public int newId() {
    return transaction.store().nextId();
  }

  /// Returns the id of the session's temporary schema, whose entry may not exist yet.
  public int temporaryId() {
    return transaction.session().names.temporary(transaction.store()::nextId);
  }

  /// Allocates an empty space. Its id is also unique among table and index ids.
  public Space newSpace(TableEngine engine) {
    return newSpace(engine, false);
  }

  /// Allocates an empty space, optionally for rows that are stored by column.
  public Space newSpace(TableEngine engine, boolean columnar) {
    return newSpace(engine, columnar, false);
  }

  /// Likewise, optionally with bands.
  public Space newSpace(TableEngine engine, boolean columnar, boolean banded) {
    return open(new Space(newId(), engine, columnar, banded));
  }

  /// Starts to use an empty space.
  Space open(Space created) {
    Space space = transaction.create(created);
    return space;
  }

  /// Runs work in which [#lock(Table)] takes another mode than `ACCESS EXCLUSIVE`.
  public <T> T locking(LockMode mode, Supplier<T> work) {
    LockMode before = level;
    level = mode;
    try {
      return work.get();
    } finally {
      level = before;
    }
  }

  /// Lets a table's writers continue for as long as the statement only changes its definition or
  /// copies it. The statement must be its transaction's only one, and end with [#excludeWriters].
  public void admitWriters(Table table) {
    if (!table.space().columnar()
        && !transaction.hasFixedSnapshot()
        && schema().catalog().distributed().isEmpty()
        && table.columns().stream().noneMatch(Column::isVirtual)
        && !transaction.state(table.space()).isExclusive(transaction)
        && context.tuning().reaches(Threshold.ONLINE_REWRITE_ROWS, context.rowCount(table))) {
      lock(table, LockMode.SHARE_UPDATE_EXCLUSIVE);
      stillWritten = transaction.rows(table, schema()).watcher == null ? table : null;
    }
  }

  /// Like [#admitWriters], for a statement that will only [#convert] a distributed table.
  public void admitWritersOnAllShards(Table table) {
    if (context.role() == ShardRole.COORDINATOR
        && !table.space().banded()
        && !transaction.hasFixedSnapshot()
        && !transaction.state(table.space()).isExclusive(transaction)) {
      stillWritten = lock(table, LockMode.SHARE_UPDATE_EXCLUSIVE, false);
    }
  }

  /// Returns whether a table's writers still continue.
  public boolean admitsWriters() {
    return stillWritten != null;
  }

  /// Gives a table bands on all shards, and ends with its writers excluded.
  ///
  /// @param to differs only in its spaces, and may lack indexes
  public void convert(Table from, Table to) {
    RemoteRows remote = RemoteRows.of(context);
    byte[] entry = EntryCodec.encode(schema().entry(from.id()).with(to));
    Consumer<Boolean> step =
        last -> {
          repeat(RowOperation.CONVERT, from, out -> out.bytes(entry).flag(last));
          convertHere(from, to, last);
          remote.flush();
        };
    SpaceState source = transaction.state(from.space());
    // A transaction that stays open would otherwise fail the statement only after the copy.
    source.awaitEarlierWriters(transaction);
    context.shards().writeAll();
    transaction.forbidRestarts();
    transaction
        .session()
        .activity()
        .task(new Task("ALTER TABLE", from.id(), 0, "copying rows", -1));
    step.accept(false);
    transaction.session().patiently(() -> source.awaitEarlierWriters(transaction));
    step.accept(false);
    excludeWriters();
    step.accept(true);
    raiseAutoIncrement(to.space(), lastAutoIncrement(from.space()));
  }

  /// Takes a step of [#convert] on this shard.
  public void convertHere(Table from, Table to, boolean last) {
    copiedOnline = true;
    BandConversion conversion = BandConversion.of(transaction, from, to);
    runAs(
        schema().entry(from.id()).grants().owner(),
        () -> {
          if (last) {
            lock(from, LockMode.ACCESS_EXCLUSIVE);
            conversion.finish(context);
          } else {
            conversion.approach(context);
          }
        });
  }

  /// Ends [#admitWriters].
  public void excludeWriters() {
    Table table = stillWritten;
    stillWritten = null;
    if (table != null) {
      lock(table, LockMode.ACCESS_EXCLUSIVE);
    }
  }

  private void copyOnline(OnlineRewrite rewrite, Consumer<SchemaEditor> copy) {
    copiedOnline = true;
    rebuild(rewrite.from(), () -> rewrite.run(copy, this::excludeWriters));
    raiseAutoIncrement(rewrite.to().space(), lastAutoIncrement(rewrite.from().space()));
    renewSnapshot();
  }

  private void renewSnapshot() {
    ReadView old = context.view();
    context.view(transaction.store().view());
    old.release();
  }

  /// Locks a table in the statement's mode. If that excludes writers, it also ensures that the
  /// snapshot has all rows.
  public Table lock(Table table) {
    return lock(table, level);
  }

  /// Likewise in a given mode. Shards read at different times, so a distributed table is always
  /// locked exclusively.
  public Table lock(Table table, LockMode mode) {
    return lock(
        table,
        table.distribution() != null && context.role() != ShardRole.STANDALONE
            ? LockMode.ACCESS_EXCLUSIVE
            : mode,
        false);
  }

  /// Like [#lock], for a change that reads no rows. The snapshot may then lack the latest refresh
  /// of a roll-up's state.
  public Table lockDefinition(Table table) {
    return lock(table, LockMode.ACCESS_EXCLUSIVE, RollUp.of(table) != null);
  }

  private Table lock(Table table, LockMode mode, boolean ignoresRefresh) {
    if (stillWritten != null && stillWritten.id() == table.id()) {
      return table;
    }
    OpenTables.requireStored(table);
    transaction.nesting().requireUnused(table);
    transaction.deferred().settleBeforeAltering(context, table);
    locks.exclusive(table.id(), false);
    SpaceState state = transaction.state(table.space());
    if (mode == LockMode.ACCESS_EXCLUSIVE) {
      transaction.locks().excludeDeputies(table.space(), LockMode.EXCLUSIVE, true);
      state.lockExclusive(transaction);
    } else if (!state.isExclusive(transaction)) {
      transaction.locks().lockForChange(state, mode);
      // A prepared transaction keeps the locks of the tables in which it has a write set.
      transaction.writes(state);
    }
    if (!mode.conflictsWith(LockMode.ROW_EXCLUSIVE)) {
      return table;
    }
    Sequencer.Snapshot snapshot = context.view().numbered();
    if (copiedOnline) {
      renewSnapshot();
    } else if ((ignoresRefresh ? state.lastRollUpChange : state.lastCommit) > context.view().commit
        || (snapshot != null && snapshot.number() <= state.lastOutdatedSnapshot.get())) {
      throw transaction.conflict();
    }
    return table;
  }

  /// Announces that a table's rows will be in another space, which starts empty.
  public void replacing(Table table, Space next) {
    transaction.store().replacing(context, table, transaction.state(next));
  }

  /// Returns the highest auto-increment value used.
  public long lastAutoIncrement(Space rows) {
    return transaction.state(rows).lastAutoIncrement.get();
  }

  /// Ensures that future auto-increment values are greater than `last`.
  public void raiseAutoIncrement(Space rows, long last) {
    SpaceState state = transaction.state(rows);
    state.lastAutoIncrement.accumulateAndGet(last, Math::max);
    transaction.saveCounters(transaction.writes(state));
  }

  /// Gives a sequence with a new space its first position.
  public void start(Sequence sequence, long last, boolean called) {
    new Sequences(context).start(sequence, last, called);
  }

  /// Ensures that the future values of an ascending sequence are greater than `last`.
  public void raiseSequence(int id, long last) {
    new Sequences(context).raise(id, last);
  }

  /// Returns whether an index kind is registered.
  public boolean hasIndexKind(String name) {
    return transaction.store().findIndexKind(name) != null;
  }

  /// Converts all rows and copies them into a table with new spaces. Conversions and new defaults
  /// run as the caller; checks, generated columns and indexes run as the table's owner.
  ///
  /// @param changed the positions of the columns that get new values
  public void copy(
      Table from, Table to, BitSet changed, UnaryOperator<@Nullable Object[]> convert) {
    if (stillWritten != null) {
      copyOnline(
          new OnlineRewrite(context, from, to, changed, convert),
          helper -> helper.copy(from, to, changed, convert));
    } else {
      rebuild(from, () -> copyRows(from, to, changed, convert));
    }
  }

  private void rebuild(Table table, Runnable work) {
    Admission.rebuild(context.store(), transaction.memory(), context.rowCount(table), work);
  }

  private void copyRows(
      Table from, Table to, BitSet changed, UnaryOperator<@Nullable Object[]> convert) {
    TableRows rows = transaction.rows(to, schema());
    transaction.expectWrites(context.rowCount(from));
    String owner = schema().entry(from.id()).grants().owner();
    boolean foreign = owner != null && !owner.equals(context.caller().user());
    RemoteRows remote = RemoteRows.of(context, to);
    RowRules.Rewrite rules = rows.rules.rewrite(changed);
    if (remote != null) {
      remote.broadcast(RowOperation.REWRITE, to.id(), out -> out.bytes(changed.toByteArray()));
    }
    // A time series keeps its row ids, which are its order of arrival.
    // Those of different shards could collide.
    boolean stays = Objects.equals(distributedBy(from), distributedBy(to));
    boolean series =
        from.series() != null && to.series() != null && (stays || from.distribution() == null);
    boolean keepsIds = hasRowIds(from) && hasRowIds(to) && rows.watcher == null;
    forEachOfAllShards(
        from,
        (key, old) -> {
          @Nullable Object[] row = convert.apply(old);
          if (foreign || remote != null) {
            rules.supply(context, rows.writes, row);
          }
          if (stays) {
            RowRules.requireSameSlot(from, old, to, row);
          }
          int shard = remote == null ? ShardAccess.LOCAL : remote.place(to, row);
          if (shard == ShardAccess.LOCAL) {
            store(to, rules, series || keepsIds ? key : null, row);
          }
          if (remote != null && shard != ShardAccess.LOCAL) {
            MessageWriter out = remote.add(shard, RowOperation.COPY, to.id()).flag(series);
            (series ? out.bytes(key) : out).values(row);
          } else if (remote != null && Distribution.isReference(to)) {
            remote.broadcast(RowOperation.COPY, to.id(), out -> out.flag(false).values(row));
          }
        });
  }

  private static @Nullable Integer distributedBy(Table table) {
    return Distribution.of(table) instanceof Distribution(int column)
        ? table.columns().get(column).slot()
        : null;
  }

  /// Checks and stores a converted row, as its table's owner.
  ///
  /// @param oldKey its former key, if it keeps its row id
  public void store(
      Table table, RowRules.Rewrite rules, byte @Nullable [] oldKey, @Nullable Object[] row) {
    TableRows rows = transaction.rows(table, schema());

    runAs(
        schema().entry(table.id()).grants().owner(),
        () -> {
          rules.complete(context, rows.writes, row);
          rows.add(context, newKey(rows, oldKey, row), row, true);
        });
  }

  /// Undoes [#store].
  void remove(Table table, RowRules.Rewrite rules, byte[] oldKey, @Nullable Object[] row) {
    TableRows rows = transaction.rows(table, schema());
    runAs(
        schema().entry(table.id()).grants().owner(),
        () -> {
          rules.complete(context, rows.writes, row);
          WriteSet.Node node = rows.lock(context, rows.writes, newKey(rows, oldKey, row));
          rows.remove(
              context,
              node,
              context.pieces().decode(table, requireNonNull(rows.writes.latest(node))));
        });
  }

  private static boolean hasRowIds(Table table) {
    return table.primaryKey() == null && !table.space().columnar() && table.distribution() == null;
  }

  private static byte[] newKey(TableRows rows, byte @Nullable [] oldKey, @Nullable Object[] row) {
    if (oldKey == null || rows.table.primaryKey() != null) {
      return rows.key(row, null);
    }
    long id =
        rows.table.space().columnar()
            ? SeriesKey.of(oldKey).id()
            : Bands.rowId(rows.table.space(), oldKey);
    rows.writes.space.lastRowId.accumulateAndGet(id, Math::max);
    return rows.table.space().columnar()
        ? rows.key(row, oldKey)
        : Bands.rowKey(rows.table, id, row);
  }

  /// Has the other shards of a table do the same work on their rows.
  private void repeat(RowOperation operation, Table table, Consumer<MessageWriter> operands) {
    RemoteRows remote = RemoteRows.of(context, table);
    if (remote != null) {
      remote.broadcast(operation, table.id(), operands);
      remote.start();
    }
  }

  /// Copies all rows into a table that differs only in its spaces and a new primary key. Where
  /// possible they are copied as they are stored, and only the columns of indexes are decoded.
  public void rekey(Table from, Table to) {
    if (stillWritten != null) {
      copyOnline(
          new OnlineRewrite(context, from, to, new BitSet(), row -> row),
          helper -> helper.rekey(from, to));
      return;
    }
    TableRows rows = transaction.rows(to, schema());
    transaction.expectWrites(context.rowCount(from));
    if (rows.watcher != null
        || transaction.store().hasPieces(from.space())
        || to.indexes().isEmpty()
        || to.space().columnar()
        || to.indexes().stream().anyMatch(index -> index.isComputed() || !index.isOrdered())
        || to.columns().stream().anyMatch(Column::isVirtual)) {
      copy(from, to, new BitSet(), row -> row);
      return;
    }
    repeat(RowOperation.REKEY, to, out -> out.number(from.space().id()));
    rebuild(
        from,
        () -> {
          RowBatches batches = new RowBatches(context, rows, true);
          context.advance();
          try (RowCursor cursor = context.reads().scan(from, batches.indexed)) {
            batches.copy(cursor);
          }
        });
  }

  /// Fills a new index within this transaction. Its expressions run as the table's owner.
  public void fill(Table table, Index index) {
    repeat(RowOperation.FILL_INDEX, table, out -> out.number(index.id()));
    TableRows rows = transaction.rows(table, schema());
    IndexKeys keys = rows.rules.keys(index);
    transaction.expectWrites(context.rowCount(table));
    Runnable addAll =
        () -> forEach(table, (key, row) -> rows.addEntries(context, keys, key, row, true));
    runAs(schema().entry(table.id()).grants().owner(), () -> rebuild(table, addAll));
  }

  /// Checks that no row has a null in a column.
  public void validateNotNull(Table table, int position) {
    excludeWriters();
    repeat(RowOperation.VALIDATE_NOT_NULL, table, out -> out.number(position));
    context.advance();
    try (RowCursor cursor = context.reads().scan(table, new int[] {position}).withReferences()) {
      while (cursor.next()) {
        if (cursor.row()[0] == null) {
          throw new Violations(context, table).existingNull(table.columns().get(position));
        }
      }
    }
  }

  /// Checks all rows against a `CHECK` constraint.
  public void validate(Table table, Check check) {
    repeat(RowOperation.VALIDATE_CHECK, table, out -> out.text(check.name()).text(check.sql()));
    RowRules.Expression condition =
        transaction.store().compiler(schema()).compile(check.sql(), table.columns());
    forEach(
        table,
        IntStream.of(table.allColumns()).filter(condition::reads).toArray(),
        (_, row) -> {
          if (condition.evaluate(context, row) instanceof Boolean holds && !holds) {
            throw new Violations(context, table).existingRow(check);
          }
        });
  }

  /// Checks that the rows of a partition, and of those below it, lie within its bounds.
  public void validateBound(Table partition, boolean ofDefault) {
    for (Table leaf : schema().catalog().partitions().leaves(partition)) {
      PartitionKeys keys = requireNonNull(transaction.rows(leaf, schema()).rules.partitionKeys);
      runAs(
          schema().entry(leaf.id()).grants().owner(),
          () ->
              forEach(
                  leaf,
                  (_, row) -> {
                    if (!keys.contains(context, row)) {
                      throw new Violations(context, leaf).existingOutsideBound(ofDefault);
                    }
                  }));
    }
  }

  /// Checks that all rows have a parent.
  public void validate(Table table, ForeignKey key) {
    schema()
        .catalog()
        .partitions()
        .tree(schema().table(key.parentId()))
        .forEach(each -> lock(each, LockMode.SHARE_ROW_EXCLUSIVE));
    findOrphans(table, key);
  }

  /// Checks that no row of `child` has its parent in a partition. Rows without a parent pass.
  public void requireUnreferenced(Table partition, Table child, ForeignKey key) {
    Set<Integer> tree = new HashSet<>();
    schema().catalog().partitions().tree(partition).forEach(each -> tree.add(lock(each).id()));
    Orphans orphans = new Orphans(context, child, key, 0);
    forEach(
        child,
        (_, row) -> {
          if (!Keys.hasNull(row, key.columns())
              && tree.contains(ParentKeys.routed(schema(), child, key, row).parentId())
              && !orphans.test(row)) {
            throw new Violations(context, child).stillReferenced(key, row);
          }
        });
  }

  /// Like [#validate(Table, ForeignKey)], for a key that the writers of both tables enforce.
  public void findOrphans(Table table, ForeignKey key) {
    repeat(RowOperation.VALIDATE_FOREIGN_KEY, table, out -> out.bytes(TableCodec.encode(key)));
    long budget = transaction.store().storage.store().options().memory().bytes();
    Orphans orphans = new Orphans(context, table, key, budget / 128);
    forEach(
        table,
        key.columns().stream().distinct().mapToInt(i -> i).toArray(),
        (_, row) -> {
          if (orphans.test(row)) {
            throw new Violations(context, table).noParent(key, row);
          }
        });
    context.charge(-orphans.charged());
  }

  /// Passes the key and the values of each row of a table, on whichever shard it is.
  public void forEachOfAllShards(Table table, BiConsumer<byte[], Object[]> action) {
    forEach(table, action);
    RemoteRows remote = RemoteRows.of(context, table);
    if (remote != null && !Distribution.isReference(table)) {
      remote.forEach(table, action);
    }
  }

  private void forEach(Table table, BiConsumer<byte[], Object[]> action) {
    forEach(table, table.allColumns(), action);
  }

  /// Passes each row's key, and its values with nulls in place of the other columns.
  private void forEach(Table table, int[] columns, BiConsumer<byte[], Object[]> action) {
    excludeWriters();
    context.advance();
    Task task = new Task("ALTER TABLE", table.id(), 0, "processing rows", context.rowCount(table));
    transaction.session().activity().task(task);
    transaction.nesting().beginScan(table);
    Object[] values = new Object[columns.length];
    try (RowCursor cursor = context.reads().scan(table, columns).withReferences()) {
      while (cursor.next()) {
        cursor.read(values, 0);
        Object[] row = new Object[table.columns().size()];
        for (int i = 0; i < columns.length; i++) {
          row[columns[i]] = values[i];
        }
        context.pieces().stream(table, row);
        action.accept(cursor.key(), row);
        task.advance();
      }
    } finally {
      transaction.nesting().endScan();
    }
  }
}
