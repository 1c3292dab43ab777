package dev.varve.server.flow;

import dev.varve.server.config.Setting;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Counts the memory that clients hold, and evicts a client that exceeds its limit, or the largest
/// one when the total does.
///
/// @threads safe
public final class Buffers {
  private static final int LARGE_BYTES = 256 << 10;

  private final long clientMax;
  private final long totalMax;
  private final AtomicLong total = new AtomicLong();
  private final Set<Account> accounts = ConcurrentHashMap.newKeySet();
  private long replayBytes;

  public Buffers(long clientMax, long totalMax) {
    this.clientMax = clientMax;
    this.totalMax = totalMax;
  }

  public long total() {
    return total.get();
  }

  /// @param onEviction receives the setting whose limit was exceeded
  public Account open(Consumer<Setting> onEviction) {
    Account account = new Account(onEviction);
    accounts.add(account);
    return account;
  }

  /// Counts the memory of the logs that a streamed reply replays, if it fits. No eviction selects
  /// that memory, so it may take only half of the total.
  public synchronized boolean tryHoldReplay(long bytes) {
    if (bytes > 0
        && (bytes > totalMax / 2 - replayBytes || bytes > totalMax - totalMax / 8 - total.get())) {
      return false;
    }
    replayBytes += bytes;
    total.addAndGet(bytes);
    return true;
  }

  public synchronized void releaseReplay(long bytes) {
    replayBytes -= bytes;
    total.addAndGet(-bytes);
  }

  private synchronized void evictLargest() {
    if (total.get() > totalMax) {
      accounts.stream()
          .max(
              Comparator.comparing((Account each) -> !each.spared && each.bytes() >= LARGE_BYTES)
                  .thenComparingLong(Account::bytes))
          .ifPresent(largest -> largest.evict(Setting.MAX_TOTAL_BUFFER));
    }
  }

  /// The memory of one client.
  public final class Account {
    /// So far below zero that later additions leave it negative.
    private static final long CLOSED = Long.MIN_VALUE / 2;

    /// After `CLIENT NO-EVICT`, other large accounts are evicted first.
    public volatile boolean spared;

    private final AtomicLong bytes = new AtomicLong();
    private final Consumer<Setting> onEviction;

    private Account(Consumer<Setting> onEviction) {
      this.onEviction = onEviction;
    }

    public void add(long delta) {
      long own = bytes.addAndGet(delta);
      if (own < CLOSED / 2) {
        return;
      }
      long all = total.addAndGet(delta);
      if (own > clientMax) {
        evict(Setting.MAX_CLIENT_BUFFER);
      } else if (all > totalMax) {
        evictLargest();
      }
    }

    /// Returns whether this much more leaves every client connected. A large account must also
    /// leave an eighth of the total to the small requests of others.
    public boolean fits(long more) {
      return more <= clientMax - bytes()
          && (bytes() + more < LARGE_BYTES
              || more <= totalMax - Math.min(totalMax / 8, totalMax - clientMax) - total.get());
    }

    /// Adds bytes if they [fit][#fits].
    public boolean tryAdd(long more) {
      if (bytes() + more < Math.min(LARGE_BYTES, clientMax)) {
        add(more);
        return true;
      }
      synchronized (Buffers.this) {
        boolean fits = fits(more);
        if (fits) {
          add(more);
        }
        return fits;
      }
    }

    public long bytes() {
      return Math.max(0, bytes.get());
    }

    public boolean isClosed() {
      return bytes.get() < CLOSED / 2;
    }

    private void evict(Setting limit) {
      if (close()) {
        onEviction.accept(limit);
      }
    }

    /// Releases everything and returns whether the account was open.
    public boolean close() {
      boolean wasOpen = accounts.remove(this);
      if (wasOpen) {
        total.addAndGet(-bytes.getAndSet(CLOSED));
      }
      return wasOpen;
    }
  }
}
