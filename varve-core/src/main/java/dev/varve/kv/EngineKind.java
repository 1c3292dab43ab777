package dev.varve.kv;

/// The storage engines available to a keyspace.
public enum EngineKind {
  /// An unordered in-memory array with linear search, for up to a few hundred entries.
  ARRAY(1, false),
  /// A red-black tree, for ordered data that fits in memory.
  RBTREE(2, true),
  /// A hash table, for point access to data that fits in memory.
  HASH(3, false),
  /// A disk-based B+Tree with cached leaves, for read-heavy ordered data of any size.
  BTREE(4, true),
  /// A log-structured merge tree, for ordered data of any size.
  LSM(5, true);

  private final int code;
  private final boolean ordered;

  EngineKind(int code, boolean ordered) {
    this.code = code;
    this.ordered = ordered;
  }

  /// Returns the engine's code in files. Codes are never reused.
  public int code() {
    return code;
  }

  /// Returns whether it keeps keys in order. Without order there is no range, seek, first, last or
  /// previous.
  public boolean isOrdered() {
    return ordered;
  }

  /// Returns whether the engine keeps an exact entry count. Others report an estimate and count by
  /// scanning.
  public boolean isCounted() {
    return this != LSM;
  }

  /// Returns whether all its entries are in memory. One that is not keeps them in files.
  public boolean isResident() {
    return this != LSM && this != BTREE;
  }

  /// The kind of this number.
  ///
  /// @throws UsageException if there is none
  public static EngineKind ofCode(int code) {
    for (EngineKind kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new UsageException("no engine has the number " + code);
  }
}
