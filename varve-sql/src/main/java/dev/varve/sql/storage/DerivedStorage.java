package dev.varve.sql.storage;

import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The key range in which a [DerivedIndex] keeps its data. Keys that start with a zero byte are
/// reserved for the change records, and the empty key for [#ROW_PREFIX].
///
/// @threads safe
public final class DerivedStorage {
  static final byte[] CHANGES = {0};

  /// In the copy of an index, the key of the prefix that its row keys have kept from the original.
  static final byte[] ROW_PREFIX = {};

  private final SqlStore store;
  private final int tableId;
  private final Index index;

  DerivedStorage(SqlStore store, Table table, Index index) {
    this.store = store;
    this.index = index;
    tableId = table.id();
  }

  static byte[] key(Space space, byte[] suffix) {
    return Keys.concat(Keys.start(space).toByteArray(), suffix);
  }

  /// Returns a new key for a change record. Its random end keeps the removal of one change from
  /// removing a later change of the same row.
  static byte[] changeKey(Space space, byte[] rowKey) {
    return key(
        space,
        ByteBuffer.allocate(1 + rowKey.length + Long.BYTES)
            .put(CHANGES)
            .put(rowKey)
            .putLong(ThreadLocalRandom.current().nextLong())
            .array());
  }

  /// Returns the store, for memory reservations and spill files.
  public Store store() {
    return store.storage.store();
  }

  /// Returns whether nothing can be written, as on a follower.
  public boolean isReadOnly() {
    return store.isReadOnly();
  }

  /// Returns the latest value of a key.
  public byte @Nullable [] get(byte[] key) {
    return store.latest(index.space()).get(key(index.space(), key));
  }

  private Keyspace keyspace() {
    return store.keyspace(index.space().engine());
  }

  /// Runs `body` on a new snapshot. Fails if the index was dropped.
  public <T> T read(Function<DerivedView, T> body) {
    try (SqlTransaction transaction = store.begin(Isolation.SNAPSHOT, true, new Interrupts())) {
      return transaction.run(
          0,
          context -> {
            Table table = owner(context.schema());
            return body.apply(new DerivedView(context, table, table.index(index.id())));
          });
    }
  }

  /// Returns whether the table is a time series that deletes its oldest rows.
  public boolean expiresRows() {
    Table table = store.schema().findTable(tableId);
    return table != null && table.series() != null && table.series().hasRetention();
  }

  /// Returns whether the committed schema no longer has this index in this space.
  public boolean isDropped() {
    return !isIn(store.schema());
  }

  private boolean isIn(Schema schema) {
    Table table = schema.findTable(tableId);
    return table != null && table.spaces().contains(index.space());
  }

  private Table owner(Schema schema) {
    if (!isIn(schema)) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "index " + Names.quote(index.name()) + " was dropped");
    }
    return schema.table(tableId);
  }

  /// Starts an atomic write.
  public Edit edit() {
    return new Edit();
  }

  /// An atomic write. It takes its place in the commit order, but does not wait for a sync.
  public final class Edit {
    private final WriteBatch batch = new WriteBatch();

    private Edit() {}

    /// Sets a key.
    public void put(byte[] key, byte[] value) {
      batch.put(keyspace(), key(index.space(), key), value);
    }

    /// Deletes the keys from `first` to `last`, inclusive.
    public void delete(byte[] first, byte[] last) {
      batch.deleteRange(
          keyspace(), KeyRange.closed(key(index.space(), first), key(index.space(), last)));
    }

    /// Removes the record of a change that the index now contains.
    public void applied(DerivedView.Change change) {
      batch.delete(keyspace(), change.id());
      StagedCommit staged = store.staged.of(index.space());
      if (staged != null) {
        staged.supersede(batch, change.id());
      }
    }

    /// Applies the write. Fails if the index was dropped.
    public void commit() {
      store.committer.throttled(
          batch,
          () -> {
            owner(store.schema());
            store.committer.numbered(this::write);
          });
    }

    private void write(long number) {
      store.open(index.space()).lastCommit = number;
      store.watchers.forEach(watcher -> watcher.noteWrites(index.space()));
      store.committer.write(batch);
    }
  }
}
