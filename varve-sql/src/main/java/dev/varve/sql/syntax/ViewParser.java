package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Parses `CREATE VIEW` and the actions of `ALTER VIEW`.
record ViewParser(Tokens in, QueryParser queries) {
  /// Parses from `RECURSIVE` or `VIEW` on.
  Ddl.CreateView create(boolean orReplace) {
    boolean recursive = in.accept("recursive");
    if (!in.at("view") && in.peek().kind() == Token.Kind.WORD && !recursive) {
      throw in.unsupported("CREATE OR REPLACE of this kind of object");
    }
    in.expect("view");
    boolean ifNotExists = !in.strict && CatalogParser.ifNotExists(in);
    Name name = in.tableName();
    List<Name> columns = recursive ? in.parenthesized(in::name) : in.optionalNames();
    Map<String, String> options = in.accept("with") ? options(false) : Map.of();
    in.expect("as");
    Ddl.Source query = in.source(queries::query);
    if (in.accept("with")) {
      options = new LinkedHashMap<>(options);
      options.put("check_option", in.at("local") ? "local" : "cascaded");
      in.acceptAny("local", "cascaded");
      in.expect("check", "option");
    }
    return new Ddl.CreateView(
        name,
        orReplace,
        ifNotExists,
        columns,
        recursive ? asCommonTable(name, columns, query) : query,
        options);
  }

  /// A recursive view is short for a view of a recursive common table with its name.
  private static Ddl.Source asCommonTable(Name name, List<Name> columns, Ddl.Source query) {
    String table = Parser.quote(name.text());
    String list = columns.stream().map(Name::sql).collect(Collectors.joining(", "));
    String head = "WITH RECURSIVE " + table + " (" + list + ") AS (";
    return new Ddl.Source(
        head + query.text() + ") SELECT " + list + " FROM " + table,
        query.position() - head.length());
  }

  Ddl.Change change() {
    if (in.accept("rename", "to")) {
      return new Ddl.RenameTo(in.name());
    }
    if (in.accept("rename")) {
      in.accept("column");
      Name column = in.name();
      in.expect("to");
      return new Ddl.RenameColumn(column, in.name());
    }
    if (in.at("alter")) {
      return new AlterTableParser(in, queries).change();
    }
    boolean reset = in.accept("reset");
    if (!reset && !in.accept("set")) {
      throw in.expected("RENAME, SET, RESET or OWNER");
    }
    return new Ddl.SetOptions(options(reset));
  }

  /// An option without a value is true, or false after `RESET`.
  private Map<String, String> options(boolean reset) {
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
