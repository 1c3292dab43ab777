package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ_WRITE;
import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.Scored;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;

/// Commands on individual members of a sorted set.
final class SortedSetCommands {
  private static final Set<String> ADD_OPTIONS = Set.of("nx", "xx", "gt", "lt", "ch", "incr");

  private SortedSetCommands() {}

  static void register(Family table) {
    String read = "readonly fast";
    table.add(
        "zadd key [NX|XX] [GT|LT] [CH] [INCR] score member [score member ...]",
        -4,
        "write denyoom fast",
        WRITES,
        "Adds members or changes their scores.",
        (c, a) -> add(c, a, Set.of()));
    table.add(
        "zincrby key increment member",
        4,
        "write denyoom fast",
        UPDATES,
        "Adds to a member's score.",
        (c, a) -> add(c, a, Set.of("incr")));
    table.add(
        "zrem key member [member ...]",
        -3,
        "write removes fast",
        WRITES,
        "Removes members.",
        SortedSetCommands::remove);
    table.add(
        "zcard key",
        2,
        read,
        INSPECTS,
        "Counts the members.",
        (c, a) -> Reply.of(open(c, a).size()));
    table.add(
        "zscore key member",
        3,
        read,
        READS,
        "Returns a member's score.",
        (c, a) -> score(open(c, a).score(a.get(2))));
    table.add(
        "zmscore key member [member ...]",
        -3,
        read,
        READS,
        "Returns several scores.",
        SortedSetCommands::scores);
    table.add(
        "zrank key member [WITHSCORE]",
        -3,
        read,
        READS,
        "Returns a member's rank from the lowest score.",
        (c, a) -> rank(c, a, false));
    table.add(
        "zrevrank key member [WITHSCORE]",
        -3,
        read,
        READS,
        "Returns a member's rank from the highest score.",
        (c, a) -> rank(c, a, true));
    table.add(
        "zrandmember key [count [WITHSCORES]]",
        -2,
        "readonly",
        READS,
        "Returns random members.",
        SortedSetCommands::random);
    table.add(
        "zscan key cursor [MATCH pattern] [COUNT count] [NOSCORES]",
        -3,
        "readonly",
        READS,
        "Returns the next page of members.",
        SortedSetCommands::scan);
    table.add(
        "zmpop numkeys key [key ...] MIN|MAX [COUNT count]",
        -4,
        "write removes",
        Keys.counted(1, READ_WRITE),
        "Pops from the first non-empty sorted set.",
        (c, a) -> popMany(c, a, false));
    table.add(
        "bzmpop timeout numkeys key [key ...] MIN|MAX [COUNT count]",
        -5,
        "write removes blocking",
        Keys.counted(2, READ_WRITE),
        "Blocking ZMPOP.",
        (c, a) -> popMany(c, a, true));
    registerEnd(table, "zpopmin", "lowest", true);
    registerEnd(table, "zpopmax", "highest", false);
  }

  private static void registerEnd(Family table, String name, String end, boolean lowest) {
    table.add(
        name + " key [count]",
        -2,
        "write removes fast",
        UPDATES,
        "Pops the " + end + " members.",
        (c, a) -> pop(c, a, lowest));
    table.add(
        "b" + name + " key [key ...] timeout",
        -3,
        "write removes fast blocking",
        Keys.range(1, -2, 1, READ_WRITE),
        "Pops the " + end + " member of the first non-empty sorted set, or blocks.",
        (c, a) -> popBlocking(c, a, lowest));
  }

  static SortedSetValue open(Context context, Args args) {
    return new SortedSetValue(context.db().entry(args.get(1)));
  }

  static Reply reply(List<Scored> members, boolean withScores, boolean nested) {
    Function<Scored, Reply> name = each -> Reply.bulk(each.member());
    return withScores
        ? Replies.pairs(members, nested, name, each -> score(each.score()))
        : Replies.array(members, name);
  }

  /// Replaces a key with a sorted set of distinct members and returns their number.
  static Reply store(Context context, byte[] key, List<Scored> members, String event) {
    Entry entry = context.db().entry(key).reset();
    SortedSetValue target = new SortedSetValue(entry);
    members.forEach(each -> target.put(each.member(), Double.NaN, each.score()));
    target.save();
    entry.announceStored(EventClass.ZSET, event);
    return Reply.of(members.size());
  }

  private static Reply score(double score) {
    return Double.isNaN(score) ? Reply.NULL : Numbers.reply(score);
  }

  private static Reply add(Context context, Args args, Set<String> implied) {
    Set<String> options = implied;
    int at = 2;
    while (!startsWithDigit(args.get(at)) && ADD_OPTIONS.contains(args.word(at))) {
      options = new HashSet<>(options);
      options.add(args.word(at++));
    }
    checkOptions(options, args.size() - at);
    List<Scored> members = new ArrayList<>((args.size() - at) / 2);
    for (; at < args.size(); at += 2) {
      members.add(new Scored(args.get(at + 1), args.decimal(at)));
    }
    return addAll(open(context, args), members, options);
  }

  private static boolean startsWithDigit(byte[] word) {
    return word.length > 0 && word[0] >= '0' && word[0] <= '9';
  }

