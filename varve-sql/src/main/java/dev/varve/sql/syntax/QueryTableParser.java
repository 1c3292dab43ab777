package dev.varve.sql.syntax;

import dev.varve.sql.syntax.CatalogCommand.Persistence;
import dev.varve.sql.syntax.Ddl.ObjectKind;
import java.util.List;
import java.util.Map;

/// Parses the statements that store a query's rows: `CREATE TABLE AS`, `SELECT INTO`, and those of
/// materialized views.
record QueryTableParser(Tokens in, QueryParser queries) {
  /// An `INTO` clause, and the part of the statement that it takes.
  record Into(Name table, Persistence persistence, int start, int end) {
    /// Returns the statement that creates the table from the rest of the text.
    Ddl statement(Ddl.Source whole) {
      StringBuilder text = new StringBuilder(whole.text());
      for (int i = start; i < end; i++) {
        text.setCharAt(i - whole.position(), ' ');
      }
      Ddl.Source query = new Ddl.Source(text.toString(), whole.position());
      return new Ddl.OfCatalog(
          new CatalogCommand.CreateFromQuery(
              ObjectKind.TABLE, persistence, table, false, List.of(), Map.of(), query, true));
    }
  }

  /// Returns whether the `TABLE` that is next has no column definitions. Those start with a
  /// parenthesis whose second token is neither a comma nor its end.
  boolean atTableAs(int afterName) {
    return !in.peek(afterName).is("of")
        && !in.peek(afterName).is("partition")
        && (!in.peek(afterName).is("(")
            || (!in.peek(afterName + 1).is(")")
                && (in.peek(afterName + 2).is(",") || in.peek(afterName + 2).is(")"))));
  }

  /// Parses from `TABLE` or `MATERIALIZED VIEW` on.
  CatalogCommand create(Persistence declared) {
    ObjectKind kind = in.accept("table") ? ObjectKind.TABLE : ObjectKind.MATERIALIZED_VIEW;
    if (kind != ObjectKind.TABLE) {
      in.expect("materialized", "view");
    }
    boolean ifNotExists = CatalogParser.ifNotExists(in);
    Name name = in.tableName();
    List<Name> columns = in.optionalNames();
    TableParser tables = new TableParser(in, queries);
    Map<String, String> options = tables.options();
    Persistence persistence = new CatalogParser(in, queries).onCommit(declared);
    tables.tablespace();
    if (!in.accept("as")) {
      throw in.expected("a list of columns with their types, or AS");
    }
    boolean executes = kind == ObjectKind.TABLE && in.at("execute");
    int start = in.position();
    if (executes) {
      var _ = execute();
    } else {
      queries.query(queries.with(kind == ObjectKind.TABLE));
    }
    Ddl.Source query =
        kind == ObjectKind.TABLE && !executes ? in.queryFrom(start) : in.sourceFrom(start);
    return new CatalogCommand.CreateFromQuery(
        kind, persistence, name, ifNotExists, columns, options, query, withData());
  }

  private Statement.Execute execute() {
    in.expect("execute");
    return new CursorParser(in, queries, () -> {}).execute(null);
  }

  /// Turns `CREATE TABLE AS EXECUTE` into the `EXECUTE` that the session runs, and returns any
  /// other statement unchanged.
  static Statement lifted(Statement statement) {
    if (statement instanceof Ddl.OfCatalog(CatalogCommand.CreateFromQuery create)
        && create.query().text().regionMatches(true, 0, "execute", 0, 7)) {
      Tokens in = new Tokens(create.query().text(), 0, _ -> {});
      Statement.Execute execute = new QueryTableParser(in, new QueryParser(in)).execute();
      return new Statement.Execute(execute.name(), execute.arguments(), null, create);
    }
    return statement;
  }

  /// Parses what follows `REFRESH`.
  CatalogCommand refresh() {
    in.expect("materialized", "view");
    boolean concurrently = in.accept("concurrently");
    return new CatalogCommand.Refresh(in.tableName(), concurrently, withData());
  }

  private boolean withData() {
    if (!in.accept("with")) {
      return true;
    }
    boolean none = in.accept("no");
    in.expect("data");
    return !none;
  }

  Into into() {
    int start = in.position();
    in.expect("into");
    Persistence persistence =
        in.peek(1).is("from")
            ? Persistence.PERMANENT
            : new CatalogParser(in, queries).persistence();
    in.accept("table");
    return new Into(in.tableName(), persistence, start, in.end());
  }
}
