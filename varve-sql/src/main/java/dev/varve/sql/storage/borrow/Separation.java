package dev.varve.sql.storage.borrow;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Change;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.row.Keys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes keys of copies independent of their sources. Its writes change nothing that a reader sees,
/// so they need not be atomic with each other, or with the commit that they prepare.
///
/// @threads under the commit lock
public final class Separation {
  private static final int BATCH_KEYS = 512;
  private static final byte[] EMPTY = {};
  private static final List<String> KEYSPACES =
      Stream.of(TableEngine.values()).map(TableEngine::keyspace).toList();

  /// The store in which it works.
  public interface Host {
    Keyspace keyspace(Space space);

    /// Waits until all earlier commits are visible.
    void drain();

    /// Returns the size at which a batch ends.
    int batchBytes();

    /// Applies a batch without separating its keys.
    void write(WriteBatch batch);
  }

  private final Host host;
  private final Borrowings borrowings;
  private final Map<Space, KeyspaceView> views = new HashMap<>();
  private WriteBatch batch = new WriteBatch();
  private boolean usesReserve;

  public Separation(Host host, Borrowings borrowings) {
    this.host = host;
    this.borrowings = borrowings;
  }

  /// Ensures that a batch will change exactly the spaces that it writes.
  public void prepare(WriteBatch upcoming) {
    usesReserve = upcoming.freesSpace();
    for (SortedRun run : upcoming.runs()) {
      try (SortedRun.Scan scan = run.scan(KeyRange.all(), false)) {
        // A run has the keys of one space.
        Space space = scan.next() ? find(run.keyspace().name(), scan.key().toArray()) : null;
        if (space != null && !borrowings.from(space.id()).isEmpty()) {
          do {
            beforeWrite(space, scan.key().toArray(), scan.value().toArray());
          } while (scan.next());
        }
      }
    }
    upcoming.forEachLogged(this::before);
    flush();
  }

  private void before(Change change) {
    byte[] key =
        switch (change) {
          case Change.Put put -> put.key();
          case Change.Delete delete -> delete.key();
          case Change.DeleteRange delete -> delete.range().from();
          default -> null;
        };
    Space space = key == null ? null : find(change.keyspace(), key);
    if (space != null && change instanceof Change.DeleteRange delete) {
      try (Cursor entries = view(space).cursor(delete.range())) {
        for (boolean valid = entries.seekToFirst(); valid; valid = entries.next()) {
          beforeWrite(space, entries.key(), null);
        }
      }
    } else if (space != null) {
      beforeWrite(
          space, requireNonNull(key), change instanceof Change.Put put ? put.value() : null);
    }
  }

  private @Nullable Space find(String keyspace, byte[] key) {
    boolean ofTables = KEYSPACES.contains(keyspace.substring(keyspace.lastIndexOf(':') + 1));
    Space space = ofTables ? borrowings.find(Keys.spaceId(key)) : null;
    return space != null && host.keyspace(space).name().equals(keyspace) ? space : null;
  }

  private KeyspaceView view(Space space) {
    host.drain();
    return views.computeIfAbsent(
        space, _ -> Borrowings.view(space, host.keyspace(space), borrowings::of));
  }

  /// @param value null for a delete
  private void beforeWrite(Space space, byte[] key, byte @Nullable [] value) {
    Keyspace stored = host.keyspace(space);
    List<Borrowing> copies = borrowings.from(space.id());
    byte[] old = copies.isEmpty() ? null : view(space).get(key);
    for (Borrowing each : copies) {
      if (old != null) {
        keep(each, key, old);
      } else if (value != null) {
        batch.put(stored, each.mask(each.key(key, value.length)), EMPTY);
      }
      flushIfFull();
    }
    if (value == null && view(space) instanceof BorrowedView copy) {
      byte[] borrowed = copy.borrowed(key);
      if (borrowed != null) {
        if (!stored.contains(key)) {
          batch.put(stored, key, borrowed);
        }
        batch.put(stored, copy.borrowing().mask(key), EMPTY);
        flushIfFull();
      }
    }
  }

  /// Stores an entry of the source in the copy, unless the copy has replaced or deleted it.
  private void keep(Borrowing borrowing, byte[] sourceKey, byte[] value) {
    Keyspace stored = host.keyspace(borrowing.copy);
    byte[] key = borrowing.key(sourceKey, value.length);
    if (!stored.contains(key) && !stored.contains(borrowing.mask(key))) {
      batch.put(stored, key, borrowing.value(value));
    }
  }

  /// Gives a copy one batch of the entries from a key of the source on. Returns the next key, or
  /// null once the copy needs nothing more.
  public byte @Nullable [] fill(Borrowing borrowing, byte[] from) {
    try (Cursor entries = view(borrowing.source).cursor(Keys.all(borrowing.source))) {
      boolean valid = entries.seek(from);
      for (int seen = 0; valid && seen < BATCH_KEYS && !isFull(); seen++) {
        keep(borrowing, entries.key(), entries.value());
        valid = entries.next();
      }
      flush();
      return valid ? entries.key() : null;
    }
  }

  private boolean isFull() {
    return batch.size() >= BATCH_KEYS || batch.byteSize() >= host.batchBytes();
  }

  private void flushIfFull() {
    if (isFull()) {
      flush();
    }
  }

  private void flush() {
    if (!batch.isEmpty()) {
      host.write(usesReserve ? batch.markFreesSpace() : batch);
      batch = new WriteBatch();
    }
  }
}
