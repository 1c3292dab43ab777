package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Statement.Direction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Parses the statements of cursors and prepared statements, and `LOCK`.
///
/// @param preparable parses a query or a statement that changes rows
record CursorParser(Tokens in, QueryParser queries, Runnable preparable) {
  private static final long ALL = Long.MAX_VALUE;

  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Statement statement() {
    if (in.accept("declare")) {
      return declare();
    }
    if (in.at("fetch") || in.at("move")) {
      return fetch(in.next().is("move"));
    }
    if (in.accept("close")) {
      return new Statement.CloseCursor(in.accept("all") ? null : in.name());
    }
    if (in.at("prepare")) {
      return prepare(in.next().start());
    }
    if (in.accept("execute")) {
      return execute(null);
    }
    if (in.accept("deallocate")) {
      in.accept("prepare");
      return new Statement.Deallocate(in.accept("all") ? null : in.name());
    }
    return in.accept("lock") ? lock() : null;
  }

  Statement.Execute execute(@Nullable String explain) {
    Name name = in.name();
    List<String> arguments = in.at("(") ? texts(queries.exprs::expression) : List.of();
    return new Statement.Execute(name, arguments, explain, null);
  }

  private Statement declare() {
    Name name = in.name();
    Boolean scroll = null;
    boolean binary = false;
    while (!in.accept("cursor")) {
      if (in.accept("binary")) {
        binary = true;
      } else if (in.accept("no", "scroll")) {
        scroll = false;
      } else if (in.accept("scroll")) {
        scroll = true;
      } else if (!in.acceptAny("insensitive", "asensitive")) {
        throw in.expected("CURSOR");
      }
    }
    boolean hold = in.accept("with", "hold");
    if (!hold) {
      in.accept("without", "hold");
    }
    in.expect("for");
    return new Statement.Declare(name, binary, scroll, hold, queries.query());
  }

  private Statement fetch(boolean move) {
    Direction direction = Direction.FORWARD;
    long count = 1;
    boolean onlyName = in.peek(1).kind() == Token.Kind.END || in.peek(1).is(";");
    if (onlyName || in.accept("next")) {
      count = 1;
    } else if (in.accept("prior")) {
      count = -1;
    } else if (in.at("first") || in.at("last")) {
      direction = Direction.ABSOLUTE;
      count = in.next().is("first") ? 1 : -1;
    } else if (in.at("absolute") || in.at("relative")) {
      direction = in.next().is("absolute") ? Direction.ABSOLUTE : Direction.RELATIVE;
      count = signed();
    } else {
      int sign = in.accept("backward") ? -1 : 1;
      if (sign > 0) {
        in.accept("forward");
      }
      boolean counted = in.peek().kind() == Token.Kind.NUMBER || in.at("-") || in.at("+");
      count = sign * (in.accept("all") ? ALL : counted ? signed() : 1);
    }
    in.acceptAny("from", "in");
    return new Statement.Fetch(in.name(), direction, count, move);
  }

  private long signed() {
    int sign = in.accept("-") ? -1 : 1;
    in.accept("+");
    return sign * in.integer(Integer.MAX_VALUE);
  }

  private Statement prepare(int start) {
    if (in.at("transaction") && in.peek(1).kind() == Token.Kind.STRING) {
      in.next();
      return new Statement.PrepareTransaction(in.next().text());
    }
    Name name = in.name();
    List<String> types = in.at("(") ? texts(queries.exprs::type) : List.of();
    in.expect("as");
    Ddl.Source body = in.ownParameters(preparable);
    return new Statement.Prepare(name, types, body, in.sourceFrom(start).text());
  }

  private List<String> texts(Runnable element) {
    return in.parenthesized(() -> in.source(element).text());
  }

  private Statement lock() {
    in.accept("table");
    List<Name> alone = new ArrayList<>();
    List<Name> tables =
        in.list(
            () -> {
              boolean only = in.accept("only");
              Name table = in.tableName();
              if (only) {
                alone.add(table);
              }
              in.accept("*");
              return table;
            });
    String mode = "access exclusive";
    if (in.accept("in")) {
      int at = in.position();
      mode = in.label().text();
      while (!in.accept("mode")) {
        mode += " " + in.label().text();
        if (mode.length() > 30) {
          break;
        }
      }
      if (!mode.matches("((access|row) )?(share|exclusive)|share (update|row) exclusive")) {
        throw new SqlException(SqlState.SYNTAX_ERROR, "expected a lock mode").at(at);
      }
    }
    return new Statement.LockTable(
        tables, alone, mode.toUpperCase(Locale.ROOT).replace(' ', '_'), in.accept("nowait"));
  }
}
