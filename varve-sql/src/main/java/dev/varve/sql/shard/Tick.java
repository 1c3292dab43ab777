package dev.varve.sql.shard;

/// A position in the order of commits and snapshots. A commit's id is the tick at which it began.
///
/// @param generation identifies the coordinator, and rises with each new one
/// @param number counts that coordinator's events from 1
public record Tick(long generation, long number) implements Comparable<Tick> {
  /// Precedes all events.
  public static final Tick ZERO = new Tick(0, 0);

  /// Reads the result of [#writeTo].
  public static Tick read(MessageReader in) {
    return new Tick(in.number(), in.number());
  }

  /// Appends this tick, and returns `out`.
  public MessageWriter writeTo(MessageWriter out) {
    return out.number(generation).number(number);
  }

  boolean isAfter(Tick other) {
    return compareTo(other) > 0;
  }

  Tick min(Tick other) {
    return isAfter(other) ? other : this;
  }

  Tick max(Tick other) {
    return isAfter(other) ? this : other;
  }

  @Override
  public int compareTo(Tick other) {
    int order = Long.compare(generation, other.generation);
    return order != 0 ? order : Long.compare(number, other.number);
  }
}
