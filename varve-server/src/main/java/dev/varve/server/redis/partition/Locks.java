package dev.varve.server.redis.partition;

import dev.varve.server.datatype.Slots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// The exclusive locks of a shard's transactions.
///
/// A transaction takes all its locks in a shard at once, and visits shards in ascending order, so
/// there is no deadlock. Requests for a key are granted in order of arrival.
final class Locks {
  private record Waiter(Hold hold, Consumer<Boolean> granted) {}

  /// A set of locked or requested keys.
  private static final class Claims {
    private final Set<ByteBuffer> keys = new HashSet<>();
    private boolean all;

    boolean conflicts(Hold hold) {
      return all
          || (hold.isExclusive()
              ? !keys.isEmpty()
              : hold.keys.stream().anyMatch(key -> keys.contains(ByteBuffer.wrap(key))));
    }

    void add(Hold hold) {
      all |= hold.isExclusive();
      hold.keys.forEach(key -> keys.add(ByteBuffer.wrap(key)));
    }

    void remove(Hold hold) {
      all = false;
      hold.keys.forEach(key -> keys.remove(ByteBuffer.wrap(key)));
    }
  }

  private Claims held = new Claims();
  private final List<Waiter> waiters = new ArrayList<>();

  boolean isEmpty() {
    return !held.all && held.keys.isEmpty();
  }

  boolean isLocked(byte[] key) {
    return held.all || (!held.keys.isEmpty() && held.keys.contains(ByteBuffer.wrap(key)));
  }

  @SuppressWarnings("ByteBufferBackingArray") // Each wraps a whole key.
  boolean anyWithin(IntPredicate slots) {
    return held.all || held.keys.stream().anyMatch(key -> slots.test(Slots.of(key.array())));
  }

  /// Takes the locks unless another transaction holds or awaits one of them.
  boolean tryLock(Hold hold) {
    Claims awaited = new Claims();
    waiters.forEach(waiter -> awaited.add(waiter.hold));
    if (!held.conflicts(hold) && !awaited.conflicts(hold)) {
      take(hold);
    }
    return hold.locked;
  }

  private void take(Hold hold) {
    held.add(hold);
    hold.locked = true;
  }

  /// Queues a request. `granted` receives false if it is withdrawn.
  void await(Hold hold, Consumer<Boolean> granted) {
    waiters.add(new Waiter(hold, granted));
  }

  void release(Hold hold) {
    if (hold.locked) {
      held.remove(hold);
      hold.locked = false;
    }
    for (int i = 0; i < waiters.size(); i++) {
      if (waiters.get(i).hold == hold) {
        waiters.remove(i).granted.accept(false);
        return;
      }
    }
  }

  /// Grants the oldest request that can be granted, and returns whether there was one.
  boolean grantNext() {
    Claims earlier = new Claims();
    for (int i = 0; i < waiters.size(); i++) {
      Hold hold = waiters.get(i).hold;
      if (!held.conflicts(hold) && !earlier.conflicts(hold)) {
        take(hold);
        waiters.remove(i).granted.accept(true);
        return true;
      }
      earlier.add(hold);
    }
    return false;
  }

  void clear() {
    held = new Claims();
    waiters.forEach(waiter -> waiter.granted.accept(false));
    waiters.clear();
  }
}
