package dev.varve.sql.plan;

/// Which rows a join returns.
public enum JoinType {
  INNER,
  LEFT,
  RIGHT,
  FULL,
  /// Left rows that have a match.
  SEMI,
  /// Left rows that have no match.
  ANTI,
  RIGHT_SEMI,
  RIGHT_ANTI;

  /// Returns whether the join returns matching pairs.
  public boolean returnsPairs() {
    return compareTo(FULL) <= 0;
  }

  /// Returns whether a left row is returned on its own.
  public boolean keepsLeft(boolean matched) {
    return matched ? this == SEMI : this == LEFT || this == FULL || this == ANTI;
  }

  /// Returns the same join for swapped inputs.
  public JoinType mirrored() {
    return switch (this) {
      case INNER, FULL -> this;
      case LEFT -> RIGHT;
      case RIGHT -> LEFT;
      case SEMI -> RIGHT_SEMI;
      case ANTI -> RIGHT_ANTI;
      case RIGHT_SEMI -> SEMI;
      case RIGHT_ANTI -> ANTI;
    };
  }
}
