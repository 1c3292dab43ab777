package dev.varve.spring;

import dev.varve.kv.Codecs;
import dev.varve.kv.ExpiringKeyspace;
import dev.varve.kv.Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.core.serializer.DefaultDeserializer;
import org.springframework.core.serializer.support.SerializingConverter;

/// One cache. An entry's key is the SHA-256 hash of the serialized key, so keys have no size limit.
final class VarveCache extends AbstractValueAdaptingCache {
  private static final SerializingConverter SERIALIZER = new SerializingConverter();

  private final String name;
  private final Store store;
  private final String keyspaceName;
  private final Duration timeToLive;
  private final DefaultDeserializer deserializer;
  private final Map<Object, CompletableFuture<Void>> loading = new ConcurrentHashMap<>();

  /// Guards `entries`, which [#clear] replaces.
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private ExpiringKeyspace<byte[], byte[]> entries;

  VarveCache(
      String name,
      Store store,
      String keyspaceName,
      Duration timeToLive,
      @Nullable ClassLoader classes) {
    super(true);
    this.name = name;
    this.store = store;
    this.keyspaceName = keyspaceName;
    this.timeToLive = timeToLive;
    deserializer = new DefaultDeserializer(classes);
    entries = store.expiringKeyspace(keyspaceName, Codecs.BYTES, Codecs.BYTES);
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
    return decode(access(keyspace -> keyspace.get(hash(key))));
  }

  /// Calls the loader once for concurrent misses of one key, and never blocks other keys.
  @Override
  @SuppressWarnings("unchecked")
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    Object found = lookup(key);
    if (found != null) {
      return (T) fromStoreValue(found);
    }
    CompletableFuture<Void> own = new CompletableFuture<>();
    for (CompletableFuture<Void> other; (other = loading.putIfAbsent(key, own)) != null; ) {
      other.join();
    }
    try {
      found = lookup(key);
      return found != null ? (T) fromStoreValue(found) : load(key, loader);
    } finally {
      loading.remove(key, own);
      own.complete(null);
    }
  }

  private <T> @Nullable T load(Object key, Callable<T> loader) {
    T value;
    try {
      value = loader.call();
    } catch (Exception e) {
      throw new ValueRetrievalException(key, loader, e);
    }
    put(key, value);
    return value;
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    ValueWrapper found = get(key);
    return found == null ? null : CompletableFuture.completedFuture(found);
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    Object found = lookup(key);
    return found != null
        ? CompletableFuture.completedFuture((T) fromStoreValue(found))
        : loader.get().thenApply(value -> store(key, value));
  }

  private <T> T store(Object key, T value) {
    put(key, value);
    return value;
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    byte[] bytes = SERIALIZER.convert(toStoreValue(value));
    access(
        keyspace -> {
          keyspace.put(hash(key), bytes, timeToLive);
          return null;
        });
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    byte[] bytes = SERIALIZER.convert(toStoreValue(value));
    byte[] old = access(keyspace -> keyspace.putIfAbsent(hash(key), bytes, timeToLive));
    Object present = decode(old);
    if (old != null && present == null) {
      put(key, value);
    }
    return toValueWrapper(present);
  }

  @Override
  public void evict(Object key) {
    boolean _ = evictIfPresent(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    return access(keyspace -> keyspace.remove(hash(key))) != null;
  }

  @Override
  public void clear() {
    Lock exclusive = lock.writeLock();
    exclusive.lock();
    try {
      try {
        store.dropExpiringKeyspace(keyspaceName);
      } finally {
        entries = store.expiringKeyspace(keyspaceName, Codecs.BYTES, Codecs.BYTES);
      }
    } finally {
      exclusive.unlock();
    }
  }

  private byte @Nullable [] access(
      Function<ExpiringKeyspace<byte[], byte[]>, byte @Nullable []> action) {
    Lock shared = lock.readLock();
    shared.lock();
    try {
      return action.apply(entries);
    } finally {
      shared.unlock();
    }
  }

  private @Nullable Object decode(byte @Nullable [] bytes) {
    try {
      return bytes == null ? null : deserializer.deserialize(new ByteArrayInputStream(bytes));
    } catch (IOException | ClassCastException _) {
      // The value's class has changed since an earlier version of the application cached it.
      return null;
    }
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
