package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Publication;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.storage.IndexKeys;
import dev.varve.sql.storage.LiveState;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.RowVersions;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWriter;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.UnreadValue;
import dev.varve.sql.storage.changes.ChangeRecorder;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowConflict;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.KeptFields;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSet.Node;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Changes the rows of a table for one statement, and enforces every constraint.
///
/// Rows have a value for each column. They are completed in place, so after a call the array holds
/// what was stored. After an exception the statement must fail.
///
/// A *guard* throws if policies reject a new row. It runs after triggers and before constraints, so
/// that no constraint reports on the hidden rows with which a rejected row would collide.
public final class TableWriter implements StatementWriter {
  /// Stands for a column's default in a row.
  public static final Object DEFAULT = Column.DEFAULT;

  /// Stands for a column's present value in the new row of an update.
  public static final Object KEPT = new Object();

  public final Table table;
  public final TableRows rows;
  private final StatementContext context;
  boolean skipped;

  /// Whether this is a partition that receives rows from a table above it.
  boolean routed;

  private @Nullable DisplacedRows displaced;
  private @Nullable RowLocks keyLocks;
  private final @Nullable Duplicates duplicates;
  private final @Nullable ForeignKeys foreignKeys;
  private final @Nullable Triggers triggers;

  /// Null unless the table is published.
  private final @Nullable ChangeRecorder recorder;

  /// Null unless other shards have rows of the table.
  private final @Nullable RemoteRows remote;

  /// Null unless the table is partitioned. It then takes all changes.
  final @Nullable PartitionWriter partitions;

  /// Null unless the statement also changes the rows of tables that inherit from this one.
  private @Nullable DescendantWriter descendants;

  /// Returns a statement's writer for a table.
  public static TableWriter of(StatementContext context, Table table) {
    return context.writes().findWriter(table.alone()) instanceof TableWriter known
        ? known
        : of(context, WriteTarget.of(context.schema(), table));
  }

  /// Like [#of(StatementContext, Table)], for a target of the statement's catalog.
  public static TableWriter of(StatementContext context, WriteTarget target) {
    return context.writes().findWriter(target.table()) instanceof TableWriter known
        ? known
        : context
            .writes()
            .addWriter(target.table(), rows -> new TableWriter(context, rows, target));
  }

  private TableWriter(StatementContext context, TableRows rows, WriteTarget target) {
    this.context = context;
    this.rows = rows;
    table = rows.table;
    // In PostgreSQL triggers enforce foreign keys, so what turns all triggers off does that too.
    foreignKeys =
        target.enforcesKeys() && !Triggers.isReplica(context)
            ? new ForeignKeys(context, rows, target.references())
            : null;
    triggers =
        table.isPartitioned()
            ? Triggers.ofPartitioned(context, table.id())
            : Triggers.of(context, table.id(), target.triggers());
    partitions =
        table.isPartitioned() ? new PartitionWriter(context, rows, requireNonNull(triggers)) : null;
    remote = RemoteRows.of(context, table);
    recorder = ChangeRecorder.of(context, table);
    TimeSeries series = table.series();
    duplicates =
        series != null && series.deduplicates() ? new Duplicates(context, rows, series) : null;
  }

  @Override
  public Table table() {
    return table;
  }

  @Override
  public boolean hasTriggers() {
    return triggers != null;
  }

  /// Returns whether a replication slot needs the rows.
  boolean isPublished() {
    return recorder != null && recorder.isActive();
  }

  /// Throws if the table publishes updates or deletions, and its replica identity rules them out.
  public void requireIdentity(Event event) {
    if (recorder != null && event != Event.INSERT) {
      recorder.require(Publication.Action.valueOf(event.name()));
    }
  }

  private void publish(@Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row) {
    if (recorder != null) {
      recorder.changed(old, row);
    }
  }

  /// Lets updates and deletions reach the rows of descendants.
  ///
  /// @param assigned the positions of the columns that an update assigns to
  public void includeDescendants(List<Integer> assigned) {
    descendants = new DescendantWriter(context, this, assigned);
  }

