package dev.varve.sql.upgrade;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.OpenLiterals;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Spans;
import dev.varve.sql.syntax.Spans.Span;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.CitextType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.regex.Regex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rewrites one text of a release up to 0.4.0, so that today's rules give it the meaning that it
/// had. A text that relies on none of the former rules stays as it is.
final class ExplicitText {
  /// How a text is bound.
  ///
  /// @param isExpression false for a statement
  /// @param target the type of the column that takes an expression's value, or null
  /// @param ofTable whether it belongs to a table or domain, and so may not depend on the session
  record Use(
      Supplier<Binder> binder,
      BiConsumer<Binder, String> bind,
      boolean isExpression,
      @Nullable SqlType target,
      boolean ofTable) {}

  /// Replaces the characters from `start` to `end`. Edits at one offset apply by rising `rank`.
  private record Edit(int start, int end, int rank, String text) {}

  /// Below this, `exp` underflows.
  private static final String EXPONENT_MIN = "-745.1332191019411";

  private final String sql;
  private final Use use;
  private final Spans spans;
  private final Map<Expr, Scalar> values = new HashMap<>();
  private final List<Edit> edits = new ArrayList<>();
  private boolean binds = true;
  private final boolean readsFiles;

  private ExplicitText(String sql, Use use) {
    this.sql = sql;
    this.use = use;
    spans = Parser.spans(sql, use.isExpression);
    Binder binder = use.binder.get().observedBy(values::put);
    try {
      use.bind.accept(binder, sql);
    } catch (SqlException _) {
      binds = false; // The operands of what has failed are known, and may show the remedy.
    }
    readsFiles = binder.readsFiles();
  }

  static String of(String sql, Use use) {
    // Literals come first, because the types of all else follow from theirs.
    ExplicitText text;
    try {
      text = new ExplicitText(sql, use).rewritten(ExplicitText::literal);
    } catch (SqlException _) {
      return sql; // It cannot be parsed, which its use will report.
    }
    for (String before = ""; !text.binds && !before.equals(text.sql); ) {
      before = text.sql;
      text = text.rewritten(ExplicitText::arithmetic);
    }
    return text.rewritten(ExplicitText::conversions)
        .rewritten(ExplicitText::exponential)
        .rewritten(ExplicitText::underflow)
        .rewritten(ExplicitText::fileCall)
        .sql;
  }

  private ExplicitText rewritten(BiConsumer<ExplicitText, Expr> rule) {
    spans.places().keySet().forEach(expr -> rule.accept(this, expr));
    edits.sort(Comparator.comparingInt(Edit::start).thenComparingInt(Edit::rank));
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (Edit edit : edits.stream().distinct().toList()) {
      if (edit.start >= copied) {
        result.append(sql, copied, edit.start).append(edit.text);
        copied = edit.end;
      }
    }
    return edits.isEmpty() ? this : new ExplicitText(result + sql.substring(copied), use);
  }

  /// `X'FF'` was a `bytea`, and `N'a'` a `text`.
  private void literal(Expr expr) {
    Span span = span(expr);
    if (expr instanceof Expr.Literal(byte[] bytes, int _)) {
      replace(span, "CAST('" + Values.toText(bytes) + "' AS bytea)");
    } else if (expr instanceof Expr.Cast(Expr.Literal(String _, int at), _, int own)
        && at == own
        && sql.regionMatches(true, at, "n'", 0, 2)) {
      edits.add(new Edit(at, at + 1, 0, " "));
    }
  }

  /// Arithmetic read two arrays as vectors.
  private void arithmetic(Expr expr) {
    if (expr instanceof Expr.Operation operation
        && operation.operator().matches("[-+*]")
        && operation.operands().size() == 2
        && !values.containsKey(expr)
        && operation.operands().stream().allMatch(each -> type(each).isArray())) {
      cast(operation.operands().getFirst(), "vector");
    }
  }

