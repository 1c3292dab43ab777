package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.jsonpath.PathExpr.Predicate;
import dev.varve.sql.type.jsonpath.PathExpr.Step;
import dev.varve.sql.type.jsonpath.PathLexer.Kind;
import dev.varve.sql.type.regex.Flags;
import dev.varve.sql.type.regex.Regex;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses a path by precedence climbing.
final class PathParser {
  static final int OR = 0;
  static final int AND = 1;
  static final int COMPARISON = 2;
  static final int SUM = 3;
  static final int PRODUCT = 4;
  static final int SIGN = 5;

  /// Bounds the recursion over the tree. Each operator, step and parenthesis is a level.
  private static final int DEPTH_MAX = 200;

  private static final int ZEROS_MAX = 1_000_000;
  private static final Set<String> METHODS =
      Set.of(
          "abs size type floor double ceiling keyvalue bigint boolean date integer number string"
              .split(" ", -1));

  private final PathLexer in;
  private final int depthMax;
  private int depth;
  private int deepest;
  private int addedZeros;
  private int filters;
  private int subscripts;

  private PathParser(String text, int depthMax) {
    this.depthMax = depthMax;
    in = new PathLexer(text);
  }

  /// @param stored whether the text is in normal form, whose parentheses can add levels
  static JsonPath parse(String text, boolean stored) {
    if (text.isBlank()) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input syntax for type jsonpath: it is empty");
    }
    PathParser parser = new PathParser(text, stored ? 3 * DEPTH_MAX : DEPTH_MAX);
    boolean strict = !parser.accept("lax") && parser.accept("strict");
    PathExpr root = parser.expression(OR);
    parser.require(parser.in.kind == Kind.END);
    return new JsonPath(strict, root);
  }

  static int precedence(String operator) {
    return switch (operator) {
      case "||" -> OR;
      case "&&" -> AND;
      case "==", "!=", "<", "<=", ">", ">=", "starts", "starts with", "like_regex" -> COMPARISON;
      case "+", "-" -> SUM;
      case "*", "/", "%" -> PRODUCT;
      default -> -1;
    };
  }

  private String keyword() {
    return in.kind == Kind.SYMBOL || in.kind == Kind.WORD ? TextCase.lower(in.text) : "";
  }

  private boolean accept(String keyword) {
    boolean seen = keyword().equals(keyword);
    if (seen) {
      in.advance();
    }
    return seen;
  }

  private void expect(String keyword) {
    require(accept(keyword));
  }

  private void require(boolean condition) {
    if (!condition) {
      throw in.error("syntax error");
    }
  }

  private Predicate predicate(PathExpr expr) {
    require(expr instanceof Predicate);
    return (Predicate) expr;
  }

  private PathExpr value(PathExpr expr) {
    require(!(expr instanceof Predicate));
    return expr;
  }

  private void reach(int level) {
    deepest = Math.max(deepest, level);
    if (level > depthMax) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "a jsonpath is nested more than " + DEPTH_MAX + " levels");
    }
  }

  private PathExpr expression(int minimum) {
    int outer = deepest;
    deepest = 0;
    reach(++depth);
    PathExpr left = prefixed();
    for (int level; (level = precedence(keyword())) >= minimum; ) {
      reach(deepest + 1);
      left = infix(left, TextCase.lower(in.advance()), level);
    }
    depth--;
    reach(outer);
    return left;
  }

  private PathExpr infix(PathExpr left, String operator, int level) {
    if (operator.equals("like_regex")) {
      return likeRegex(value(left));
    }
    if (operator.equals("starts")) {
      expect("with");
      require(in.kind == Kind.STRING || in.kind == Kind.VARIABLE);
      return new PathExpr.Comparison("starts with", value(left), primary());
    }
    PathExpr right = expression(level + 1);
    return switch (level) {
      case OR, AND -> new PathExpr.Junction(operator, predicate(left), predicate(right));
      case COMPARISON -> new PathExpr.Comparison(operator, value(left), value(right));
      default -> new PathExpr.Calculation(operator, value(left), value(right));
    };
  }

  private PathExpr likeRegex(PathExpr operand) {
    String pattern = string();
    String letters = accept("flag") ? string() : "";
    if (!letters.matches("[ismxq]*")) {
      throw in.error("unrecognized flag of like_regex");
    }
    if (letters.contains("x") && !letters.contains("q")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the flag \"x\" of like_regex is not supported");
    }
    String flags = "ismxq".replaceAll("[^ " + letters + "]", "");
    Regex.check(pattern, regexFlags(flags));
    return new PathExpr.LikeRegex(operand, pattern, flags);
  }

  static Flags regexFlags(String letters) {
    return new Flags(
        letters.contains("q") ? Flags.Syntax.LITERAL : Flags.Syntax.ADVANCED,
        letters.contains("i"),
        !letters.contains("s"),
        letters.contains("m"),
        false);
  }

  private String string() {
    require(in.kind == Kind.STRING);
    return in.advance();
  }

  private PathExpr prefixed() {
    if (accept("!")) {
      return new PathExpr.Not(accept("exists") ? exists() : predicate(parenthesized()));
    }
    if (accept("exists")) {
      return exists();
    }
    if (precedence(keyword()) == SUM) {
      boolean negative = in.advance().equals("-");
      PathExpr operand = value(expression(SIGN));
      return operand instanceof PathExpr.Literal(Jsonb number) && number.shape() == Shape.NUMBER
          ? new PathExpr.Literal(negative ? Jsonb.of(number.number().negate()) : number)
          : new PathExpr.Sign(negative, operand);
    }
    PathExpr head = keyword().equals("(") ? parenthesized() : primary();
    if (head instanceof Predicate predicate && accept("is")) {
      expect("unknown");
      return new PathExpr.IsUnknown(predicate);
    }
    return chain(head);
  }

  private Predicate exists() {
    return new PathExpr.Exists(value(parenthesized()));
  }

  private PathExpr parenthesized() {
    expect("(");
    PathExpr inner = expression(OR);
    expect(")");
    return inner;
  }

  private PathExpr primary() {
    return switch (in.kind) {
      case STRING -> new PathExpr.Literal(Jsonb.of(in.advance()));
      case NUMBER -> new PathExpr.Literal(number());
      case VARIABLE -> new PathExpr.Variable(in.advance());
      default -> {
        if (Set.of("true", "false", "null").contains(in.text)) {
          yield new PathExpr.Literal(Jsonb.parse(in.advance()));
        }
        String name = keyword();
        if (name.equals("@") && filters == 0) {
          throw in.error("@ is allowed only in a filter");
        }
        if (name.equals("last") && subscripts == 0) {
          throw in.error("LAST is allowed only in an array subscript");
        }
        require(Set.of("$", "@", "last").contains(name));
        in.advance();
        yield new PathExpr.Symbol(name);
      }
    };
  }

  /// The normal form writes out exponents, so a short path could otherwise have a huge text.
  private Jsonb number() {
    BigDecimal value = PathLexer.number(in.advance());
    Jsonb number = Jsonb.of(value);
    addedZeros += Math.max(0, Math.abs(value.scale()) - value.precision());
    if (addedZeros > ZEROS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the exponents of a jsonpath exceed " + ZEROS_MAX + " in total");
    }
    return number;
  }

  private PathExpr chain(PathExpr first) {
    PathExpr head = first instanceof PathExpr.Chain chain ? chain.head() : first;
    List<Step> steps =
        new ArrayList<>(first instanceof PathExpr.Chain chain ? chain.steps() : List.of());
    while (Set.of(".", "[", "?").contains(keyword())) {
      reach(deepest + 1);
      steps.add(
          switch (in.advance()) {
            case "." -> member();
            case "[" -> subscript();
            default -> filter();
          });
    }
    return steps.isEmpty() ? head : new PathExpr.Chain(head, List.copyOf(steps));
  }

  private Step filter() {
    filters++;
    Predicate condition = predicate(parenthesized());
    filters--;
    return new PathExpr.Filter(condition);
  }

  private Step subscript() {
    if (accept("*")) {
      expect("]");
      return new PathExpr.AnyElement();
    }
    List<PathExpr.Range> ranges = new ArrayList<>();
    subscripts++;
    do {
      PathExpr from = value(expression(OR));
      ranges.add(new PathExpr.Range(from, accept("to") ? value(expression(OR)) : null));
    } while (accept(","));
    subscripts--;
    expect("]");
    return new PathExpr.Elements(ranges);
  }

  private Step member() {
    if (accept("*")) {
      return new PathExpr.AnyKey();
    }
    if (accept("**")) {
      return descendants();
    }
    String method = keyword();
    require(in.kind == Kind.STRING || in.kind == Kind.WORD);
    String name = in.advance();
    return accept("(") ? method(method) : new PathExpr.Key(Jsonb.of(name));
  }

  private Step descendants() {
    if (!accept("{")) {
      return new PathExpr.Descendants(0, PathExpr.Descendants.LAST);
    }
    int from = level();
    int to = accept("to") ? level() : from;
    expect("}");
    return new PathExpr.Descendants(from, to);
  }

  private int level() {
    return accept("last")
        ? PathExpr.Descendants.LAST
        : integer().min(BigDecimal.valueOf(PathExpr.Descendants.LAST - 1)).intValue();
  }

  private BigDecimal integer() {
    require(in.kind == Kind.NUMBER && !in.text.matches("[\\d_]*[.eE].*"));
    return PathLexer.number(in.advance());
  }

  private Step method(String name) {
    List<Jsonb> arguments = new ArrayList<>();
    switch (name) {
      case "datetime" -> {
        if (in.kind == Kind.STRING) {
          arguments.add(Jsonb.of(string()));
        }
      }
      case "time", "time_tz", "timestamp", "timestamp_tz" -> {
        if (in.kind == Kind.NUMBER) {
          arguments.add(Jsonb.of(integer()));
        }
      }
      case "decimal" -> {
        while (arguments.isEmpty() ? !keyword().equals(")") : arguments.size() < 2 && accept(",")) {
          boolean negative = !accept("+") && accept("-");
          arguments.add(Jsonb.of(negative ? integer().negate() : integer()));
        }
      }
      default -> require(METHODS.contains(name));
    }
    expect(")");
    return new PathExpr.Method(name, arguments);
  }
}