  /// Returns the triggers that can fire, or null if there are none.
  public @Nullable Triggers triggers() {
    return triggers;
  }

  /// Returns whether each insert is complete on return, and runs nothing that could read the table.
  /// It then makes no difference where one statement ends and the next begins.
  public boolean insertsIndependently() {
    return triggers == null
        && !ForeignKeys.mayCallRoutines(context.schema().entry(table.id()))
        && (context.transaction().deferred().isSuspended() || !checksAtStatementEnd());
  }

  private boolean checksAtStatementEnd() {
    return table.indexes().stream().anyMatch(index -> index.deferral().deferrable())
        || table.foreignKeys().stream()
            .anyMatch(key ->
                key.deferral().deferrable()
                    || key.parentId() == table.id()
                    || table.bound() != null);
  }

  /// Evaluates a column's default, which may take a value from its sequence.
  public @Nullable Object defaultOf(int column) {
    return rows.rules.defaultOf(context, rows.writes, column);
  }

  /// Fires the triggers before an insert, which may change the row. Returns false to skip it.
  public boolean admits(@Nullable Object[] row) {
    if (partitions != null) {
      return partitions.admits(row);
    }
    if (triggers == null || !triggers.hasBefore(Event.INSERT)) {
      return true;
    }
    rows.rules.supply(context, rows.writes, row, RowRules.Purpose.INSERT);
    return triggers.fire(Timing.BEFORE, Event.INSERT, null, row);
  }

  /// `node` is null for a row on another shard.
  private boolean admits(@Nullable Node node, Object[] old, @Nullable Object @Nullable [] row) {
    Event event = row == null ? Event.DELETE : Event.UPDATE;
    if (triggers == null || !triggers.hasBefore(event)) {
      return true;
    }
    if (row != null) {
      rows.rules.supply(context, rows.writes, row, RowRules.Purpose.UPDATE);
    }
    long before = node == null ? 0 : node.lastWrite();
    boolean admitted = triggers.fire(Timing.BEFORE, event, old, row);
    if (admitted && node != null && node.lastWrite() != before) {
      throw changedByRoutine();
    }
    return admitted;
  }

  private static SqlException changedByRoutine() {
    return new SqlException(
            SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
            "a row to be changed was already modified by an operation triggered by the current"
                + " command")
        .withHint("Change other rows in an AFTER trigger instead of a BEFORE trigger.");
  }

  /// Returns whether a trigger skipped the last update or deletion that returned false.
  public boolean wasSkipped() {
    return partitions != null ? partitions.wasSkipped() : lastWriter().skipped;
  }

  /// Inserts a row.
  public void insert(@Nullable Object[] row) {
    insert(row, null);
  }

  /// Inserts a row that passes a guard.
  public void insert(@Nullable Object[] row, @Nullable Consumer<@Nullable Object[]> guard) {
    if (partitions != null) {
      partitions.insert(row, guard);
      return;
    }
    complete(row, guard);
    int shard = place(row);
    if (shard == ShardAccess.LOCAL) {
      add(row);
    } else {
      requireNonNull(remote).add(shard, RowOperation.INSERT, table.id()).values(row);
      added(row);
    }
  }

  /// Fills in the defaults of a new row that a shard will insert by itself, and returns that shard.
  public int route(@Nullable Object[] row) {

    var _ = rows.rules.supply(context, rows.writes, row, RowRules.Purpose.INSERT);

    return place(row);
  }

  private int place(@Nullable Object[] row) {
    return remote == null ? ShardAccess.LOCAL : remote.place(table, row);
  }

  /// Keeps the copies of a reference table in step, since later actions may change a key again.
  private void replicateStep(RowOperation step) {
    if (remote != null) {
      replicate(step, null, null);
    }
  }

  /// Repeats a change of a reference table on the other shards.
  private void replicate(
      RowOperation operation, byte @Nullable [] key, @Nullable Object @Nullable [] row) {
    if (remote != null && Distribution.isReference(table)) {
      remote.broadcast(
          operation,
          table.id(),
          out -> {
            if (key != null) {
              out.bytes(key);
            }
            if (row != null) {
              out.values(row);
            }
          });
    }
  }

