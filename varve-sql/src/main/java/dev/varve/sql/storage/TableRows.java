package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.ModeLock;
import dev.varve.sql.txn.RowChanged;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSet.Node;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One transaction's access to a table: locks keys, and writes rows with their index entries.
public final class TableRows {
  private static final int ID_BLOCK_MIN = 1 << 10;
  private static final int ID_BLOCK_MAX = 1 << 20;

  public final Table table;
  private final @Nullable SeriesChanges times;
  public final WriteSet writes;
  public final RowRules rules;
  public final IndexKeys[] secondary;

  public final @Nullable RowWatcher watcher;

  /// The table lock that the transaction last asked for.
  ModeLock.@Nullable Hold hold;

  /// The last statement that changed or locked rows here.
  int statement;

  private final SqlTransaction transaction;
  private final byte @Nullable [] seriesPrefix;
  private final int timeColumn;

  /// Null if the table can have no values in pieces.
  private final @Nullable PieceWriter pieces;

  /// The appended rows of the band that was used last.
  private @Nullable AppendedRows appended;

  private int inserts;

  /// The number of row ids that were drawn, and the unused ones from `nextId` through `lastId`.
  private long drawnIds;

  private long nextId = 1;
  private long lastId;

  /// The last key that got a new row id in the column store.
  private byte @Nullable [] newKey;

  private byte @Nullable [] lastKey;

  TableRows(SqlTransaction transaction, Table table, WriteSet writes, Schema schema) {
    this.table = table;
    times = table.series() == null ? null : transaction.tables().changesOf(table.space());
    if (times != null) {
      times.opened(table.id(), writes.space.lastRowId.get());
    }
    this.writes = writes;
    this.transaction = transaction;
    seriesPrefix = table.space().columnar() ? SeriesKey.prefix(table.space(), SeriesKey.ROW) : null;
    timeColumn = table.timeColumn();
    if (table.space().banded()) {
      var _ = SpaceState.of(writes).usedBands();
    }
    rules = RowRules.of(table, SpaceState.of(writes), transaction.store, schema);
    secondary = rules.secondary;
    pieces =
        rules.separable.length == 0 && !transaction.store.hasPieces(table.space())
            ? null
            : new PieceWriter(transaction, table, rules.separable);
    watcher = transaction.store.watch(transaction, table, writes);
  }

  /// Returns whether a batch of this size is worth appending.
  public static boolean isBulk(Tuning tuning, int rows) {
    return tuning.reaches(Threshold.APPENDED_ROWS, rows);
  }

  /// Returns whether encoded rows are too short to have a value that belongs in pieces.
  public boolean areShort(ByteStrings stored) {
    int limit = transaction.store.tuning.get(Threshold.SEPARATE_BYTES);
    for (int i = 0; pieces != null && i < stored.count(); i++) {
      if (stored.length(i) > limit) {
        return false;
      }
    }
    return true;
  }

  /// Returns the key of the row that was stored last.
  public byte @Nullable [] lastKey() {
    return lastKey;
  }

  /// Notes a row that an insert has merged with.
  public void lastKey(byte[] key) {
    lastKey = key;
  }

  public WriteSet writes(Index index) {
    WriteSet known = transaction.findWrites(index.space());
    return known != null ? known : transaction.writes(transaction.state(index.space()));
  }

  /// An index that is not ready can be dropped while transactions that know it are open.
  boolean isDormant(Index index) {
    if (index.ready()) {
      return false;
    }
    SpaceState state = transaction.store.find(index.space());
    return state == null || state.isDormant();
  }

  /// Returns a row's key. Without a primary key that is its old key, or a new row id.
  public byte[] key(@Nullable Object[] row, byte @Nullable [] oldKey) {
    Index primary = table.primaryKey();
    if (primary != null) {
      return Keys.of(table, primary, row, primary.columns());
    }
    if (seriesPrefix != null) {
      long id = oldKey == null ? newRowId() : SeriesKey.of(oldKey).id();
      long time = timeColumn < 0 ? 0 : SeriesTimes.ticks(requireNonNull(row[timeColumn]));
      byte[] key =
          new SeriesKey(time, id)
              .bytes(
                  table.space().banded()
                      ? SeriesKey.prefix(table.space(), Bands.ofRow(table, row), SeriesKey.ROW)
                      : seriesPrefix);
      newKey = oldKey == null ? key : null;
      return key;
    }
    return oldKey != null ? oldKey : Bands.rowKey(table, nextRowIds(1), row);
  }

