package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.command.Keys.Access.READ_WRITE;
import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.READS_ALL;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.List;
import java.util.function.Consumer;

/// String commands.
final class StringCommands {
  private StringCommands() {}

  static void register(Family table) {
    String fast = "write denyoom fast";
    Keys pairs = Keys.range(1, -1, 2, WRITE);
    table.add(
        "get key", 2, "readonly fast", READS, "Returns a string.", (c, a) -> open(c, a).reply());
    table.add(
        "set key value [NX|XX|" + Comparison.SYNTAX + "] [GET] " + WriteOptions.EXPIRY + "KEEPTTL]",
        -3,
        "write denyoom",
        new Keys(1, 1, 1, false, StringCommands::findSetKey),
        "Stores a string.",
        StringCommands::set);
    table.add(
        "setnx key value",
        3,
        fast,
        WRITES,
        "Stores a string unless the key exists.",
        (c, a) -> setAll(c, a, false));
    table.add(
        "setex key seconds value",
        4,
        "write denyoom",
        WRITES,
        "Stores a string that expires.",
        (c, a) -> setExpiring(c.db(), a, Expiry.EX));
    table.add(
        "psetex key millis value",
        4,
        "write denyoom",
        WRITES,
        "Stores a string that expires.",
        (c, a) -> setExpiring(c.db(), a, Expiry.PX));
    table.add(
        "getset key value",
        3,
        fast,
        UPDATES,
        "Stores a string and returns the old one.",
        (c, a) -> getThen(c, a, entry -> store(entry, a.get(2), 0, false)));
    table.add(
        "getdel key",
        2,
        "write fast",
        UPDATES,
        "Returns a string and deletes it.",
        (c, a) -> getThen(c, a, KeyCommands::delete));
    table.add(
        "delifeq key value",
        3,
        "write fast",
        UPDATES,
        "Deletes a string if it has the given value.",
        StringCommands::deleteIfEqual);
    table.add(
        "delex key [" + Comparison.SYNTAX + "]",
        -2,
        "write fast",
        new Keys(
            1,
            1,
            1,
            false,
            (a, found) -> found.add(new Keys.Use(1, a.size() > 2 ? READ_WRITE : WRITE))),
        "Deletes a key, or a string if the condition holds.",
        StringCommands::deleteIf);
    table.add(
        "digest key",
        2,
        "readonly fast",
        READS,
        "Returns a string's XXH3 hash.",
        StringCommands::digest);
    table.add(
        "getex key " + WriteOptions.EXPIRY + "PERSIST]",
        -2,
        "write fast",
        UPDATES,
        "Returns a string and changes its expiry.",
        StringCommands::getAndExpire);
    table.add(
        "mget key [key ...]",
        -2,
        "readonly fast",
        READS_ALL,
        "Returns several strings.",
        StringCommands::getAll);
    table.add(
        "mset key value [key value ...]",
        -3,
        "write denyoom",
        pairs,
        "Stores several strings.",
        (c, a) -> setAll(c, a, true));
    table.add(
        "msetnx key value [key value ...]",
        -3,
        "write denyoom",
        pairs,
        "Stores several strings unless one of the keys exists.",
        (c, a) -> setAll(c, a, false));
    table.add(
        "msetex numkeys key value [key value ...] [NX|XX] " + WriteOptions.EXPIRY + "KEEPTTL]",
        -4,
        "write denyoom",
        Keys.foundBy(StringCommands::findCountedKeys),
        "Stores several strings with one expiry.",
        StringCommands::setAllExpiring);
    table.add("incr key", 2, fast, UPDATES, "Adds 1.", (c, a) -> increment(c, a, 1));
    table.add("decr key", 2, fast, UPDATES, "Subtracts 1.", (c, a) -> increment(c, a, -1));
    table.add(
        "incrby key increment",
        3,
        fast,
        UPDATES,
        "Adds an integer.",
        (c, a) -> increment(c, a, a.integer(2)));
    table.add(
        "decrby key decrement",
        3,
        fast,
        UPDATES,
        "Subtracts an integer.",
        StringCommands::decrement);
    table.add(
        "incrbyfloat key increment",
        3,
        fast,
        UPDATES,
        "Adds a floating-point number.",
        StringCommands::incrementFloat);
    table.add(
        "strlen key",
        2,
        "readonly fast",
        INSPECTS,
        "Returns a string's length.",
        (c, a) -> Reply.of(open(c, a).length()));
    table.add("append key value", 3, fast, WRITES, "Extends a string.", StringCommands::append);
    table.add(
        "setrange key offset value",
        4,
        "write denyoom",
        WRITES,
        "Overwrites part of a string.",
        StringCommands::setRange);
    table.add(
        "getrange key start end",
        4,
        "readonly",
        READS,
        "Returns part of a string.",
        StringCommands::getRange);
    table.add(
        "substr key start end",
        4,
        "readonly",
        READS,
        "Same as GETRANGE.",
        StringCommands::getRange);
    table.add(
        "lcs key key [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN]",
        -3,
        "readonly",
        Keys.range(1, 2, 1, READ),
        "Returns the longest common subsequence of two strings.",
        CommonSubsequence::run);
  }

