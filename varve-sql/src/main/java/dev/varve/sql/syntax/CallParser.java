package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Parses function calls, including those with keywords between their arguments, and windows.
final class CallParser {
  private static final Set<String> NORMAL_FORMS = Tokens.words("nfc nfd nfkc nfkd");

  private final Tokens in;
  private final ExprParser exprs;
  private final QueryParser queries;

  CallParser(Tokens in, ExprParser exprs, QueryParser queries) {
    this.in = in;
    this.exprs = exprs;
    this.queries = queries;
  }

  /// Parses a call whose schema has been read. Built-in functions are in both `pg_catalog` and
  /// `public`.
  Expr qualified(List<Name> qualifiers) {
    if (qualifiers.size() > 1) {
      in.requireDatabase(qualifiers.getFirst());
    }
    Name schema = qualifiers.getLast();
    if (qualifiers.size() < 3
        && (schema.text().equals("pg_catalog")
            || (schema.text().equals("information_schema") && in.peek().text().startsWith("_pg_"))
            || schema.text().equals("public"))) {
      return in(qualifiers, call());
    }
    String name = in.label().text();
    in.expect("(");
    return in(qualifiers, ordinary(name, schema.position()));
  }

  private static Expr in(List<Name> qualifiers, Expr expr) {
    return expr instanceof Expr.Call call
        ? call.named(
            new Name(qualifiers.getLast().text(), call.name(), qualifiers.getFirst().position()))
        : expr;
  }

  Expr call() {
    int at = in.position();
    String name = in.label().text();
    if (name.equals("exists")) {
      return new Expr.Exists(queries.parenthesized(), at);
    }
    in.expect("(");
    return switch (name) {
      case "cast" -> closed(cast(at));
      case "extract" -> closed(extract(at));
      case "position" -> closed(position(at));
      case "substring" -> closed(substring(at));
      case "overlay" -> closed(overlay(at));
      case "normalize" -> closed(normalize(at));
      case "xmlparse", "xmlserialize" ->
          (in.at("document") || in.at("content")) && !in.peek(1).is(")") && !in.peek(1).is(",")
              ? closed(xml(name, at))
              : ordinary(name, at);
      case "trim" -> closed(trim(at));
      case "match" -> closed(match(at));
      case "highlight" -> highlight(at);
      case "row" ->
          closed(
              new Expr.Operation("row", in.at(")") ? List.of() : in.list(exprs::expression), at));
      default ->
          SqlJsonParser.FUNCTIONS.contains(name)
              ? new SqlJsonParser(in, exprs, queries, at).function(name)
              : ordinary(name, at);
    };
  }

  /// Parses a call whose name is quoted, and so has no special syntax.
  Expr quoted() {
    int at = in.position();
    String name = in.label().text();
    in.expect("(");
    return ordinary(name.equals("position") ? "strpos" : name, at);
  }

  private <T> T closed(T result) {
    in.expect(")");
    return result;
  }

  private Expr cast(int at) {
    Expr operand = exprs.expression();
    if (!in.strict && in.accept(",")) {
      int position = in.position();
      return new Expr.Cast(
          operand,
          new TypeName(in.optionValue().toLowerCase(Locale.ROOT), List.of(), position),
          at);
    }
    in.expect("as");
    return new Expr.Cast(operand, exprs.type(), at);
  }

  private Expr xml(String name, int at) {
    Expr document = new Expr.Literal(in.next().is("document"), at);
    Expr call =
        new Expr.Call(name.toUpperCase(Locale.ROOT), List.of(exprs.expression(), document), at);
    if (name.equals("xmlparse")) {
      // PostgreSQL keeps the spaces in both cases.
      var _ = in.accept("strip", "whitespace") || in.accept("preserve", "whitespace");
      return call;
    }
    in.expect("as");
    Expr text = new Expr.Cast(call, exprs.type(), at);
    var _ = in.accept("no", "indent");
    return text;
  }

  private Expr extract(int at) {
    Expr field = new Expr.Literal(in.optionValue(), at);
    in.expect("from");
    return new Expr.Call("extract", List.of(field, exprs.expression()), at);
  }

