package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Texts;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The subcommands of `CLIENT`.
final class ClientCommands {
  private static final int LABEL_BYTES_MAX = 256;

  private ClientCommands() {}

  static void addTo(CommandTable table) {
    String own = "@connection";
    String admin = "admin @connection";
    table.add(
        "client|id",
        2,
        own,
        "Returns the connection's id.",
        (call, _) -> Reply.of(call.session.id));
    table.add(
        "client|info",
        2,
        own,
        "Describes the connection.",
        (call, _) -> new Reply.Verbatim(describe(call.session)));
    table.add(
        "client|getname",
        2,
        own,
        "Returns the connection's name.",
        (call, _) -> call.session.name.isEmpty() ? Reply.NULL : Reply.bulk(call.session.name));
    table.add(
        "client|setname name",
        3,
        own,
        "Names the connection.",
        (call, args) -> {
          call.session.name = label(args.text(2), "Client names");
          return Reply.OK;
        });
    table.add(
        "client|setinfo LIB-NAME|LIB-VER value",
        4,
        own,
        "Records the client library.",
        ClientCommands::setInfo);
    table.add(
        "client|reply ON|OFF|SKIP",
        3,
        own + " no_multi",
        "Turns replies on or off.",
        ClientCommands::reply);
    table.add(
        "client|no-evict ON|OFF",
        3,
        admin,
        "Has other clients disconnected first when max-total-buffer is exceeded.",
        (call, args) -> {
          call.session.account.spared = isOn(args);
          return Reply.OK;
        });
    table.add(
        "client|no-touch ON|OFF",
        3,
        own,
        "Keeps the connection's commands from counting as uses of keys.",
        (call, args) -> {
          call.session.touches = !isOn(args);
          return Reply.OK;
        });
    table.add(
        "client|list [TYPE type] [ID id ...]",
        -2,
        admin,
        "Describes all connections.",
        ClientCommands::list);
    table.add(
        "client|kill ip:port | [ID id] [TYPE type] [USER name] [ADDR ip:port] [LADDR ip:port]"
            + " [MAXAGE seconds] [SKIPME yes|no]",
        -3,
        admin + " audit:16",
        "Closes connections.",
        ClientCommands::kill);
    table.add(
        "client|unblock id [TIMEOUT|ERROR]",
        -3,
        admin + " audit:4",
        "Ends another connection's blocking command.",
        ClientCommands::unblock);
    table.add(
        "client|pause milliseconds [WRITE|ALL]",
        -3,
        admin + " audit:4",
        "Holds back commands for a time.",
        ClientCommands::pause);
    table.add(
        "client|unpause",
        2,
        admin + " audit:2",
        "Ends a pause.",
        (call, _) -> {
          call.service.dispatcher.unpause();
          return Reply.OK;
        });
  }

  private static boolean isOn(Args args) {
    if (!args.is(2, "on") && !args.is(2, "off")) {
      throw CommandException.syntax();
    }
    return args.is(2, "on");
  }

  static String label(String text, String what) {
    if (text.chars().anyMatch(each -> each < '!' || each > '~')) {
      throw CommandException.error(
          what + " cannot contain spaces, newlines or special characters.");
    }
    if (text.length() > LABEL_BYTES_MAX) {
      throw CommandException.error(what + " cannot be longer than " + LABEL_BYTES_MAX + " bytes.");
    }
    return text;
  }

  /// Returns a line of `CLIENT LIST`. Clients parse some fields that are always 0 here.
  static String describe(ClientSession session) {
    long now = System.nanoTime();
    PubSub pubSub = session.service.pubSub;
    MultiExec.Multi multi = session.multi;
    Tracker tracker = session.tracker;
    String flags =
        (session.service.monitors.contains(session) ? "O" : "")
            + (session.subscriptions > 0 ? "P" : "")
            + (multi != null ? "x" : "")
            + (session.blocked != null ? "b" : "")
            + (session.remote.isUnresolved() ? "U" : "")
            + (tracker != null ? "t" : "")
            + (tracker != null && tracker.redirectBroken ? "R" : "")
            + (tracker != null && tracker.mode == Tracker.Mode.BCAST ? "B" : "")
            + (session.account.spared ? "e" : "")
            + (session.touches ? "" : "T");
    Fields fields =
        new Fields()
            .put("id", session.id)
            .put("addr", Texts.address(session.remote))
            .put("laddr", Texts.address(session.local))
            .put("fd", -1)
            .put("name", session.name)
            .put("age", TimeUnit.NANOSECONDS.toSeconds(now - session.createdAt))
            .put("idle", TimeUnit.NANOSECONDS.toSeconds(now - session.activeAt))
            .put("flags", flags.isEmpty() ? "N" : flags)
            .put("db", session.database)
            .put("sub", pubSub.index(PubSub.Kind.CHANNEL).keysOf(session).size())
            .put("psub", pubSub.index(PubSub.Kind.PATTERN).keysOf(session).size())
            .put("ssub", pubSub.index(PubSub.Kind.SHARD).keysOf(session).size())
            .put("multi", multi == null ? -1 : multi.calls.size())
            .put("qbuf", session.flow.inputBytes())
            .put("qbuf-free", 0)
            .put("argv-mem", 0)
            .put("multi-mem", multi == null ? 0 : multi.bytes)
            .put("obl", 0)
            .put("oll", 0)
            .put("omem", session.flow.outputBytes())
            .put("tot-mem", session.account.bytes())
            .put("cmd", session.lastCommand)
            .put("user", session.user)
            .put("redir", TrackingCommands.redirect(session))
            .put("resp", session.resp3 ? 3 : 2)
            .put("lib-name", session.libraryName)
            .put("lib-ver", session.libraryVersion);
    return fields.toText("=", " ").strip() + "\n";
  }