  private static void checkOptions(Set<String> options, int remaining) {
    if (remaining % 2 != 0) {
      throw syntax();
    }
    if (options.isEmpty()) {
      return;
    }
    if (options.contains("nx") && options.contains("xx")) {
      throw error("XX and NX options at the same time are not compatible");
    }
    if (Replies.count(List.of("gt", "lt", "nx"), options::contains) > 1) {
      throw error("GT, LT, and/or NX options at the same time are not compatible");
    }
    if (options.contains("incr") && remaining > 2) {
      throw error("INCR option supports a single increment-element pair");
    }
  }

  /// Applies `ZADD` with the given lower-case options.
  static Reply addAll(SortedSetValue set, List<Scored> members, Set<String> options) {
    long before = set.size();
    long changed = 0;
    double score = Double.NaN;
    for (Scored each : members) {
      double old = set.score(each.member());
      score = newScore(old, each.score(), options);
      if (!Double.isNaN(score) && score != old) {
        set.put(each.member(), old, score);
        changed++;
      }
    }
    if (changed > 0) {
      set.save();
      set.announce(options.contains("incr") ? "zincr" : "zadd");
    }
    return options.contains("incr")
        ? score(score)
        : Reply.of(options.contains("ch") ? changed : set.size() - before);
  }

  /// Returns NaN if the options rule out the change.
  private static double newScore(double old, double given, Set<String> options) {
    boolean exists = !Double.isNaN(old);
    if (options.contains(exists ? "nx" : "xx")) {
      return Double.NaN;
    }
    double score = exists && options.contains("incr") ? old + given : given;
    if (Double.isNaN(score)) {
      throw error("resulting score is not a number (NaN)");
    }
    boolean skipped =
        (options.contains("gt") && score <= old) || (options.contains("lt") && score >= old);
    return skipped ? Double.NaN : score;
  }

  private static Reply remove(Context context, Args args) {
    SortedSetValue set = open(context, args);
    long removed = Replies.count(args.from(2), set::remove);
    if (removed > 0) {
      set.save();
      set.announce("zrem");
    }
    return Reply.of(removed);
  }

  private static Reply scores(Context context, Args args) {
    SortedSetValue set = open(context, args);
    return Replies.array(args.from(2), member -> score(set.score(member)));
  }

  private static Reply rank(Context context, Args args, boolean reverse) {
    if (args.size() > 4) {
      throw CommandException.arity(args.word(0));
    }
    boolean withScore = args.size() == 4;
    if (withScore && !args.is(3, "withscore")) {
      throw syntax();
    }
    SortedSetValue set = open(context, args);
    double score = set.score(args.get(2));
    if (Double.isNaN(score)) {
      return withScore ? Reply.NULL_ARRAY : Reply.NULL;
    }
    long below = set.rank(score, args.get(2));
    Reply rank = Reply.of(reverse ? set.size() - 1 - below : below);
    return withScore ? Reply.array(rank, score(score)) : rank;
  }

  private static Reply random(Context context, Args args) {
    long count = args.size() == 2 ? 1 : RandomPicks.count(args, "withscores");
    SortedSetValue set = open(context, args);
    LongFunction<byte[]> memberAt = index -> set.get(set.size() - 1 - index).member();
    if (args.size() == 2) {
      return RandomPicks.one(set.size(), memberAt);
    }
    List<byte[]> members = RandomPicks.many(context, set.size(), count, memberAt);
    return args.size() == 3
        ? Reply.bulks(members)
        : Replies.pairs(members, context.resp3(), Reply::bulk, member -> score(set.score(member)));
  }

  private static Reply scan(Context context, Args args) {
    long cursor = ScanPage.cursor(args, 2);
    SortedSetValue set = open(context, args);
    return ScanPage.ofMembers(
        context,
        args,
        cursor,
        set.size(),
        set::scan,
        member -> Numbers.format(set.score(member)).getBytes(ISO_8859_1));
  }

  private static List<Scored> take(Entry entry, boolean lowest, long count) {
    SortedSetValue set = new SortedSetValue(entry);
    Span span = new Span(0, set.size()).limit(0, count, !lowest);
    List<Scored> taken = set.range(span.from(), span.to(), !lowest);
    set.removeAndSave(span.from(), span.to());
    if (!taken.isEmpty()) {
      set.announce(lowest ? "zpopmin" : "zpopmax");
    }
    return taken;
  }

  private static Reply pop(Context context, Args args, boolean lowest) {
    if (args.size() > 3) {
      throw syntax();
    }
    boolean counted = args.size() == 3;
    long count = counted ? args.atLeast(2, 0, Pops.NOT_POSITIVE) : 1;
    return reply(
        take(context.db().entry(args.get(1)), lowest, count), true, counted && context.resp3());
  }

  private static Reply popBlocking(Context context, Args args, boolean lowest) {
    int last = args.size() - 1;
    return Pops.first(
        context,
        args,
        Type.ZSET,
        args.slice(1, last),
        Pops.timeout(context, args, last),
        (key, entry) -> {
          Scored taken = take(entry, lowest, 1).getFirst();
          return Reply.array(key, Reply.bulk(taken.member()), score(taken.score()));
        });
  }

  private static Reply popMany(Context context, Args args, boolean blocking) {
    Pops.Request request = Pops.Request.parse(context, args, blocking, "min", "max");
    return Pops.first(
        context,
        args,
        Type.ZSET,
        request.keys(),
        request.timeout(),
        (key, entry) ->
            Reply.array(key, reply(take(entry, request.front(), request.count()), true, true)));
  }
}
