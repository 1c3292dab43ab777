package dev.varve.cluster.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Change;
import dev.varve.kv.StoreClosedException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A record under one key of a shard's store. Reading it is cheap while the shard is unchanged.
///
/// @threads safe
final class Stored<T> {
  static final String KEYSPACE = "site";

  private record Cached<T>(
      Shard.@Nullable Data data, long applied, byte @Nullable [] bytes, T value) {}

  private final byte[] key;
  private final Class<T> type;
  private final T absent;
  private volatile Cached<T> cached;

  Stored(String key, Class<T> type, T absent) {
    this.key = key.getBytes(UTF_8);
    this.type = type;
    this.absent = absent;
    cached = new Cached<>(null, 0, null, absent);
  }

  T read(Shard.Data data) {
    Cached<T> last = cached;
    long applied = data.applied();
    if (data.equals(last.data) && applied == last.applied) {
      return last.value;
    }
    byte[] bytes;
    try {
      bytes = data.own(KEYSPACE, key);
    } catch (StoreClosedException e) {
      return last.value; // A snapshot is replacing the store, so this replica does not lead.
    }
    T value =
        bytes == null
            ? absent
            : Arrays.equals(bytes, last.bytes) ? last.value : Wire.decode(bytes, type);
    cached = new Cached<>(data, applied, bytes, value);
    return value;
  }

  Change save(T value) {
    return new Change.Put(Keyspaces.own(KEYSPACE), key, Wire.encode(value));
  }
}
