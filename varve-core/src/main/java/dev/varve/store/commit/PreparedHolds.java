package dev.varve.store.commit;

import dev.varve.base.Clock;
import dev.varve.kv.LockTimeoutException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.txn.HeldRanges;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What all prepared transactions hold, and the waiting for it.
///
/// @threads safe. Changes: whoever has all lanes. [#requireFree]: whoever has one.
public final class PreparedHolds {
  /** How long a write outside of a transaction waits: as long as one within by default. */
  private static final Duration WAIT = Duration.ofSeconds(1);

  /** How long nobody looks whether the store is closed. */
  private static final long LOOK_NANOS = 20_000_000;

  private final Clock clock;
  private final Map<String, PreparedHold> holds = new ConcurrentHashMap<>();
  private final HeldRanges<PreparedHold> writes = new HeldRanges<>();
  private final HeldRanges<PreparedHold> dependencies = new HeldRanges<>();

  /** For those who have nothing to wait for: one look. */
  private volatile boolean any;

  PreparedHolds(Clock clock) {
    this.clock = clock;
  }

  Collection<PreparedHold> all() {
    return holds.values();
  }

  @Nullable PreparedHold find(String id) {
    return holds.get(id);
  }

  void add(PreparedHold hold, PreparedRecord record) {
    writes.add(hold, record.writes());
    dependencies.add(hold, record.held());
    holds.put(hold.id(), hold);
    any = true;
  }

  void remove(PreparedHold hold) {
    writes.remove(hold);
    dependencies.remove(hold);
    holds.remove(hold.id());
    any = !holds.isEmpty();
  }

  /// Checks that a commit may write what it is about to.
  ///
  /// @throws KeysHeld when it has to wait
  void requireFree(MutationWriter writer) {
    if (!any) {
      return;
    }
    MutationReader reader = new MutationReader();
    requireNone(
        writes.find(reader.reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end())));
    requireNone(
        dependencies.find(
            reader.reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end())));
  }

  /// Checks that a transaction may be prepared beside the others.
  ///
  /// @throws KeysHeld when it has to wait for one of them
  void requireFree(PreparedRecord record) {
    // Either may commit first, so neither may write what the other depends on.
    requireNone(writes.find(record.writes()));
    requireNone(dependencies.find(record.writes()));
    requireNone(writes.find(record.held()));
  }

  private static void requireNone(@Nullable PreparedHold hold) {
    if (hold != null) {
      throw new KeysHeld(hold);
    }
  }

  /// Tries a write again that met [KeysHeld], each time when what held it is resolved.
  ///
  /// @throws LockTimeoutException when that takes too long
  <T> @Nullable T again(KeysHeld first, CommitPipeline pipeline, Supplier<@Nullable T> write) {
    long begin = clock.nanos();
    KeysHeld held = first;
    while (true) {
      if (!await(held, pipeline, begin, WAIT)) {
        throw new LockTimeoutException(
            "the prepared transaction '"
                + held.hold().id()
                + "' has locked a key of this write and was not resolved within "
                + WAIT.toMillis()
                + " ms: nothing was written. Try again, or resolve it: Store.commitPrepared or"
                + " Store.rollbackPrepared");
      }
      try {
        return write.get();
      } catch (KeysHeld again) {
        held = again;
      }
    }
  }

  /// Waits until what was in the way is resolved, or `timeout` has passed since `begin`; answers
  /// whether it is. With no lane taken.
  public boolean await(KeysHeld held, CommitPipeline pipeline, long begin, Duration timeout) {
    boolean interrupted = false;
    try {
      while (true) {
        pipeline.requireUsable();
        long left = timeout.toNanos() - (clock.nanos() - begin);
        try {
          if (held.hold().await(Math.clamp(left, 0, LOOK_NANOS))) {
            return true;
          }
        } catch (InterruptedException e) {
          // An interrupt ends no wait of this store; the caller finds it afterwards.
          interrupted = true;
        }
        if (left <= 0) {
          return false;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
