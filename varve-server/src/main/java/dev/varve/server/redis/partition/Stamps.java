package dev.varve.server.redis.partition;

import static java.util.Objects.requireNonNull;

import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.ThreadLocalRandom;

/// Identifies the versions of watched keys, for clients on any node. A key's stamp is random and is
/// forgotten when the key changes, or when newer ones need the memory.
public final class Stamps implements KeyListener {
  private static final long BYTES_MAX = 8 << 20;

  /// The lowest bit says whether the key existed, since expiry changes a key without a write.
  private final SequencedMap<DatabaseKey, Long> stamps = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  Stamps() {}

  /// Returns the stamp of the key's current version.
  public long of(DatabaseKey key, Databases databases) {
    long exists = key.existsIn(databases) ? 1 : 0;
    Long stamp = stamps.get(key);
    if (stamp == null || (stamp & 1) != exists) {
      bytes += stamp == null ? key.heapBytes() : 0;
      stamp = (ThreadLocalRandom.current().nextLong() << 1) | exists;
      stamps.put(key, stamp);
    }
    while (bytes > BYTES_MAX) {
      bytes -= requireNonNull(stamps.pollFirstEntry()).getKey().heapBytes();
    }
    return stamp;
  }

  @Override
  public void changed(int database, byte[] name) {
    if (!stamps.isEmpty()) {
      DatabaseKey key = new DatabaseKey(database, name);
      bytes -= stamps.remove(key) == null ? 0 : key.heapBytes();
    }
  }

  @Override
  public void replaced(int database) {
    stamps.clear();
    bytes = 0;
  }
}
