package dev.varve.lua.value;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts the steps and allocations of a program.
///
/// Allocations add up until they reach the amount that the [Governor] has granted. A census of the
/// reachable values then replaces the sum, so garbage does not count toward the limit.
public final class Meter {
  /// A step is about one instruction.
  public static final int POLL_STEPS = 20_000;

  /// What a program may hold without asking.
  public static final long FREE_BYTES = 1 << 20;

  private static final int BYTES_PER_STEP = 32;

  private final Governor governor;
  private final Consumer<Consumer<@Nullable Object>> roots;
  private long fuel = POLL_STEPS;
  private long used;
  private long granted = FREE_BYTES;

  /// The grant after the last [#shrink].
  private long kept = FREE_BYTES;

  /// Recent allocations, which only Java variables may refer to.
  private long unrooted;

  private int census;

  /// @param roots passes every value that the program can reach directly to its argument
  public Meter(Governor governor, Consumer<Consumer<@Nullable Object>> roots) {
    this.governor = governor;
    this.roots = roots;
  }

  /// Counts work.
  public void step(long steps) {
    fuel -= steps;
    if (fuel < 0) {
      fuel = POLL_STEPS;
      governor.poll();
    }
  }

  /// Counts the work of reading or copying bytes.
  public void scan(long bytes) {
    step(bytes / BYTES_PER_STEP);
  }

  /// Counts memory. Call it before allocating a large amount.
  public void allocate(long bytes) {
    used += bytes;
    unrooted += bytes;
    if (used > granted) {
      collect();
    }
    scan(bytes);
  }

  /// Declares that everything allocated so far is reachable from the roots, or garbage.
  public void settle() {
    unrooted = 0;
  }

  /// Returns an upper estimate of the bytes held.
  public long used() {
    return used;
  }

  /// Takes a census and returns the live bytes.
  public long measure() {
    var _ = count();
    return used;
  }

  /// Takes a census and renews the grant.
  public void collect() {
    long visited = count();
    granted = governor.reserve(used, Math.max(FREE_BYTES, 2 * used));
    step(visited);
  }

  /// Returns what a finished program was granted and no longer holds.
  public void shrink() {
    if (granted > kept) {
      long wanted = Math.min(granted, Math.max(FREE_BYTES, 2 * measure()));
      granted = governor.reserve(Math.min(used, wanted / 2), wanted);
      kept = granted;
    }
  }

  /// Measures the reachable values, and returns the number of references to them.
  private long count() {
    int mark = ++census;
    ArrayDeque<HeapObject> pending = new ArrayDeque<>();
    long[] live = {unrooted, 0};
    Consumer<@Nullable Object> visitor =
        value -> {
          live[1]++;
          if (value instanceof HeapObject object && object.mark != mark) {
            object.mark = mark;
            live[0] += object.heapBytes();
            if (!(object instanceof LuaString)) {
              pending.add(object);
            }
          }
        };
    roots.accept(visitor);
    while (!pending.isEmpty()) {
      pending.removeLast().visitReferences(visitor);
    }
    used = live[0];
    return live[1];
  }
}
