package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.redis.data.Family.COMBINES;
import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.MOVES;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.READS_ALL;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Streamable;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.Members;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Set commands.
final class SetCommands {
  /// Redis returns sets of up to this many integers in numeric order, and programs rely on it.
  private static final int SORTED_INTEGERS_MAX = 512;

  private SetCommands() {}

  static void register(Family table) {
    table.add(
        "sadd key member [member ...]",
        -3,
        "write denyoom fast",
        WRITES,
        "Adds members.",
        (c, a) -> add(open(c, a), a.from(2)));
    table.add(
        "srem key member [member ...]",
        -3,
        "write removes fast",
        WRITES,
        "Removes members.",
        (c, a) -> HashCommands.remove(open(c, a), a, "srem"));
    table.add(
        "scard key",
        2,
        "readonly fast",
        INSPECTS,
        "Counts the members.",
        (c, a) -> Reply.of(open(c, a).size()));
    table.add(
        "sismember key member",
        3,
        "readonly fast",
        INSPECTS,
        "Tests for one member.",
        (c, a) -> Reply.of(open(c, a).contains(a.get(2))));
    table.add(
        "smismember key member [member ...]",
        -3,
        "readonly fast",
        READS,
        "Tests for several members.",
        SetCommands::containsEach);
    table.add(
        "smembers key",
        2,
        "readonly",
        READS,
        "Returns all members.",
        new Streamable(
            (c, a) -> reply(open(c, a).all(true, false)),
            (c, a) -> Listings.of(Listing.Shape.SET, open(c, a), true, false)));
    table.add(
        "smove source destination member",
        4,
        "write fast",
        MOVES,
        "Moves a member between sets.",
        SetCommands::move);
    table.add(
        "spop key [count]",
        -2,
        "write removes fast",
        UPDATES,
        "Pops random members.",
        SetCommands::pop);
    table.add(
        "srandmember key [count]",
        -2,
        "readonly",
        READS,
        "Returns random members.",
        SetCommands::random);
    table.add(
        "sscan key cursor [MATCH pattern] [COUNT count]",
        -3,
        "readonly",
        READS,
        "Returns the next page of members.",
        SetCommands::scan);
    table.add(
        "sintercard numkeys key [key ...] [LIMIT limit]",
        -3,
        "readonly",
        Keys.counted(1, READ),
        "Counts the intersection.",
        SetCommands::countIntersection);
    for (SetOperation operation : SetOperation.values()) {
      table.add(
          "s" + operation.stem() + " key [key ...]",
          -2,
          "readonly",
          READS_ALL,
          "Returns the " + operation.noun + ".",
          new Streamable(
              (c, a) -> reply(combine(c, operation, a.from(1))),
              (c, a) -> new SetListing(c, operation, a.from(1)).listing(),
              true));
      table.add(
          "s" + operation.stem() + "store destination key [key ...]",
          -3,
          "write denyoom",
          COMBINES,
          "Stores the " + operation.noun + ".",
          (c, a) -> store(c, a, operation));
    }
  }

  private static Members open(Context context, Args args) {
    return Members.set(context.db().entry(args.get(1)));
  }

  private static Reply reply(List<byte[]> members) {
    if (members.size() <= SORTED_INTEGERS_MAX && members.stream().allMatch(Numbers::isLong)) {
      members.sort(
          Comparator.comparingLong(member -> Numbers.parseLong(member, Numbers.NOT_INTEGER)));
    }
    return new Reply.SetOf(Replies.each(members, Reply::bulk));
  }

  private static Reply add(Members set, List<byte[]> members) {
    long added = Replies.count(members, set::add);
    if (added > 0) {
      set.save("sadd");
    }
    return Reply.of(added);
  }

  private static Reply containsEach(Context context, Args args) {
    Members set = open(context, args);
    return Replies.array(args.from(2), member -> Reply.of(set.contains(member)));
  }

  private static Reply move(Context context, Args args) {
    Members source = open(context, args);
    if (source.size() == 0 || Arrays.equals(args.get(1), args.get(2))) {
      return Reply.of(source.contains(args.get(3)));
    }
    Members target = Members.set(context.db().entry(args.get(2)));
    if (!source.remove(args.get(3))) {
      return Reply.ZERO;
    }
    source.save("srem");
    add(target, args.from(3));
    return Reply.ONE;
  }

  private static boolean hasCount(Args args) {
    if (args.size() > 3) {
      throw syntax();
    }
    return args.size() == 3;
  }

  private static Reply pop(Context context, Args args) {
    long count = hasCount(args) ? args.atLeast(2, 0, Pops.NOT_POSITIVE) : 1;
    Members set = open(context, args);
    List<byte[]> picked = RandomPicks.many(context, set.size(), count, set.indexed());
    if (Replies.count(picked.reversed(), set::remove) > 0) {
      set.save("spop");
    }
    return hasCount(args) ? reply(picked) : Reply.bulk(picked.isEmpty() ? null : picked.getFirst());
  }

  private static Reply random(Context context, Args args) {
    long count = hasCount(args) ? args.between(2, -Long.MAX_VALUE, Long.MAX_VALUE) : 1;
    Members set = open(context, args);
    return hasCount(args)
        ? Reply.bulks(RandomPicks.many(context, set.size(), count, set.indexed()))
        : RandomPicks.one(set.size(), set.indexed());
  }

  private static Reply scan(Context context, Args args) {
    long cursor = ScanPage.cursor(args, 2);
    Members set = open(context, args);
    return ScanPage.ofMembers(context, args, cursor, set.size(), set::scan, null);
  }

  private static List<byte[]> combine(Context context, SetOperation operation, List<byte[]> keys) {
    List<byte[]> members = new ArrayList<>();
    if (operation == SetOperation.UNION) {
      operation
          .collect(context, Operand.open(context, keys, false), Double::sum)
          .forEach(each -> members.add(each.member()));
    } else {
      new SetListing(context, operation, keys)
          .visit(member -> {
            context.db().allowance().charge(member.length);
            return members.add(member);
          });
    }
    return members;
  }

  private static Reply store(Context context, Args args, SetOperation operation) {
    List<byte[]> members = combine(context, operation, args.from(2));
    Entry entry = context.db().entry(args.get(1)).reset();
    Members target = Members.set(entry);
    members.forEach(target::add);
    target.save();
    entry.announceStored(EventClass.SET, args.word(0));
    return Reply.of(members.size());
  }

  private static Reply countIntersection(Context context, Args args) {
    long keyCount = args.atLeast(1, 1, "numkeys should be greater than 0");
    if (keyCount > args.size() - 2) {
      throw error("Number of keys can't be greater than number of args");
    }
    int end = 2 + (int) keyCount;
    long limit = SetOperation.limit(args, end);
    return Reply.of(new SetListing(context, SetOperation.INTER, args.slice(2, end)).count(limit));
  }
}
