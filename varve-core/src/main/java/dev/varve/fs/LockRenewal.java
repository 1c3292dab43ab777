package dev.varve.fs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Renews the file locks of this process, on one thread that runs while there are any.
///
/// @threads safe
final class LockRenewal {
  static final long INTERVAL_NANOS = 250_000_000;

  /// Guards itself and [#thread].
  private static final List<OsDirectoryLock> LOCKS = new ArrayList<>();

  private static @Nullable Thread thread;

  private LockRenewal() {}

  static void add(OsDirectoryLock lock) {
    synchronized (LOCKS) {
      if (thread == null) {
        thread = Thread.ofPlatform().daemon().name("varve-lock").start(LockRenewal::run);
      }
      LOCKS.add(lock);
    }
  }

  /// Ends the renewal of a lock. After the last one, it waits for the thread to end.
  static void remove(OsDirectoryLock lock) {
    Thread ending;
    synchronized (LOCKS) {
      ending = LOCKS.remove(lock) && LOCKS.isEmpty() ? thread : null;
      if (ending == null) {
        return;
      }
      thread = null;
    }
    LockSupport.unpark(ending);
    try {
      ending.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void run() {
    while (true) {
      LockSupport.parkNanos(INTERVAL_NANOS);
      var _ = Thread.interrupted(); // An interrupt would close the files.
      synchronized (LOCKS) {
        if (!Thread.currentThread().equals(thread)) {
          return;
        }
        for (int i = 0; i < LOCKS.size(); i++) {
          LOCKS.get(i).renew();
        }
      }
    }
  }
}
