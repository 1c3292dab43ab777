package dev.varve.server.redis.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Durability;
import dev.varve.kv.UsageException;
import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// `CONFIG`, `SLOWLOG`, `INFO` and other commands about the server as a whole.
final class ServerCommands {
  /// The names that Redis uses for our settings.
  private static final Map<String, String> ALIASES =
      Map.of(
          "lua-time-limit",
          "busy-reply-threshold",
          "maxclients",
          "max-clients",
          "timeout",
          "idle-timeout",
          "proto-max-bulk-len",
          "max-request");

  private ServerCommands() {}

  static void addTo(CommandTable table) {
    Hints hints = new Hints();
    table.add(
        "info [section ...]",
        -1,
        "@dangerous",
        "Returns statistics.",
        (call, args) -> call.service.info.render(call.session, Texts.from(args, 1)));
    table.add(
        "config|get pattern [pattern ...]",
        -3,
        "admin",
        "Returns settings.",
        (call, args) -> configGet(call, args, hints));
    table.addStored(
        "config|set name value [name value ...]",
        -4,
        "admin skip_slowlog audit:3",
        Keys.NONE,
        "Changes settings until the next restart.",
        (call, args) -> configSet(call, args, hints));
    table.add(
        "config|resetstat",
        2,
        "admin audit:2",
        "Resets the counters of INFO.",
        (call, _) -> ok(call.service.info::resetStatistics));
    table.add(
        "slowlog|get [count]",
        -2,
        "admin",
        "Returns the most recent slow commands.",
        ServerCommands::slowLog);
    table.add(
        "slowlog|len",
        2,
        "admin",
        "Counts the slow log's entries.",
        (call, _) -> Reply.of(call.service.slowLog.entries.size()));
    table.add(
        "slowlog|reset",
        2,
        "admin audit:2",
        "Empties the slow log.",
        (call, _) -> ok(call.service.slowLog.entries::clear));
    table.add("time", 1, "fast", "Returns the server's time.", (_, _) -> time());
    table.add(
        "role",
        1,
        "fast @admin @dangerous",
        "Returns the replication role.",
        (call, _) -> call.service.following.role());
    table.add(
        "wait replicas timeout",
        3,
        "@connection",
        "Returns at once how many other nodes sync every write; 0 if standalone.",
        (call, args) -> {
          var _ = args.integer(1);
          var _ = Texts.timeoutMillis(args, 2);
          return Reply.of(call.service.topology().voters() / 2);
        });
    table.add(
        "waitaof local replicas timeout",
        4,
        "@connection",
        "Syncs the log if necessary, and returns 1 and the result of WAIT.",
        ServerCommands::waitForSync);
    table.add(
        "module|list",
        2,
        "admin noscript",
        "Returns an empty list: Varve loads no Redis modules.",
        (_, _) -> Reply.EMPTY);
    table.add(
        "memory|stats",
        2,
        "",
        "Returns what the server's memory is used for.",
        (call, _) -> call.service.info.memoryStatistics());
    table.add(
        "save",
        1,
        "admin no_multi audit:1",
        "Syncs the log, whatever the durability setting.",
        (call, _) -> save(call, Reply.OK));
    table.add(
        "bgsave [SCHEDULE]",
        -1,
        "admin no_multi audit:1",
        "Does the same as SAVE.",
        ServerCommands::backgroundSave);
    table.add(
        "lastsave",
        1,
        "fast @admin @dangerous",
        "Returns the time up to which all writes are synced.",
        (call, _) -> Reply.of(call.service.info.syncedUntil()));
    table.add(
        "shutdown [NOSAVE|SAVE] [NOW] [FORCE]",
        -1,
        "admin no_multi audit:1",
        "Stops the server. Writes are kept with every option.",
        ServerCommands::shutdown);
  }

  private static Reply ok(Runnable action) {
    action.run();
    return Reply.OK;
  }

  private static Reply time() {
    Instant now = Instant.now();
    return Texts.bulks(
        Stream.of(Long.toString(now.getEpochSecond()), Integer.toString(now.getNano() / 1000)));
  }

  private static Reply save(Call call, Reply reply) {
    return call.offload(call.service.readWorkers, () -> ok(call.service.store()::sync), _ -> reply);
  }

