package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MemoryReservation;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Follows the commits to a table from one snapshot to the next.
///
/// @threads one at a time; [#noteWrites(SqlTransaction)] under the commit lock
@NullMarked
public final class ChangedRows implements CommitWatcher, AutoCloseable {
  private static final int KEY_OVERHEAD_BYTES = 64;

  private final SqlStore store;
  private final Space space;
  private final KeyRange range;
  private final MemoryReservation memory;
  private ReadView before;
  private ReadView after;

  /// The keys written between the two snapshots, or null if they were too many.
  private @Nullable SortedSet<byte[]> listed;

  // Likewise since the later one. Guarded by the commit lock.
  private @Nullable SortedSet<byte[]> next = new TreeSet<>(Arrays::compareUnsigned);
  private long nextBytes;

  // What [#forEach] has passed on since the last [#advance].
  private long passedRows;
  private long passedBytes;

  public ChangedRows(SqlStore store, Space space) {
    this(store, space, Keys.all(space), 1);
  }

  /// Follows a range of keys, for one of so many tables that share their memory.
  public ChangedRows(SqlStore store, Space space, KeyRange range, int tables) {
    this.range = range;
    this.store = store;
    this.space = space;
    memory = store.storage.store().memoryReservation();
    memory.reserve(store.storage.store().options().memory().bytes() / 16 / tables);
    after =
        store.committer.computeSerially(() -> {
          store.committer.awaitStored();
          ReadView first = store.view();
          store.watchers.add(this);
          return first;
        });
    before = after.retain();
  }

  @Override
  public void noteWrites(SqlTransaction transaction) {
    WriteSet writes = transaction.findWrites(space);
    SortedSet<byte[]> keys = next;
    if (writes != null && keys != null) {
      long most = memory.bytes() / 2;
      Consumer<byte[]> note =
          key ->
              nextBytes +=
                  nextBytes <= most && range.contains(key) && keys.add(key)
                      ? key.length + KEY_OVERHEAD_BYTES
                      : 0;
      writes.forEachWritten(note);
      if (space.columnar() && writes.appended != null) {
        try (WriteScan scan = writes.appended.scan(range, false, Integer.MAX_VALUE)) {
          for (byte[] key = scan.next(); key != null && nextBytes <= most; key = scan.next()) {
            note.accept(key);
          }
        }
      }
      if (nextBytes > most || writes.hasStagedWrites() || transaction.adoptsRuns()) {
        next = null;
      }
    }
  }

  /// Moves on to the latest state, and returns an upper bound of the rows that have changed.
  public long advance() {
    passedRows = 0;
    passedBytes = 0;
    store.committer.serially(() -> {
      store.committer.awaitStored();
      ReadView latest = store.view();
      before.release();
      before = after;
      after = latest;
      listed = next;
      next = new TreeSet<>(Arrays::compareUnsigned);
      nextBytes = 0;
    });
    return listed == null ? Long.MAX_VALUE : listed.size();
  }

  /// Returns the snapshot before the last [#advance].
  public ReadView before() {
    return before;
  }

  /// Returns the latest snapshot.
  public ReadView after() {
    return after;
  }

  /// Passes the key and the stored form of each of the [#differences].
  public void forEach(boolean later, Runnable check, BiConsumer<byte[], byte[]> action) {
    try (Entries rows = differences(later, check)) {
      while (rows.next()) {
        passedRows++;
        passedBytes += rows.value().length();
        action.accept(rows.key(), rows.value().toArray());
      }
    }
  }

  /// Returns the number of rows that [#forEach] has passed on since the last [#advance].
  public long passedRows() {
    return passedRows;
  }

  /// Returns the size of those rows.
  public long passedBytes() {
    return passedBytes;
  }

  /// Returns all rows of the latest snapshot.
  public Entries all() {
    return after.entries(space, range, false);
  }

  /// Returns the rows of one snapshot that the other lacks or has with other values.
  public Entries differences(boolean later, Runnable check) {
    ReadView own = later ? after : before;
    ReadView other = later ? before : after;
    if (listed == null) {
      return new Differences(
          own.entries(space, range, false), other.entries(space, range, false), check);
    }
    Predicate<byte[]> differs =
        key -> {
          check.run();
          byte[] row = own.get(space, key);
          return row != null && !Arrays.equals(row, other.get(space, key));
        };
    return new Entries.Listed(
        listed.stream().filter(differs).toList(), key -> requireNonNull(own.get(space, key)));
  }

  private static final class Differences implements Entries {
    private final Entries rows;
    private final Entries others;
    private final Runnable check;
    private boolean more;

    Differences(Entries rows, Entries others, Runnable check) {
      this.rows = rows;
      this.others = others;
      this.check = check;
      more = others.next();
    }

    @Override
    public boolean next() {
      while (rows.next()) {
        check.run();
        byte[] key = rows.key();
        while (more && others.borrowKey().compareTo(key) < 0) {
          more = others.next();
        }
        if (!more
            || others.borrowKey().compareTo(key) != 0
            || others.value().compareTo(rows.value().toArray()) != 0) {
          return true;
        }
      }
      return false;
    }

    @Override
    public byte[] key() {
      return rows.key();
    }

    @Override
    public ByteSlice value() {
      return rows.value();
    }

    @Override
    public void close() {
      rows.close();
      others.close();
    }
  }

  @Override
  public void close() {
    store.committer.serially(() -> {
      store.watchers.remove(this);
    });
    before.release();
    after.release();
    memory.close();
  }
}
