package dev.varve.sql.txn;

/// PostgreSQL's modes of a table lock, from the weakest to the strongest.
public enum LockMode {
  // Each bit, from the lowest, stands for a mode in this order that the mode excludes.
  ACCESS_SHARE(0b1000_0000),
  ROW_SHARE(0b1100_0000),
  ROW_EXCLUSIVE(0b1111_0000),
  SHARE_UPDATE_EXCLUSIVE(0b1111_1000),
  SHARE(0b1110_1100),
  SHARE_ROW_EXCLUSIVE(0b1111_1100),
  EXCLUSIVE(0b1111_1110),
  ACCESS_EXCLUSIVE(0b1111_1111);

  private final int excluded;

  LockMode(int excluded) {
    this.excluded = excluded;
  }

  /// Returns whether two sessions cannot hold these modes at once.
  @SuppressWarnings("EnumOrdinal") // The masks are in the order of the constants.
  public boolean conflictsWith(LockMode other) {
    return (excluded >> other.ordinal() & 1) != 0;
  }
}