  private static Reply waitForSync(Call call, Args args) {
    boolean wanted = args.between(1, 0, 1) == 1;
    var _ = args.atLeast(2, 0, "value is out of range, must be positive");
    var _ = Texts.timeoutMillis(args, 3);
    Durability durability = call.service.store().options().durability();
    boolean synced =
        call.service.server.cluster() != null
            || durability == Durability.SYNC
            || durability == Durability.GROUP;
    boolean syncs = !synced && wanted && !call.inTransaction;
    Reply reply =
        Reply.array(Reply.of(synced || syncs), Reply.of(call.service.topology().voters() / 2));
    return syncs ? save(call, reply) : reply;
  }

  private static Reply backgroundSave(Call call, Args args) {
    if (args.size() > 2 || (args.size() == 2 && !args.is(1, "schedule"))) {
      throw CommandException.syntax();
    }
    return save(call, new Reply.Simple("Background saving started"));
  }

  private static Reply shutdown(Call call, Args args) {
    List<String> options = IntStream.range(1, args.size()).mapToObj(args::word).toList();
    if (!List.of("nosave", "save", "now", "force").containsAll(options)
        || options.containsAll(List.of("save", "nosave"))) {
      throw CommandException.syntax();
    }
    call.session.end();
    return ok(call.service::drain);
  }

  private static Reply slowLog(Call call, Args args) {
    long count =
        args.size() == 2 ? 10 : args.atLeast(2, -1, "count should be greater than or equal to -1");
    return Reply.array(
        call.service.slowLog.entries.stream().limit(count < 0 ? Long.MAX_VALUE : count).toList());
  }

  private static Reply configGet(Call call, Args args, Hints hints) {
    Fields found = new Fields();
    settings(call.service, hints)
        .forEach((name, value) -> {
          if (Setting.find(name).filter(Setting::isSecret).isEmpty()
              && IntStream.range(2, args.size()).anyMatch(i -> Texts.matches(args.word(i), name))) {
            found.put(name, Texts.wire(value));
          }
        });
    return found.toMap();
  }

  /// Returns our settings, and the Redis settings that tools ask for as they apply to Varve.
  private static Map<String, String> settings(RedisService service, Hints hints) {
    ServerConfig config = service.config();
    Map<String, String> values = new TreeMap<>();
    for (Setting setting :
        EnumSet.complementOf(EnumSet.of(Setting.PASSWORD, Setting.S3_SECRET_ACCESS_KEY))) {
      values.put(setting.key(), setting.normalize(config.text(setting)));
    }
    values.put("maxclients", config.text(Setting.MAX_CLIENTS));
    values.put("timeout", Long.toString(config.number(Setting.IDLE_TIMEOUT) / 1000));
    values.put("proto-max-bulk-len", Long.toString(config.number(Setting.MAX_REQUEST)));
    values.put("databases", Integer.toString(Databases.COUNT));
    hints.addTo(values);
    values.put("save", "");
    values.put("appendonly", "yes");
    values.put(
        "appendfsync",
        switch (service.store().options().durability()) {
          case SYNC, GROUP -> "always";
          case PERIODIC -> "everysec";
          case NONE -> "no";
        });
    return values;
  }

  private static Reply configSet(Call call, Args args, Hints hints) {
    if (args.size() == 4 && args.is(2, "requirepass")) {
      return AclCommands.setUser(
          call,
          User.DEFAULT,
          List.of("resetpass", args.get(3).length == 0 ? "nopass" : ">" + args.text(3)));
    }
    Map<String, String> changedHints = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    ServerConfig config = call.service.config();
    for (int i = 2; i < args.size(); i += 2) {
      String key = ALIASES.getOrDefault(args.word(i), args.word(i));
      String failed = "CONFIG SET failed (possibly related to argument '" + args.word(i) + "') - ";
      String present = settings(call.service, hints).get(key);
      if (present == null) {
        throw CommandException.error(
            "Unknown option or number of arguments for CONFIG SET - '" + args.word(i) + "'");
      } else if (!seen.add(key)) {
        throw CommandException.error(failed + "duplicate parameter");
      } else if (Setting.find(key).filter(Setting::isDynamic).isPresent()) {
        try {
          config = config.with(key, new String(args.get(i + 1), UTF_8));
        } catch (UsageException e) {
          throw CommandException.error(failed + e.getMessage());
        }
      } else if (hints.contains(key)) {
        if (!hints.accepts(key, args.text(i + 1))) {
          throw CommandException.error(failed + "invalid value");
        }
        changedHints.put(key, args.text(i + 1));
      } else if (!present.equals(args.text(i + 1))) {
        throw CommandException.error(failed + "can't set immutable config");
      }
    }
    call.service.reconfigure(config);
    changedHints.forEach(hints::set);
    return Reply.OK;
  }
}
