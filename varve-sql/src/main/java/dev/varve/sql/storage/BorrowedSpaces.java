package dev.varve.sql.storage;

import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.borrow.Borrowing;
import dev.varve.sql.storage.borrow.Borrowings;
import dev.varve.sql.storage.borrow.LatestView;
import dev.varve.sql.storage.borrow.Separation;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Stores the [Borrowing]s, and deletes each space that has lost its table once no copy reads it.
///
/// @threads safe; it changes under the commit lock
final class BorrowedSpaces implements Separation.Host {
  private static final byte BORROWING = 'b';
  private static final byte OWNERLESS = 'o';
  private static final byte FORMAT = 1;

  volatile Borrowings current = Borrowings.NONE;

  private final SqlStore store;

  /// No other space has borrowed since the store was opened.
  private volatile int firstCopy = Integer.MAX_VALUE;

  private volatile int lastCopy;

  /// The ids of the copies whose transactions are open.
  private final Set<Integer> uncommitted = ConcurrentHashMap.newKeySet();

  private volatile boolean mayHaveGarbage;
  private volatile @Nullable CopyFiller filler;

  BorrowedSpaces(SqlStore store) {
    this.store = store;
  }

  private static byte[] key(byte kind, int space) {
    return ByteBuffer.allocate(5).put(kind).putInt(space).array();
  }

  private static List<Entry> records(Keyspace catalog, byte kind) {
    return catalog.entries(KeyRange.prefix(new byte[] {kind}), Integer.MAX_VALUE);
  }

  private static int idOf(Entry record) {
    return ByteBuffer.wrap(record.key()).getInt(1);
  }

  void load(Keyspace catalog) {
    List<Borrowing> all = new ArrayList<>();
    for (Entry record : records(catalog, BORROWING)) {
      all.add(Borrowing.decode(idOf(record), record.value()));
      noteCopy(idOf(record));
      var _ = store.reserveIds(all.getLast().masks.id());
    }
    current = new Borrowings(all);
    for (Entry record : records(catalog, OWNERLESS)) {
      var _ = store.reserveIds(PieceReference.ownerOf(idOf(record)));
      mayHaveGarbage = true;
    }
  }

  private void noteCopy(int id) {
    int first = Math.min(firstCopy, PieceReference.ownerOf(id));
    int last = Math.max(lastCopy, PieceReference.ownerOf(id));
    firstCopy = first;
    lastCopy = last;
  }

  /// Returns false if a space borrows at no snapshot.
  boolean mayBorrow(Space space) {
    int id = PieceReference.ownerOf(space.id());
    return id <= lastCopy && id >= firstCopy;
  }

  /// Returns a space's entries at a snapshot, given its keyspace at that snapshot.
  KeyspaceView at(Space space, KeyspaceView stored, Snapshot snapshot) {
    if (!mayBorrow(space)) {
      return stored;
    }
    KeyspaceView catalog = store.catalog().keyspace.at(snapshot);
    return Borrowings.view(
        space,
        stored,
        id -> {
          byte[] record = catalog.get(key(BORROWING, id));
          return record == null ? null : Borrowing.decode(id, record);
        });
  }

  /// Returns a view of a space's latest entries, which stays right if the space starts to borrow.
  KeyspaceView latest(Space space, Keyspace keyspace) {
    return new LatestView(
        store.storage.store(),
        keyspace,
        () -> current.of(space.id()) != null,
        snapshot -> at(space, keyspace.at(snapshot), snapshot));
  }

  /// Must precede every write of a table or index, under the commit lock.
  void prepare(WriteBatch batch) {
    if (!current.isEmpty()) {
      new Separation(this, current).prepare(batch);
    }
  }

  /// Starts borrowings, whose copies have no owner until a commit [adopts][#adopt] them.
  void start(List<Borrowing> added) {
    WriteBatch batch = new WriteBatch();
    for (Borrowing each : added) {
      uncommitted.add(each.copy.id());
      batch.put(store.catalog().keyspace, key(BORROWING, each.copy.id()), each.encode());
      noteCopy(each.copy.id());
      disown(batch, each.copy);
    }
    write(batch);
    List<Borrowing> all = current.all();
    all.addAll(added);
    current = new Borrowings(all);
  }

