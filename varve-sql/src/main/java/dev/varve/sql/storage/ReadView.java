package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.shard.Sequencer;
import dev.varve.sql.storage.column.BandScans;
import dev.varve.sql.storage.column.SeriesEntries;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.OverlayView;
import dev.varve.sql.storage.row.PendingBatch;
import dev.varve.sql.txn.WriteSet;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A snapshot and the schema that describes it, shared by a transaction and its open results.
public final class ReadView {
  public final Schema schema;

  /// The snapshot includes every SQL commit up to this number, and possibly later ones.
  public final long commit;

  /// The commits that may have writes in the staging keyspace.
  public final Map<Space, StagedCommit> staged;

  private final SqlStore store;
  final Snapshot snapshot;
  private final List<PendingBatch> pending;
  private int users = 1;
  private Sequencer.@Nullable Snapshot numbered;

  /// The number of open views of the snapshot, if there has been more than this one.
  private @Nullable AtomicInteger sharers;

  private @Nullable Map<Space, SeriesView> series;
  private @Nullable Map<Space, KeyspaceView> copies;
  private @Nullable TableEngine lastEngine;
  private @Nullable KeyspaceView lastView;
  private @Nullable Table lastTable;

  ReadView(
      SqlStore store,
      Schema schema,
      long commit,
      Map<Space, StagedCommit> staged,
      List<PendingBatch> pending,
      Snapshot snapshot) {
    this.pending = pending;
    this.staged = staged;
    this.store = store;
    this.schema = schema;
    this.commit = commit;
    this.snapshot = snapshot;
  }

  public KeyspaceView of(Space space) {
    assert users > 0 : "read a released snapshot";
    if (lastView == null || lastEngine != space.engine()) {
      lastView = atSnapshot(store.keyspace(space.engine()));
      lastEngine = space.engine();
    }
    return store.borrowed.mayBorrow(space) ? withBorrowed(space, lastView) : lastView;
  }

  /// Returns whether each row that the snapshot has in a space is stored under its own key.
  boolean readsStoredRows(Space space) {
    return !space.columnar()
        && pending.isEmpty()
        && !staged.containsKey(space)
        && !store.borrowed.mayBorrow(space);
  }

  private KeyspaceView withBorrowed(Space space, KeyspaceView stored) {
    if (copies == null) {
      copies = new HashMap<>();
    }
    return copies.computeIfAbsent(space, _ -> store.borrowed.at(space, stored, snapshot));
  }

  public SeriesView series(Space space) {
    if (series == null) {
      series = new HashMap<>();
    }
    return series.computeIfAbsent(
        space, _ -> new SeriesView(store.columns, space, of(space), true));
  }

  /// Returns the table whose rows are in a space, or null.
  @Nullable Table tableOf(Space space) {
    if (lastTable == null || !lastTable.space().equals(space)) {
      lastTable = StagedCommit.tableOf(schema, space);
    }
    return lastTable;
  }

  /// Computes a digest of the stored catalog.
  public byte[] catalogDigest() {
    return CatalogRecords.digest(catalog());
  }

  public KeyspaceView catalog() {
    return atSnapshot(store.catalog().keyspace);
  }

  public byte @Nullable [] get(Space space, byte[] key) {
    return get(space, key, null);
  }

  /// The column store may return nulls for all but some slots, unless those are null.
  byte @Nullable [] get(Space space, byte[] key, @Nullable BitSet slots) {
    StagedCommit above = staged.isEmpty() ? null : staged.get(space);
    WriteSet.Version version =
        above == null ? null : above.writes.latest(atSnapshot(above.staging), key);
    if (version != null) {
      return version.value();
    }
    return space.columnar() ? series(space).get(key, slots) : of(space).get(key);
  }

  public Entries entries(Space space, KeyRange range, boolean reverse) {
    return space.banded()
        ? BandScans.of(space, range, reverse, part -> withStaged(space, part, reverse))
        : withStaged(space, range, reverse);
  }

  Entries withStaged(Space space, KeyRange range, boolean reverse) {
    StagedCommit above = staged.isEmpty() ? null : staged.get(space);
    return above == null
        ? stored(space, range, reverse)
        : stored(space, range, reverse)
            .overlay(
                above.writes.scan(atSnapshot(above.staging), range, reverse, Integer.MAX_VALUE),
                reverse);
  }

  private Entries stored(Space space, KeyRange range, boolean reverse) {
    return space.columnar()
        ? new SeriesEntries(series(space).bandOf(range), range, reverse)
        : new Entries.Stored(of(space).cursor(range), reverse);
  }

  public KeyspaceView atSnapshot(Keyspace keyspace) {
    return pending.isEmpty()
        ? storedIn(keyspace)
        : OverlayView.of(keyspace, pending, this::storedIn);
  }

  private KeyspaceView storedIn(Keyspace keyspace) {
    try {
      return keyspace.at(snapshot);
    } catch (UsageException _) {
      return new Absent(keyspace);
    }
  }

  /// A keyspace created after the snapshot, for the first table with its engine.
  private record Absent(Keyspace keyspace) implements KeyspaceView {
    @Override
    public byte @Nullable [] get(byte[] key) {
      return null;
    }

    @Override
    public boolean contains(byte[] key) {
      return false;
    }

    @Override
    public List<byte @Nullable []> getAll(Collection<byte[]> keys) {
      return Collections.nCopies(keys.size(), null);
    }

    @Override
    public long count() {
      return 0;
    }

    /// No table or index has the id 0.
    @Override
    public Cursor cursor(KeyRange range) {
      return keyspace.cursor(KeyRange.prefix(new byte[1]));
    }
  }

  /// Returns the snapshot of all shards of which this is the part on shard 0, or null.
  public Sequencer.@Nullable Snapshot numbered() {
    return numbered;
  }

  /// Sets [#numbered], which closes with this view.
  public void numbered(Sequencer.Snapshot ofAllShards) {
    numbered = ofAllShards;
  }

  public ReadView retain() {
    assert users > 0 : "retained a released snapshot";
    users++;
    return this;
  }

  /// Returns a view of the same snapshot for another thread.
  public ReadView share() {
    assert users > 0 : "shared a released snapshot";
    if (sharers == null) {
      sharers = new AtomicInteger(1);
    }
    sharers.incrementAndGet();
    ReadView other = new ReadView(store, schema, commit, staged, pending, snapshot);
    other.sharers = sharers;
    other.numbered = numbered;
    return other;
  }

  public void release() {
    assert users > 0 : "released a snapshot twice";
    if (--users == 0 && (sharers == null || sharers.decrementAndGet() == 0)) {
      snapshot.close();
      if (numbered != null) {
        numbered.close();
      }
    }
  }
}
