package dev.varve.sql.syntax;

import dev.varve.sql.type.Collation;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses `CREATE INDEX`, and the keys that `ON CONFLICT` names in the same way.
final class IndexParser {
  private static final Map<String, String> KINDS =
      Map.of(
          "column", "btree",
          "timestamp", "btree",
          "octree", "spatial",
          "geometry", "spatial",
          "fulltext", "text");

  private final Tokens in;
  private final ExprParser exprs;
  private final TableParser tables;

  IndexParser(Tokens in, QueryParser queries) {
    this(in, queries.exprs, new TableParser(in, queries));
  }

  IndexParser(Tokens in, ExprParser exprs, TableParser tables) {
    this.in = in;
    this.exprs = exprs;
    this.tables = tables;
  }

  /// Parses what follows `CREATE ... INDEX`.
  Ddl create(boolean unique, String declaredKind) {
    boolean concurrently = in.accept("concurrently");
    boolean ifNotExists = tables.ifNotExists();
    Name name = in.at("on") ? null : in.name();
    in.expect("on");
    boolean only = tables.only();
    Name table = tables.relation();
    String kind = in.accept("using") ? in.label().text() : declaredKind;
    List<Ddl.IndexColumn> columns = in.parenthesized(this::part);
    kind = in.accept("using") ? in.label().text() : kind;
    List<Name> included = tables.constraints.included();
    boolean nullsNotDistinct = tables.constraints.nullsNotDistinct();
    Map<String, String> options = in.accept("with") ? tables.optionList() : Map.of();
    tables.tablespace();
    return new Ddl.CreateIndex(
        name,
        ifNotExists,
        table,
        columns,
        unique,
        KINDS.getOrDefault(kind, kind),
        options,
        included,
        nullsNotDistinct,
        in.accept("where") ? in.source(exprs::expression) : null,
        only,
        concurrently);
  }

  /// Parses what follows `REINDEX`.
  CatalogCommand reindex() {
    boolean concurrently = false;
    if (in.at("(")) {
      Map<String, String> options = tables.optionList();
      options.remove("tablespace", "pg_default");
      concurrently = !options.getOrDefault("concurrently", "off").matches("(?i)false|off|0");
      if (!Set.of("verbose", "concurrently").containsAll(options.keySet())) {
        throw in.unsupported("an option of REINDEX other than VERBOSE and CONCURRENTLY");
      }
    }
    if (in.at("schema") || in.at("database") || in.at("system")) {
      Name scope = in.label();
      concurrently |= in.accept("concurrently");
      if (scope.text().equals("schema")) {
        return new CatalogCommand.ReindexAll(in.name(), true, concurrently);
      }
      if (in.atName()) {
        in.requireDatabase(in.name());
      }
      return scope.text().equals("system")
          ? new CatalogCommand.Ignored("REINDEX", scope, "system tables have no stored indexes")
          : new CatalogCommand.ReindexAll(scope, false, concurrently);
    }
    boolean wholeTable = !in.accept("index");
    if (wholeTable) {
      in.expect("table");
    }
    concurrently |= in.accept("concurrently");
    return new CatalogCommand.Reindex(in.tableName(), wholeTable, concurrently);
  }

  /// Reads a column, a function call or an expression in parentheses, and its options.
  Ddl.IndexColumn part() {
    Ddl.Source expression = null;
    if (in.at("(")) {
      expression = tables.parenthesizedExpression();
    } else if (in.peek(1).is("(") || (in.peek(1).is(".") && in.peek(3).is("("))) {
      expression = in.source(() -> skipCall(in));
    }
    Name name = expression == null ? in.name() : nameOf(expression);
    if (expression != null
        && Parser.parseExpression(expression.text()) instanceof Expr.ColumnName) {
      expression = null;
    }
    if (in.accept("collate")) {
      Name collation = new CollationParser(in).name();
      if (!Collation.BY_CODE_POINT.containsKey(collation.text())) {
        String value =
            expression == null ? Parser.quote(name.text()) : "(" + expression.text() + ")";
        String schema = collation.schema() == null ? "" : Parser.quote(collation.schema()) + ".";
        expression =
            new Ddl.Source(
                value + " COLLATE " + schema + Parser.quote(collation.text()), name.position());
      }
    }
    Name operatorClass = null;
    if (in.atName() && !in.at("nulls") && !in.at("with")) {
      operatorClass = in.tableName();
      if (in.at("(")) {
        // Parameters of operator classes only tune PostgreSQL's own pages.
        var _ = tables.optionList();
      }
    }
    boolean descending = !in.accept("asc") && in.accept("desc");
    boolean nullsFirst = in.accept("nulls", "first") || (!in.accept("nulls", "last") && descending);
    return new Ddl.IndexColumn(name, expression, descending, nullsFirst, operatorClass);
  }

  /// Skips a call, so that the words after it are not read as operators.
  static void skipCall(Tokens in) {
    int depth = 0;
    for (boolean open = true; open; ) {
      if (in.peek().kind() == Token.Kind.END || in.peek().kind() == Token.Kind.UNTERMINATED) {
        throw in.expected("\")\"");
      }
      Token token = in.next();
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      open = depth > 0 || !token.is(")");
    }
  }

  private static Name nameOf(Ddl.Source expression) {
    try {
      return new Name(Identifiers.word(expression.text()), expression.position());
    } catch (SqlException e) {
      throw e.movedBy(expression.position());
    }
  }
}