  /// Inserts a row unless it collides in one of the unique indexes `arbiters`.
  public @Nullable RowConflict insertOrConflict(
      @Nullable Object[] row, List<Index> arbiters, @Nullable Consumer<@Nullable Object[]> guard) {
    if (partitions != null) {
      return partitions.insertOrConflict(row, arbiters, guard);
    }
    long lastId = context.generatedId();
    complete(row, guard);
    int shard = place(row);
    if (shard != ShardAccess.LOCAL) {
      RowConflict conflict = requireNonNull(remote).insertOrConflict(shard, table, row, arbiters);
      var _ = addedIf(conflict == null, row, lastId);
      return conflict;
    }
    for (Index index : arbiters) {
      byte[] owner = rows.owner(context, rows.rules.keys(index), row);
      if (owner != null) {
        context.generatedId(lastId);
        Node node = rows.lock(context, rows.writes, owner);
        return new RowConflict(
            owner, context.pieces().forPlan(requireNonNull(read(node))), isWritten(node));
      }
    }
    add(row);
    return null;
  }

  /// Locks the row of a conflict as `FOR UPDATE` does, which also keeps out references to its keys.
  public void lockKeys(RowConflict conflict) {
    if (keyLocks == null) {
      keyLocks = new RowLocks(context, table, Locking.Strength.UPDATE, Locking.Policy.WAIT);
    }
    var _ = keyLocks.lock(conflict.key());
  }

  /// Inserts a row and returns true, unless it collides in one of the indexes. A collision leaves
  /// no lock behind, and waits only for a transaction that inserts or deletes the key.
  public boolean insertUnlessPresent(
      @Nullable Object[] row, List<Index> arbiters, @Nullable Consumer<@Nullable Object[]> guard) {
    if (partitions != null) {
      return partitions.insertUnlessPresent(row, arbiters, guard);
    }
    long lastId = context.generatedId();
    complete(row, guard);
    int shard = place(row);
    if (shard != ShardAccess.LOCAL) {
      return addedIf(
          requireNonNull(remote).insertUnlessPresent(shard, table, row, arbiters), row, lastId);
    }
    long locks = context.transaction().lockCount();
    for (Index index : arbiters) {
      IndexKeys keys = rows.rules.keys(index);
      if (rows.isCommitted(context, keys, row)
          || rows.isExcluded(context, keys, row)
          || rows.owner(context, keys, row) != null) {
        context.generatedId(lastId);
        context.transaction().unlockAfter(locks);
        return false;
      }
    }
    add(row);
    return true;
  }

  private void complete(@Nullable Object[] row, @Nullable Consumer<@Nullable Object[]> guard) {

    rows.rules.complete(context, rows.writes, null, row, guard);
  }

  /// Gives a row of a time series the values of a new one with its time and key, except for nulls.
  private void merge(Node node, @Nullable Object[] row) {
    if (context.schema().entry(table.id()).flags().contains(Entry.Flag.ROW_SECURITY)) {
      throw new SqlException(
          SqlState.UNIQUE_VIOLATION,
          "table "
              + Names.quote(table.name())
              + " has a row of this time and key, and rows under row security are not merged");
    }
    Object[] old = requireNonNull(read(node));
    @Nullable Object[] merged = new Object[row.length];
    Arrays.setAll(merged, i -> row[i] != null ? row[i] : old[i]);
    if (!Arrays.deepEquals(old, merged)) {
      var _ = change(node, old, merged);
    }
    rows.lastKey(node.key);
    report(row);
  }

  private void add(@Nullable Object[] row) {
    Node same = duplicates == null ? null : duplicates.find(row);
    if (same != null) {
      merge(same, row);
      return;
    }
    byte[] key = rows.key(row, null);
    rows.add(context, key, row, false);
    if (duplicates != null) {
      duplicates.added(key, row);
    }
    if (displaced != null && displaced.blocks(row)) {
      displaced.publishDeletions();
    }
    publish(null, row);
    if (foreignKeys != null) {
      foreignKeys.requireParents(null, row, false);
    }
    replicate(RowOperation.INSERT, null, row);
    added(row);
  }

