package dev.varve.spring;

import dev.varve.kv.ExpiringKeyspace;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.core.serializer.DefaultDeserializer;
import org.springframework.core.serializer.support.SerializingConverter;

/// One cache. An entry's key is the SHA-256 hash of the serialized key, so keys have no size limit.
///
/// Concurrent misses of one key share a [Load]. A write of the key closes that load first, so an
/// outdated value is never stored over the write, and later misses start a new load.
final class VarveCache extends AbstractValueAdaptingCache {
  /// How long callers wait for a load before one of them runs its own loader.
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final SerializingConverter SERIALIZER = new SerializingConverter();

  private final String name;
  private final ExpiringKeyspace<byte[], byte[]> entries;
  private final Duration timeToLive;
  private final Duration patience;
  private final DefaultDeserializer deserializer;
  private final Map<String, Load> loads = new ConcurrentHashMap<>();

  VarveCache(
      String name,
      ExpiringKeyspace<byte[], byte[]> entries,
      Duration timeToLive,
      Duration patience,
      @Nullable ClassLoader classes) {
    super(true);
    this.name = name;
    this.entries = entries;
    this.timeToLive = timeToLive;
    this.patience = patience;
    deserializer = new DefaultDeserializer(classes);
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public Object getNativeCache() {
    return entries;
  }

  @Override
  protected @Nullable Object lookup(Object key) {
    return decode(entries.get(hash(key)));
  }

  /// If the load that a caller waits for fails, the caller tries its own loader.
  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    byte[] id = hash(key);
    Object found = decode(entries.get(id));
    while (found == null) {
      Load load = loadOf(id);
      if (!load.follow()) {
        return call(key, loader);
      }
      if (load.claim()) {
        CompletableFuture<@Nullable T> loaded =
            attempt(id, load, () -> CompletableFuture.completedFuture(call(key, loader)));
        return join(loaded);
      }
      found = decode(load.outcome().exceptionally(_ -> null).join());
    }
    return unwrap(found);
  }

  private static <T> @Nullable T call(Object key, Callable<T> loader) {
    try {
      return loader.call();
    } catch (Exception e) {
      throw new ValueRetrievalException(key, loader, e);
    }
  }

  private static <T> @Nullable T join(CompletableFuture<@Nullable T> finished) {
    try {
      return finished.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    ValueWrapper found = get(key);
    return found == null ? null : CompletableFuture.completedFuture(found);
  }

  /// If the load that a caller waits for fails, the caller gets that failure.
  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    byte[] id = hash(key);
    Object found = decode(entries.get(id));
    if (found != null) {
      return CompletableFuture.completedFuture(unwrap(found));
    }
    Load load = loadOf(id);
    if (!load.follow()) {
      return loader.get();
    }
    if (load.claim()) {
      return attempt(id, load, loader);
    }
    return load.outcome()
        .thenCompose(
            bytes -> {
              Object shared = decode(bytes);
              // The JDK's timer thread reports an overdue load, and must not run a loader.
              return shared != null
                  ? CompletableFuture.completedFuture(unwrap(shared))
                  : CompletableFuture.completedFuture(key)
                      .thenComposeAsync(_ -> retrieve(key, loader));
            });
  }

  private Load loadOf(byte[] id) {
    return loads.computeIfAbsent(hex(id), _ -> new Load(patience));
  }

  /// Runs the loader and finishes the load, even if the caller cancels the returned future.
  private <T extends @Nullable Object> CompletableFuture<T> attempt(
      byte[] id, Load load, Supplier<CompletableFuture<T>> loader) {
    try {
      // An earlier load may have finished since the caller's miss.
      byte[] stored = entries.get(id);
      Object found = decode(stored);
      if (stored != null && found != null) {
        end(id, load);
        load.complete(stored);
        return CompletableFuture.completedFuture(unwrap(found));
      }
      return load.run(loader)
          .thenApply(value -> finish(id, load, value))
          .whenComplete(
              (_, failure) -> {
                if (failure != null) {
                  fail(id, load, failure);
                }
              })
          .copy();
    } catch (RuntimeException | Error e) {
      fail(id, load, e);
      throw e;
    }
  }

  private <T extends @Nullable Object> T finish(byte[] id, Load load, T value) {
    byte[] bytes = encode(value);
    load.write(() -> storeIfAbsent(id, bytes));
    end(id, load);
    load.complete(bytes);
    return value;
  }

  private void fail(byte[] id, Load load, Throwable failure) {
    end(id, load);
    load.fail(failure);
  }

  /// A load is closed before it leaves the map, so a writer that finds none need not wait.
  private void end(byte[] id, @Nullable Load load) {
    if (load != null) {
      load.close();
      loads.remove(hex(id), load);
    }
  }

  /// Ends the load of a key that is about to be written, and returns the key's hash.
  private byte[] forWrite(Object key) {
    byte[] id = hash(key);
    end(id, loads.get(hex(id)));
    return id;
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    byte[] bytes = encode(value);
    entries.put(forWrite(key), bytes, timeToLive);
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    byte[] bytes = encode(value);
    return toValueWrapper(storeIfAbsent(forWrite(key), bytes));
  }

  /// Returns the present value, or null after storing. An unreadable entry counts as absent.
  private @Nullable Object storeIfAbsent(byte[] id, byte[] bytes) {
    byte[] old = entries.putIfAbsent(id, bytes, timeToLive);
    Object present = decode(old);
    if (old != null && present == null) {
      entries.put(id, bytes, timeToLive);
    }
    return present;
  }

  @Override
  public void evict(Object key) {
    boolean _ = evictIfPresent(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    return entries.remove(forWrite(key)) != null;
  }

  @Override
  public void clear() {
    loads.forEach((id, load) -> end(HexFormat.of().parseHex(id), load));
    entries.clear();
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private <T> @Nullable T unwrap(Object stored) {
    return (T) fromStoreValue(stored);
  }

  private byte[] encode(@Nullable Object value) {
    return SERIALIZER.convert(toStoreValue(value));
  }

  private @Nullable Object decode(byte @Nullable [] bytes) {
    try {
      return bytes == null ? null : deserializer.deserialize(new ByteArrayInputStream(bytes));
    } catch (IOException | ClassCastException _) {
      // The value's class has changed since an earlier version of the application cached it.
      return null;
    }
  }

  private static String hex(byte[] id) {
    return HexFormat.of().formatHex(id);
  }

  private static byte[] hash(Object key) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      try (ObjectOutputStream out =
          new CanonicalStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest))) {
        out.writeObject(key);
      }
      return digest.digest();
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new IllegalArgumentException("a cache key must be Serializable: " + e.getMessage(), e);
    }
  }

  /// Writes equal parts of a key as one instance. Plain serialization depends on which of them are
  /// identical, so an eviction could miss its entry.
  private static final class CanonicalStream extends ObjectOutputStream {
    private final Map<Object, Object> seen = new HashMap<>();

    CanonicalStream(OutputStream out) throws IOException {
      super(out);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object part) {
      return seen.computeIfAbsent(part, Function.identity());
    }
  }
}
