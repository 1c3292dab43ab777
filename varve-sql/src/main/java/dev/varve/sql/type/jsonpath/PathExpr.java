package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.Jsonb;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The syntax tree of a path.
sealed interface PathExpr {
  /// An expression that is true, false or unknown.
  sealed interface Predicate extends PathExpr {}

  record Literal(Jsonb value) implements PathExpr {}

  /// `$`, `@` or `last`.
  record Symbol(String name) implements PathExpr {}

  record Variable(String name) implements PathExpr {}

  record Chain(PathExpr head, List<Step> steps) implements PathExpr {}

  record Sign(boolean negative, PathExpr operand) implements PathExpr {}

  record Calculation(String operator, PathExpr left, PathExpr right) implements PathExpr {}

  /// `&&` or `||`.
  record Junction(String operator, Predicate left, Predicate right) implements Predicate {}

  /// A comparison or `starts with`.
  record Comparison(String operator, PathExpr left, PathExpr right) implements Predicate {}

  record LikeRegex(PathExpr operand, String pattern, String flags) implements Predicate {}

  record Not(Predicate operand) implements Predicate {}

  record IsUnknown(Predicate operand) implements Predicate {}

  record Exists(PathExpr operand) implements Predicate {}

  /// Maps an item to any number of items.
  sealed interface Step {}

  record Key(Jsonb name) implements Step {}

  record AnyKey() implements Step {}

  record AnyElement() implements Step {}

  record Range(PathExpr from, @Nullable PathExpr to) {}

  record Elements(List<Range> ranges) implements Step {}

  /// `.**`: the items between two depths.
  record Descendants(int from, int to) implements Step {
    static final int LAST = Integer.MAX_VALUE;
  }

  record Filter(Predicate condition) implements Step {}

  record Method(String name, List<Jsonb> arguments) implements Step {}
}
