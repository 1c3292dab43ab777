package dev.varve.sql.load;

/// A 64-bit hash of a row's values. It is stored, so it must not change between releases.
public final class Fingerprint {
  private long hash = 1;

  /// Starts a row.
  public Fingerprint() {}

  /// Adds a number, a character or a marker between values.
  public void add(long value) {
    long mixed = (hash ^ value) * 0xBF58476D1CE4E5B9L;
    hash = (mixed ^ (mixed >>> 31)) + 1;
  }

  /// Returns the hash of everything added.
  public long value() {
    return hash;
  }
}
