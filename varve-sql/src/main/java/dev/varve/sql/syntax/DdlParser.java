package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses statements that change the schema.
final class DdlParser {
  private final Tokens in;
  private final QueryParser queries;
  private final TableParser tables;

  DdlParser(Tokens in, QueryParser queries) {
    this.in = in;
    this.queries = queries;
    tables = new TableParser(in, queries);
  }

  /// Parses a statement, or returns null if the next one is not DDL.
  @Nullable Ddl statement() {
    if (in.accept("create")) {
      return create();
    }
    if (in.accept("drop")) {
      Ddl.ObjectKind kind = objectKind();
      if (kind == Ddl.ObjectKind.INDEX && !in.peek(1).text().isEmpty()) {
        in.accept("concurrently");
      }
      boolean ifExists = in.accept("if", "exists");
      return new Ddl.Drop(kind, in.list(in::tableName), ifExists, tables.cascade());
    }
    if (in.accept("alter")) {
      Ddl.ObjectKind kind = objectKind();
      boolean ifExists = in.accept("if", "exists");
      Name name = tables.relation();
      if (kind == Ddl.ObjectKind.VIEW
          ? !in.at("rename")
          : kind == Ddl.ObjectKind.TABLE
              && in.peek(2).is("security_barrier")
              && in.peek(1).is("(")) {
        return new Ddl.Alter(kind, name, ifExists, in.list(this::viewChange));
      }
      if (kind == Ddl.ObjectKind.TABLE) {
        return new Ddl.Alter(
            kind, name, ifExists, in.list(new AlterTableParser(in, queries)::change));
      }
      if (kind == Ddl.ObjectKind.INDEX) {
        return new Ddl.Alter(
            kind, name, ifExists, List.of(new AlterTableParser(in, queries).indexChange()));
      }
      in.expect("rename", "to");
      return new Ddl.Alter(kind, name, ifExists, List.of(new Ddl.RenameTo(in.name())));
    }
    if (in.accept("truncate")) {
      return tables.truncate();
    }
    boolean vacuum = in.accept("vacuum");
    return in.accept("analyze") || vacuum
        ? new Ddl.Analyze(in.atName() ? in.tableName() : null)
        : null;
  }

  private Ddl.ObjectKind objectKind() {
    if (in.at("table") || in.at("view") || in.at("index")) {
      return Ddl.ObjectKind.valueOf(in.next().text().toUpperCase(Locale.ROOT));
    }
    throw in.expected("TABLE, VIEW or INDEX");
  }

  private Ddl create() {
    if (in.accept("table")) {
      return tables.create();
    }
    boolean orReplace = in.accept("or", "replace");
    if (orReplace || in.at("view")) {
      in.expect("view");
      boolean ifNotExists = tables.ifNotExists();
      Name name = in.tableName();
      List<Name> columns = in.optionalNames();
      Map<String, String> options = in.accept("with") ? viewOptions(false) : Map.of();
      in.expect("as");
      return new Ddl.CreateView(
          name, orReplace, ifNotExists, columns, in.source(queries::query), options);
    }
    boolean unique = in.accept("unique");
    String kind = in.peek(1).is("index") ? in.name().text() : "btree";
    if (!in.accept("index")) {
      throw in.expected("TABLE, VIEW or INDEX");
    }
    return new IndexParser(in, queries).create(unique, kind);
  }

  private Ddl.Change viewChange() {
    boolean reset = in.accept("reset");
    if (!reset && !in.accept("set")) {
      throw in.expected("RENAME, SET or RESET");
    }
    return new Ddl.SetOptions(viewOptions(reset));
  }

  /// An option without a value is true, or false after `RESET`.
  private Map<String, String> viewOptions(boolean reset) {
    Map<String, String> options = new LinkedHashMap<>();
    in.expect("(");
    do {
      if (options.containsKey(in.peek().text())) {
        throw in.error(SqlState.INVALID_PARAMETER_VALUE, "this option is given more than once");
      }
      String name = in.label().text();
      options.put(name, !reset && in.accept("=") ? in.optionValue() : String.valueOf(!reset));
    } while (in.accept(","));
    in.expect(")");
    return options;
  }
}