  private long newRowId() {
    AppendedRows appending = timeColumn < 0 ? appending(0) : null;
    return appending == null ? writes.space.lastRowId.incrementAndGet() : appending.newId();
  }

  /// A load draws ids in blocks, so that the rows of concurrent loads fill separate leaves. A table
  /// with bands does not, because rows from another shard could have a block's unused ids.
  long nextRowIds(int count) {
    if (nextId + count - 1 > lastId) {
      long block =
          watcher != null
                  || table.space().banded()
                  || drawnIds < ID_BLOCK_MIN
                  || transaction.store.writers.get() == 1
              ? count
              : Math.clamp(drawnIds, count, ID_BLOCK_MAX);
      lastId = writes.space.lastRowId.addAndGet(block);
      nextId = lastId - block + 1;
      drawnIds += block;
    }
    nextId += count;
    return nextId - count;
  }

  /// Sealed segments take no more rows.
  private boolean isSealed() {
    return transaction.sealedEarly.contains(table.space());
  }

  /// A synced table numbers its rows without gaps, unless it is a time series.
  public boolean mayAppend() {
    return !isSealed()
        && (watcher == null || timeColumn >= 0)
        && (table.series() == null || !table.series().deduplicates());
  }

  /// Returns null until the transaction has inserted enough rows for a segment, or is about to.
  private @Nullable AppendedRows appending(int band) {
    if (appended != null && (appended.view.band != band || isSealed())) {
      appended = null;
    }
    if (appended == null
        && (transaction.tables().expectsBulk || isBulk(transaction.store.tuning, inserts))
        && mayAppend()) {
      appended = transaction.tables().appending(writes, band, timeColumn >= 0);
    }
    return appended;
  }

  /// Adds a row to a segment, if its key is new and follows the others.
  private boolean append(byte[] key, byte[] stored, boolean existing) {
    AppendedRows rows = timeColumn < 0 ? appended : appending(Bands.ofKey(table.space(), key));
    inserts++;
    if (rows == null || !(existing || key == newKey) || !rows.accepts(SeriesKey.of(key))) {
      return false;
    }
    rows.add(table, SeriesKey.of(key), stored);
    return true;
  }

  /// Adds valid rows to a table without indexes, unless they are out of order.
  public boolean append(ColumnVector[] columns, int count, int following) {
    if (table.space().banded()) {
      return false;
    }
    AppendedRows rows = transaction.tables().appending(writes, 0, timeColumn >= 0);
    appended = rows;
    if (times != null) {
      long[] micros = columns[timeColumn].longs;
      if (!isSorted(micros, count)
          || !rows.accepts(new SeriesKey(micros[0], writes.space.lastRowId.get() + 1))) {
        return false;
      }
      times.written.addSorted(micros, count);
      times.added(micros[0], micros[count - 1]);
    }
    rows.add(table, columns, count, following);
    return true;
  }

  private static boolean isSorted(long[] values, int count) {
    for (int i = 1; i < count; i++) {
      if (values[i] < values[i - 1]) {
        return false;
      }
    }
    return true;
  }

  /// Locks a row for writing. With a fixed snapshot, the row must not have changed since then.
  public Node lock(StatementContext context, WriteSet set, byte[] key) {
    return lock(context, set, key, WriteSet.WRITE);
  }

  public Node lock(StatementContext context, WriteSet set, byte[] key, int locks) {
    Node node = set.space.lock(set, key, locks);
    if (transaction.hasFixedSnapshot() && RowVersions.isChanged(context, node)) {
      throw transaction.conflict();
    }
    return node;
  }

  /// Acts on a locked row that is newer than the snapshot of a `READ COMMITTED` statement.
  ///
  /// @param locksBefore the transaction's number of locks before the row's
  public void reportChange(StatementContext context, Node node, long locksBefore) {
    if (context.stale
        || context.writes().onChange == StatementWrites.OnChange.RESTART
        || RowVersions.mayHaveMoved(context, node.key)) {
      context.stale = true;
      return;
    }
    byte[] stored = writes.latest(node);
    if (stored == null) {
      // The lock would hold up an insert of the same key.
      transaction.unlockAfter(locksBefore);
      throw new RowChanged(table, null);
    }
    Object[] row = context.pieces().decodeLazily(table, stored);
    rules.computeVirtual(context, row);
    throw new RowChanged(table, row);
  }

  /// Locks a key that a new row needs. With a fixed snapshot, it must have the same value as then,
  /// unless its row has been deleted.
  private Node lockNew(StatementContext context, WriteSet set, byte[] key) {
    Node node = set.space.lock(set, key, WriteSet.WRITE);
    if (transaction.hasFixedSnapshot()
        && hasOtherValue(context, node)
        && !hideOwner(context, node)) {
      throw transaction.conflict();
    }
    return node;
  }

