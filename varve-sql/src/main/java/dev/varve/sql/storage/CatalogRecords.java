package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.CatalogCodec;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.ValueCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Reads and writes the catalog keyspace: a header, tables, views, privileges and each table's
/// counters.
record CatalogRecords(Keyspace keyspace) {
  static final String NAME = "catalog";
  private static final int FORMAT = 2;
  private static final byte[] HEADER = {'h'};

  /// Checks the format and returns the last id in use.
  int readHeader() {
    byte[] header = keyspace.get(HEADER);
    if (header == null) {
      return 0;
    }
    ByteBuffer in = ByteBuffer.wrap(header);
    int format = in.getInt();
    if (format < 1 || format > FORMAT) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the tables have format "
              + format
              + ", but this release reads format "
              + FORMAT
              + "; upgrade Varve");
    }
    return in.getInt();
  }

  Schema readSchema() {
    return new Schema(
        read('t', CatalogCodec::table),
        read('v', CatalogCodec::view),
        new Grants(
            read('g', CatalogCodec::grants).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
  }

  private <T> List<T> read(char kind, Function<byte[], T> decoder) {
    return keyspace.entries(KeyRange.prefix(new byte[] {(byte) kind}), Integer.MAX_VALUE).stream()
        .map(entry -> decoder.apply(entry.value()))
        .toList();
  }

  void readCounters(SpaceState state) {
    byte[] counters = keyspace.get(key('c', state.space.id()));
    if (counters != null) {
      ByteBuffer in = ByteBuffer.wrap(counters);
      state.rows = in.getLong();
      state.lastRowId.set(in.getLong());
      state.lastAutoIncrement.set(in.getLong());
    }
  }

  void putCounters(WriteBatch batch, SpaceState state, long rows) {
    batch.put(
        keyspace,
        key('c', state.space.id()),
        ByteBuffer.allocate(24)
            .putLong(rows)
            .putLong(state.lastRowId.get())
            .putLong(state.lastAutoIncrement.get())
            .array());
  }

  void deleteCounters(WriteBatch batch, Space space) {
    batch.delete(keyspace, key('c', space.id()));
  }

  void putChanges(WriteBatch batch, Schema before, Schema after, int lastId) {
    batch.put(keyspace, HEADER, ByteBuffer.allocate(8).putInt(FORMAT).putInt(lastId).array());
    for (Table table : before.tables()) {
      if (after.findTable(table.id()) == null) {
        batch.delete(keyspace, key('t', table.id()));
      }
    }
    for (Table table : after.tables()) {
      if (before.findTable(table.id()) != table) {
        batch.put(keyspace, key('t', table.id()), CatalogCodec.encode(table));
      }
    }
    for (View view : before.views()) {
      if (after.findView(view.name()) == null) {
        batch.delete(keyspace, key(view));
      }
    }
    for (View view : after.views()) {
      if (before.findView(view.name()) != view) {
        batch.put(keyspace, key(view), CatalogCodec.encode(view));
      }
    }
    putGrants(batch, before.grants(), after.grants());
  }

  private void putGrants(WriteBatch batch, Grants before, Grants after) {
    for (String object : before.byObject().keySet()) {
      if (after.on(object).isEmpty()) {
        batch.delete(keyspace, ValueCodec.toBytes("g" + object));
      }
    }
    after
        .byObject()
        .forEach(
            (object, users) -> {
              if (!users.equals(before.on(object))) {
                batch.put(
                    keyspace, ValueCodec.toBytes("g" + object), CatalogCodec.encode(object, users));
              }
            });
  }

  private static byte[] key(char kind, int id) {
    return ByteBuffer.allocate(5).put((byte) kind).putInt(id).array();
  }

  private static byte[] key(View view) {
    return ValueCodec.toBytes("v" + view.name());
  }
}
