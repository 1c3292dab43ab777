package dev.varve.store.salvage;

import dev.varve.kv.Cursor;
import dev.varve.kv.Keyspace;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.store.commit.PreparedRecord;
import dev.varve.store.commit.PreparedTransactions;
import dev.varve.store.state.OwnKeyspaces;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brings prepared transactions, as they were in a damaged store, to the numbers that their
/// keyspaces have in the new one.
///
/// @threads one at a time
final class PreparedSalvage {
  private final Map<Integer, Keyspace> keyspaces;

  /// @param keyspaces those of the new store, by their numbers in the damaged one
  PreparedSalvage(Map<Integer, Keyspace> keyspaces) {
    this.keyspaces = keyspaces;
  }

  /// Does so in the new store.
  ///
  /// @param losses is told of each that is lost
  void run(Store store, Consumer<String> losses) {
    for (Keyspace own : keyspaces.values()) {
      if (own.name().equals(OwnKeyspaces.PREPARED)) {
        run(store, own, losses);
      }
    }
  }

  private void run(Store store, Keyspace own, Consumer<String> losses) {
    WriteBatch batch = new WriteBatch();
    try (Cursor cursor = own.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        byte[] key = cursor.key();
        if (key[0] != PreparedTransactions.PREPARED) {
          continue;
        }
        @Nullable PreparedRecord record = PreparedRecord.decode(cursor.value());
        MutationWriter writes = new MutationWriter(cursor.value().length);
        MutationWriter dependencies = new MutationWriter(0);
        if (record != null
            && renumber(record.writes(), writes)
            && renumber(record.held(), dependencies)) {
          batch.put(
              own, key, PreparedRecord.of(record.preparedMillis(), writes, dependencies).bytes());
        } else {
          batch.delete(own, key);
          losses.accept(
              "the prepared transaction '"
                  + new String(key, 1, key.length - 1, StandardCharsets.UTF_8)
                  + "' is lost: a keyspace that it writes is unknown");
        }
      }
    }
    store.write(batch);
  }

  private boolean renumber(MutationReader from, MutationWriter to) {
    while (from.next()) {
      @Nullable Keyspace keyspace = keyspaces.get(from.keyspace());
      if (keyspace == null) {
        return false;
      }
      PreparedRecord.copy(from, keyspace.id(), to);
    }
    return true;
  }
}
