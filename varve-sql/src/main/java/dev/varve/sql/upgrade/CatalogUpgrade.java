package dev.varve.sql.upgrade;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.DiskFullException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.catalog.TaggedRecord.Reader;
import dev.varve.sql.catalog.TaggedRecord.Writer;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Converts the catalog formats 1 (releases 0.1.0 and 0.1.1) and 2 (up to 0.4.0).
final class CatalogUpgrade {
  /// Release 0.1 had no time zones, so its `timestamp` values are in UTC.
  private static final Map<String, String> UTC =
      Map.of(SettingTable.TIME_ZONE.name(), "UTC", SettingTable.ENFORCE_TIME_ZONE.name(), "on");

  // The tags of format 2 that the conversion reads. See `docs/format/sql.md`.
  private static final int KIND = 1;
  private static final int DEFINITION = 2;
  private static final int USERS_ARE_GRANTED = TaggedRecord.IGNORABLE;
  private static final int DATABASE_SETTINGS = 1;
  private static final int DATABASE_KEEPS_UTC = 2;
  private static final int DATABASE_DROPPED_NAMES = 5;
  private static final int TABLE_INDEXES = 6;
  private static final int INDEX_ID = 1;
  private static final int INDEX_RULES = TaggedRecord.IGNORABLE;

  private CatalogUpgrade() {}

  /// Replaces an older catalog in one batch.
  static void convert(Storage storage) {
    CatalogRecords records = CatalogRecords.of(storage.store()).orElse(null);
    if (records == null || records.readFormat() == CatalogRecords.FORMAT) {
      return;
    }
    AtomicInteger lastId = new AtomicInteger(records.readLastId());
    Catalog catalog = read(records, lastId::incrementAndGet);
    WriteBatch batch = new WriteBatch().markFreesSpace();
    if (records.readFormat() == 1) {
      // Later formats have given `g` another meaning.
      for (char kind : new char[] {'g', 't', 'v'}) {
        batch.deleteRange(records.keyspace(), range(kind));
      }
    }
    records.putAll(batch, catalog, lastId.get());
    try {
      storage.commit(batch, true).join();
    } catch (DiskFullException e) {
      // The tables must open, so that rows can be deleted.
      Upgrade.log(
          System.Logger.Level.WARNING,
          "The schema cannot change until a later opening has upgraded it: " + e.getMessage());
    }
  }

  /// Returns a catalog of any format in today's form.
  static Catalog read(CatalogRecords records, IntSupplier ids) {
    return switch (records.readFormat()) {
      case 1 -> readUntagged(records, ids);
      case 2 -> readTagged(records.readEntries());
      default -> records.readCatalog();
    };
  }

  private static Catalog readUntagged(CatalogRecords records, IntSupplier ids) {
    List<Entry> entries =
        new ArrayList<>(
            UntaggedCatalog.read(
                values(records, 't'), values(records, 'v'), values(records, 'g'), ids));
    entries.add(DatabaseSettings.NONE.with(UTC).entry());
    return Catalog.of(entries);
  }

  private static List<byte[]> values(CatalogRecords records, char kind) {
    return records.keyspace().entries(range(kind), Integer.MAX_VALUE).stream()
        .map(entry -> entry.value())
        .toList();
  }

  private static KeyRange range(char kind) {
    return KeyRange.prefix(new byte[] {(byte) kind});
  }

  private static Catalog readTagged(Map<Integer, byte[]> records) {
    Catalog catalog = Catalog.of(EntryCodec.decodeAll(records, CatalogUpgrade::decode));
    for (Entry sequence :
        SerialGrants.of(
            catalog,
            id -> peek(requireNonNull(records.get(id)), in -> in.flag(USERS_ARE_GRANTED)))) {
      catalog = catalog.with(sequence.id(), sequence);
    }
    return catalog.committed();
  }

  /// Decodes an entry of format 2.
  static Entry decode(byte[] record, LongFunction<@Nullable SqlType> types) {
    boolean isDatabase = peek(record, in -> in.choice(KIND, EntryKind.TABLE)) == EntryKind.DATABASE;
    Entry entry = EntryCodec.decode(isDatabase ? convertDatabase(record) : record, types);
    return entry.definition() instanceof Table
        ? OutdatedIndexes.mark(entry, correctedIndexes(record))
        : entry;
  }

  /// Reads some fields of a record.
  private static <T> T peek(byte[] record, Function<Reader, T> fields) {
    return TaggedRecord.decode(record, partly(fields));
  }

  private static <T> Function<Reader, T> partly(Function<Reader, T> fields) {
    return in -> {
      T value = fields.apply(in);
      in.skipRest();
      return value;
    };
  }

  /// Returns the ids of the indexes that a table's record shows to follow the rules of 0.4.0.
  private static Set<Integer> correctedIndexes(byte[] record) {
    Function<Reader, Integer> idIfCorrected =
        partly(index -> index.integer(INDEX_RULES) > 0 ? index.integer(INDEX_ID) : 0);
    return new HashSet<>(
        peek(
            record,
            in ->
                in.record(
                    DEFINITION, partly(table -> table.records(TABLE_INDEXES, idIfCorrected)))));
  }

  private static byte[] convertDatabase(byte[] record) {
    return TaggedRecord.decode(
        record,
        entry ->
            TaggedRecord.encode(out -> {
              var _ =
                  entry.record(
                      DEFINITION,
                      old -> out.record(DEFINITION, old, CatalogUpgrade::writeDatabase));
              entry.copyRest(out);
            }));
  }

  private static void writeDatabase(Writer out, Reader old) {
    if (old.flag(DATABASE_KEEPS_UTC)) {
      out.records(
          DATABASE_SETTINGS,
          UTC.entrySet(),
          (setting, each) -> setting.text(1, each.getKey()).text(2, each.getValue()));
    }
    var _ = old.texts(DATABASE_DROPPED_NAMES);
    old.copyRest(out);
  }
}