  static StringValue open(Context context, Args args) {
    return new StringValue(context.db().entry(args.get(1)));
  }

  private static void findSetKey(Args args, List<Keys.Use> found) {
    boolean reads = false;
    for (int i = 3; i < args.size(); i++) {
      reads |= args.is(i, "get") || Comparison.KEYWORDS.contains(args.word(i));
    }
    found.add(new Keys.Use(1, reads ? READ_WRITE : WRITE));
  }

  private static Reply set(Context context, Args args) {
    Database db = context.db();
    WriteOptions options = new WriteOptions(args, 3, args.size(), WriteOptions.SET);
    long time = options.time(1, db.now());
    Entry entry = db.entry(args.get(1));
    Reply old = options.returnsOld() ? new StringValue(entry).reply() : Reply.NULL;
    Comparison comparison = options.comparison();
    if (!options.allowsKey(entry.exists())
        || (comparison != null && !comparison.holds(new StringValue(entry)))) {
      return old;
    }
    store(entry, args.get(2), time, options.keepsTime());
    return options.returnsOld() ? old : Reply.OK;
  }

  private static void store(Entry entry, byte[] value, long time, boolean keepTime) {
    entry.setString(value, keepTime ? entry.expiresAt() : time);
    entry.announce(EventClass.STRING, "set");
    if (time != 0) {
      entry.announce(EventClass.GENERIC, "expire");
    }
  }

  private static Reply deleteIfEqual(Context context, Args args) {
    Entry entry = context.db().entry(args.get(1));
    return Reply.of(
        new Comparison("ifeq", args.get(2)).holds(new StringValue(entry))
            && KeyCommands.delete(entry));
  }

