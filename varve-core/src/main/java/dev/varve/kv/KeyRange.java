package dev.varve.kv;

import dev.varve.base.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A range of keys with an inclusive lower and an exclusive upper bound, both optional.
///
/// @threads immutable
public final class KeyRange {
  private static final byte[] LEAST = {};
  private static final KeyRange ALL = new KeyRange(null, null);
  private static final KeyRange NOTHING = new KeyRange(null, LEAST);

  private final byte @Nullable [] from;
  private final byte @Nullable [] to;

  private KeyRange(byte @Nullable [] from, byte @Nullable [] to) {
    this.from = from;
    this.to = to;
  }

  /// Every key.
  public static KeyRange all() {
    return ALL;
  }

  /// The keys that begin with `prefix`.
  public static KeyRange prefix(byte[] prefix) {
    byte[] after = Bytes.afterPrefix(prefix);
    return new KeyRange(
        prefix.length == 0 ? null : prefix.clone(), after.length == 0 ? null : after);
  }

  /// `from` itself and every greater key.
  public static KeyRange atLeast(byte[] from) {
    return new KeyRange(from.clone(), null);
  }

  /// Every key greater than `from`.
  public static KeyRange greaterThan(byte[] from) {
    byte[] next = Bytes.after(from, Limits.KEY_BYTES_MAX);
    return next.length == 0 ? NOTHING : new KeyRange(next, null);
  }

  /// Every key less than `to`.
  public static KeyRange lessThan(byte[] to) {
    return new KeyRange(null, to.clone());
  }

  /// `to` itself and every lesser key.
  public static KeyRange atMost(byte[] to) {
    return new KeyRange(null, nextOrNull(to));
  }

  /// Returns the range from `from` inclusive to `to` exclusive; empty unless `to` is greater.
  public static KeyRange of(byte[] from, byte[] to) {
    return new KeyRange(from.clone(), to.clone());
  }

  /// Returns the range from `from` to `to`, both inclusive.
  public static KeyRange closed(byte[] from, byte[] to) {
    return new KeyRange(from.clone(), nextOrNull(to));
  }

  /** The least key that is greater; null when there is none. */
  private static byte @Nullable [] nextOrNull(byte[] key) {
    byte[] next = Bytes.after(key, Limits.KEY_BYTES_MAX);
    return next.length == 0 ? null : next;
  }

  /// Returns the inclusive lower bound, or null if unbounded.
  public byte @Nullable [] from() {
    return from == null ? null : from.clone();
  }

  /// Returns the exclusive upper bound, or null if unbounded.
  public byte @Nullable [] to() {
    return to == null ? null : to.clone();
  }

  /// Returns whether the range is unbounded on both sides.
  public boolean isAll() {
    return from == null && to == null;
  }

  /// Returns whether no key can be in it.
  public boolean isEmpty() {
    return to != null && (to.length == 0 || (from != null && Bytes.compare(from, to) >= 0));
  }

  /// Returns whether `key` is in it.
  public boolean contains(byte[] key) {
    return !isBelow(key) && !isAbove(key);
  }

  /// Returns whether `key` is less than every key in it.
  public boolean isBelow(byte[] key) {
    return from != null && Bytes.compare(key, from) < 0;
  }

  /// Returns whether `key` is greater than every key in it.
  public boolean isAbove(byte[] key) {
    return to != null && Bytes.compare(key, to) >= 0;
  }

  /// The keys that are in this range and in `other`.
  public KeyRange intersect(KeyRange other) {
    boolean ownFrom = other.from == null || (from != null && Bytes.compare(from, other.from) >= 0);
    boolean ownTo = other.to == null || (to != null && Bytes.compare(to, other.to) <= 0);
    return new KeyRange(ownFrom ? from : other.from, ownTo ? to : other.to);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRange range
        && Arrays.equals(from, range.from)
        && Arrays.equals(to, range.to);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(from) + Arrays.hashCode(to);
  }

  /// Returns only the lengths of the bounds, to keep keys out of logs.
  @Override
  public String toString() {
    return "KeyRange["
        + (from == null ? "-" : from.length + " B")
        + ", "
        + (to == null ? "-" : to.length + " B")
        + ")";
  }
}
