package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/// Parses array constructors, subscripts and the selection of fields.
record CompositeParser(Tokens in, ExprParser exprs, QueryParser queries) {
  /// Parses what follows `ARRAY`.
  Expr array(int at) {
    if (!in.at("[")) {
      return new Expr.Operation(
          "array query", List.of(new Expr.Subquery(queries.parenthesized(), at)), at);
    }
    int outer = in.enter();
    in.expect("[");
    List<Expr> elements =
        in.at("]")
            ? List.of()
            : in.at("[") ? in.list(() -> array(in.position())) : in.list(exprs::expression);
    in.expect("]");
    in.leave(outer);
    return new Expr.Operation("array", elements, at);
  }

  /// Parses the subscripts and field names after a value, which may end with `.*`.
  Expr path(Expr value) {
    List<Expr> steps = steps();
    int at = in.position();
    Expr result = value;
    if (!steps.isEmpty()) {
      steps.addFirst(value);
      result = new Expr.Operation("path", steps, steps.get(1).position());
    }
    return in.accept(".", "*") ? new Expr.Operation("fields", List.of(result), at) : result;
  }

  List<Expr> steps() {
    List<Expr> steps = new ArrayList<>(0);
    while (in.at("[") || (in.at(".") && !in.peek(1).is("*"))) {
      int at = in.position();
      in.chain();
      if (in.accept(".")) {
        steps.add(
            new Expr.Operation("field", List.of(new Expr.Literal(in.label().text(), at)), at));
        continue;
      }
      in.expect("[");
      Expr first = in.at(":") ? new Expr.Default(at) : exprs.expression();
      steps.add(
          in.accept(":")
              ? new Expr.Operation(
                  "slice",
                  List.of(first, in.at("]") ? new Expr.Default(at) : exprs.expression()),
                  at)
              : new Expr.Operation("subscript", List.of(first), at));
      in.expect("]");
    }
    return steps;
  }

  /// Returns whether `ANY`, `SOME` or `ALL` and a parenthesis follow.
  boolean atQuantifier() {
    return in.peek().kind() == Kind.WORD
        && (in.at("any") || in.at("some") || in.at("all"))
        && in.peek(1).is("(");
  }

  /// Parses the parenthesized array after a quantifier. A subquery is collected into one.
  Expr quantified(Expr left, String operator, boolean all, int at) {
    Expr array;
    if (queries.atSubquery()) {
      array = array(at);
    } else {
      in.expect("(");
      array = exprs.expression();
      in.expect(")");
    }
    return new Expr.Operation(
        all ? "all" : "any", List.of(new Expr.Literal(operator, at), left, array), at);
  }
}
