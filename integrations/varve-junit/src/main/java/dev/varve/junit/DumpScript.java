package dev.varve.junit;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.script.ScriptCopy;
import dev.varve.sql.script.ScriptLines;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the output of `pg_dump`, one statement at a time.
final class DumpScript {
  private static final Pattern SIGNS =
      Pattern.compile("(?mi)^(-- PostgreSQL database dump|\\\\restrict |COPY .* FROM stdin)");
  private static final Pattern MISSING_ROLE = Pattern.compile("role (\".*\") does not exist");

  private final Session session;
  private final ScriptLines lines;

  DumpScript(Session session, InputStream script) {
    this.session = session;
    lines = new ScriptLines(script);
  }

  /// Returns whether a script is a dump, or has the data of `COPY` as a dump does.
  static boolean isDump(String script) {
    return SIGNS.matcher(script).find();
  }

  void run() throws IOException, SQLException {
    StringBuilder pending = new StringBuilder();
    try {
      while (!lines.isAtEnd()) {
        String line = lines.next();
        if (line.startsWith("\\") && ScriptLines.isBlank(pending.toString())) {
          skipCommand(line.strip());
          continue;
        }
        pending.append(line);
        if (lines.isAtEnd()
            || (ScriptLines.mayEnd(line) && Parser.isComplete(pending.toString()))) {
          for (Splitter statements = new Splitter(pending.toString()); statements.hasNext(); ) {
            execute(statements.next());
          }
          pending.setLength(0);
        }
      }
    } catch (SqlException e) {
      throw new SQLException("line " + lines.number() + ": " + e.reasonAndDetail(), e.code(), e);
    }
  }

  private static void skipCommand(String line) {
    if (!line.matches("\\\\(un)?restrict .*")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a script cannot run " + line + "; dump one database, without --create");
    }
  }

  private void execute(String sql) throws IOException {
    switch (Command.parse(sql).statement()) {
      case Statement.Copy copy when copy.in() -> {
        var _ = ScriptCopy.load(data -> session.copyFrom(sql, data), copy, lines);
      }
      case Statement.SetOption set
          when set.name().text().equals("client_encoding") && set.values() != null ->
          lines.clientEncoding(requireNonNull(set.values()).getFirst());
      default -> executeWithRoles(sql);
    }
  }

  /// A dump names the owners and grantees of its objects, but does not create them.
  private void executeWithRoles(String sql) {
    try (SqlResult result = session.execute(sql)) {
      while (result.next() != null) {
        // A query such as SELECT setval(...) runs for its effect.
      }
    } catch (SqlException e) {
      Matcher role = MISSING_ROLE.matcher(e.reason());
      if (!role.matches()) {
        throw e;
      }
      session.execute("CREATE ROLE " + role.group(1)).close();
      executeWithRoles(sql);
    }
  }
}