  private boolean hideOwner(StatementContext context, Node key) {
    byte[] row = key.set == writes ? key.key : context.view.get(key.set.space.space, key.key);
    return row != null && key.set.latest(key) == null && DeletedRows.hide(context, this, row);
  }

  private static boolean hasOtherValue(StatementContext context, Node node) {
    SpaceState state = SpaceState.of(node.set);
    return state.lastCommit > context.view.commit
        && node.version() == null
        && !state.isSameValue(
            context.view, state.committed(node.key), context.view.get(state.space, node.key));
  }

  /// Returns whether a committed row that nobody is deleting has the row's key in a unique index.
  /// It takes no lock.
  public boolean isCommitted(StatementContext context, IndexKeys keys, @Nullable Object[] row) {
    byte[] key = keys.index.deferral().deferrable() ? null : keys.uniqueKey(context, row);
    if (key == null) {
      return false;
    }
    WriteSet set = writes(keys.index);
    if (set.version(key, Integer.MAX_VALUE) != null || set.space.isBeingDeleted(set, key)) {
      return false;
    }
    byte[] value = set.space.committed(key);
    transaction.observe(key);
    if (value != null
        && transaction.hasFixedSnapshot()
        && !Arrays.equals(value, context.read(set.space.space, key))) {
      throw transaction.conflict();
    }
    return value != null;
  }

  /// Returns whether an exclusion constraint would reject a new row.
  public boolean isExcluded(StatementContext context, IndexKeys keys, @Nullable Object[] row) {
    ExclusionCheck check = ExclusionCheck.of(context, this, keys, row);
    return check != null && check.collides(context);
  }

  /// Locks the row's key in a unique index, and returns the key of the row that has it, if any.
  public byte @Nullable [] owner(StatementContext context, IndexKeys keys, @Nullable Object[] row) {
    byte[] key = keys.uniqueKey(context, row);
    if (key == null || keys.index.deferral().deferrable() || isDormant(keys.index)) {
      return null;
    }
    Node node = lockNew(context, writes(keys.index), key);
    byte[] value = node.set.latest(node);
    return value != null && keys.index.primary() ? node.key : value;
  }

  /// @param existing whether a schema change copies the row, so that no check is deferred
  public void add(StatementContext context, byte[] key, @Nullable Object[] row, boolean existing) {
    add(context, key, encode(context, row, List.of()), row, existing);
  }

  /// Adds a row that was [taken out][#takeOut], and deletes the long values that it no longer has.
  public void putBack(
      StatementContext context, byte[] key, @Nullable Object[] row, List<PieceReference> old) {
    add(context, key, encode(context, row, old), row, false);
  }

  private byte[] encode(
      StatementContext context, @Nullable Object[] row, List<PieceReference> old) {
    return transaction
        .interrupts
        .codec()
        .writtenBy(writer())
        .encode(table, pieces == null ? row : pieces.store(context, row, old));
  }

  private List<PieceReference> longValues(Node node) {
    return pieces == null ? List.of() : pieces.references(node);
  }

  /// Adds a row that is already encoded.
  public void add(
      StatementContext context,
      byte[] key,
      byte[] stored,
      @Nullable Object[] row,
      boolean existing) {
    Index primary = table.primaryKey();
    useBand(key);
    if (seriesPrefix != null
        ? !append(key, stored, existing)
        : !pack(context, writes, key, stored, primary != null)) {
      // No other transaction can have changed a key that contains this row's id.
      Node node =
          seriesPrefix == null
              ? lockNew(context, writes, key)
              : writes.space.lock(writes, key, WriteSet.WRITE);
      if (primary != null && writes.latest(node) != null) {
        throw duplicate(context, rules.keys(primary), row, existing);
      }
      transaction.write(node, stored, 1);
    }
    if (times != null) {
      times.inserted(key, existing);
    }
    lastKey = key;
    if (watcher != null) {
      watcher.added(
          key, RowCodec.hasReferences(stored) ? RowCodec.decode(table, stored) : row, existing);
    }
    for (IndexKeys keys : secondary) {
      addEntries(context, keys, key, row, existing);
    }
  }

  void useBand(byte[] rowKey) {
    if (table.space().banded()) {
      SpaceState.of(writes).useBand(Bands.ofKey(table.space(), rowKey));
    }
  }

