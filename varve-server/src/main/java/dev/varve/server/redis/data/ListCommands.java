package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ_WRITE;
import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.MOVES;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Streamable;
import dev.varve.server.datatype.ListValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;

/// List commands.
final class ListCommands {
  private static final long ALL = Long.MAX_VALUE;

  private ListCommands() {}

  static void register(Family table) {
    registerEnd(table, "l", "head", true);
    registerEnd(table, "r", "tail", false);
    table.add(
        "llen key",
        2,
        "readonly fast",
        INSPECTS,
        "Counts the elements.",
        (c, a) -> Reply.of(open(c, a).size()));
    table.add("lindex key index", 3, "readonly", READS, "Returns one element.", ListCommands::get);
    table.add(
        "lset key index element",
        4,
        "write denyoom",
        WRITES,
        "Replaces one element.",
        ListCommands::set);
    table.add(
        "lrange key start stop",
        4,
        "readonly",
        READS,
        "Returns a range of elements.",
        new Streamable(ListCommands::range, ListCommands::listRange));
    table.add(
        "ltrim key start stop",
        4,
        "write removes",
        WRITES,
        "Keeps only a range of elements.",
        ListCommands::trim);
    table.add(
        "linsert key BEFORE|AFTER pivot element",
        5,
        "write denyoom",
        WRITES,
        "Inserts next to the first element equal to the pivot.",
        ListCommands::insert);
    table.add(
        "lrem key count element",
        4,
        "write removes",
        WRITES,
        "Removes equal elements.",
        ListCommands::remove);
    table.add(
        "lpos key element [RANK rank] [COUNT count] [MAXLEN length]",
        -3,
        "readonly",
        READS,
        "Returns the indexes of equal elements.",
        ListCommands::positions);
    table.add(
        "lmove source destination LEFT|RIGHT LEFT|RIGHT",
        5,
        "write denyoom",
        MOVES,
        "Moves one element between lists.",
        (c, a) -> move(c, a, isLeft(a, 3), isLeft(a, 4), Pops.NO_WAIT));
    table.add(
        "blmove source destination LEFT|RIGHT LEFT|RIGHT timeout",
        6,
        "write denyoom blocking",
        MOVES,
        "Blocking LMOVE.",
        (c, a) -> move(c, a, isLeft(a, 3), isLeft(a, 4), Pops.timeout(c, a, 5)));
    table.add(
        "rpoplpush source destination",
        3,
        "write denyoom",
        MOVES,
        "Same as LMOVE with RIGHT LEFT.",
        (c, a) -> move(c, a, false, true, Pops.NO_WAIT));
    table.add(
        "brpoplpush source destination timeout",
        4,
        "write denyoom blocking",
        MOVES,
        "Blocking RPOPLPUSH.",
        (c, a) -> move(c, a, false, true, Pops.timeout(c, a, 3)));
    table.add(
        "lmpop numkeys key [key ...] LEFT|RIGHT [COUNT count]",
        -4,
        "write removes",
        Keys.counted(1, READ_WRITE),
        "Pops from the first non-empty list.",
        (c, a) -> popMany(c, a, false));
    table.add(
        "blmpop timeout numkeys key [key ...] LEFT|RIGHT [COUNT count]",
        -5,
        "write removes blocking",
        Keys.counted(2, READ_WRITE),
        "Blocking LMPOP.",
        (c, a) -> popMany(c, a, true));
  }

  private static void registerEnd(Family table, String prefix, String end, boolean left) {
    table.add(
        prefix + "push key element [element ...]",
        -3,
        "write denyoom fast",
        WRITES,
        "Adds elements at the " + end + ".",
        (c, a) -> push(c, a, left, true));
    table.add(
        prefix + "pushx key element [element ...]",
        -3,
        "write denyoom fast",
        WRITES,
        "Adds elements at the " + end + " of an existing list.",
        (c, a) -> push(c, a, left, false));
    table.add(
        prefix + "pop key [count]",
        -2,
        "write removes fast",
        UPDATES,
        "Pops from the " + end + ".",
        (c, a) -> pop(c, a, left));
    table.add(
        "b" + prefix + "pop key [key ...] timeout",
        -3,
        "write removes blocking",
        Keys.range(1, -2, 1, READ_WRITE),
        "Pops the " + end + " of the first non-empty list, or blocks.",
        (c, a) -> popBlocking(c, a, left));
  }

  private static ListValue open(Context context, Args args) {
    return new ListValue(context.db().entry(args.get(1)));
  }

  private static boolean isLeft(Args args, int at) {
    return Pops.either(args, at, "left", "right");
  }

  private static Reply push(Context context, Args args, boolean left, boolean create) {
    ListValue list = open(context, args);
    if (create || list.size() > 0) {
      for (int i = 2; i < args.size(); i++) {
        list.push(left, args.get(i));
      }
      list.save(left ? "lpush" : "rpush");
    }
    return Reply.of(list.size());
  }

  private static List<byte[]> take(ListValue list, boolean left, long count) {
    List<byte[]> taken = list.pop(left, count);
    if (!taken.isEmpty()) {
      list.save(left ? "lpop" : "rpop");
    }
    return taken;
  }

  private static Reply pop(Context context, Args args, boolean left) {
    if (args.size() > 3) {
      throw CommandException.arity(args.word(0));
    }
    boolean counted = args.size() == 3;
    long count = counted ? args.atLeast(2, 0, Pops.NOT_POSITIVE) : 1;
    ListValue list = open(context, args);
    if (list.size() == 0) {
      return counted ? Reply.NULL_ARRAY : Reply.NULL;
    }
    List<byte[]> taken = take(list, left, count);
    return counted ? Reply.bulks(taken) : Reply.bulk(taken.getFirst());
  }

