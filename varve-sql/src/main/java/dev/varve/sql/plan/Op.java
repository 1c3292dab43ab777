package dev.varve.sql.plan;

/// The operators that the planner understands. All others are functions in the registry.
public enum Op {
  AND("AND"),
  OR("OR"),
  NOT("NOT"),
  EQ("="),
  NE("<>"),
  LT("<"),
  LE("<="),
  GT(">"),
  GE(">="),
  SAME("IS NOT DISTINCT FROM"),
  IS_NULL("IS NULL"),
  /// The tested value, then the list.
  IN("IN"),
  /// A value, an array, and a test of the value and one element that holds for any element.
  ANY("ANY"),
  /// In the test of [#ANY], the value (operand 0) or the element (operand 1).
  PLACEHOLDER("PLACEHOLDER"),
  /// Among the values for which an index is searched, all elements of an array.
  ELEMENTS("ELEMENTS"),
  /// Text, pattern and escape character.
  LIKE("LIKE"),
  ILIKE("ILIKE"),
  /// The text with which every match of a pattern and an escape character starts. A single operand
  /// is plain text.
  PREFIX("PREFIX"),
  /// The least text above all that start with the operand, or null if the operand is empty.
  PREFIX_END("PREFIX_END"),
  ADD("+"),
  SUBTRACT("-"),
  MULTIPLY("*"),
  DIVIDE("/"),
  REMAINDER("%"),
  NEGATE("NEGATE"),
  CAST("CAST"),
  /// An operand, pairs of a value to match and a result, then the default result.
  CASE("CASE"),
  COALESCE("COALESCE");

  private final String symbol;

  Op(String symbol) {
    this.symbol = symbol;
  }

  /// Returns the operator with this symbol, in either case.
  public static Op of(String symbol) {
    for (Op op : values()) {
      if (op.symbol.equalsIgnoreCase(symbol)) {
        return op;
      }
    }
    throw new IllegalArgumentException(symbol);
  }

  /// Returns the spelling in SQL.
  public String symbol() {
    return symbol;
  }

  /// Returns whether this is one of `= <> < <= > >=`.
  public boolean isComparison() {
    return compareTo(EQ) >= 0 && compareTo(GE) <= 0;
  }

  /// Returns whether this is a comparison, arithmetic or a cast, which yield null for a null
  /// operand.
  public boolean isStrict() {
    return isComparison() || (compareTo(ADD) >= 0 && compareTo(CAST) <= 0);
  }

  /// Returns the same comparison for swapped operands.
  public Op mirrored() {
    return switch (this) {
      case LT -> GT;
      case LE -> GE;
      case GT -> LT;
      case GE -> LE;
      default -> this;
    };
  }

  /// Returns the opposite comparison.
  public Op negated() {
    return switch (this) {
      case EQ -> NE;
      case NE -> EQ;
      case LT -> GE;
      case LE -> GT;
      case GT -> LE;
      case GE -> LT;
      default -> throw new IllegalStateException(symbol);
    };
  }

  /// Returns whether this comparison holds for a result of `compare`.
  public boolean holds(int order) {
    if (order == 0) {
      return this == EQ || this == LE || this == GE;
    }
    return this == NE || (order < 0 ? this == LT || this == LE : this == GT || this == GE);
  }
}
