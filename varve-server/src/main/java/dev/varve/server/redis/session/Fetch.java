package dev.varve.server.redis.session;

import dev.varve.server.command.Keys;
import dev.varve.server.writepath.CacheMiss;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Reads a request's data from the disk on worker threads, while the shard serves other sessions.
///
/// The workers only warm the caches. The request then runs again from its start, so it cannot act
/// on a value that has changed in the meantime.
final class Fetch {
  /// A lookup in a large collection reads a few entries in sequence. After this many attempts a
  /// command waits for the disk itself, since each attempt repeats the work of the previous ones.
  private static final int ATTEMPTS_MAX = 6;

  private static final int KEYS_MAX = 256;

  private final Set<CacheMiss.Key> keys = new HashSet<>();
  private final AtomicInteger running = new AtomicInteger();
  private int attempts;

  private Fetch() {}

  /// Returns the keys that were fetched for a call, or null if a miss must not end it.
  static @Nullable Set<CacheMiss.Key> known(Call call, @Nullable Fetch earlier) {
    if (!Routing.isData(call.entry)
        || !call.entry.isShort()
        || call.route instanceof Route.Spread
        || call.session.requestId != null
        || call.isFromSource()
        || !call.service.monitors.isEmpty()) {
      return null;
    }
    if (earlier == null) {
      return Set.of();
    }
    return earlier.attempts < ATTEMPTS_MAX ? earlier.keys : null;
  }

  /// Fetches the missed entry and, at the first miss, the other keys that the command names. The
  /// session is scheduled when all have been read.
  static Fetch start(Call call, CacheMiss miss, @Nullable Fetch earlier) {
    Fetch fetch = earlier == null ? new Fetch() : earlier;
    List<CacheMiss> misses = new ArrayList<>(List.of(miss));
    if (fetch.attempts++ == 0) {
      addNamedKeys(call, misses);
    }
    misses.removeIf(each -> !fetch.keys.add(each.key()));
    fetch.running.set(misses.size());
    for (CacheMiss each : misses) {
      try {
        call.service.fetchWorkers.execute(() -> fetch.run(each, call.session));
      } catch (RejectedExecutionException stopping) {
        fetch.run(each, call.session);
      }
    }
    return fetch;
  }

  private static void addNamedKeys(Call call, List<CacheMiss> misses) {
    List<Keys.Use> uses = call.entry.command().keys().find(call.args);
    for (int i = 1; i < Math.min(uses.size(), KEYS_MAX); i++) {
      try {
        var _ = call.db().load(call.args.get(uses.get(i).index()));
      } catch (CacheMiss miss) {
        misses.add(miss);
      } catch (RuntimeException e) {
        return; // The command will report it.
      }
    }
  }

  private void run(CacheMiss miss, ClientSession session) {
    try {
      miss.fetch();
    } finally {
      if (running.decrementAndGet() == 0) {
        session.schedule();
      }
    }
  }

  boolean isDone() {
    return running.get() == 0;
  }
}