  private static Reply popBlocking(Context context, Args args, boolean left) {
    int last = args.size() - 1;
    return Pops.first(
        context,
        args,
        Type.LIST,
        args.slice(1, last),
        Pops.timeout(context, args, last),
        (key, entry) ->
            Reply.array(key, Reply.bulk(take(new ListValue(entry), left, 1).getFirst())));
  }

  private static Reply popMany(Context context, Args args, boolean blocking) {
    Pops.Request request = Pops.Request.parse(context, args, blocking, "left", "right");
    return Pops.first(
        context,
        args,
        Type.LIST,
        request.keys(),
        request.timeout(),
        (key, entry) ->
            Reply.array(
                key, Reply.bulks(take(new ListValue(entry), request.front(), request.count()))));
  }

  private static Reply move(
      Context context, Args args, boolean fromLeft, boolean toLeft, long timeout) {
    Reply reply =
        Pops.first(
            context,
            args,
            Type.LIST,
            args.slice(1, 2),
            timeout,
            (key, entry) -> {
              ListValue source = new ListValue(entry);
              ListValue target =
                  Arrays.equals(args.get(1), args.get(2))
                      ? source
                      : new ListValue(context.db().entry(args.get(2)));
              byte[] element = source.pop(fromLeft, 1).getFirst();
              target.push(toLeft, element);
              target.save(toLeft ? "lpush" : "rpush");
              if (source != target) {
                source.save();
              }
              source.announce(fromLeft ? "lpop" : "rpop");
              return Reply.bulk(element);
            });
    return reply instanceof Reply.Null ? Reply.NULL : reply;
  }

  /// Resolves the index argument, returning a negative number if it is outside the list.
  private static long index(ListValue list, Args args) {
    long index = args.integer(2);
    return index >= list.size() ? -1 : index < 0 ? index + list.size() : index;
  }

  private static Reply get(Context context, Args args) {
    ListValue list = open(context, args);
    long index = list.size() == 0 ? -1 : index(list, args);
    return index < 0 ? Reply.NULL : Reply.bulk(list.get(index));
  }

  private static Reply set(Context context, Args args) {
    ListValue list = open(context, args);
    if (list.size() == 0) {
      throw error("no such key");
    }
    long index = index(list, args);
    if (index < 0) {
      throw error("index out of range");
    }
    list.set(index, args.get(3));
    list.save("lset");
    return Reply.OK;
  }

  private static Reply range(Context context, Args args) {
    long start = args.integer(2);
    long stop = args.integer(3);
    ListValue list = open(context, args);
    Span span = Span.of(start, stop, list.size());
    return Reply.bulks(list.range(span.from(), span.to(), false));
  }

  private static Listing listRange(Context context, Args args) {
    ListValue list = open(context, args);
    return Listings.<byte[]>of(
        list::visit, Span.of(args.integer(2), args.integer(3), list.size()), false, 1, Reply::bulk);
  }

  private static Reply trim(Context context, Args args) {
    long start = args.integer(2);
    long stop = args.integer(3);
    ListValue list = open(context, args);
    if (list.size() == 0) {
      return Reply.OK;
    }
    Span kept = Span.of(start, stop, list.size());
    list.remove(kept.to(), list.size());
    list.remove(0, kept.from());
    list.save("ltrim");
    return Reply.OK;
  }

  private static Reply insert(Context context, Args args) {
    boolean after = Pops.either(args, 2, "after", "before");
    ListValue list = open(context, args);
    List<Long> pivot = list.find(args.get(3), false, 0, 1, ALL);
    if (pivot.isEmpty()) {
      return Reply.of(list.size() == 0 ? 0 : -1);
    }
    list.insert(pivot.getFirst() + (after ? 1 : 0), args.get(4));
    list.save("linsert");
    return Reply.of(list.size());
  }

  private static Reply remove(Context context, Args args) {
    long count = Math.max(args.integer(2), -ALL);
    ListValue list = open(context, args);
    List<Long> found =
        list.find(args.get(3), count < 0, 0, count == 0 ? ALL : Math.abs(count), ALL);
    for (long index : count < 0 ? found : found.reversed()) {
      list.remove(index, index + 1);
    }
    if (!found.isEmpty()) {
      list.save("lrem");
    }
    return Reply.of(found.size());
  }

  private static Reply positions(Context context, Args args) {
    long rank = 1;
    long count = -1;
    long window = 0;
    for (int i = 3; i < args.size(); i += 2) {
      switch (args.word(i)) {
        case "rank" -> rank = args.between(i + 1, -ALL, ALL);
        case "count" -> count = args.atLeast(i + 1, 0, "COUNT can't be negative");
        case "maxlen" -> window = args.atLeast(i + 1, 0, "MAXLEN can't be negative");
        default -> throw syntax();
      }
      if (rank == 0) {
        throw error(
            "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use"
                + " negative to start from the end of the list");
      }
    }
    long wanted = count == 0 ? ALL : Math.abs(count);
    List<Long> found =
        open(context, args)
            .find(args.get(2), rank < 0, Math.abs(rank) - 1, wanted, window == 0 ? ALL : window);
    if (count >= 0) {
      return Replies.array(found, Reply::of);
    }
    return found.isEmpty() ? Reply.NULL : Reply.of(found.getFirst());
  }
}
