package dev.varve.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Parses a call of `read_csv` or `read_parquet`, whose arguments have DuckDB's syntax. An option
/// becomes an operation `=>`, a list an `array`, and `{name: value}` a `struct` of alternating
/// names and values.
record FileCallParser(Tokens in, QueryParser queries) {
  private static final Set<String> NAMES =
      Tokens.words("read_csv read_csv_auto read_parquet parquet_scan");

  static boolean isNext(Tokens in) {
    return NAMES.stream().anyMatch(in.peek()::is) && in.peek(1).is("(");
  }

  Expr call() {
    int at = in.position();
    String name = in.next().text();
    in.expect("(");
    List<Expr> arguments = in.at(")") ? List.of() : in.list(this::argument);
    in.expect(")");
    return in.ended(new Expr.Call(name, arguments, at), at);
  }

  private Expr argument() {
    int at = in.position();
    if (Stream.of("=", "=>", ":=").noneMatch(in.peek(1)::is)) {
      return value();
    }
    Expr name = new Expr.Literal(in.label().text(), at);
    in.next();
    return new Expr.Operation("=>", List.of(name, value()), at);
  }

  private Expr value() {
    int at = in.position();
    if (in.accept("[")) {
      List<Expr> elements = in.at("]") ? List.of() : in.list(queries.exprs::expression);
      in.expect("]");
      return new Expr.Operation("array", elements, at);
    }
    if (!in.accept("{")) {
      return queries.exprs.expression();
    }
    List<Expr> parts = new ArrayList<>();
    do {
      parts.add(new Expr.Literal(in.optionValue(), at));
      in.expect(":");
      parts.add(queries.exprs.expression());
    } while (in.accept(","));
    in.expect("}");
    return new Expr.Operation("struct", parts, at);
  }
}