  private boolean addedIf(boolean inserted, @Nullable Object[] row, long lastId) {
    if (inserted) {
      added(row);
    } else {
      context.generatedId(lastId);
    }
    return inserted;
  }

  private void count(RowCounts.Kind kind) {
    new LiveState(context).count(rows, kind, 1);
  }

  private void added(@Nullable Object[] row) {
    if (descendants != null) {
      descendants.current = this;
    }
    count(RowCounts.Kind.INSERTED);

    if (triggers != null) {
      triggers.changed(Event.INSERT, null, row);
    }
    report(row);
  }

  /// Replaces a row that the statement has read. Returns false if it already changed that row.
  public boolean update(byte[] key, @Nullable Object[] row) {
    return update(key, row, null);
  }

  /// Replaces a row with one that passes a guard.
  public boolean update(
      byte[] key, @Nullable Object[] row, @Nullable Consumer<@Nullable Object[]> guard) {
    if (descendants != null && descendants.select(key)) {
      return descendants.update(key, row, guard);
    }
    return partitions != null ? partitions.update(key, row, guard) : update(key, row, guard, null);
  }

  /// Like [#update(byte[], Object[], Consumer)]. Afterwards, the columns that the assignment
  /// neither assigns nor reads may hold [KeptFields].
  public boolean assign(byte[] key, @Nullable Object[] row, Assignment assignment) {
    boolean[] needed = needsWholeRows() ? null : assignment.needed(rows.rules);
    return (needed != null && context.tuning().allows(Shortcut.PATCHED_ROWS))
        ? update(key, row, assignment.guard, null, needed)
        : update(key, row, assignment.guard);
  }

  private boolean needsWholeRows() {
    return triggers != null
        || recorder != null
        || descendants != null
        || rows.watcher != null
        || context.writes().reportsRows();
  }

  /// @param scope the table within which the row may move to another partition
  boolean update(
      byte[] key,
      @Nullable Object[] row,
      @Nullable Consumer<@Nullable Object[]> guard,
      @Nullable PartitionWriter scope) {
    return update(key, row, guard, scope, null);
  }

  /// @param needed the columns of the old row to decode, or null for all
  private boolean update(
      byte[] key,
      @Nullable Object[] row,
      @Nullable Consumer<@Nullable Object[]> guard,
      @Nullable PartitionWriter scope,
      boolean @Nullable [] needed) {
    if (RemoteRows.isRemote(key)) {
      return changeRemote(key, row, guard);
    }
    Node node = claim(key, WriteSet.WRITE);
    if (node == null) {
      return false;
    }
    byte[] stored = context.writes().lastRead(key);
    stored = stored != null ? stored : requireNonNull(rows.writes.latest(node));
    Object[] old =
        needed == null || RowCodec.hasReferences(stored)
            ? decode(node, stored)
            : KeptFields.decode(table, stored, needed);
    for (int i = 0; i < row.length; i++) {
      row[i] = row[i] == KEPT ? old[i] : row[i];
    }
    skipped = !change(node, old, row, guard, scope);
    if (!skipped) {
      report(row);
    }
    return !skipped;
  }

  /// Updates a row on another shard, or deletes it if `row` is null.
  private boolean changeRemote(
      byte[] key, @Nullable Object @Nullable [] row, @Nullable Consumer<@Nullable Object[]> guard) {
    RemoteRows shards = requireNonNull(remote);
    Object[] old = shards.claim(table, key, WriteSet.WRITE | (row == null ? WriteSet.REMOVE : 0));
    skipped = false;
    if (old == null || context.isStale()) {
      return false;
    }
    skipped = !admits(null, old, row);
    if (skipped) {
      return false;
    }
    if (row != null) {
      rows.rules.complete(context, rows.writes, old, row, guard);
      RowRules.requireSameSlot(table, old, table, row);

      report(row);
    }
    shards.change(table, key, row);
    count(row == null ? RowCounts.Kind.DELETED : RowCounts.Kind.UPDATED);
    if (triggers != null) {
      triggers.changed(row == null ? Event.DELETE : Event.UPDATE, old, row);
    }
    return true;
  }

