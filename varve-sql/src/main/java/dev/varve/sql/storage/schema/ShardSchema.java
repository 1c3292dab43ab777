package dev.varve.sql.storage.schema;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.RowCodec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the catalogs of the data shards equal to the coordinator's, with the same ids, while there
/// are distributed tables. Each step of a schema change is repeated in the transaction's branches.
///
/// A shard gets no temporary objects, sequences or triggers, and only the columns of the tables
/// that are not distributed, which define their row types.
public final class ShardSchema {
  private ShardSchema() {}

  /// Gives a shard that has no rows yet the catalog and the rows of the reference tables. They are
  /// not checked again, because a check may depend on the time or the session.
  public static void install(StatementContext context, int shard) {
    Catalog catalog = context.schema().catalog();
    new CatalogLocks(context).mirror(true);
    RemoteRows remote = RemoteRows.of(context);
    write(
        remote.add(shard, RowOperation.SET_ENTRIES, 0), true, mirrored(catalog, catalog.entries()));
    for (Table table : catalog.distributed()) {
      if (Distribution.isReference(table)) {
        new SchemaEditor(context).lock(table);
        try (RowCursor rows = context.reads().scan(table, table.storedColumns())) {
          while (rows.next()) {
            remote
                .add(shard, RowOperation.PUT, table.id())
                .bytes(new MessageWriter().bytes(rows.stored()).toBytes());
          }
        }
      }
    }
    remote.flush();
  }

  /// Sends one step of a schema change.
  static void follow(StatementContext context, CatalogLocks locks, Catalog before, Catalog after) {
    Map<Integer, byte[]> changed = new TreeMap<>();
    for (Catalog.Change change : after.changesSince(before)) {
      Entry now = change.after() == null ? null : copy(after, change.after());
      if (now != null || (change.before() != null && copy(before, change.before()) != null)) {
        changed.put(change.id(), now == null ? new byte[0] : EntryCodec.encode(now));
      }
    }
    if (changed.isEmpty()) {
      return;
    }
    boolean first = before.distributed().isEmpty() && !after.distributed().isEmpty();
    locks.mirror(first);
    if (first || !before.distributed().isEmpty()) {
      Map<Integer, byte[]> entries = first ? mirrored(after, after.entries()) : changed;
      RemoteRows remote = RemoteRows.of(context);
      remote.broadcast(RowOperation.SET_ENTRIES, 0, out -> write(out, first, entries));
      // A request is decoded with the types that the shard knew when it arrived.
      remote.flush();
    }
  }

  private static Map<Integer, byte[]> mirrored(Catalog catalog, List<Entry> entries) {
    Map<Integer, byte[]> records = new TreeMap<>();
    for (Entry entry : entries) {
      Entry copy = copy(catalog, entry);
      if (copy != null) {
        records.put(entry.id(), EntryCodec.encode(copy));
      }
    }
    return records;
  }

  private static void write(MessageWriter out, boolean all, Map<Integer, byte[]> records) {
    out.flag(all)
        .list(
            records.keySet(),
            (Integer id) -> out.number(id).bytes(requireNonNull(records.get(id))));
  }

  /// Returns an entry as the shards have it, or null if they do not.
  private static @Nullable Entry copy(Catalog catalog, Entry entry) {
    Entry home = entry.kind() == EntryKind.SCHEMA ? entry : catalog.find(entry.namespace());
    if (entry.kind() == EntryKind.SEQUENCE
        || entry.kind() == EntryKind.TRIGGER
        || entry.kind() == EntryKind.POLICY
        || entry.kind() == EntryKind.PUBLICATION_MEMBER
        || (entry.definition() instanceof DatabaseObject && entry.kind() != EntryKind.CAST)
        || (home != null
            && home.definition() instanceof Namespace schema
            && schema.isTemporary())) {
      return null;
    }
    if (!(entry.definition() instanceof Table table) || table.distribution() != null) {
      return entry;
    }
    Space empty = new Space(table.space().id(), TableEngine.DEFAULT, false);
    return entry
        .with(
            new Table(
                table.id(),
                table.name(),
                empty,
                table.columns(),
                table.slots(),
                List.of(),
                List.of(),
                List.of()))
        .with(Entry.Flag.SYNCED, false);
  }

  /// Applies what [#write] wrote, and reports the tables that get other spaces.
  public static void apply(StatementContext context, MessageReader in, Consumer<Table> replaced) {
    boolean all = in.flag();
    Map<Integer, byte[]> records = new TreeMap<>();
    in.list(() -> Map.entry(in.integer(), in.bytes()))
        .forEach(e -> records.put(e.getKey(), e.getValue()));
    apply(context, all, records, replaced);
  }

  /// Gives a shard the coordinator's catalog, and empties its reference tables.
  public static void replace(StatementContext context, Catalog coordinator) {
    apply(context, true, mirrored(coordinator, coordinator.entries()), _ -> {});
  }

  private static void apply(
      StatementContext context,
      boolean all,
      Map<Integer, byte[]> records,
      Consumer<Table> replaced) {
    SchemaEditor editor = new SchemaEditor(context);
    Catalog before = editor.schema().catalog();
    Map<Integer, @Nullable Entry> changes = new TreeMap<>();
    if (all) {
      before.entries().forEach(entry -> changes.put(entry.id(), null));
      EntryCodec.decodeAll(records, EntryCodec::decode)
          .forEach(entry -> changes.put(entry.id(), entry));
    } else {
      records.forEach((id, bytes) ->
          changes.put(
              id,
              bytes.length == 0
                  ? null
                  : EntryCodec.decode(bytes, oid -> UserTypes.find(oid, before::find))));
    }
    Catalog after = before;
    for (Map.Entry<Integer, @Nullable Entry> change : changes.entrySet()) {
      Entry old = before.find(change.getKey());
      Entry entry = change.getValue();
      if (old != null && old.definition() instanceof Table table && table.distribution() != null) {
        replaced.accept(editor.lock(table));
      }
      if (entry != null) {
        entry.definition().spaces().stream()
            .filter(space -> old == null || !old.definition().spaces().contains(space))
            .forEach(editor::open);
      }
      after = after.with(change.getKey(), entry);
    }
    editor.set(new Schema(after, editor.schema().path()));
    if (all) {
      before.distributed().forEach(table -> empty(context, table));
    }
  }

  /// A shard that joins again may still have an outdated copy of a reference table.
  private static void empty(StatementContext context, Table old) {
    Table table = context.schema().findTable(old.id());
    if (table != null && Distribution.isReference(table) && table.space().equals(old.space())) {
      TableRows rows = context.transaction().rows(table, context.schema());
      try (RowCursor cursor = context.reads().scan(table, table.storedColumns())) {
        while (cursor.next()) {
          rows.remove(
              context,
              rows.lock(context, rows.writes, cursor.key()),
              RowCodec.decode(table, cursor.stored()));
        }
      }
    }
  }
}