  private Expr position(int at) {
    Expr part = exprs.operand();
    if (!in.accept(",")) {
      in.expect("in");
    }
    return new Expr.Call("strpos", List.of(exprs.operand(), part), at);
  }

  private Expr substring(int at) {
    List<Expr> arguments = in.list(exprs::expression);
    if (in.accept("similar")) {
      arguments.add(exprs.expression());
      in.expect("escape");
      arguments.add(exprs.expression());
    } else if (in.accept("for")) {
      Expr count = exprs.expression();
      arguments.add(in.accept("from") ? exprs.expression() : new Expr.Literal(1L, at));
      arguments.add(count);
    } else {
      fromAndFor(arguments);
    }
    return new Expr.Call("substring", arguments, at);
  }

  private void fromAndFor(List<Expr> arguments) {
    if (in.accept("from")) {
      arguments.add(exprs.expression());
      if (in.accept("for")) {
        arguments.add(exprs.expression());
      }
    }
  }

  /// Parses the rest of `SIMILAR TO`.
  Expr similar(Expr text, int at) {
    in.expect("to");
    List<Expr> pattern = new ArrayList<>(List.of(exprs.operand()));
    if (in.accept("escape")) {
      pattern.add(exprs.operand());
    }
    return new Expr.Operation(
        "~", List.of(text, new Expr.Call("similar_to_escape", pattern, at)), at);
  }

  /// Parses `JSON`, `DOCUMENT` or `NORMALIZED` after `IS`.
  Expr property(Expr operand, int at) {
    if (in.accept("json")) {
      return new SqlJsonParser(in, exprs, queries, at).isJson(operand);
    }
    if (in.accept("document")) {
      return new Expr.Call("XML_IS_DOCUMENT", List.of(operand), at);
    }
    String form = in.peek(1).is("normalized") ? in.next().text() : "nfc";
    if (!in.accept("normalized")) {
      throw in.expected("NULL, TRUE, FALSE, DISTINCT FROM, JSON or NORMALIZED");
    }
    return new Expr.Call("is_normalized", List.of(operand, new Expr.Literal(form, at)), at);
  }

  private Expr overlay(int at) {
    List<Expr> arguments = in.list(exprs::expression);
    if (in.accept("placing")) {
      arguments.add(exprs.expression());
      fromAndFor(arguments);
    }
    return new Expr.Call("overlay", arguments, at);
  }

  private Expr normalize(int at) {
    List<Expr> arguments = new ArrayList<>(List.of(exprs.expression()));
    while (in.accept(",")) {
      boolean form = NORMAL_FORMS.contains(in.peek().text()) && in.peek(1).is(")");
      arguments.add(form ? new Expr.Literal(in.optionValue(), at) : exprs.expression());
    }
    return new Expr.Call("normalize", arguments, at);
  }

  private Expr trim(int at) {
    String name = in.at("leading") ? "ltrim" : in.at("trailing") ? "rtrim" : "trim";
    in.acceptAny("leading", "trailing", "both");
    List<Expr> arguments = in.at("from") ? new ArrayList<>() : in.list(exprs::expression);
    if (in.accept("from")) {
      arguments.addAll(0, in.list(exprs::expression));
    }
    return new Expr.Call(name, arguments, at);
  }

  private Expr match(int at) {
    List<Expr> arguments = in.list(exprs::expression);
    return in.accept(")", "against")
        ? Against.parse(in, exprs, Against.MATCH, arguments, at)
        : new Expr.Call("match", arguments, at);
  }

  /// Without `AGAINST`, the name is that of a user's function.
  private Expr highlight(int at) {
    Expr plain = ordinary("highlight", at);
    return plain instanceof Expr.Call call && in.peek(1).is("(") && in.accept("against")
        ? closed(Against.parse(in, exprs, Against.HIGHLIGHT, call.arguments(), at))
        : plain;
  }

