package dev.varve.s3;

import dev.varve.fs.DirectoryLock;
import dev.varve.fs.LockHeldException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A directory that this process locks. No other process changes it without the lock, so its
/// listing and the manifests that it last wrote and read are cached, and a round of archiving reads
/// nothing.
///
/// @threads the holder of the lock
final class LockedDirectory implements Guard {
  /// Bounds how long a deletion by another tool goes unnoticed.
  private static final Duration TRUSTED = Duration.ofMinutes(1);

  private final Bucket bucket;
  private final String prefix;
  private final Lease lease;
  private final AtomicReference<@Nullable Thread> holder = new AtomicReference<>();
  private @Nullable NavigableMap<String, Entry> entries;
  private long listedAt;
  private String lastKey = "";
  private Bucket.Content last = new Bucket.Content("", new byte[0]);
  private String lastReadKey = "";
  private Bucket.Content lastRead = last;

  LockedDirectory(Bucket bucket, String prefix, Duration term) {
    this.bucket = bucket;
    this.prefix = prefix;
    lease = new Lease(bucket, prefix, term);
  }

  /// @param changed called if another process may have changed the directory
  DirectoryLock lock(Path directory, Runnable changed) throws IOException {
    if (!holder.compareAndSet(null, Thread.currentThread())) {
      throw new LockHeldException(directory, null);
    }
    try {
      if (!lease.acquire(directory)) {
        invalidate();
        changed.run();
      }
    } catch (Throwable failure) {
      invalidate();
      holder.set(null);
      throw failure;
    }
    if (System.nanoTime() - listedAt > TRUSTED.toNanos()) {
      invalidate();
    }
    AtomicBoolean open = new AtomicBoolean(true);
    return () -> {
      if (open.getAndSet(false)) {
        try {
          lease.release();
        } finally {
          holder.set(null);
        }
      }
    };
  }

  /// Returns whether the calling thread holds the lock.
  boolean isHeld() {
    return Thread.currentThread().equals(holder.get());
  }

  NavigableMap<String, Entry> entries() throws IOException {
    if (entries == null) {
      listedAt = System.nanoTime();
      entries = bucket.list(prefix);
    }
    return entries;
  }

  @Nullable Entry find(String key) throws IOException {
    return entries().get(key.substring(prefix.length()));
  }

  byte[] read(String key, int bytesMax) throws IOException {
    Entry entry = find(key);
    if (entry != null && key.equals(lastKey) && entry.tag().equals(last.tag())) {
      return last.bytes().clone();
    } else if (entry == null || !key.equals(lastReadKey) || !entry.tag().equals(lastRead.tag())) {
      lastRead = bucket.read(key, bytesMax);
      lastReadKey = key;
    }
    return lastRead.bytes().clone();
  }

  void replace(String key, byte[] bytes) throws IOException {
    Entry old = find(key);
    last =
        new Bucket.Content(
            bucket.put(key, Body.of(bytes), old == null ? null : old.tag(), this).tag(),
            bytes.clone());
    lastKey = key;
  }

  @Override
  public void check() throws IOException {
    lease.check();
  }

  @Override
  public void wrote(Entry entry) {
    if (entries != null && entry.key().indexOf('/', prefix.length()) < 0) {
      entries.put(entry.key().substring(prefix.length()), entry);
    }
  }

  @Override
  public void invalidate() {
    entries = null;
  }
}
