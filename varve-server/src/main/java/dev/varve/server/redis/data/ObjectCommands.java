package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.ANY;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Accesses;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.redis.dump.Dump;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Commands that serialize a value or describe how it is stored.
final class ObjectCommands {
  private static final int EMBEDDED_STRING_BYTES_MAX = 44;

  private ObjectCommands() {}

  static void register(Family table) {
    String read = "readonly inspects @keyspace";
    Keys key = Keys.at(2, ANY);
    table.add(
        "dump key",
        2,
        "readonly @keyspace",
        READS,
        "Serializes a value in Redis's format.",
        (c, a) ->
            describe(c, a.get(1), entry -> Reply.bulk(Dump.serialize(entry, c.db().allowance()))));
    table.add(
        "restore key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]",
        -4,
        "write denyoom @keyspace @dangerous",
        WRITES,
        "Creates a key from the result of DUMP.",
        ObjectCommands::restore);
    table.add(
        "object|encoding key",
        3,
        read,
        key,
        "Names the Redis encoding closest to the stored form.",
        (c, a) -> describe(c, a.get(2), entry -> Reply.bulk(encoding(entry))));
    table.add(
        "object|refcount key",
        3,
        read,
        key,
        "Returns 1: values are never shared.",
        (c, a) -> describe(c, a.get(2), entry -> Reply.ONE));
    table.add(
        "object|idletime key",
        3,
        read,
        key,
        "Returns the seconds since a key was used. Needs an LRU policy.",
        (c, a) -> describe(c, a.get(2), _ -> idleTime(c, a.get(2))));
    table.add(
        "object|freq key",
        3,
        read,
        key,
        "Returns a key's logarithmic count of uses. Needs an LFU policy.",
        (c, a) -> describe(c, a.get(2), _ -> frequency(c, a.get(2))));
    table.add(
        "memory|usage key [SAMPLES count]",
        -3,
        "readonly inspects",
        key,
        "Returns the stored bytes before compression. Reads the whole value.",
        ObjectCommands::usage);
  }

  private static Reply describe(Context context, byte[] key, Function<Entry, Reply> description) {
    Entry entry = context.db().entry(key);
    return entry.exists() ? description.apply(entry) : Reply.NULL;
  }

  private static Reply idleTime(Context context, byte[] key) {
    Accesses accesses = context.databases().evictor().accesses();
    if (!accesses.policy().usesRecency()) {
      throw error("An LRU maxmemory policy is not selected, idle time not tracked.");
    }
    return Reply.of(accesses.idleMillis(key, context.db().now()) / 1000);
  }

  private static Reply frequency(Context context, byte[] key) {
    Accesses accesses = context.databases().evictor().accesses();
    if (!accesses.policy().usesFrequency()) {
      throw error("An LFU maxmemory policy is not selected, access frequency not tracked.");
    }
    return Reply.of(accesses.frequency(key, context.db().now()));
  }

  private static String encoding(Entry entry) {
    return switch (entry.type()) {
      case LIST -> entry.isInline() ? "listpack" : "quicklist";
      case HASH, SET -> entry.isInline() ? "listpack" : "hashtable";
      case ZSET -> entry.isInline() ? "listpack" : "skiplist";
      case JSON -> "raw";
      case STREAM -> "stream";
      case STRING, NONE -> {
        StringValue string = new StringValue(entry);
        yield string.length() > EMBEDDED_STRING_BYTES_MAX
            ? "raw"
            : Numbers.isLong(string.bytes()) ? "int" : "embstr";
      }
    };
  }

  private static Reply usage(Context context, Args args) {
    for (int i = 3; i < args.size(); i += 2) {
      if (!args.is(i, "samples") || args.integer(i + 1) < 0) {
        throw syntax();
      }
    }
    return describe(context, args.get(2), entry -> Reply.of(entry.storedBytes()));
  }

  private static Reply restore(Context context, Args args) {
    Map<String, Long> options = restoreOptions(args);
    Entry entry = context.db().entry(args.get(1));
    if (entry.exists() && !options.containsKey("replace")) {
      throw new CommandException("BUSYKEY Target key name already exists.");
    }
    long ttl = args.integer(2);
    if (ttl < 0) {
      throw error("Invalid TTL value, must be >= 0");
    }
    boolean existed = entry.delete();
    Dump.restore(args.get(3), entry, context.db().allowance());
    if (ttl > 0 && entry.exists()) {
      entry.expireAt(
          options.containsKey("absttl") ? ttl : Expiry.PX.parse(args, 2, 1, context.db().now()));
    }
    Accesses accesses = context.databases().evictor().accesses();
    if (accesses.isOn()) {
      accesses.restore(
          args.get(1),
          TimeUnit.SECONDS.toMillis(options.getOrDefault("idletime", 0L)),
          options.getOrDefault("freq", -1L).intValue(),
          context.db().now());
    }
    if (entry.exists() || existed) {
      entry.announce(EventClass.GENERIC, entry.exists() ? "restore" : "del");
    }
    return Reply.OK;
  }

  /// Returns the options by name, with their numbers.
  private static Map<String, Long> restoreOptions(Args args) {
    Map<String, Long> options = new HashMap<>();
    for (int i = 4; i < args.size(); i++) {
      String name = args.word(i);
      if (args.is(i, "idletime") && !options.containsKey("freq")) {
        if (args.integer(++i) < 0) {
          throw error("Invalid IDLETIME value, must be >= 0");
        }
      } else if (args.is(i, "freq") && !options.containsKey("idletime")) {
        if (args.integer(++i) < 0 || args.integer(i) > 255) {
          throw error("Invalid FREQ value, must be >= 0 and <= 255");
        }
      } else if (!args.is(i, "replace") && !args.is(i, "absttl")) {
        throw syntax();
      }
      options.put(name, args.is(i, name) ? 0 : args.integer(i));
    }
    return options;
  }
}
