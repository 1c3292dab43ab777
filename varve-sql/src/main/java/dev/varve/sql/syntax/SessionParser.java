package dev.varve.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses transaction control, `SET`, `RESET`, `SHOW` and `DESCRIBE`.
record SessionParser(Tokens in) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Statement statement() {
    if (transactionCommand("begin")) {
      return new Statement.Begin(modes(""), false);
    }
    if (in.accept("start", "transaction")) {
      return new Statement.Begin(modes(""), true);
    }
    boolean commit = in.accept("commit", "prepared");
    if (commit || in.accept("rollback", "prepared")) {
      if (in.peek().kind() != Token.Kind.STRING) {
        throw in.expected("the identifier of a transaction");
      }
      return new Statement.FinishPrepared(in.next().text(), commit);
    }
    if (transactionCommand("commit", "end")) {
      return new Statement.Commit(chain());
    }
    if (transactionCommand("rollback", "abort")) {
      return in.accept("to")
          ? new Statement.Rollback(savepoint(), false)
          : new Statement.Rollback(null, chain());
    }
    if (in.at("savepoint")) {
      return new Statement.Savepoint(savepoint());
    }
    if (in.accept("release")) {
      return new Statement.Release(savepoint());
    }
    if (in.acceptAny("describe", "desc")) {
      return new Statement.Show(new Name("columns", 0), in.tableName());
    }
    if (in.accept("show")) {
      return show();
    }
    if (in.accept("reset")) {
      return new Statement.Reset(in.accept("all") ? null : setting());
    }
    return in.accept("set") ? set() : null;
  }

  /// Parses the `SET` or `RESET` of `ALTER DATABASE` or `ALTER ROLE`.
  CatalogCommand.SetDatabase storedSetting(Name database) {
    if (in.accept("reset")) {
      return new CatalogCommand.SetDatabase(database, in.accept("all") ? null : setting(), null);
    }
    if (in.accept("set") && set() instanceof Statement.SetOption option && !option.local()) {
      return new CatalogCommand.SetDatabase(database, option.name(), option.values());
    }
    throw in.unsupported("this form of ALTER DATABASE, ALTER ROLE or ALTER SYSTEM");
  }

  private boolean transactionCommand(String... words) {
    if (!in.acceptAny(words)) {
      return false;
    }
    in.acceptAny("transaction", "work");
    return true;
  }

  private boolean chain() {
    if (!in.accept("and")) {
      return false;
    }
    boolean chain = !in.accept("no");
    in.expect("chain");
    return chain;
  }

  private Name savepoint() {
    in.accept("savepoint");
    return in.name();
  }

  private Statement show() {
    int at = in.position();
    if (in.accept("create", "table")) {
      return new Statement.Show(new Name("create table", at), in.tableName());
    }
    return new Statement.Show(setting(), in.acceptAny("from", "on", "in") ? in.tableName() : null);
  }

  private Statement set() {
    if (in.accept("constraints")) {
      List<Name> names = in.accept("all") ? List.of() : in.list(in::tableName);
      boolean deferred = in.accept("deferred");
      if (!deferred) {
        in.expect("immediate");
      }
      return new Statement.SetConstraints(names, deferred);
    }
    if (in.accept("session", "characteristics")) {
      in.expect("as", "transaction");
      return new Statement.SetTransaction(modes("default_"), true);
    }
    boolean local = !in.peek(1).is(".") && in.accept("local");
    if (!local && !in.peek(1).is(".") && !in.peek(1).is("authorization")) {
      in.accept("session");
    }
    if (in.accept("transaction", "snapshot")) {
      if (in.peek().kind() != Token.Kind.STRING) {
        throw in.expected("the identifier of a snapshot");
      }
      return new Statement.SetSnapshot(in.next().text());
    }
    if (in.accept("transaction")) {
      return new Statement.SetTransaction(modes(""), false);
    }
    int at = in.position();
    if (in.accept("time", "zone")) {
      return new Statement.SetOption(new Name("timezone", at), zone(), local);
    }
    Name name = setting();
    if (!in.acceptAny("to", "=")) {
      switch (name.text()) {
        case "schema" -> name = new Name("search_path", at);
        case "names" -> name = new Name("client_encoding", at);
        case "role", "session_authorization" -> {}
        default -> in.expect("=");
      }
    }
    return new Statement.SetOption(name, in.accept("default") ? null : in.list(this::value), local);
  }

  private String value() {
    in.accept("+");
    return in.optionValue();
  }

  /// An offset written as an interval becomes the text `interval '...'`.
  private @Nullable List<String> zone() {
    if (in.acceptAny("default", "local")) {
      return null;
    }
    if (!in.accept("interval")) {
      return List.of(value());
    }
    String offset = in.optionValue();
    if (in.accept("hour")) {
      if (in.accept("to")) {
        in.expect("minute");
      } else if (!offset.contains(":")) {
        offset += ":00";
      }
    }
    return List.of("interval '" + offset + "'");
  }

  private Name setting() {
    int at = in.position();
    if (in.accept("time", "zone")) {
      return new Name("timezone", at);
    }
    if (in.accept("session", "authorization")) {
      return new Name("session_authorization", at);
    }
    if (in.accept("transaction", "isolation")) {
      in.expect("level");
      return new Name("transaction_isolation", at);
    }
    StringBuilder name = new StringBuilder(in.label().text());
    while (in.accept(".")) {
      name.append('.').append(in.label().text());
    }
    return new Name(name.toString(), at);
  }

  /// Reads transaction modes as the settings that they stand for.
  private List<Statement.Mode> modes(String prefix) {
    List<Statement.Mode> modes = new ArrayList<>(0);
    while (true) {
      if (in.accept("isolation", "level")) {
        modes.add(new Statement.Mode(prefix + "transaction_isolation", isolation()));
      } else if (in.accept("read", "only")) {
        modes.add(new Statement.Mode(prefix + "transaction_read_only", "on"));
      } else if (in.accept("read", "write")) {
        modes.add(new Statement.Mode(prefix + "transaction_read_only", "off"));
      } else if (in.accept("deferrable")) {
        modes.add(new Statement.Mode(prefix + "transaction_deferrable", "on"));
      } else if (in.accept("not", "deferrable")) {
        modes.add(new Statement.Mode(prefix + "transaction_deferrable", "off"));
      } else {
        return modes;
      }
      in.accept(",");
    }
  }

  private String isolation() {
    String twoWords = in.peek().text() + " " + in.peek(1).text();
    if (in.accept("read", "committed")
        || in.accept("read", "uncommitted")
        || in.accept("repeatable", "read")) {
      return twoWords;
    }
    if (in.at("snapshot") || in.at("serializable")) {
      return in.next().text();
    }
    throw in.expected("READ COMMITTED, REPEATABLE READ, SNAPSHOT or SERIALIZABLE");
  }
}