  /// Returns the key of the row that was inserted or updated last. Other shards do not report
  /// theirs, so it is empty for a distributed table, which has no `ctid`.
  public byte @Nullable [] lastKey() {
    if (remote != null && !Distribution.isReference(table)) {
      return new byte[0];
    }
    return partitions != null ? partitions.lastKey() : lastWriter().rows.lastKey();
  }

  private TableWriter lastWriter() {
    return descendants == null ? this : descendants.current;
  }

  /// Deletes a row that the statement has read. Returns false if it already changed that row.
  public boolean delete(byte[] key) {
    if (partitions != null) {
      return partitions.delete(key);
    }
    if (descendants != null && descendants.select(key)) {
      return descendants.delete(key);
    }
    if (RemoteRows.isRemote(key)) {
      return changeRemote(key, null, null);
    }
    Node node = claim(key, WriteSet.WRITE | WriteSet.REMOVE);
    if (node == null) {
      return false;
    }
    skipped =
        !remove(
            node,
            foreignKeys == null
                    && triggers == null
                    && recorder == null
                    && rows.secondary.length == 0
                ? new Object[0]
                : requireNonNull(read(node)));
    return !skipped;
  }

  /// Locks a row that the statement is going to delete.
  public void lock(byte[] key) {
    claim(key, WriteSet.WRITE | WriteSet.REMOVE);
  }

  public @Nullable Node claim(byte[] key, int locks) {
    long before = context.transaction().lockCount();
    Node node = rows.lock(context, rows.writes, key, locks);
    if (!context.isStale()
        && !context.transaction().hasFixedSnapshot()
        && context.writes().onChange != StatementWrites.OnChange.ACCEPT
        && RowVersions.isChanged(context, node)) {
      rows.reportChange(context, node, before);
    }
    skipped = false;
    if (!context.isStale()) {
      requireUnchangedByRoutines(node);
    }
    return context.isStale() || isWritten(node) ? null : node;
  }

  public void requireUnchangedByRoutines(Node node) {
    WriteSet.Version version = node.version();
    if (version != null && context.writes().ran(version.statement())) {
      throw changedByRoutine();
    }
  }

  private boolean isWritten(Node node) {
    WriteSet.Version version = node.version();
    if (version == null && node.set.appended != null) {
      version = node.set.appended.version(node.key, Integer.MAX_VALUE);
    }
    return version != null && version.statement() >= context.statement();
  }

  /// The statement's own table reports the rows that it passes to a partition.
  private void report(@Nullable Object[] row) {
    if (!routed) {
      context.writes().report(table, row);
    }
  }

  /// Returns the latest version of a locked row, or null. It may hold [UnreadValue]s.
  public Object @Nullable [] read(Node node) {
    byte[] stored = rows.writes.latest(node);
    return stored == null ? null : decode(node, stored);
  }

  private Object[] decode(Node node, byte[] stored) {
    Object[] row = context.pieces().decodeLazily(table, stored);
    // Pieces that one statement both writes and deletes cannot be read afterwards.
    if (RowCodec.hasReferences(stored) && isWritten(node)) {
      context.pieces().loadAll(row);
    }
    rows.rules.computeVirtual(context, row);
    return row;
  }

  public boolean remove(Node node, Object[] old) {
    if (!admits(node, old, null)) {
      return false;
    }
    if (foreignKeys != null) {
      foreignKeys.removeKeys(old, null);
    }
    rows.remove(context, node, old);
    publish(old, null);
    replicate(RowOperation.DELETE, node.key, null);
    count(RowCounts.Kind.DELETED);
    if (triggers != null) {
      triggers.changed(Event.DELETE, old, null);
    }
    return true;
  }

  public boolean change(Node node, Object[] old, @Nullable Object[] row) {
    return change(node, old, row, null, null);
  }

