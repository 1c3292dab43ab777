package dev.varve.kv;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides which expired data must not be deleted yet, because the wall clock has jumped. Expiring
/// keyspaces use it, and so can a layer that deletes by time.
///
/// A jump puts the deadlines that were ahead of the clock on *hold*, and they then come due as time
/// really passes. While the process runs, the monotonic clock measures that time. Across a restart,
/// a wrong clock cannot be told from a device that was switched off, so a gap counts only up to a
/// *tolerance*. All times are in milliseconds.
///
/// @threads safe
public final class ExpiryClock {
  /// The first byte of the stored form.
  public static final byte VERSION = 3;

  private static final long HOUR = TimeUnit.HOURS.toMillis(1);
  private static final long DAY = TimeUnit.DAYS.toMillis(1);

  /// While the process runs, a smaller difference between the two clocks is no jump.
  private static final long DRIFT = 2000;

  private static final int HOLDS_MAX = 16;
  private static final long UNKNOWN = Long.MIN_VALUE;

  /// Deadlines that are not due, whatever the wall clock says.
  ///
  /// @param after the time that the clock would show without the jump
  /// @param through the last deadline on hold
  /// @param remaining how much time must pass until the hold ends
  public record Hold(long after, long through, long remaining) {}

  /// A [Hold] and what is known about its start.
  ///
  /// @param exact whether the jump happened while the process ran, so that its size is known
  private record Entry(long after, long through, long remaining, boolean exact) {}

  private final List<Entry> holds = new ArrayList<>();
  private long lifetime;
  private long seen;
  private long saved = UNKNOWN;
  private long monotonic = UNKNOWN;

  /// Continues from a stored state, or else trusts the time `now`.
  ///
  /// @param lifetime the time to live of all the data, or 0 if it varies
  /// @throws UsageException if the state has an unknown format
  public ExpiryClock(long lifetime, byte @Nullable [] stored, long now) {
    this.lifetime = lifetime;
    seen = now;
    if (stored == null) {
      return;
    }
    if (stored.length % 25 != 9 || stored[0] != VERSION) {
      throw new UsageException("an expiry clock has an unknown format; it may need a newer Varve");
    }
    ByteBuffer in = ByteBuffer.wrap(stored, 1, stored.length - 1);
    seen = in.getLong();
    saved = seen;
    while (in.hasRemaining()) {
      holds.add(new Entry(in.getLong(), in.getLong(), in.getLong(), in.get() == 1));
    }
  }

  private long tolerance() {
    return Math.max(HOUR, lifetime / 4);
  }

  /// Takes a reading of the wall clock, and one of the monotonic clock in nanoseconds.
  public synchronized void advance(long now, long nanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    boolean running = monotonic != UNKNOWN;
    long step = now - seen;
    long elapsed = running ? Math.max(0, millis - monotonic) : Math.clamp(step, 0, tolerance());
    holds.replaceAll(hold ->
        new Entry(hold.after + elapsed, hold.through, hold.remaining - elapsed, hold.exact));
    if (holds.removeIf(hold -> hold.remaining <= 0 || hold.after >= hold.through)) {
      saved = UNKNOWN;
    }
    if (Math.abs(step - elapsed) > (running ? DRIFT : 0)) {
      jump(running ? seen + elapsed : seen, now, running);
      saved = UNKNOWN;
    }
    seen = now;
    monotonic = millis;
  }

  private void jump(long from, long to, boolean exact) {
    if (lifetime == 0) {
      skip(from, to);
      return;
    }
    // A device that starts in 1970 and then learns the time has only been switched off. An exact
    // hold has no such gap, so a clock that returns ahead of it is still wrong.
    holds.removeIf(hold ->
        hold.after > from
            && hold.after <= to
            && to - hold.after <= (hold.exact ? DRIFT : tolerance()));
    // The stored reading can be older than the last data.
    add(new Entry(from, from + lifetime + tolerance() / 4, lifetime + tolerance() / 4, exact));
  }

  /// Without a lifetime, only the skipped deadlines are on hold. Further jumps do not prolong that,
  /// or a device that always starts in 1970 would never delete anything.
  private void skip(long from, long to) {
    if (to > from) {
      Entry old = holds.isEmpty() ? new Entry(from, to, DAY, false) : holds.removeFirst();
      holds.add(
          new Entry(Math.min(from, old.after), Math.max(to, old.through), old.remaining, false));
    }
  }

  private void add(Entry hold) {
    holds.add(hold);
    holds.sort(Comparator.comparingLong(Entry::after));
    if (holds.size() > HOLDS_MAX) {
      int closest = 0;
      for (int i = 1; i + 1 < holds.size(); i++) {
        closest = distanceToNext(i) < distanceToNext(closest) ? i : closest;
      }
      Entry a = holds.get(closest);
      Entry b = holds.remove(closest + 1);
      holds.set(
          closest,
          new Entry(
              a.after,
              Math.max(a.through, b.through),
              Math.max(a.remaining, b.remaining),
              a.exact || b.exact));
    }
    saved = UNKNOWN;
  }

  private long distanceToNext(int index) {
    return holds.get(index + 1).after - holds.get(index).after;
  }

  /// Keeps the data from a deadline on that has expired by now, for one lifetime up to a day.
  public synchronized void reprieve(long deadline) {
    long grace = lifetime == 0 ? DAY : Math.min(lifetime, DAY);
    add(new Entry(deadline - 1 - grace, seen, grace, false));
  }

  /// Changes the lifetime. A longer one keeps the holds, and any other accepts the wall clock.
  public synchronized void setLifetime(long value) {
    long added = value - lifetime;
    if (added <= 0) {
      holds.clear();
    }
    holds.replaceAll(hold ->
        new Entry(hold.after + added, hold.through + added, hold.remaining + added, hold.exact));
    lifetime = value;
    saved = UNKNOWN;
  }

  /// Returns the last reading of the wall clock.
  public synchronized long now() {
    return seen;
  }

  /// Returns the holds in order of their starts. They may overlap.
  public synchronized List<Hold> holds() {
    return holds.stream().map(hold -> new Hold(hold.after, hold.through, hold.remaining)).toList();
  }

  /// Returns whether the state has changed enough since [#markStored] to be stored again.
  public synchronized boolean isUnstored() {
    return saved == UNKNOWN || Math.abs(seen - saved) >= tolerance() / 4;
  }

  /// Notes that the state has been stored.
  public synchronized void markStored() {
    saved = seen;
  }

  /// Returns the state in its stored form.
  public synchronized byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(9 + 25 * holds.size()).put(VERSION).putLong(seen);
    for (Entry hold : holds) {
      out.putLong(hold.after).putLong(hold.through).putLong(hold.remaining);
      out.put((byte) (hold.exact ? 1 : 0));
    }
    return out.array();
  }
}
