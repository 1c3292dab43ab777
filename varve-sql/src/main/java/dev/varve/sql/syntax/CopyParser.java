package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Parses `COPY`, after its first word.
///
/// @param source parses a query or a statement that changes rows
record CopyParser(Tokens in, QueryParser queries, Runnable source) {
  Statement statement() {
    Ddl.Source query = null;
    Name table = null;
    if (in.accept("(")) {
      query = in.source(source);
      in.expect(")");
    } else {
      table = in.tableName();
    }
    List<Name> columns = table == null ? List.of() : in.optionalNames();
    boolean from = table != null && in.accept("from");
    if (!from) {
      in.expect("to");
    }
    if (!in.acceptAny("stdin", "stdout")) {
      throw in.error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "COPY takes only FROM STDIN or TO STDOUT; in psql, use \\copy for a file");
    }
    in.accept("with");
    Map<String, String> options = new LinkedHashMap<>();
    Map<String, List<Name>> columnOptions = new LinkedHashMap<>();
    if (in.accept("(")) {
      do {
        int given = options.size() + columnOptions.size();
        option(options, columnOptions);
        requireNew(given < options.size() + columnOptions.size());
      } while (in.accept(","));
      in.expect(")");
    } else {
      while (in.peek().kind() == Token.Kind.WORD && !in.at("where")) {
        int given = options.size() + columnOptions.size();
        olderOption(options, columnOptions);
        requireNew(given < options.size() + columnOptions.size());
      }
    }
    Ddl.Source where = from && in.accept("where") ? in.source(queries.exprs::expression) : null;
    return new Statement.Copy(table, columns, query, from, options, columnOptions, where);
  }

  /// Reads an entry of `(FORMAT csv, HEADER, FORCE_NULL (a))`.
  private void option(Map<String, String> options, Map<String, List<Name>> columnOptions) {
    String name = in.label().text();
    if (in.at("(") || in.accept("*")) {
      columnOptions.put(name, in.optionalNames());
    } else {
      options.put(name, in.at(",") || in.at(")") ? "true" : in.optionValue());
    }
  }

  /// Reads an entry of `CSV HEADER FORCE NULL a`.
  private void olderOption(Map<String, String> options, Map<String, List<Name>> columnOptions) {
    String word = in.next().text();
    switch (word) {
      case "csv", "binary" -> options.put("format", word);
      case "header", "freeze" -> options.put(word, "true");
      case "force" ->
          columnOptions.put(
              in.accept("not", "null") ? "force_not_null" : "force_" + in.label().text(),
              in.accept("*") ? List.of() : in.list(in::name));
      default -> {
        in.accept("as");
        options.put(word, in.optionValue());
      }
    }
  }

  private void requireNew(boolean added) {
    if (in.strict && !added) {
      throw in.error(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
    }
  }
}