  /// Hands a new row or index entry to the transaction's sink, if that is possible.
  boolean pack(StatementContext context, WriteSet set, byte[] key, byte[] value, boolean unique) {
    long lastSeen = transaction.hasFixedSnapshot() ? context.view.commit : Long.MAX_VALUE;
    boolean packed = transaction.insert(set, key, value, unique, set == writes ? 1 : 0, lastSeen);
    if (packed && unique) {
      transaction.interrupts.observe(set.space.lastCommit);
    }
    return packed;
  }

  /// Likewise hands over all of a batch, or none.
  boolean pack(
      StatementContext context,
      WriteSet set,
      ByteStrings keys,
      ByteStrings values,
      boolean unique) {
    long lastSeen = transaction.hasFixedSnapshot() ? context.view.commit : Long.MAX_VALUE;
    boolean packed = transaction.insert(set, keys, values, unique, set == writes ? 1 : 0, lastSeen);
    if (packed && unique) {
      transaction.interrupts.observe(set.space.lastCommit);
    }
    return packed;
  }

  /// Deletes a locked row, with its index entries and long values.
  public void remove(StatementContext context, Node node, @Nullable Object[] row) {
    delete(remove(context, node, row, false));
  }

  /// Removes a row that will be added again with other keys. It returns the row's long values,
  /// which the caller passes to [#putBack] or [#delete].
  public List<PieceReference> takeOut(StatementContext context, Node node, @Nullable Object[] row) {
    return remove(context, node, row, true);
  }

  /// Deletes the long values of a row that has been removed.
  public void delete(List<PieceReference> values) {
    for (int i = 0; i < values.size(); i++) {
      requireNonNull(pieces).delete(values.get(i));
    }
  }

  private List<PieceReference> remove(
      StatementContext context, Node node, @Nullable Object[] row, boolean moves) {
    if ((node.locks & WriteSet.REMOVE) == 0) {
      writes.space.lock(writes, node.key, WriteSet.REMOVE);
    }
    if (watcher != null) {
      watcher.removing(context, node, moves);
    }
    List<PieceReference> values = longValues(node);
    transaction.write(node, null, -1);
    if (times != null) {
      times.deleted(node.key);
    }
    for (IndexKeys keys : secondary) {
      removeEntries(context, keys, node.key, row);
    }
    return values;
  }

  /// Deletes a row and its index entries without a lock, and without counting it. The transaction
  /// must keep out the row's writers before it commits, and repeat this for its later versions.
  ///
  /// @param inBands false to leave out the spaces with bands, in which a range is deleted instead
  public void erase(StatementContext context, byte[] key, byte[] stored, boolean inBands) {
    Object[] row = null;
    if (inBands) {
      transaction.write(writes.space.lock(writes, key, 0), null, 0);
    }
    for (IndexKeys keys : secondary) {
      if (derivedKind(keys.index) != null) {
        recordChange(keys.index, key);
      } else if (inBands || !keys.index.space().banded()) {
        row = row == null ? RowCodec.decode(table, stored) : row;
        WriteSet set = writes(keys.index);
        keys.entries(context, row, key)
            .forEach(entry -> transaction.write(set.space.lock(set, entry, 0), null, 0));
      }
    }
  }

  /// Replaces a row whose unique keys stay the same, apart from deferrable ones.
  public void replace(
      StatementContext context, Node node, @Nullable Object[] old, @Nullable Object[] row) {
    if (watcher != null) {
      watcher.replacing(node, row);
    }
    transaction.write(node, encode(context, row, longValues(node)), 0);
    if (times != null) {
      times.updated(node.key);
    }
    lastKey = node.key;
    for (IndexKeys keys : secondary) {
      if (keys.differ(context, old, row)) {
        if (derivedKind(keys.index) == null) {
          removeEntries(context, keys, node.key, old);
        }
        addEntries(context, keys, node.key, row, false);
      }
    }
  }

  @Nullable DerivedKind derivedKind(Index index) {
    return index.isOrdered() ? null : transaction.store.derivedKind(index.kind());
  }

  void recordChange(Index index, byte[] rowKey) {
    Objects.requireNonNull(derivedKind(index)).requireAvailable(index);
    WriteSet set = writes(index);
    transaction.write(
        set.space.lock(set, DerivedStorage.changeKey(index.space(), rowKey), 0), rowKey, 0);
    transaction.recordedChanges = true;
  }

  /// Tells the table's derived indexes how many changes the transaction has committed.
  void reportChanges() {
    Table current = transaction.store.schema().findTable(table.id());
    if (current == null) {
      return;
    }
    for (Index index : current.indexes()) {
      WriteSet set = transaction.findWrites(index.space());
      if (set != null && derivedKind(index) != null) {
        transaction.store.derived(current, index).committed(set.changes());
      }
    }
  }

