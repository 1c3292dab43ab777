package dev.varve.server.command.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.command.Keys.Access.READ_WRITE;
import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.command.data.Family.INSPECTS;
import static dev.varve.server.command.data.Family.READS;
import static dev.varve.server.command.data.Family.READS_ALL;
import static dev.varve.server.command.data.Family.UPDATES;
import static dev.varve.server.command.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// String commands.
final class StringCommands {
  private static final String EXPIRY = "[EX seconds|PX millis|EXAT time|PXAT time-millis|";

  private StringCommands() {}

  static void register(Family table) {
    String fast = "write denyoom fast";
    Keys pairs = Keys.range(1, -1, 2, WRITE);
    table.add(
        "get key", 2, "readonly fast", READS, "Returns a string.", (c, a) -> open(c, a).reply());
    table.add(
        "set key value [NX|XX] [GET] " + EXPIRY + "KEEPTTL]",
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
        (c, a) -> getThen(c, a, entry -> entry.setString(a.get(2), 0)));
    table.add(
        "getdel key",
        2,
        "write fast",
        UPDATES,
        "Returns a string and deletes it.",
        (c, a) -> getThen(c, a, Entry::delete));
    table.add(
        "getex key " + EXPIRY + "PERSIST]",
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

  /// The options of `SET` and `GETEX`. An option may repeat, but excludes its alternatives.
  private static final class Options {
    private String condition = "";
    private String expiry = "";
    private int timeAt;
    private boolean get;

    Options(Args args, boolean set) {
      for (int i = set ? 3 : 2; i < args.size(); i++) {
        String word = args.word(i);
        switch (word) {
          case "nx", "xx" -> condition = choose(condition, word, set);
          case "get" -> get = !choose("", word, set).isEmpty();
          case "keepttl" -> expiry = choose(expiry, word, set);
          case "persist" -> expiry = choose(expiry, word, !set);
          case "ex", "px", "exat", "pxat" -> {
            timeAt = ++i;
            expiry = choose(expiry, word, timeAt < args.size());
          }
          default -> throw syntax();
        }
      }
    }

    private static String choose(String previous, String word, boolean allowed) {
      if (!allowed || !(previous.isEmpty() || previous.equals(word))) {
        throw syntax();
      }
      return word;
    }

    long time(Args args, long now) {
      return timeAt == 0
          ? 0
          : Expiry.valueOf(expiry.toUpperCase(Locale.ROOT)).parse(args, timeAt, 1, now);
    }
  }

  static StringValue open(Context context, Args args) {
    return new StringValue(context.db().entry(args.get(1)));
  }

  private static void findSetKey(Args args, List<Keys.Use> found) {
    boolean reads = false;
    for (int i = 3; i < args.size(); i++) {
      reads |= args.is(i, "get");
    }
    found.add(new Keys.Use(1, reads ? READ_WRITE : WRITE));
  }

  private static Reply set(Context context, Args args) {
    Database db = context.db();
    Options options = new Options(args, true);
    long time = options.time(args, db.now());
    Entry entry = db.entry(args.get(1));
    Reply old = options.get ? new StringValue(entry).reply() : Reply.NULL;
    if (options.condition.equals(entry.exists() ? "nx" : "xx")) {
      return old;
    }
    entry.setString(args.get(2), options.expiry.equals("keepttl") ? entry.expiresAt() : time);
    return options.get ? old : Reply.OK;
  }

  private static Reply setExpiring(Database db, Args args, Expiry form) {
    db.entry(args.get(1)).setString(args.get(3), form.parse(args, 2, 1, db.now()));
    return Reply.OK;
  }

  private static Reply getThen(Context context, Args args, Consumer<Entry> change) {
    Entry entry = context.db().entry(args.get(1));
    Reply old = new StringValue(entry).reply();
    change.accept(entry);
    return old;
  }

  private static Reply getAndExpire(Context context, Args args) {
    Options options = new Options(args, false);
    return getThen(
        context,
        args,
        entry -> {
          if (options.expiry.equals("persist")) {
            entry.persist();
          } else if (entry.exists() && options.timeAt != 0) {
            entry.expireAt(options.time(args, context.db().now()));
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
      context.db().entry(args.get(i)).setString(args.get(i + 1), 0);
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
    long old = string.exists() ? Numbers.parseLong(string.bytes(), Numbers.NOT_INTEGER) : 0;
    long sum = Increments.add(old, increment);
    string.set(Numbers.bytes(sum));
    return Reply.of(sum);
  }

  private static Reply incrementFloat(Context context, Args args) {
    StringValue string = open(context, args);
    byte[] sum =
        Increments.addFloats(
            string.exists() ? string.bytes() : Numbers.bytes(0), args.get(2), Numbers.NOT_FLOAT);
    string.set(sum);
    return Reply.bulk(sum);
  }

  private static Reply append(Context context, Args args) {
    StringValue string = open(context, args);
    string.write(string.length(), args.get(2));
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