  /// Parses an argument, which may be `name => value` or `VARIADIC array`.
  private Expr argument() {
    int at = in.position();
    if (in.peek(1).is("=>") || in.peek(1).is(":=")) {
      Expr name = new Expr.Literal(in.label().text(), at);
      in.next();
      return new Expr.Operation("=>", List.of(name, exprs.expression()), at);
    }
    boolean variadic = exprs.acceptModifier("variadic");
    return variadic
        ? new Expr.Operation("variadic", List.of(exprs.expression()), at)
        : exprs.expression();
  }

  private Expr ordinary(String name, int at) {
    boolean distinct = in.at("distinct");
    in.acceptAny("distinct", "all");
    List<Expr> arguments = new ArrayList<>();
    if (in.accept("*")) {
      arguments.add(new Expr.Star(null, at));
    } else if (!in.at(")")) {
      arguments.addAll(in.list(this::argument));
    }
    List<Query.Order> order = queries.orderBy();
    if (!in.strict && in.accept("separator")) {
      arguments.add(exprs.expression());
    }
    in.expect(")");
    if (in.strict && name.matches("percentile_(cont|disc)") && !in.at("within")) {
      throw in.error(
          SqlState.WRONG_OBJECT_TYPE, "WITHIN GROUP is required for ordered-set aggregate " + name);
    }
    if (order.isEmpty() && in.accept("within", "group")) {
      in.expect("(");
      order = closed(queries.orderBy());
    }
    return aggregate(name, arguments, distinct, order, at);
  }

  /// Parses the `FILTER` and `OVER` clauses of a call.
  Expr aggregate(
      String name, List<Expr> arguments, boolean distinct, List<Query.Order> order, int at) {
    Expr filter = null;
    if (in.accept("filter", "(")) {
      in.expect("where");
      filter = closed(exprs.expression());
    }
    Expr.Window over = null;
    if (in.at("over") && (in.peek(1).is("(") || in.isName(1)) && in.accept("over")) {
      over = in.at("(") ? window() : new Expr.Window(in.name(), List.of(), List.of(), null);
    }
    return new Expr.Call(name, arguments, distinct, order, filter, over, at);
  }

  Expr.Window window() {
    in.expect("(");
    Name base = in.atName() && !in.at("partition") && !atFrame() ? in.name() : null;
    List<Expr> partition = in.accept("partition", "by") ? in.list(exprs::expression) : List.of();
    return closed(new Expr.Window(base, partition, queries.orderBy(), atFrame() ? frame() : null));
  }

  private boolean atFrame() {
    return in.at("rows") || in.at("range") || in.at("groups");
  }

  private Expr.Frame frame() {
    Expr.FrameUnit unit = Expr.FrameUnit.valueOf(in.next().text().toUpperCase(Locale.ROOT));
    boolean between = in.accept("between");
    Expr.FrameBound start = bound(-1);
    Expr.FrameBound end = new Expr.FrameBound(0, null);
    if (between) {
      in.expect("and");
      end = bound(1);
    }
    if (start.direction() > end.direction()) {
      throw in.error(SqlState.SYNTAX_ERROR, "the window frame starts after its end");
    }
    return new Expr.Frame(unit, start, end, exclusion());
  }

  private Expr.Exclusion exclusion() {
    if (!in.accept("exclude") || in.accept("no", "others")) {
      return Expr.Exclusion.NO_OTHERS;
    }
    if (in.accept("current", "row")) {
      return Expr.Exclusion.CURRENT_ROW;
    }
    if (in.accept("group")) {
      return Expr.Exclusion.GROUP;
    }
    in.expect("ties");
    return Expr.Exclusion.TIES;
  }

  private Expr.FrameBound bound(int unboundedDirection) {
    if (in.accept("current", "row")) {
      return new Expr.FrameBound(0, null);
    }
    if (!in.peek(1).is("(") && !in.peek(1).is(".") && in.accept("unbounded")) {
      in.expect(unboundedDirection < 0 ? "preceding" : "following");
      return new Expr.FrameBound(unboundedDirection, null);
    }
    Expr offset = exprs.operand();
    if (in.accept("following")) {
      return new Expr.FrameBound(1, offset);
    }
    in.expect("preceding");
    return new Expr.FrameBound(-1, offset);
  }
}
