package dev.varve.server.redis.session;

import dev.varve.server.auth.Logins;
import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Texts;
import dev.varve.server.datatype.Databases;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Objects;
import java.util.function.Supplier;

/// The handshake, logins and other commands about the connection.
final class ConnectionCommands {
  private static final Reply PONG = new Reply.Simple("PONG");

  private ConnectionCommands() {}

  static void addTo(CommandTable table) {
    String traits = "fast @connection";
    table.add(
        "ping [message]",
        -1,
        traits + " while_subscribed",
        "Returns PONG or the message.",
        ConnectionCommands::ping);
    table.add(
        "echo message", 2, traits, "Returns the message.", (_, args) -> Reply.bulk(args.get(1)));
    table.add(
        "select index", 2, traits, "Changes the current database.", ConnectionCommands::select);
    table.add(
        "auth [username] password",
        -2,
        traits + " no_auth no_multi skip_slowlog",
        "Logs in.",
        ConnectionCommands::auth);
    table.add(
        "hello [protover [AUTH username password] [SETNAME name]]",
        -1,
        traits + " no_auth skip_slowlog",
        "Selects the protocol version and describes the server.",
        ConnectionCommands::hello);
    table.add(
        "reset",
        1,
        traits + " no_auth never_queued while_subscribed",
        "Returns the connection to its initial state.",
        (call, _) -> reset(call.session));
    table.add(
        "quit",
        -1,
        traits + " no_auth never_queued while_subscribed",
        "Closes the connection.",
        (call, _) -> {
          call.session.quitting = true;
          return Reply.OK;
        });
  }

  private static Reply ping(Call call, Args args) {
    if (args.size() > 2) {
      throw CommandException.arity("ping");
    }
    if (call.session.subscriptions > 0 && !call.resp3()) {
      return Reply.array(Texts.items("pong", args.size() == 2 ? args.text(1) : ""));
    }
    return args.size() == 2 ? Reply.bulk(args.get(1)) : PONG;
  }

  private static Reply select(Call call, Args args) {
    long index = args.between(1, Integer.MIN_VALUE, Integer.MAX_VALUE);
    if (index < 0 || index >= Databases.COUNT) {
      throw CommandException.error("DB index is out of range");
    }
    call.session.database = (int) index;
    return Reply.OK;
  }

  private static Reply reset(ClientSession session) {
    session.service.multiExec.discard(session);
    session.service.pubSub.unsubscribeAll(session);
    SqlCommands.close(session);
    session.service.tracking.disable(session);
    session.service.monitors.remove(session);
    session.touches = true;
    session.account.spared = false;
    session.database = 0;
    session.resp3 = false;
    session.staleReads = false;
    session.name = "";
    session.repliesToSkip = 0;
    session.logOut();
    return new Reply.Simple("RESET");
  }

  private static Reply auth(Call call, Args args) {
    if (args.size() > 3) {
      throw CommandException.syntax();
    }
    if (args.size() == 2
        && Objects.requireNonNull(call.service.users.find(User.DEFAULT)).isOpen()) {
      throw CommandException.error(
          "AUTH <password> called without any password configured for the default user. Are you"
              + " sure your configuration is correct?");
    }
    return login(
        call,
        args.size() == 2 ? User.DEFAULT : args.text(1),
        args.get(args.size() - 1),
        () -> Reply.OK);
  }

  private static Reply login(Call call, String name, byte[] password, Supplier<Reply> onSuccess) {
    RedisService service = call.service;
    ClientSession session = call.session;
    User user = service.users.find(name);
    return call.offload(
        service.server.passwordWorker,
        () -> service.server.logins.attempt(session.remote.getAddress(), name, user, password),
        outcome -> {
          if (outcome != Logins.Outcome.ACCEPTED
              || User.isRevoked(user, service.users.find(name))) {
            // An unknown name may be a password in the wrong place.
            return refuse(
                session, user == null ? "(unknown)" : name, outcome == Logins.Outcome.LIMITED);
          }
          session.closePager();
          session.user = name;
          session.loggedIn = true;
          session.audit("login", "", "ok");
          return onSuccess.get();
        });
  }

  static Reply refuse(ClientSession session, String name, boolean limited) {
    RedisService service = session.service;
    service.stats().failedLogins.increment();
    service.denials.add(session, "auth", "AUTH", name);
    service.server.audit.record(
        "login", name, Texts.address(session.remote), "", limited ? "limited" : "rejected");
    session.quitting = limited;
    if (limited) {
      session.logDisconnection("login-attempts is exceeded");
    }
    return Reply.error(
        limited
            ? "ERR too many failed logins; try again in a minute"
            : "WRONGPASS invalid username-password pair or user is disabled.");
  }

  private static Reply hello(Call call, Args args) {
    ClientSession session = call.session;
    boolean resp3 = args.size() == 1 ? session.resp3 : wantsResp3(args.get(1));
    int credentials = 0;
    String name = session.name;
    for (int i = 2; i < args.size(); i += 2) {
      if (args.is(i, "auth") && i + 2 < args.size()) {
        credentials = ++i;
      } else if (args.is(i, "setname") && i + 1 < args.size()) {
        name = ClientCommands.label(args.text(i + 1), "Client names");
      } else {
        throw CommandException.error("Syntax error in HELLO option '" + args.text(i) + "'");
      }
    }
    String newName = name;
    return credentials == 0
        ? greet(session, resp3, name)
        : login(
            call,
            args.text(credentials),
            args.get(credentials + 1),
            () -> greet(session, resp3, newName));
  }

  private static boolean wantsResp3(byte[] text) {
    long version = Numbers.parseLong(text, "Protocol version is not an integer or out of range");
    if (version != 2 && version != 3) {
      throw new CommandException("NOPROTO unsupported protocol version");
    }
    return version == 3;
  }

  private static Reply greet(ClientSession session, boolean resp3, String name) {
    if (!session.loggedIn) {
      throw new CommandException(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " <proto> AUTH <user> <pass> option can be used to authenticate the client and"
              + " select the RESP protocol version at the same time");
    }
    session.resp3 = resp3;
    session.name = name;
    return new Fields()
        .put("server", "redis")
        .put("version", Info.REDIS_VERSION)
        .put("proto", resp3 ? 3 : 2)
        .put("id", session.id)
        .put("mode", session.service.mode())
        .put(
            "role",
            session.service.leads() && !session.service.following.isActive() ? "master" : "replica")
        .put("modules", Reply.EMPTY)
        .toMap();
  }
}