  boolean change(
      Node node,
      Object[] old,
      @Nullable Object[] row,
      @Nullable Consumer<@Nullable Object[]> guard,
      @Nullable PartitionWriter scope) {
    if (!admits(node, old, row)) {
      return false;
    }
    if (scope != null) {
      rows.rules.supply(context, rows.writes, row, RowRules.Purpose.UPDATE);
      if (!requireNonNull(rows.rules.partitionKeys).contains(context, row)) {
        return leave(node, old, row, guard, scope);
      }
    }
    rows.rules.complete(context, rows.writes, old, row, guard);
    RowRules.requireSameSlot(table, old, table, row);
    replicate(RowOperation.UPDATE, node.key, row);
    count(RowCounts.Kind.UPDATED);
    boolean moves =
        table.series() != null && TableRows.differ(old, row, List.of(table.timeColumn()));
    for (IndexKeys keys : rows.rules.immediateKeys) {
      moves |= keys.differ(context, old, row);
    }
    if (moves) {
      move(node, old, row);
    } else {
      if (foreignKeys != null) {
        foreignKeys.followEqualKeys(old, row);
      }
      rows.replace(context, node, old, row);
      publish(old, row);
    }
    if (foreignKeys != null) {
      foreignKeys.requireParents(old, row, moves);
    }

    if (triggers != null) {
      triggers.changed(Event.UPDATE, old, row);
    }
    return true;
  }

  /// Moves an updated row to another partition. Row triggers see a deletion and an insert.
  private boolean leave(
      Node node,
      Object[] old,
      @Nullable Object[] row,
      @Nullable Consumer<@Nullable Object[]> guard,
      PartitionWriter scope) {
    if (!admits(node, old, null)) {
      return false;
    }
    UnreadValue.readAll(row);
    rows.remove(context, node, old);
    publish(old, null);
    if (triggers != null) {
      triggers.changed(Event.DELETE, old, null);
    }
    RowVersions.moving(context.transaction(), node);
    Table target = scope.receive(table, row, guard);
    if (foreignKeys != null && target != null) {
      foreignKeys.moveKeys(old, row, target);
    } else if (foreignKeys != null) {
      foreignKeys.removeKeys(old, null);
    }
    return target != null;
  }

  private void move(Node node, Object[] old, @Nullable Object[] row) {
    if (foreignKeys != null) {
      foreignKeys.removeKeys(old, row);
    }
    List<PieceReference> longValues = rows.takeOut(context, node, old);
    byte[] key = rows.key(row, node.key);
    if (!Arrays.equals(key, node.key)) {
      RowVersions.moving(context.transaction(), node);
    }
    if (Stream.of(rows.rules.immediateKeys).anyMatch(keys -> rows.owner(context, keys, row) != null)
        || (displaced != null && displaced.blocks(row))) {
      if (displaced == null) {
        displaced = new DisplacedRows(context, rows, recorder);
      }
      requireIdentity(Event.UPDATE);
      displaced.add(key, old, row);
      rows.delete(longValues);
    } else {
      rows.putBack(context, key, row, longValues);
      publish(old, row);
    }
  }

  /// Stores the updated rows whose keys were taken, so that referential actions find them.
  public void placeDisplaced() {
    if (displaced != null) {
      replicateStep(RowOperation.PLACE_DISPLACED);
      DisplacedRows waiting = displaced;
      displaced = null;
      waiting.place();
    }
  }

  @Override
  public boolean hasDeferred() {
    return displaced != null || (foreignKeys != null && foreignKeys.hasWork());
  }

  /// Returns whether the deferred work may have produced more.
  @Override
  public boolean runDeferred() {
    placeDisplaced();
    if (foreignKeys == null || !foreignKeys.hasActions()) {
      return false;
    }
    replicateStep(RowOperation.RUN_ACTIONS);
    foreignKeys.runActions();
    return true;
  }

  @Override
  public void checkDeferred() {
    if (foreignKeys != null) {
      foreignKeys.check();
    }
  }
}
