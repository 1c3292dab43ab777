package dev.varve.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.fs.LockHeldException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The lock of a directory: an object that its holder keeps rewriting conditionally. Another
/// process takes it over after seeing it unchanged for a term, so no two clocks are compared.
///
/// @threads safe
final class Lease {
  static final Duration TERM = Duration.ofSeconds(15);

  private static final String HELD = "varve-lock 1 held ";
  private static final String FREE = "varve-lock 1 free ";
  private static final int BYTES_MAX = 1 << 16;

  private final Bucket bucket;
  private final String prefix;
  private final String key;
  private final long termNanos;
  private final String holder = HELD + UUID.randomUUID() + " ";

  /// The version that this process wrote last, or null if that is unknown.
  private @Nullable String tag;

  private @Nullable CountDownLatch released;
  private boolean probed;
  private volatile long renewedAt;

  Lease(Bucket bucket, String prefix, Duration term) {
    this.bucket = bucket;
    this.prefix = prefix;
    key = prefix + "LOCK";
    termNanos = term.toNanos();
  }

  /// Takes the lock, and returns whether this process was also its last holder.
  synchronized boolean acquire(Path directory) throws IOException {
    boolean again = tag != null && tryWrite(holder, tag);
    if (!again) {
      compete(directory);
    }
    if (!probed && (tryWrite(holder, null) || tryWrite(holder, '"' + "0".repeat(32) + '"'))) {
      release();
      throw new FileSystemException(
          bucket.url(key),
          null,
          "the service ignores If-Match or If-None-Match, without which two writers could corrupt"
              + " the backups");
    }
    probed = true;
    CountDownLatch end = new CountDownLatch(1);
    released = end;
    Thread.ofPlatform().daemon().name("varve-s3-lease").start(() -> keep(end));
    return again;
  }

  private void compete(Path directory) throws IOException {
    long began = System.nanoTime();
    String seen = null;
    long seenAt = began;
    while (true) {
      Bucket.Content lock = read();
      String text = lock == null ? "" : new String(lock.bytes(), UTF_8);
      String present = lock == null ? null : lock.tag();
      if (!Objects.equals(present, seen)) {
        seenAt = System.nanoTime();
        if (seen != null && text.startsWith(HELD) && seenAt - began > termNanos / 3) {
          throw new LockHeldException(directory, null);
        }
        seen = present;
      }
      boolean abandoned =
          text.startsWith(holder)
              || (text.startsWith(HELD) && System.nanoTime() - seenAt > termNanos);
      if ((abandoned || !text.startsWith(HELD)) && tryWrite(holder, present)) {
        if (abandoned) {
          abortUploads();
        }
        return;
      }
      if (System.nanoTime() - began > 3 * termNanos) {
        throw new LockHeldException(directory, null);
      }
      Requests.pause(ThreadLocalRandom.current().nextLong(100, 300));
    }
  }

  private Bucket.@Nullable Content read() throws IOException {
    try {
      return bucket.read(key, BYTES_MAX);
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  private void abortUploads() {
    try {
      bucket.abortAll(prefix);
    } catch (IOException e) {
      System.getLogger(Lease.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "The parts of an interrupted upload may remain: " + e.getMessage());
    }
  }

  private boolean tryWrite(String state, @Nullable String expected) throws IOException {
    long began = System.nanoTime();
    try {
      tag =
          bucket
              .put(key, Body.of((state + UUID.randomUUID()).getBytes(UTF_8)), expected, Guard.NONE)
              .tag();
    } catch (FileAlreadyExistsException _) {
      return false;
    }
    renewedAt = began;
    return true;
  }

  private void keep(CountDownLatch end) {
    try {
      while (!end.await(termNanos / 5, TimeUnit.NANOSECONDS)) {
        renew();
      }
    } catch (IOException | InterruptedException _) {
      // The holder's next change renews the lock itself, or fails.
    }
  }

  private synchronized void renew() throws IOException {
    if (released == null || !tryWrite(holder, tag)) {
      throw new FileSystemException(
          bucket.url(key), null, "the lock has expired, and another process has taken it");
    }
  }

  /// Throws unless the lock is held for at least half a term more.
  void check() throws IOException {
    if (System.nanoTime() - renewedAt > termNanos / 2) {
      renew();
    }
  }

  synchronized void release() {
    if (released != null) {
      released.countDown();
      released = null;
    }
    try {
      if (!tryWrite(FREE, tag)) {
        tag = null;
      }
    } catch (IOException _) {
      tag = null; // The lock expires.
    }
  }
}
