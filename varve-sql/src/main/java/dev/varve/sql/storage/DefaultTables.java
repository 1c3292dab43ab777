package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Has the keyspace of [TableEngine#DEFAULT] move to the LSM tree when its rows outgrow the memory.
/// Each replica decides for itself, so this reads the store and needs no open database.
@NullMarked
public final class DefaultTables {
  private DefaultTables() {}

  /// Requests the move, if the store has that keyspace. Further calls have no effect.
  public static void watch(Store store) {
    Optional<Keyspace> found = keyspace(store);
    if (found.isPresent()) {
      found
          .get()
          .moveWhenOutgrown(
              Storage.options(TableEngine.LSM.keyspace()),
              new RowRanges(store),
              KeyRange.of(
                  RowRanges.start(PieceReference.FIRST_SPACE),
                  RowRanges.start(PieceReference.END_OF_SPACES)));
    }
  }

  /// Returns the keyspace, once a table has needed it.
  public static Optional<Keyspace> keyspace(Store store) {
    return store.findLayerKeyspace(Storage.LAYER, TableEngine.DEFAULT.keyspace());
  }

  /// The keys of rows, indexes and pieces. Segments and outboxes are appended, which a B+Tree does
  /// well beyond its cache.
  private static final class RowRanges implements Supplier<List<KeyRange>> {
    /// A store that its user has lost must become unreachable, so that it is closed.
    private final WeakReference<Store> store;

    /// The ids of column tables' spaces, which are decoded again when the catalog has another last
    /// id or size.
    private final Set<Integer> columnar = new HashSet<>();

    private int lastId;
    private long entries;

    RowRanges(Store store) {
      this.store = new WeakReference<>(store);
    }

    @Override
    public List<KeyRange> get() {
      Optional<CatalogRecords> catalog =
          Optional.ofNullable(store.get()).flatMap(CatalogRecords::of);
      if (catalog.isPresent() && catalog.get().readFormat() != CatalogRecords.FORMAT) {
        return List.of(); // Nothing moves before the upgrade.
      }
      SortedSet<Integer> ends = new TreeSet<>(Set.of(PieceReference.END_OF_SPACES));
      catalog.ifPresent(records -> addColumnar(records.keyspace(), ends));
      List<KeyRange> ranges = new ArrayList<>();
      int first = 0;
      for (int end : ends) {
        if (first < end) {
          ranges.add(KeyRange.atLeast(start(first)).intersect(KeyRange.lessThan(start(end))));
        }
        first = end + 1;
      }
      return List.copyOf(ranges);
    }

    private void addColumnar(Keyspace catalog, Set<Integer> ids) {
      // Uploads come first, because a commit replaces them with the table.
      ids.addAll(SegmentUploads.columnarSpaces(catalog));
      CatalogRecords records = new CatalogRecords(catalog);
      int latest = records.readLastId();
      long count = catalog.count();
      if (latest != lastId || count != entries) {
        columnar.clear();
        for (Entry entry : records.readCatalog().entries()) {
          if (entry.definition() instanceof Table table && table.space().columnar()) {
            columnar.add(table.space().id());
          }
        }
        lastId = latest;
        entries = count;
      }
      ids.addAll(columnar);
    }

    private static byte[] start(int id) {
      return Keys.start(new Space(id, TableEngine.DEFAULT)).toByteArray();
    }
  }
}
