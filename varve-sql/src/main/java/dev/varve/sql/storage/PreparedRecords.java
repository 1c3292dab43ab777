package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.storage.PreparedTransactions.Header;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Stores prepared transactions: the chunks of each [image][PreparedImage], and a header, whose
/// presence decides.
record PreparedRecords(SqlStore store) {
  private static final byte[] PREFIX =
      Keys.start(new Space(Integer.MAX_VALUE, TableEngine.DEFAULT)).toByteArray();
  private static final byte HEADER = 'h';
  private static final byte CHUNK = 'c';

  private static byte[] key(byte kind, long... numbers) {
    ByteBuffer key =
        ByteBuffer.allocate(PREFIX.length + 1 + Long.BYTES * numbers.length).put(PREFIX).put(kind);
    Arrays.stream(numbers).forEach(key::putLong);
    return key.array();
  }

  private Keyspace keyspace() {
    return store.keyspace(TableEngine.DEFAULT);
  }

  /// Returns false if nothing can have been stored.
  private boolean exist() {
    return store.storage.store().findLayerKeyspace(Storage.LAYER, "btree").isPresent();
  }

  List<Header> headers() {
    return !exist()
        ? List.of()
        : keyspace().entries(KeyRange.prefix(key(HEADER)), Integer.MAX_VALUE).stream()
            .map(entry ->
                TaggedRecord.decode(
                    entry.value(),
                    in ->
                        new Header(
                            in.number(1),
                            in.text(2),
                            in.text(3),
                            in.integer(4),
                            in.number(5),
                            in.number(6),
                            in.integer(7))))
            .toList();
  }

  boolean has(Header header) {
    return keyspace().contains(key(HEADER, header.number()));
  }

  WriteBatch putChunk(Header header, int index, byte[] chunk) {
    return new WriteBatch().put(keyspace(), key(CHUNK, header.number(), index), chunk);
  }

  void putHeader(WriteBatch batch, Header h) {
    batch.put(
        keyspace(),
        key(HEADER, h.number()),
        TaggedRecord.encode(out ->
            out.number(1, h.number())
                .text(2, h.name())
                .text(3, h.owner())
                .number(4, h.database())
                .number(5, h.micros())
                .number(6, h.transactionId())
                .number(7, h.lastId())));
  }

  void forEachChunk(Header header, Consumer<byte[]> action) {
    byte[] chunk;
    for (int index = 0;
        (chunk = keyspace().get(key(CHUNK, header.number(), index))) != null;
        index++) {
      action.accept(chunk);
    }
  }

  /// Deletes the header and the first chunk, which is usually the only one.
  void delete(WriteBatch batch, Header header) {
    batch
        .delete(keyspace(), key(HEADER, header.number()))
        .delete(keyspace(), key(CHUNK, header.number(), 0));
  }

  /// Deletes the chunks that are left without a header.
  void deleteChunks(long number) {
    KeyRange chunks = KeyRange.prefix(key(CHUNK, number));
    try {
      if (!keyspace().entries(chunks, 1).isEmpty()) {
        store.committer.write(new WriteBatch().deleteRange(keyspace(), chunks).markFreesSpace());
      }
    } catch (VarveException | SqlException _) {
      // The store cannot be written now. The next open deletes them.
    }
  }

  /// Returns the numbers that have chunks.
  List<Long> numbers() {
    List<Long> numbers = new ArrayList<>();
    if (exist()) {
      try (Cursor cursor = keyspace().cursor(KeyRange.prefix(key(CHUNK)))) {
        while (cursor.seek(key(CHUNK, numbers.isEmpty() ? 0 : numbers.getLast() + 1))) {
          numbers.add(ByteBuffer.wrap(cursor.key()).getLong(PREFIX.length + 1));
        }
      }
    }
    return numbers;
  }
}
