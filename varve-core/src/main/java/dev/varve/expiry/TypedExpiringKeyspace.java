package dev.varve.expiry;

import dev.varve.expiry.ExpiryTable.Stamped;
import dev.varve.kv.Codec;
import dev.varve.kv.ExpiringKeyspace;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceStats;
import dev.varve.typed.ChunkedScan;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Applies codecs and times to live to an [ExpiryTable].
///
/// @param awaitDurable waits until all visible commits meet the store's durability
/// @threads safe
record TypedExpiringKeyspace<K, V>(
    ExpiryTable table, Codec<K> keys, Codec<V> values, Runnable awaitDurable)
    implements ExpiringKeyspace<K, V> {
  @Override
  public @Nullable V get(K key) {
    return valueOf(table.live(table.read(keys.encode(key))));
  }

  @Override
  public @Nullable Duration timeToLive(K key) {
    Stamped entry = table.read(keys.encode(key));
    long now = table.now();
    if (entry == null || entry.deadline() <= now) {
      return null;
    }
    return entry.deadline() == ExpiryTable.NEVER
        ? FOREVER
        : Duration.ofMillis(entry.deadline() - now);
  }

  @Override
  public void put(K key, V value, Duration timeToLive) {
    Stamped entry = new Stamped(deadline(timeToLive), values.encode(value));
    update(key, _ -> entry);
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value, Duration timeToLive) {
    Stamped entry = new Stamped(deadline(timeToLive), values.encode(value));
    return valueOf(update(key, current -> current == null ? entry : current));
  }

  @Override
  public boolean expireAfter(K key, Duration timeToLive) {
    long deadline = deadline(timeToLive);
    return update(key, current -> current == null ? null : new Stamped(deadline, current.value()))
        != null;
  }

  @Override
  public @Nullable V remove(K key) {
    return valueOf(update(key, _ -> null));
  }

  @Override
  public void clear() {
    table.clear();
    awaitDurable.run();
  }

  @Override
  public Stream<Map.Entry<K, V>> stream() {
    return scan(ExpiryTable.ALL_DATA);
  }

  @Override
  public Stream<Map.Entry<K, V>> stream(K from, K to) {
    return scan(
        KeyRange.of(ExpiryTable.dataKey(keys.encode(from)), ExpiryTable.dataKey(keys.encode(to))));
  }

  @Override
  public void removeExpired() {
    long now = table.now();
    while (table.sweep(0, now)) {
      // Each round releases the table, so that writers can proceed.
    }
  }

  @Override
  public KeyspaceStats stats() {
    return table.keyspace().stats();
  }

  private Stream<Map.Entry<K, V>> scan(KeyRange range) {
    ChunkedScan scan = new ChunkedScan(table.keyspace(), range, false, true);
    return StreamSupport.stream(ChunkedScan.spliterator(scan, 0), false)
        .mapMulti((entry, sink) -> {
          V value = valueOf(table.live(table.parse(entry.value())));
          if (value != null) {
            sink.accept(Map.entry(keys.decode(ExpiryTable.userKey(entry.key())), value));
          }
        });
  }

  private @Nullable Stamped update(K key, UnaryOperator<@Nullable Stamped> function) {
    Stamped previous = table.update(keys.encode(key), function);
    awaitDurable.run();
    return previous;
  }

  private @Nullable V valueOf(@Nullable Stamped entry) {
    return entry == null ? null : values.decode(entry.value());
  }

  private long deadline(Duration timeToLive) {
    if (!timeToLive.isPositive()) {
      throw new IllegalArgumentException("the time to live must be positive: " + timeToLive);
    }
    long now = table.now();
    return timeToLive.compareTo(FOREVER.minusMillis(now)) >= 0
        ? ExpiryTable.NEVER
        : now + Math.max(1, timeToLive.toMillis());
  }
}
