package dev.varve.spring;

import dev.varve.kv.Codecs;
import dev.varve.kv.Store;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/// Keeps each cache in an expiring keyspace, so entries survive a restart and may exceed memory.
/// Keys and values must be `Serializable`.
///
/// @threads safe
public final class VarveCacheManager implements CacheManager {
  private static final String PREFIX = "spring-cache.";

  private final Store store;
  private final Function<String, Duration> timeToLive;
  private final @Nullable ClassLoader classes;
  private final Map<String, Cache> caches = new ConcurrentHashMap<>();

  /// Creates a manager whose caches are created on first use.
  ///
  /// @param timeToLive returns the time to live for a cache's name
  /// @param classes loads the classes of cached values; null for the default
  public VarveCacheManager(
      Store store, Function<String, Duration> timeToLive, @Nullable ClassLoader classes) {
    this.store = store;
    this.timeToLive = timeToLive;
    this.classes = classes;
  }

  @Override
  public Cache getCache(String name) {
    return caches.computeIfAbsent(
        name,
        _ ->
            new VarveCache(
                name,
                store.expiringKeyspace(PREFIX + name, Codecs.BYTES, Codecs.BYTES),
                timeToLive.apply(name),
                VarveCache.PATIENCE,
                classes));
  }

  @Override
  public Collection<String> getCacheNames() {
    return store.expiringKeyspaces().stream()
        .filter(name -> name.startsWith(PREFIX))
        .map(name -> name.substring(PREFIX.length()))
        .toList();
  }
}
