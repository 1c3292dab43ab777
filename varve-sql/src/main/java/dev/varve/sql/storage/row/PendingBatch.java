package dev.varve.sql.storage.row;

import dev.varve.kv.Change;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes of a batch that is certain to be applied, and can be read before that.
///
/// @param marker the key of a record that the batch deletes. A view that has it lacks the batch.
/// @param writes for each keyspace, the new values; empty for a deletion
public record PendingBatch(
    Keyspace records, byte[] marker, Map<String, NavigableMap<byte[], Optional<byte[]>>> writes) {

  /// Returns null unless the batch only puts and deletes single keys.
  public static @Nullable PendingBatch of(Keyspace records, byte[] marker, WriteBatch batch) {
    Map<String, NavigableMap<byte[], Optional<byte[]>>> writes = new HashMap<>();
    for (Change change : batch.changes()) {
      var values =
          writes.computeIfAbsent(change.keyspace(), _ -> new TreeMap<>(Arrays::compareUnsigned));
      switch (change) {
        case Change.Put put -> values.put(put.key(), Optional.of(put.value()));
        case Change.Delete delete -> values.put(delete.key(), Optional.empty());
        default -> {
          return null;
        }
      }
    }
    return new PendingBatch(records, marker, writes);
  }
}
