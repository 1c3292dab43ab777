package dev.varve.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.fs.ColdObjectException;
import dev.varve.fs.LockHeldException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The lock of a directory: an object that its holder keeps rewriting conditionally. Another
/// process takes it over after seeing it unchanged for a term, so no two clocks are compared.
///
/// On a service without conditional writes, a contender writes a claim, then the lock if that is
/// unchanged, and then reads the claim back. Of two that found the same lock, each wrote its claim
/// before the other wrote the lock, so at most one reads its own.
///
/// @threads safe
final class Lease {
  static final Duration TERM = Duration.ofSeconds(15);

  /// The object for claims, and for probing the service.
  static final String CLAIM = "LOCK.claim1";

  private static final System.Logger LOG = System.getLogger(Lease.class.getName());
  private static final String HELD = "varve-lock 1 held ";
  private static final String FREE = "varve-lock 1 free ";
  private static final int BYTES_MAX = 1 << 16;

  private final Bucket bucket;
  private final String prefix;
  private final String key;
  private final long termNanos;
  private String holder = newHolder();

  /// The version that this process wrote last, or null if that is unknown.
  private @Nullable String tag;

  private @Nullable CountDownLatch released;
  private volatile long renewedAt;

  Lease(Bucket bucket, String prefix, Duration term) {
    this.bucket = bucket;
    this.prefix = prefix;
    key = prefix + "LOCK";
    termNanos = term.toNanos();
  }

  /// Takes the lock, and returns whether this process was also its last holder.
  synchronized boolean acquire(Path directory) throws IOException {
    if (bucket.conditions().of(Conditions.Write.REPLACE) == Conditions.Support.UNKNOWN
        || bucket.conditions().of(Conditions.Write.CREATE) == Conditions.Support.UNKNOWN) {
      bucket.probe(prefix + CLAIM);
    }
    boolean again = tag != null && tryTake(tag);
    if (!again) {
      compete(directory);
    }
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
      if (!Conditions.isSame(present, seen)) {
        seenAt = System.nanoTime();
        if (seen != null && text.startsWith(HELD) && seenAt - began > termNanos / 3) {
          throw new LockHeldException(directory, null);
        }
        seen = present;
      }
      boolean abandoned =
          text.startsWith(holder)
              || (text.startsWith(HELD) && System.nanoTime() - seenAt > termNanos);
      if ((abandoned || !text.startsWith(HELD)) && tryTake(present)) {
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
    } catch (ColdObjectException _) {
      // No holder has renewed it for days.
      Entry cold = bucket.find(key);
      return cold == null ? null : new Bucket.Content(cold.tag(), new byte[0]);
    }
  }

  private static String newHolder() {
    return HELD + UUID.randomUUID() + " ";
  }

  /// Writes the lock when another process may be doing the same.
  private boolean tryTake(@Nullable String expected) throws IOException {
    if (bucket.conditions().areEnforced()) {
      return tryWrite(holder, expected);
    }
    // The lock can have this process's text although another has won. That one then needs its term.
    String contender = newHolder();
    byte[] claim = contender.getBytes(UTF_8);
    long before = renewedAt;
    boolean won = false;
    try {
      bucket.overwrite(prefix + CLAIM, Body.of(claim));
      won =
          tryWrite(contender, expected)
              && Arrays.equals(claim, bucket.read(prefix + CLAIM, BYTES_MAX).bytes());
    } finally {
      holder = won ? contender : newHolder();
      tag = won ? tag : null;
      renewedAt = won ? renewedAt : before;
    }
    return won;
  }

  private void abortUploads() {
    try {
      bucket.abortAll(prefix);
    } catch (IOException e) {
      LOG.log(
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
    boolean mayBeTaken = System.nanoTime() - renewedAt > termNanos / 2;
    if (released == null || tag == null || !(mayBeTaken ? tryTake(tag) : tryWrite(holder, tag))) {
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
      if (tag == null || !tryWrite(FREE, tag)) {
        tag = null;
      }
    } catch (IOException _) {
      tag = null; // The lock expires.
    }
  }
}
