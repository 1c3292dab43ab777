package dev.varve.cli.sqlite;

import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.io.Reader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/// Replays the output of SQLite's `.dump` in a temporary SQLite database, which knows its dialect.
/// Only statements on tables are run: no pragma and no `ATTACH`. Triggers are created last, so none
/// fires.
final class SqliteDump {
  private static final int STATEMENT_CHARS_MAX =
      (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);
  private static final Pattern FIRST_WORD = Pattern.compile("[A-Za-z]*");
  private static final Pattern TRIGGER =
      Pattern.compile("(?i)CREATE\\s+(?:TEMP\\w*\\s+)?TRIGGER\\b");
  private static final Pattern TRIGGER_END = Pattern.compile("(?i);\\s*END\\s*$");
  private static final Pattern INTERNAL =
      Pattern.compile(
          "(?i)(?:INSERT INTO|DELETE FROM|CREATE TABLE(?: IF NOT EXISTS)?) [\"'`]?sqlite_(\\w+)");

  private final Reader in;
  private final String name;

  /// Receives each statement that cannot be replayed.
  private final Consumer<String> leftOut;

  private final Map<Long, String> triggersByLine = new LinkedHashMap<>();

  /// The statement that creates each virtual table, by name.
  private final Map<String, String> virtualTables = new LinkedHashMap<>();

  private long line = 1;
  private long firstLine;
  private int ahead = -1;
  private boolean inTransaction;

  SqliteDump(Reader in, String name, Consumer<String> leftOut) {
    this.in = in;
    this.name = name;
    this.leftOut = leftOut;
  }

  interface Step {
    void run() throws SQLException;
  }

  /// Runs all statements, and calls `progress` after each.
  void replay(Connection target, Step progress) throws IOException, SQLException {
    for (String sql = next(); sql != null; sql = next()) {
      if (isForTarget(sql)) {
        run(target, sql);
      }
      progress.run();
    }
    if (inTransaction) {
      throw invalid("the dump ends before its COMMIT, so it is incomplete");
    }
    declareVirtualTables(target);
    for (Map.Entry<Long, String> trigger : triggersByLine.entrySet()) {
      firstLine = trigger.getKey();
      run(target, trigger.getValue());
    }
  }

  private void run(Connection target, String sql) throws SQLException {
    try (PreparedStatement statement = target.prepareStatement(sql)) {
      statement.execute();
    } catch (SQLException e) {
      int code = e.getErrorCode();
      if (code == SQLiteErrorCode.SQLITE_FULL.code
          || code == SQLiteErrorCode.SQLITE_INTERRUPT.code) {
        throw e;
      }
      if (code != SQLiteErrorCode.SQLITE_ERROR.code || !isDispensable(sql)) {
        throw invalid(SqliteFile.reason(e));
      }
      leftOut.accept("line " + firstLine + ": " + SqliteFile.reason(e));
    }
  }

  /// A dump writes a virtual table into the schema, and fills the tables that store it.
  private void noteVirtualTable(String insert) {
    List<SqliteToken> values = SqliteToken.split(SqliteToken.split(insert).getLast().text());
    List<String> texts =
        values.stream()
            .filter(token -> token.kind() == SqliteToken.Kind.STRING)
            .map(SqliteToken::text)
            .toList();
    if (texts.size() == 4 && texts.getLast().startsWith("CREATE VIRTUAL TABLE ")) {
      virtualTables.put(texts.get(1), texts.getLast());
    } else {
      leftOut.accept("line " + firstLine + ", which changes SQLite's own schema");
    }
  }

  private void declareVirtualTables(Connection target) throws SQLException {
    try (Statement pragmas = target.createStatement()) {
      pragmas.execute("PRAGMA writable_schema = ON");
      try (PreparedStatement insert =
          target.prepareStatement("INSERT INTO sqlite_schema VALUES ('table', ?1, ?1, 0, ?2)")) {
        for (Map.Entry<String, String> table : virtualTables.entrySet()) {
          insert.setString(1, table.getKey());
          insert.setString(2, table.getValue());
          insert.execute();
        }
      }
      pragmas.execute("PRAGMA writable_schema = RESET");
    }
  }

