package dev.varve.server.redis.data;

import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Streamable;
import dev.varve.server.datatype.Members;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.List;

/// Hash commands.
final class HashCommands {
  private HashCommands() {}

  static void register(Family table) {
    String write = "write denyoom fast";
    String read = "readonly fast";
    table.add(
        "hset key field value [field value ...]",
        -4,
        write,
        WRITES,
        "Stores fields and counts the new ones.",
        (c, a) -> set(c, a, true));
    table.add(
        "hmset key field value [field value ...]",
        -4,
        write,
        WRITES,
        "Stores fields.",
        (c, a) -> set(c, a, false));
    table.add(
        "hsetnx key field value",
        4,
        write,
        WRITES,
        "Stores a field unless it exists.",
        (c, a) -> open(c, a).contains(a.get(2)) ? Reply.ZERO : set(c, a, true));
    table.add(
        "hget key field",
        3,
        read,
        READS,
        "Returns a field's value.",
        (c, a) -> Reply.bulk(open(c, a).get(a.get(2))));
    table.add(
        "hmget key field [field ...]",
        -3,
        read,
        READS,
        "Returns several values.",
        HashCommands::getMany);
    table.add(
        "hdel key field [field ...]",
        -3,
        "write removes fast",
        WRITES,
        "Removes fields.",
        (c, a) -> remove(open(c, a), a, "hdel"));
    table.add(
        "hlen key", 2, read, INSPECTS, "Counts the fields.", (c, a) -> Reply.of(open(c, a).size()));
    table.add(
        "hexists key field",
        3,
        read,
        INSPECTS,
        "Tests whether a field exists.",
        (c, a) -> Reply.of(open(c, a).contains(a.get(2))));
    table.add(
        "hstrlen key field", 3, read, INSPECTS, "Returns a value's length.", HashCommands::length);
    table.add("hkeys key", 2, "readonly", READS, "Returns all field names.", whole(true, false));
    table.add("hvals key", 2, "readonly", READS, "Returns all values.", whole(false, true));
    table.add("hgetall key", 2, "readonly", READS, "Returns the whole hash.", whole(true, true));
    table.add(
        "hincrby key field increment",
        4,
        write,
        UPDATES,
        "Adds an integer to a field.",
        HashCommands::increment);
    table.add(
        "hincrbyfloat key field increment",
        4,
        write,
        UPDATES,
        "Adds a floating-point number to a field.",
        HashCommands::incrementFloat);
    table.add(
        "hrandfield key [count [WITHVALUES]]",
        -2,
        "readonly",
        READS,
        "Returns random fields.",
        HashCommands::random);
    table.add(
        "hscan key cursor [MATCH pattern] [COUNT count] [NOVALUES]",
        -3,
        "readonly",
        READS,
        "Returns the next page of fields.",
        HashCommands::scan);
  }

  private static Handler whole(boolean withNames, boolean withValues) {
    boolean map = withNames && withValues;
    return new Streamable(
        (c, a) -> {
          List<Reply> items = Replies.each(open(c, a).all(withNames, withValues), Reply::bulk);
          return map ? new Reply.MapOf(items) : Reply.array(items);
        },
        (c, a) ->
            Listings.of(
                map ? Listing.Shape.MAP : Listing.Shape.ARRAY, open(c, a), withNames, withValues));
  }

  static Members open(Context context, Args args) {
    return Members.hash(context.db().entry(args.get(1)));
  }

  private static Reply set(Context context, Args args, boolean returnCount) {
    if (args.size() % 2 != 0) {
      throw CommandException.arity(args.word(0));
    }
    Members hash = open(context, args);
    long before = hash.size();
    for (int i = 2; i < args.size(); i += 2) {
      hash.put(args.get(i), args.get(i + 1));
    }
    hash.save("hset");
    return returnCount ? Reply.of(hash.size() - before) : Reply.OK;
  }

  private static Reply getMany(Context context, Args args) {
    Members hash = open(context, args);
    return Replies.array(args.from(2), field -> Replies.charged(context, hash.get(field)));
  }

  /// Implements `HDEL` and `SREM`.
  static Reply remove(Members members, Args args, String event) {
    long removed = Replies.count(args.from(2), members::remove);
    if (removed > 0) {
      members.save(event);
    }
    return Reply.of(removed);
  }

  private static Reply length(Context context, Args args) {
    byte[] value = open(context, args).get(args.get(2));
    return Reply.of(value == null ? 0 : value.length);
  }

  private static Reply increment(Context context, Args args) {
    long increment = args.integer(3);
    Members hash = open(context, args);
    byte[] old = hash.get(args.get(2));
    long sum =
        Increments.add(
            old == null ? 0 : Numbers.parseLong(old, "hash value is not an integer"), increment);
    hash.update(args.get(2), Numbers.bytes(sum));
    hash.save("hincrby");
    return Reply.of(sum);
  }

  private static Reply incrementFloat(Context context, Args args) {
    if (Double.isInfinite(args.decimal(3))) {
      throw error("value is NaN or Infinity");
    }
    Members hash = open(context, args);
    byte[] old = hash.get(args.get(2));
    byte[] sum =
        Increments.addFloats(
            old == null ? Numbers.bytes(0) : old, args.get(3), "hash value is not a float");
    hash.update(args.get(2), sum);
    hash.save("hincrbyfloat");
    return Reply.bulk(sum);
  }

  private static Reply random(Context context, Args args) {
    long count = args.size() == 2 ? 1 : RandomPicks.count(args, "withvalues");
    Members hash = open(context, args);
    if (args.size() == 2) {
      return RandomPicks.one(hash.size(), hash.indexed());
    }
    List<byte[]> fields = RandomPicks.many(context, hash.size(), count, hash.indexed());
    return args.size() == 3
        ? Reply.bulks(fields)
        : Replies.pairs(
            fields,
            context.resp3(),
            Reply::bulk,
            field -> Replies.charged(context, hash.get(field)));
  }

  private static Reply scan(Context context, Args args) {
    long cursor = ScanPage.cursor(args, 2);
    Members hash = open(context, args);
    return ScanPage.ofMembers(
        context, args, cursor, hash.size(), hash::scan, field -> requireNonNull(hash.get(field)));
  }
}