  private static Reply deleteIf(Context context, Args args) {
    if (args.size() != 2 && args.size() != 4) {
      throw CommandException.arity("delex");
    }
    Entry entry = context.db().entry(args.get(1));
    if (args.size() == 2 || !entry.exists()) {
      return Reply.of(KeyCommands.delete(entry));
    } else if (entry.type() != Type.STRING) {
      throw error("Key should be of string type if conditions are specified");
    } else if (!Comparison.KEYWORDS.contains(args.word(2))) {
      throw error("Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
    }
    Comparison comparison = new Comparison(args.word(2), args.get(3));
    return Reply.of(comparison.holds(new StringValue(entry)) && KeyCommands.delete(entry));
  }

  private static Reply digest(Context context, Args args) {
    StringValue string = open(context, args);
    return string.exists() ? Reply.bulk(Comparison.digest(string)) : Reply.NULL;
  }

  private static void findCountedKeys(Args args, List<Keys.Use> found) {
    long count = Numbers.isLong(args.get(1)) ? args.integer(1) : 0;
    for (int i = 1; i <= count && 2 * i + 1 < args.size(); i++) {
      found.add(new Keys.Use(2 * i, WRITE));
    }
  }

  private static Reply setAllExpiring(Context context, Args args) {
    String invalid = "invalid numkeys value or out of range";
    long count = args.atLeast(1, 1, invalid);
    if (count > (args.size() - 2) / 2) {
      throw count > Integer.MAX_VALUE ? error(invalid) : syntax();
    }
    int end = 2 + 2 * (int) count;
    Database db = context.db();
    WriteOptions options = new WriteOptions(args, end, args.size(), WriteOptions.MSETEX);
    long time = options.time(1, db.now());
    for (int i = 2; i < end; i += 2) {
      if (!options.allowsKey(db.exists(args.get(i)))) {
        return Reply.ZERO;
      }
    }
    for (int i = 2; i < end; i += 2) {
      store(db.entry(args.get(i)), args.get(i + 1), time, options.keepsTime());
    }
    return Reply.ONE;
  }

  private static Reply setExpiring(Database db, Args args, Expiry form) {
    store(db.entry(args.get(1)), args.get(3), form.parse(args, 2, 1, db.now()), false);
    return Reply.OK;
  }

  private static Reply getThen(Context context, Args args, Consumer<Entry> change) {
    Entry entry = context.db().entry(args.get(1));
    Reply old = new StringValue(entry).reply();
    change.accept(entry);
    return old;
  }

  private static Reply getAndExpire(Context context, Args args) {
    WriteOptions options = new WriteOptions(args, 2, args.size(), WriteOptions.GETEX);
    return getThen(
        context,
        args,
        entry -> {
          if (options.persists()) {
            ExpiryCommands.persist(entry);
          } else if (entry.exists() && options.hasTime()) {
            ExpiryCommands.expireAt(entry, options.time(1, context.db().now()));
          }
        });
  }

  private static Reply getAll(Context context, Args args) {
    return Replies.array(
        args.from(1),
        key -> {
          Entry entry = context.db().entry(key);
          return entry.type() == Type.STRING ? new StringValue(entry).reply() : Reply.NULL;
        });
  }

  private static Reply setAll(Context context, Args args, boolean replace) {
    if (args.size() % 2 == 0) {
      throw CommandException.arity(args.word(0));
    }
    for (int i = 1; !replace && i < args.size(); i += 2) {
      if (context.db().exists(args.get(i))) {
        return Reply.ZERO;
      }
    }
    for (int i = 1; i < args.size(); i += 2) {
      store(context.db().entry(args.get(i)), args.get(i + 1), 0, false);
    }
    return replace ? Reply.OK : Reply.ONE;
  }

  private static Reply decrement(Context context, Args args) {
    if (args.integer(2) == Long.MIN_VALUE) {
      throw error("decrement would overflow");
    }
    return increment(context, args, -args.integer(2));
  }

  private static Reply increment(Context context, Args args, long increment) {
    StringValue string = open(context, args);
    // No integer has 32 characters, so a longer string is rejected without reading it all.
    byte[] text = string.read(0, Math.min(string.length(), 32));
    long old = string.exists() ? Numbers.parseLong(text, Numbers.NOT_INTEGER) : 0;
    long sum = Increments.add(old, increment);
    string.set(Numbers.bytes(sum));
    string.announce("incrby");
    return Reply.of(sum);
  }

  private static Reply incrementFloat(Context context, Args args) {
    StringValue string = open(context, args);
    byte[] sum =
        Increments.addFloats(
            string.exists() ? string.bytes() : Numbers.bytes(0), args.get(2), Numbers.NOT_FLOAT);
    string.set(sum);
    string.announce("incrbyfloat");
    return Reply.bulk(sum);
  }

  private static Reply append(Context context, Args args) {
    StringValue string = open(context, args);
    string.write(string.length(), args.get(2));
    string.announce("append");
    return Reply.of(string.length());
  }

  private static Reply setRange(Context context, Args args) {
    long offset = args.integer(2);
    if (offset < 0) {
      throw error("offset is out of range");
    }
    StringValue string = open(context, args);
    if (args.get(3).length > 0) {
      string.write(offset, args.get(3));
      string.announce("setrange");
    }
    return Reply.of(string.length());
  }

  private static Reply getRange(Context context, Args args) {
    long start = args.integer(2);
    long end = args.integer(3);
    StringValue string = open(context, args);
    if (start < 0 && end < start) {
      return Reply.bulk("");
    }
    Span span = Span.ofString(start, end, string.length());
    context.db().allowance().charge(span.size());
    return Reply.bulk(string.read((int) span.from(), (int) span.size()));
  }
}