  private void conversions(Expr expr) {
    Scalar value = values.get(expr);
    for (Expr operand : operandsOf(expr)) {
      Scalar given = values.get(operand);
      if (value != null && given != null) {
        operand(expr, value, operand, given);
      }
    }
    pattern(expr);
    strings(expr);
    if (expr instanceof Expr.Call call && !call.arguments().isEmpty()) {
      Expr last = call.arguments().getLast();
      if (call.name().equals("sum") && type(last).kind() == Kind.REAL) {
        cast(last, "double precision");
      } else if (call.name().equals("timezone")
          && use.ofTable
          && type(call.arguments().getFirst()).kind() == Kind.INTERVAL
          && type(last).kind() == Kind.DATE
          && value != null
          && !Scalars.columns(List.of(value)).isEmpty()) {
        cast(last, "timestamp");
      }
    }
    if (use.target != null && value != null && isWhole(expr)) {
      assignment(expr, value, use.target);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Equal constants may be converted differently.
  private void operand(Expr expr, Scalar value, Expr operand, Scalar given) {
    Scalars.visit(
        value,
        part -> {
          if (part.is(Op.CAST) && part.arg(0) == given && asTime(operand, given, part.type())) {
            keepName(expr);
          }
        });
    if (OpenLiterals.isList(given) && !Scalars.any(value, part -> part == given)) {
      cast(operand, "vector");
    }
  }

  private void assignment(Expr expr, Scalar value, SqlType target) {
    if (OpenLiterals.isList(value) && target.isArray()) {
      cast(expr, "vector");
    } else if (value.type().isJson()
        ? target.isInteger()
        : value.type().isInteger() && target.base().name().matches("boolean|bit")) {
      cast(expr, target.base().toString());
    } else {
      var _ = asTime(expr, value, target);
    }
  }

  /// Any integer counted microseconds. Returns whether it has rewritten the expression.
  private boolean asTime(Expr expr, Scalar value, SqlType type) {
    if (!value.type().isInteger()
        || (type.kind() != Kind.TIMESTAMP && type.kind() != Kind.TIMESTAMPTZ)
        || isAccepted(value)) {
      return false;
    }
    boolean zoned = type.kind() == Kind.TIMESTAMPTZ;
    wrap(
        expr,
        zoned ? "timezone('UTC', timestamp_micros(" : "timestamp_micros(",
        zoned ? "))" : ")");
    return true;
  }

  private static boolean isAccepted(Scalar time) {
    try {
      return time instanceof Scalar.Constant constant
          && Casts.assign(constant.value(), SqlType.TIMESTAMP) != null;
    } catch (SqlException _) {
      return false;
    }
  }

  /// A cast has the name of its operand, which a function around that would change.
  private void keepName(Expr expr) {
    for (Expr entry : spans.places().keySet()) {
      Expr inner = entry;
      while (inner instanceof Expr.Cast cast && !inner.equals(expr)) {
        inner = cast.operand();
      }
      if (expr instanceof Expr.Cast && inner.equals(expr) && spans.endOfUnnamed(entry) != null) {
        int end = requireNonNull(spans.endOfUnnamed(entry));
        edits.add(new Edit(end, end, 0, " AS " + Parser.quote(Meanings.nameOf(entry))));
      }
    }
  }

  /// A constant that was cast to text took the type of a `citext` or `char(n)` beside it. Among
  /// alternatives, `text` won over `char(n)` wherever it stood.
  private void strings(Expr expr) {
    List<Expr> alternatives =
        switch (expr) {
          case Expr.Case choice -> Rels.concat(choice.results(), List.of(choice.otherwise()));
          case Expr.Call call when call.name().matches("coalesce|ifnull|nvl|greatest|least") ->
              call.arguments();
          case Expr.Operation array when array.operator().equals("array") -> array.operands();
          default -> List.of();
        };
    boolean compares =
        expr instanceof Expr.Operation operation
            && !operation.operator().matches("\\|\\||.*~.*|.*like|row");
    List<Expr> operands = compares ? operandsOf(expr) : alternatives;
    if (operands.stream().anyMatch(each -> type(each).isSame(CitextType.CITEXT))) {
      for (Expr each : operands) {
        if (each instanceof Expr.Cast
            && values.get(each) instanceof Scalar.Constant
            && isText(each)) {
          cast(each, "citext");
        }
      }
    }
    if (alternatives.stream().anyMatch(each -> type(each).isSame(CharType.CHAR))) {
      SqlType former = SqlType.NULL;
      for (Expr each : alternatives) {
        Scalar value = values.get(each);
        if (value != null && !Coercion.isUntyped(value)) {
          former = requireNonNullElse(SqlType.common(former, value.type()), former);
        }
      }
      boolean wasText = former.kind() == Kind.TEXT;
      for (Expr each : alternatives) {
        if (wasText
            ? type(each).isSame(CharType.CHAR)
            : isText(each) && !(each instanceof Expr.Literal)) {
          cast(each, wasText ? "text" : "bpchar");
        }
      }
    }
  }

  private boolean isText(Expr expr) {
    return type(expr).kind() == Kind.TEXT;
  }

  /// A pattern that PostgreSQL rejects had Java's meaning.
  private void pattern(Expr expr) {
    List<Expr> operands =
        switch (expr) {
          case Expr.Operation test when test.operator().matches("!?~\\*?") -> test.operands();
          case Expr.Call call when call.name().matches("regexp_.*") -> call.arguments();
          case Expr.Call call
              when call.name().equals("substring") && call.arguments().size() == 2 ->
              call.arguments();
          default -> List.of();
        };
    Expr pattern = operands.size() < 2 ? null : operands.get(1);
    while (pattern instanceof Expr.Cast cast) {
      pattern = cast.operand();
    }
    if (pattern instanceof Expr.Literal(String text, int _)
        && spans.places().containsKey(pattern)
        && (!values.containsKey(expr) || type(operands.getFirst()).isString())
        && !Regex.orJava(text).equals(text)) {
      replace(span(pattern), "'" + Regex.orJava(text).replace("'", "''") + "'");
    }
  }

  /// A decay that underflowed was zero.
  private void exponential(Expr expr) {
    if (expr instanceof Expr.Call call
        && call.name().equals("exp")
        && call.arguments().size() == 1
        && values.get(expr) instanceof Scalar.Call bound
        && bound.function().routine() == 0
        && bound.type().kind() == Kind.DOUBLE
        && !Scalars.isVolatile(bound)
        && spans.places().containsKey(call.arguments().getFirst())) {
      Span span = span(call.arguments().getFirst());
      String power = sql.substring(span.start(), span.end());
      replace(
          span,
          "CASE WHEN (%s) < %s THEN '-Infinity'::double precision ELSE %1$s END"
              .formatted(power, EXPONENT_MIN));
    }
  }

  /// A product or quotient of constants that underflowed was zero.
  private void underflow(Expr expr) {
    if (expr instanceof Expr.Operation operation
        && operation.operator().matches("[*/]")
        && values.get(expr) instanceof Scalar.Apply bound
        && bound.type().isFloat()
        && bound.args().size() == 2) {
      double left = constant(bound.arg(0));
      double right = constant(bound.arg(1));
      double result = operation.operator().equals("*") ? left * right : left / right;
      if (left != 0
          && right != 0
          && (bound.type().kind() == Kind.REAL ? (float) result : result) == 0) {
        replace(span(expr), "CAST('" + result * 0 + "' AS " + bound.type() + ")");
      }
    }
  }

  /// A file's times were rounded without the option `round`, but its numbers were not. Its lists
  /// were JSON.
  private void fileCall(Expr expr) {
    if (readsFiles
        && expr instanceof Expr.Call call
        && call.name().matches("read_(parquet|csv|csv_auto)|parquet_scan")
        && call.arguments().stream().noneMatch(ExplicitText::isRounding)) {
      int end = span(expr).end() - 1;
      String lists = call.name().contains("parquet") ? ", lists_as_json = true" : "";
      edits.add(new Edit(end, end, 0, lists + ", round = 'times'"));
    }
  }

  private static boolean isRounding(Expr argument) {
    return argument instanceof Expr.Operation option
        && option.operands().size() == 2
        && option.operands().getFirst() instanceof Expr.Literal name
        && "round".equals(name.value());
  }

  /// Returns the value of a number as it was written, or NaN.
  private static double constant(Scalar value) {
    return value.is(Op.CAST) && value.type().isFloat()
        ? constant(value.arg(0))
        : value instanceof Scalar.Constant(Number number, SqlType _)
            ? number.doubleValue()
            : Double.NaN;
  }

  /// Returns the expressions directly within one.
  private List<Expr> operandsOf(Expr expr) {
    List<Expr> operands =
        switch (expr) {
          case Expr.Operation operation -> operation.operands();
          case Expr.Call call -> call.arguments();
          case Expr.Cast cast -> List.of(cast.operand());
          case Expr.Any any -> List.of(any.operand());
          case Expr.Case choice -> {
            List<Expr> parts = new ArrayList<>(choice.conditions());
            parts.addAll(choice.results());
            yield parts;
          }
          default -> List.of();
        };
    // The parser writes forms such as NOT BETWEEN as several expressions.
    List<Expr> placed = new ArrayList<>();
    for (Expr operand : operands) {
      boolean isRow = operand instanceof Expr.Operation row && row.operator().equals("row");
      placed.addAll(
          spans.places().containsKey(operand) && !isRow ? List.of(operand) : operandsOf(operand));
    }
    return placed;
  }

  private boolean isWhole(Expr expr) {
    return spans.places().values().stream().noneMatch(other -> other.encloses(span(expr)));
  }

  private SqlType type(Expr expr) {
    Scalar value = values.get(expr);
    return value == null ? SqlType.NULL : value.type();
  }

  private Span span(Expr expr) {
    return requireNonNull(spans.places().get(expr));
  }

  private void cast(Expr expr, String type) {
    wrap(expr, "CAST(", " AS " + type + ")");
  }

  /// Closing texts come before opening ones, and each in the order of their nesting.
  private void wrap(Expr expr, String before, String after) {
    Span span = spans.places().get(expr);
    if (span != null) {
      int length = span.end() - span.start();
      edits.add(new Edit(span.start(), span.start(), sql.length() + 1 - length, before));
      edits.add(new Edit(span.end(), span.end(), length - sql.length() - 1, after));
    }
  }

  private void replace(Span span, String text) {
    edits.add(new Edit(span.start(), span.end(), Integer.MAX_VALUE, text));
  }
}