  /// Likewise for empty spaces that borrow nothing.
  void startOwnerless(Set<Space> spaces) {
    store.committer.serially(() -> {
      WriteBatch batch = new WriteBatch();
      for (Space space : spaces) {
        uncommitted.add(space.id());
        disown(batch, space);
      }
      write(batch);
    });
  }

  void adopt(WriteBatch batch, Space space) {
    batch.delete(store.catalog().keyspace, key(OWNERLESS, space.id()));
  }

  /// Notes that the transaction which started some spaces has ended.
  void ended(Collection<Space> started) {
    store.committer.serially(() -> {
      started.forEach(each -> uncommitted.remove(each.id()));
      mayHaveGarbage = true;
    });
    maintain();
  }

  /// Adds the deletion of a space to a batch, or puts it off if the space is a source or a copy.
  void drop(WriteBatch batch, Space space) {
    if (current.find(space.id()) == null) {
      batch.deleteRange(keyspace(space), Keys.all(space));
    } else {
      disown(batch, space);
    }
  }

  private void disown(WriteBatch batch, Space space) {
    batch.put(
        store.catalog().keyspace,
        key(OWNERLESS, space.id()),
        new byte[] {FORMAT, (byte) space.engine().code()});
    mayHaveGarbage = true;
  }

  /// Ends the borrowing of a copy that has all its entries.
  void finish(Borrowing filled) {
    end(new WriteBatch(), Set.of(filled));
    mayHaveGarbage = true;
    maintain();
  }

  private void end(WriteBatch batch, Set<Borrowing> ended) {
    for (Borrowing each : ended) {
      batch.deleteRange(keyspace(each.masks), Keys.all(each.masks));
      batch.delete(store.catalog().keyspace, key(BORROWING, each.copy.id()));
    }
    write(batch);
    List<Borrowing> rest = current.all();
    rest.removeAll(ended);
    current = new Borrowings(rest);
  }

  /// Deletes the spaces that nothing reads, and has the copies filled in the background.
  void maintain() {
    if ((!mayHaveGarbage && current.isEmpty()) || store.isReadOnly()) {
      return;
    }
    store.committer.serially(() -> {
      try {
        while (mayHaveGarbage) {
          mayHaveGarbage = deleteUnread();
        }
      } catch (VarveException | SqlException e) {
        System.getLogger(getClass().getName())
            .log(
                System.Logger.Level.DEBUG, "A later schema change deletes these dropped tables", e);
      }
      // A clone of the store would fill its memory.
      if (!current.isEmpty() && !store.storage.isClone()) {
        filler().start();
      }
    });
  }

  /// The caller holds the commit lock.
  CopyFiller filler() {
    CopyFiller known = filler;
    if (known == null) {
      filler = known = new CopyFiller(store);
    }
    return known;
  }

  private boolean deleteUnread() {
    WriteBatch batch = new WriteBatch();
    Set<Borrowing> ended = new HashSet<>();
    for (Entry record : records(store.catalog().keyspace, OWNERLESS)) {
      int id = idOf(record);
      if (record.value()[0] == FORMAT && !uncommitted.contains(id) && current.from(id).isEmpty()) {
        Space space = new Space(id, TableEngine.ofCode(record.value()[1]));
        if (store.staged.of(space) != null) {
          continue; // That commit would write to it again.
        }
        store.records().deleteCounters(batch, space);
        batch.deleteRange(keyspace(space), Keys.all(space));
        batch.delete(store.catalog().keyspace, record.key());
        Optional.ofNullable(current.of(id)).ifPresent(ended::add);
      }
    }
    if (!batch.isEmpty()) {
      end(batch, ended);
    }
    return !ended.isEmpty();
  }

  void close() {
    CopyFiller known = filler;
    if (known != null) {
      known.close();
    }
  }

  @Override
  public Keyspace keyspace(Space space) {
    return store.keyspace(space.engine());
  }

  @Override
  public void drain() {
    store.committer.awaitStored();
  }

  @Override
  public int batchBytes() {
    return StagedCommits.batchBytes(store);
  }

  @Override
  public void write(WriteBatch batch) {
    CommitAdditions.without(() -> {
      var _ = store.storage.commit(batch, false);
    });
  }
}