  /// These hold no rows, and may need an application's own functions or collations.
  private static boolean isDispensable(String sql) {
    return sql.matches("(?is)CREATE\\s+(INDEX|UNIQUE|VIEW|TRIGGER)\\b.*");
  }

  private boolean isForTarget(String sql) {
    Matcher word = FIRST_WORD.matcher(sql);
    String first = word.lookingAt() ? word.group().toUpperCase(Locale.ROOT) : "";
    switch (first) {
      case "BEGIN", "COMMIT", "END" -> inTransaction = first.equals("BEGIN");
      case "PRAGMA", "ANALYZE" -> {}
      case "ROLLBACK" ->
          throw invalid("the dump ends in ROLLBACK, because SQLite could not read its database");
      case "CREATE", "INSERT", "REPLACE", "UPDATE", "DELETE", "DROP", "ALTER" -> {
        if (TRIGGER.matcher(sql).lookingAt()) {
          triggersByLine.put(firstLine, sql);
          return false;
        }
        Matcher internal = INTERNAL.matcher(sql);
        if (!internal.lookingAt()) {
          return true;
        }
        if (first.equals("INSERT") && internal.group(1).matches("schema|master")) {
          noteVirtualTable(sql);
        }
        return internal.group(1).equals("sequence") && !first.equals("CREATE");
      }
      default -> throw invalid("this is not a statement of a SQLite dump");
    }
    return false;
  }

  private UsageException invalid(String reason) {
    return new UsageException(
        name + ", line " + firstLine + ": " + reason + ". Nothing was loaded");
  }

  /// Returns the next statement without its comments and semicolon, or null at the end.
  private @Nullable String next() throws IOException {
    StringBuilder sql = new StringBuilder();
    for (int c = read(); c >= 0; c = read()) {
      if (sql.isEmpty() && (Character.isWhitespace(c) || c == ';' || c == 0xFEFF)) {
        continue;
      }
      firstLine = sql.isEmpty() ? line : firstLine;
      if (c == ';' && (!TRIGGER.matcher(sql).lookingAt() || endsTrigger(sql))) {
        return sql.toString();
      } else if ((c == '-' && peek() == '-') || (c == '/' && peek() == '*')) {
        skipComment(read() == '*');
        sql.append(sql.isEmpty() ? "" : " ");
      } else {
        append(sql, c);
        if ("'\"`[".indexOf(c) >= 0) {
          copyQuoted(sql, c == '[' ? ']' : c);
        }
      }
    }
    return sql.isEmpty() ? null : sql.toString();
  }

  private static boolean endsTrigger(StringBuilder sql) {
    int last = sql.lastIndexOf(";");
    return last >= 0 && TRIGGER_END.matcher(sql).region(last, sql.length()).matches();
  }

  private void skipComment(boolean isBlock) throws IOException {
    for (int c = read(); c >= 0 && (isBlock || c != '\n'); c = read()) {
      if (isBlock && c == '*' && peek() == '/') {
        var _ = read();
        return;
      }
    }
  }

  private void copyQuoted(StringBuilder sql, int end) throws IOException {
    for (int c = 0; c != end; append(sql, c)) {
      c = read();
      if (c < 0) {
        throw invalid("the dump ends inside quotes, so it is incomplete");
      }
    }
  }

  private void append(StringBuilder sql, int c) {
    if (sql.length() == STATEMENT_CHARS_MAX) {
      throw invalid("the statement exceeds " + Amounts.count(STATEMENT_CHARS_MAX, "character"));
    }
    sql.append((char) c);
  }

  private int peek() throws IOException {
    ahead = ahead < 0 ? in.read() : ahead;
    return ahead;
  }

  private int read() throws IOException {
    int c = peek();
    ahead = -1;
    line += c == '\n' ? 1 : 0;
    return c;
  }
}
