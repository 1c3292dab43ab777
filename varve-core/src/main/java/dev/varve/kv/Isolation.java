package dev.varve.kv;

/// Transaction isolation levels.
///
/// | level | reads | aborts if a commit after its snapshot wrote |
/// |---|---|---|
/// | [#READ_COMMITTED] | the newest, at each call | nothing: the last to commit wins |
/// | [#SNAPSHOT] | one snapshot | a key that it writes too |
/// | [#SERIALIZABLE] | one snapshot | a key that it writes or has read, or any key in a range that it has read |
///
/// At every level a transaction reads what it has written itself, no other reads any of that before
/// the commit and then all of it at once, and what [Transaction#getForUpdate] has read is not
/// written by others before the commit, or the commit is rejected.
///
/// Serializable transactions take effect in the order of their commits, which is the order of real
/// time too; one that writes nothing, at its snapshot.
public enum Isolation {
  /// The same as [#READ_COMMITTED]: uncommitted writes are never visible.
  READ_UNCOMMITTED,
  /// Each call reads a new snapshot of committed data.
  READ_COMMITTED,
  /// The same as [#SNAPSHOT].
  REPEATABLE_READ,
  /// All reads use one snapshot; the first transaction to commit a key wins.
  SNAPSHOT,
  /// As if transactions had run one after the other.
  SERIALIZABLE;

  /// The level that this one behaves as.
  public Isolation effective() {
    return switch (this) {
      case READ_UNCOMMITTED, READ_COMMITTED -> READ_COMMITTED;
      case REPEATABLE_READ, SNAPSHOT -> SNAPSHOT;
      case SERIALIZABLE -> SERIALIZABLE;
    };
  }
}
