package dev.varve.sql.storage.borrow;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.RangeEstimate;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.sql.storage.row.SpaceView;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The latest entries of a space. While it borrows, each read takes a snapshot, because a commit
/// can move an entry between the places that the read consults.
public record LatestView(
    Store store, Keyspace keyspace, BooleanSupplier borrows, Function<Snapshot, KeyspaceView> at)
    implements SpaceView {
  @Override
  public byte @Nullable [] get(byte[] key) {
    if (!borrows.getAsBoolean()) {
      return keyspace.get(key);
    }
    try (Snapshot snapshot = store.snapshot()) {
      return at.apply(snapshot).get(key);
    }
  }

  @Override
  public Cursor cursor(KeyRange range) {
    if (!borrows.getAsBoolean()) {
      return keyspace.cursor(range);
    }
    Snapshot snapshot = store.snapshot();
    Cursor merged = null;
    try {
      if (at.apply(snapshot) instanceof BorrowedView view) {
        merged = view.cursor(range, snapshot::close);
      }
      return merged != null ? merged : keyspace.cursor(range);
    } finally {
      if (merged == null) {
        snapshot.close();
      }
    }
  }

  @Override
  public RangeEstimate estimate(KeyRange range) {
    try (Snapshot snapshot = store.snapshot()) {
      return at.apply(snapshot).estimate(range);
    }
  }
}
