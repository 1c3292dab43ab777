package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.login.SqlPrincipal;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.ScriptSession;
import dev.varve.sql.syntax.Parser;
import java.util.List;
import java.util.stream.IntStream;

/// The subcommands of `SQL`, which the command line uses.
final class SqlCommands {
  static final String RUN = "sql|run";

  private SqlCommands() {}

  static void addTo(CommandTable table) {
    table.add(
        RUN + " statements",
        3,
        "no_multi",
        "Runs SQL and returns the first rows of the last result.",
        SqlCommands::perform);
    table.add(
        "sql|next", 2, "no_multi", "Returns the next rows of that result.", SqlCommands::perform);
    table.add(
        "sql|notices",
        2,
        "no_multi",
        "Returns the notices and warnings of the last statements.",
        SqlCommands::perform);
    table.add(
        "sql|id",
        2,
        "",
        "Returns the connection's id for SQL CANCEL.",
        (call, _) -> Reply.of(call.session.id));
    table.add(
        "sql|cancel id",
        3,
        "",
        "Cancels a statement on another connection of this user.",
        SqlCommands::cancel);
    addTransfers(table);
  }

  private static void addTransfers(CommandTable table) {
    table.add(
        "sql|upload bytes [name]",
        -3,
        "no_multi",
        "Adds bytes to the connection's file; a name starts a new file.",
        (call, args) -> {
          if (args.size() > 4) {
            throw CommandException.syntax();
          }
          return perform(call, args);
        });
    table.add(
        "sql|load [option ...]",
        -2,
        "no_multi",
        "Starts loading that file, with the options of varve load --table.",
        SqlCommands::perform);
    table.add(
        "sql|copy statement",
        3,
        "no_multi",
        "Starts a COPY from that file or to the client.",
        SqlCommands::perform);
    table.add(
        "sql|mcap [option ...]",
        -2,
        "no_multi",
        "Starts sending recorded messages as MCAP, with the options of varve export.",
        SqlCommands::perform);
    table.add(
        "sql|parquet TABLE|QUERY source",
        4,
        "no_multi",
        "Starts sending a table or a query's result as Parquet.",
        (call, args) -> {
          if (!args.is(2, "table") && !args.is(2, "query")) {
            throw CommandException.syntax();
          }
          return perform(call, args);
        });
    table.add(
        "sql|poll",
        2,
        "no_multi",
        "Returns the next notes, data and result of what was started.",
        SqlCommands::perform);
  }

  private static Reply perform(Call call, Args args) {
    ScriptSession script = script(call);
    List<byte[]> words = IntStream.range(1, args.size()).mapToObj(args::get).toList();
    return call.offload(call.service.sql.workers(), () -> script.perform(words));
  }

  /// Returns a call's arguments for a log, without the password of a role.
  static Args redacted(Call call) {
    if (!call.entry.name().equals(RUN) || call.args.size() != 3) {
      return call.args;
    }
    String text = call.args.text(2);
    String shown = Parser.redact(text);
    return shown.equals(text) ? call.args : Args.of("SQL", "RUN", shown);
  }

  private static ScriptSession script(Call call) {
    ClientSession session = call.session;
    if (session.sql != null && !Texts.wire(session.sql.user()).equals(session.user)) {
      close(session);
    }
    if (session.sql == null) {
      session.sql =
          new ScriptSession(
              call.service.sql,
              new SqlPrincipal(call.service.server, new ListedSession(session), session.user, 0));
    }
    return session.sql;
  }

  private static Reply cancel(Call call, Args args) {
    ClientSession target = call.service.sessions.get(args.integer(2));
    if (target == null || target.sql == null || !target.user.equals(call.session.user)) {
      return Reply.ZERO;
    }
    target.sql.cancel();
    return Reply.ONE;
  }

  /// Ends the connection's SQL session, which rolls back its transaction.
  static void close(ClientSession session) {
    if (session.sql != null) {
      session.sql.close();
      session.sql = null;
    }
  }
}