  public void addEntries(
      StatementContext context,
      IndexKeys keys,
      byte[] rowKey,
      @Nullable Object[] row,
      boolean existing) {
    Index index = keys.index;
    if (isDormant(index)) {
      return;
    }
    DerivedKind derived = derivedKind(index);
    if (derived != null) {
      derived.check(index, keys.valuesOrNulls(context, row));
      recordChange(index, rowKey);
      return;
    }
    ExclusionCheck check = ExclusionCheck.of(context, this, keys, row);
    if (check != null) {
      check.enforce(context, rowKey, existing);
    }
    // An online build may add an entry twice. A deferrable key or an exclusion reads entries back.
    WriteSet packable =
        index.ready() && !index.isExclusion() && !index.deferral().deferrable()
            ? writes(index)
            : null;
    for (byte[] key : keys.entries(context, row, rowKey)) {
      if ((packable == null || !pack(context, packable, key, rowKey, index.unique()))
          && !addEntry(context, index, key, rowKey)) {
        throw duplicate(context, keys, row, existing);
      }
    }
    Node shared = lockDeferrable(context, keys, row);
    if (shared != null && isRepeated(shared)) {
      if (existing) {
        throw duplicate(context, keys, row, true);
      }
      @Nullable Object[] values = keys.values(context, row);
      transaction.charge(128 + Values.sizeOfAll(values));
      transaction
          .deferred()
          .add(
              context,
              table,
              table,
              index.name(),
              index.deferral(),
              later -> {
                if (isRepeated(shared)) {
                  throw new Violations(later, table).duplicate(index, values, false);
                }
              });
    }
  }

  /// Entries of a deferrable key end in their row's key, so writers lock the part before it.
  private @Nullable Node lockDeferrable(
      StatementContext context, IndexKeys keys, @Nullable Object[] row) {
    byte[] key = keys.index.deferral().deferrable() ? keys.uniqueKey(context, row) : null;
    WriteSet set = key == null ? null : writes(keys.index);
    return key == null || set == null ? null : set.space.lock(set, key, WriteSet.WRITE);
  }

  private boolean isRepeated(Node shared) {
    KeyRange range = KeyRange.prefix(shared.key);
    transaction.observe(shared.set.space.space);
    try (Entries entries =
        MergedEntries.of(
            SpaceState.of(shared.set).committed(range),
            shared.set,
            range,
            false,
            Integer.MAX_VALUE)) {
      boolean first = entries.next();
      return first && entries.next();
    }
  }

  /// Returns false if another row has the key. Entries of a non-unique index need no lock, because
  /// the row's lock covers them.
  boolean addEntry(StatementContext context, Index index, byte[] key, byte[] rowKey) {
    WriteSet set = writes(index);
    Node node = index.unique() ? lockNew(context, set, key) : set.space.lock(set, key, 0);
    byte[] owner = index.unique() ? set.latest(node) : null;
    if (owner != null && !Arrays.equals(owner, rowKey)) {
      return false;
    }
    transaction.write(node, rowKey, 0);
    return true;
  }

  private void removeEntries(
      StatementContext context, IndexKeys keys, byte[] rowKey, @Nullable Object[] row) {
    Index index = keys.index;
    if (isDormant(index)) {
      return;
    }
    if (derivedKind(index) != null) {
      recordChange(index, rowKey);
      return;
    }
    lockDeferrable(context, keys, row);
    WriteSet set = writes(index);
    for (byte[] key : keys.entries(context, row, rowKey)) {
      Node node =
          set.space.lock(set, key, index.unique() || index.isExclusion() ? WriteSet.WRITE : 0);
      // While a unique index is being built, the entry may belong to a duplicate of this row.
      if (index.ready() || !index.unique() || Arrays.equals(set.latest(node), rowKey)) {
        transaction.write(node, null, 0);
      }
    }
  }

  public static boolean differ(@Nullable Object[] a, @Nullable Object[] b, List<Integer> columns) {
    for (int column : columns) {
      Object x = a[column];
      Object y = b[column];
      if ((x == null || y == null) ? x != y : Values.compare(x, y) != 0) {
        return true;
      }
    }
    return false;
  }

  private SqlException duplicate(
      StatementContext context, IndexKeys keys, @Nullable Object[] row, boolean existing) {
    return new Violations(context, table)
        .duplicate(keys.index, keys.values(context, row), existing);
  }

  /// Returns the transaction id that new rows store, or 0.
  public long writer() {
    return RowCodec.namesWriters(table) ? transaction.id() : 0;
  }
}