  private static Reply setInfo(Call call, Args args) {
    switch (args.word(2)) {
      case "lib-name" -> call.session.libraryName = label(args.text(3), args.text(2));
      case "lib-ver" -> call.session.libraryVersion = label(args.text(3), args.text(2));
      default -> throw CommandException.error("Unrecognized option '" + args.text(2) + "'");
    }
    return Reply.OK;
  }

  private static Reply reply(Call call, Args args) {
    call.session.repliesToSkip =
        switch (args.word(2)) {
          case "on" -> 0;
          case "off" -> Long.MAX_VALUE;
          case "skip" -> Math.max(call.session.repliesToSkip, 2);
          default -> throw CommandException.syntax();
        };
    return Reply.OK;
  }

  private static Reply list(Call call, Args args) {
    Predicate<ClientSession> filter = _ -> true;
    if (args.size() == 4 && args.is(2, "type")) {
      filter = filter(call, 2);
    } else if (args.size() > 3 && args.is(2, "id")) {
      Set<Long> ids =
          args.from(3).stream()
              .map(id -> Numbers.parseLong(id, "Invalid client ID"))
              .collect(Collectors.toSet());
      filter = session -> ids.contains(session.id);
    } else if (args.size() != 2) {
      throw CommandException.syntax();
    }
    return new Reply.Verbatim(
        open(call).filter(filter).map(ClientCommands::describe).collect(Collectors.joining()));
  }

  private static Stream<ClientSession> open(Call call) {
    return call.service.sessions.values().stream().filter(ClientSession::isOpen);
  }

  private static Reply kill(Call call, Args args) {
    if (args.size() == 3) {
      open(call)
          .filter(session -> Texts.address(session.remote).equals(args.text(2)))
          .findFirst()
          .orElseThrow(() -> CommandException.error("No such client"))
          .kill(call.session);
      return Reply.OK;
    }
    Map<String, Predicate<ClientSession>> filters = new HashMap<>();
    filters.put("skipme", session -> session != call.session);
    for (int i = 2; i < args.size(); i += 2) {
      filters.put(args.word(i), filter(call, i));
    }
    List<ClientSession> victims =
        open(call).filter(filters.values().stream().reduce(_ -> true, Predicate::and)).toList();
    victims.forEach(victim -> victim.kill(call.session));
    return Reply.of(victims.size());
  }

  private static Predicate<ClientSession> filter(Call call, int at) {
    Args args = call.args;
    String value = args.text(at + 1);
    return switch (args.word(at)) {
      case "id" -> {
        long id = args.atLeast(at + 1, 1, "client-id should be greater than 0");
        yield session -> session.id == id;
      }
      case "maxage" -> {
        long seconds = args.atLeast(at + 1, 1, "maxage should be greater than 0");
        yield session ->
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - session.createdAt) >= seconds;
      }
      case "addr" -> session -> Texts.address(session.remote).equals(value);
      case "laddr" -> session -> Texts.address(session.local).equals(value);
      case "user" -> {
        if (call.service.users.find(value) == null) {
          throw CommandException.error("No such user '" + value + "'");
        }
        yield session -> session.user.equals(value);
      }
      case "type" ->
          switch (args.word(at + 1)) {
            case "normal" -> session -> session.subscriptions == 0;
            case "pubsub" -> session -> session.subscriptions > 0;
            case "master", "primary", "replica", "slave" -> _ -> false;
            default -> throw CommandException.error("Unknown client type '" + value + "'");
          };
      case "skipme" ->
          switch (args.word(at + 1)) {
            case "yes" -> session -> session != call.session;
            case "no" -> _ -> true;
            default -> throw CommandException.syntax();
          };
      default -> throw CommandException.syntax();
    };
  }

  private static Reply unblock(Call call, Args args) {
    if (args.size() > 4 || (args.size() == 4 && !args.is(3, "timeout") && !args.is(3, "error"))) {
      throw CommandException.error("CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    }
    ClientSession target = call.service.sessions.get(args.integer(2));
    if (target == null || target.blocked == null) {
      return Reply.ZERO;
    }
    call.service.blocking.unblock(
        target,
        args.is(3, "error")
            ? Reply.error("UNBLOCKED client unblocked via CLIENT UNBLOCK")
            : Reply.NULL_ARRAY);
    return Reply.ONE;
  }

  private static Reply pause(Call call, Args args) {
    if (args.size() > 4 || (args.size() == 4 && !args.is(3, "write") && !args.is(3, "all"))) {
      throw CommandException.error("CLIENT PAUSE mode must be WRITE or ALL");
    }
    call.service.dispatcher.pause(Texts.timeoutMillis(args, 2), !args.is(3, "write"));
    return Reply.OK;
  }
}
