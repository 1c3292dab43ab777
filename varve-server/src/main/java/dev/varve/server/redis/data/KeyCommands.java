package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.ANY;
import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.MOVES;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Streamable;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Commands on keys of any type and on whole databases.
final class KeyCommands {
  private static final String SAME_OBJECT = "source and destination objects are the same";

  private KeyCommands() {}

  static void register(Family table) {
    Keys deleted = Keys.range(1, -1, 1, WRITE);
    Keys inspected = Keys.range(1, -1, 1, ANY);
    table.add(
        "del key [key ...]",
        -2,
        "write",
        deleted,
        "Deletes keys.",
        (c, a) -> count(c, a, KeyCommands::delete));
    table.add(
        "unlink key [key ...]",
        -2,
        "write fast",
        deleted,
        "Same as DEL.",
        (c, a) -> count(c, a, KeyCommands::delete));
    table.add(
        "exists key [key ...]",
        -2,
        "readonly fast inspects",
        inspected,
        "Counts the given keys that exist.",
        (c, a) -> count(c, a, Entry::exists));
    table.add(
        "touch key [key ...]",
        -2,
        "readonly fast",
        inspected,
        "Like EXISTS, and counts as a use of the keys.",
        (c, a) -> count(c, a, Entry::exists));
    table.add(
        "type key",
        2,
        "readonly fast inspects",
        INSPECTS,
        "Returns a key's type.",
        (c, a) -> new Reply.Simple(c.db().entry(a.get(1)).type().label()));
    table.add(
        "rename key newkey",
        3,
        "write",
        MOVES,
        "Renames a key, replacing the target.",
        (c, a) -> rename(c, a, true));
    table.add(
        "renamenx key newkey",
        3,
        "write fast",
        MOVES,
        "Renames a key unless the target exists.",
        (c, a) -> rename(c, a, false));
    table.add(
        "move key db",
        3,
        "write fast",
        UPDATES,
        "Moves a key to another database.",
        KeyCommands::move);
    table.add(
        "copy source destination [DB db] [REPLACE]",
        -3,
        "write denyoom",
        READS.and(Keys.at(2, WRITE)),
        "Copies a key.",
        KeyCommands::copy);
    table.add(
        "keys pattern",
        2,
        "readonly @dangerous",
        Keys.NONE,
        "Returns all matching keys.",
        new Streamable(KeyCommands::keys, (c, a) -> Listings.ofKeys(c.db(), a.get(1))));
    table.add(
        "scan cursor [MATCH pattern] [COUNT count] [TYPE type]",
        -2,
        "readonly",
        Keys.NONE,
        "Returns the next page of keys.",
        ScanPage::ofKeys);
    table.add(
        "randomkey",
        1,
        "readonly",
        Keys.NONE,
        "Returns a random key.",
        (c, a) -> Reply.bulk(c.db().randomKey(ThreadLocalRandom.current())));
    table.add(
        "dbsize",
        1,
        "readonly fast",
        Keys.NONE,
        "Counts the keys.",
        (c, a) -> Reply.of(c.db().size()));
    table.add(
        "flushdb [ASYNC|SYNC]",
        -1,
        "write removes @dangerous audit:1",
        Keys.NONE,
        "Empties the selected database.",
        (c, a) -> flush(c, a, c.selected(), c.selected() + 1));
    table.add(
        "flushall [ASYNC|SYNC]",
        -1,
        "write @dangerous audit:1",
        Keys.NONE,
        "Empties all databases. Plain keyspaces are not affected.",
        (c, a) -> flush(c, a, 0, Databases.COUNT));
    table.add(
        "swapdb db db",
        3,
        "write fast @dangerous audit:3",
        Keys.NONE,
        "Exchanges two databases.",
        KeyCommands::swap);
  }

  static boolean delete(Entry entry) {
    boolean existed = entry.delete();
    if (existed) {
      entry.announce(EventClass.GENERIC, "del");
    }
    return existed;
  }

  private static void transfer(Entry source, Entry target, String verb) {
    source.moveTo(target);
    source.announce(EventClass.GENERIC, verb + "_from");
    target.announce(EventClass.GENERIC, verb + "_to");
  }

  private static Reply count(Context context, Args args, Predicate<Entry> action) {
    return Reply.of(Replies.count(args.from(1), key -> action.test(context.db().entry(key))));
  }

  private static Reply rename(Context context, Args args, boolean replace) {
    Entry source = context.db().entry(args.get(1));
    if (!source.exists()) {
      throw error("no such key");
    }
    Entry target = context.db().entry(args.get(2));
    boolean moves = !Arrays.equals(args.get(1), args.get(2)) && (replace || !target.exists());
    if (moves) {
      transfer(source, target, "rename");
    }
    return replace ? Reply.OK : Reply.of(moves);
  }

  private static Reply move(Context context, Args args) {
    int index = database(args, 2);
    if (index == context.selected()) {
      throw error(SAME_OBJECT);
    }
    Entry source = context.db().entry(args.get(1));
    Entry target = context.databases().get(index).entry(args.get(1));
    if (!source.exists() || target.exists()) {
      return Reply.ZERO;
    }
    transfer(source, target, "move");
    return Reply.ONE;
  }

  private static Reply copy(Context context, Args args) {
    int index = context.selected();
    boolean replace = false;
    for (int i = 3; i < args.size(); i++) {
      switch (args.word(i)) {
        case "replace" -> replace = true;
        case "db" -> index = database(args, ++i);
        default -> throw syntax();
      }
    }
    if (index == context.selected() && Arrays.equals(args.get(1), args.get(2))) {
      throw error(SAME_OBJECT);
    }
    Entry source = context.db().entry(args.get(1));
    Entry target = context.databases().get(index).entry(args.get(2));
    if (!source.exists() || (target.exists() && !replace)) {
      return Reply.ZERO;
    }
    source.copyTo(target);
    target.announce(EventClass.GENERIC, "copy_to");
    return Reply.ONE;
  }

  private static Reply keys(Context context, Args args) {
    List<byte[]> keys = new ArrayList<>();
    context.db().allowance().chargeScan(context.db().size());
    context
        .db()
        .scan(
            0,
            Long.MAX_VALUE,
            (key, type) -> {
              if (ScanPage.matches(args.get(1), key)) {
                context.db().allowance().charge(key.length);
                keys.add(key);
              }
            });
    return Reply.bulks(keys);
  }

  private static Reply flush(Context context, Args args, int from, int to) {
    if (args.size() != (args.is(1, "sync") || args.is(1, "async") ? 2 : 1)) {
      throw syntax();
    }
    IntStream.range(from, to).forEach(context.databases()::flush);
    return Reply.OK;
  }

  private static Reply swap(Context context, Args args) {
    for (int i = 1; i <= 2; i++) {
      String message = "invalid " + (i == 1 ? "first" : "second") + " DB index";
      if (args.atLeast(i, Integer.MIN_VALUE, message) > Integer.MAX_VALUE) {
        throw error(message);
      }
    }
    context.databases().swap(database(args, 1), database(args, 2));
    return Reply.OK;
  }

  private static int database(Args args, int at) {
    long index = args.between(at, Integer.MIN_VALUE, Integer.MAX_VALUE);
    if (index < 0 || index >= Databases.COUNT) {
      throw error("DB index is out of range");
    }
    return (int) index;
  }
}
