package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.jsonpath.PathExpr.Descendants;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

/// Writes a path in PostgreSQL's normal form.
final class PathText {
  private static final int ALWAYS = Integer.MAX_VALUE - 1;
  private static final int NEVER = -1;

  private PathText() {}

  static String of(PathExpr root) {
    return text(root, ALWAYS);
  }

  /// @param outer an operator of this precedence or lower gets parentheses
  private static String text(PathExpr expr, int outer) {
    return switch (expr) {
      case PathExpr.Literal(Jsonb value) -> value.toString();
      case PathExpr.Symbol(String name) -> name;
      case PathExpr.Variable(String name) -> "$" + Jsonb.of(name);
      case PathExpr.Chain(PathExpr head, List<PathExpr.Step> steps) ->
          head(head) + join(steps, PathText::step, "");
      case PathExpr.Sign(boolean negative, PathExpr operand) ->
          enclosed(
              (negative ? "-" : "+") + text(operand, PathParser.SIGN), PathParser.SIGN <= outer);
      case PathExpr.Calculation e -> infix(e.left(), e.operator(), e.right(), outer);
      case PathExpr.Junction e -> infix(e.left(), e.operator(), e.right(), outer);
      case PathExpr.Comparison e -> infix(e.left(), e.operator(), e.right(), outer);
      case PathExpr.LikeRegex(PathExpr operand, String pattern, String flags) ->
          enclosed(
              text(operand, ALWAYS)
                  + " like_regex "
                  + Jsonb.of(pattern)
                  + (flags.isEmpty() ? "" : " flag " + Jsonb.of(flags)),
              outer == ALWAYS);
      case PathExpr.Not e -> "!(" + text(e.operand(), NEVER) + ")";
      case PathExpr.IsUnknown e -> "(" + text(e.operand(), NEVER) + ") is unknown";
      case PathExpr.Exists e -> "exists (" + text(e.operand(), NEVER) + ")";
    };
  }

  private static String head(PathExpr head) {
    boolean plain =
        head instanceof PathExpr.Symbol
            || head instanceof PathExpr.Variable
            || (head instanceof PathExpr.Literal(Jsonb value) && value.shape() != Shape.NUMBER);
    return enclosed(text(head, NEVER), !plain);
  }

  private static String infix(PathExpr left, String operator, PathExpr right, int outer) {
    int level = PathParser.precedence(operator);
    return enclosed(text(left, level) + " " + operator + " " + text(right, level), level <= outer);
  }

  private static String enclosed(String text, boolean needed) {
    return needed ? "(" + text + ")" : text;
  }

  private static String step(PathExpr.Step step) {
    return switch (step) {
      case PathExpr.Key(Jsonb name) -> "." + name;
      case PathExpr.AnyKey _ -> ".*";
      case PathExpr.AnyElement _ -> "[*]";
      case PathExpr.Elements e -> "[" + join(e.ranges(), PathText::range, ",") + "]";
      case Descendants(int from, int to) ->
          from == 0 && to == Descendants.LAST
              ? ".**"
              : ".**{" + level(from) + (from == to ? "" : " to " + level(to)) + "}";
      case PathExpr.Filter e -> "?(" + text(e.condition(), NEVER) + ")";
      case PathExpr.Method e ->
          "." + e.name() + "(" + join(e.arguments(), Jsonb::toString, ",") + ")";
    };
  }

  private static String range(PathExpr.Range range) {
    return text(range.from(), NEVER) + (range.to() == null ? "" : " to " + text(range.to(), NEVER));
  }

  private static String level(int level) {
    return level == Descendants.LAST ? "last" : Integer.toString(level);
  }

  private static <T> String join(List<T> parts, Function<T, String> text, String separator) {
    StringJoiner joined = new StringJoiner(separator);
    for (T part : parts) {
      joined.add(text.apply(part));
    }
    return joined.toString();
  }
}
