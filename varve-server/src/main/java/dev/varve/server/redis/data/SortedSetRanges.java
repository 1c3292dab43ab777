package dev.varve.server.redis.data;

import static dev.varve.server.redis.data.Family.DERIVES;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Streamable;
import dev.varve.server.datatype.Scored;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Commands on ranges of a sorted set. Each range is first converted to ranks, so counts and
/// offsets take logarithmic time.
final class SortedSetRanges {
  private static final String LIMIT = " [LIMIT offset count]";
  private static final String SCORES = " [WITHSCORES]";

  private enum By {
    RANK,
    SCORE,
    LEX
  }

  private SortedSetRanges() {}

  static void register(Family table) {
    String general = " start stop [BYSCORE|BYLEX] [REV]" + LIMIT;
    table.add(
        "zrange key" + general + SCORES,
        -4,
        "readonly",
        READS,
        "Returns a range by rank, score or name.",
        reading(By.RANK, false));
    table.add(
        "zrangestore destination key" + general,
        -5,
        "write denyoom",
        DERIVES,
        "Stores a range.",
        (c, a) -> new Query(By.RANK, false).run(c, a, true));
    registerFixed(table, "zrevrange key start stop" + SCORES, By.RANK, true);
    registerFixed(table, "zrangebyscore key min max" + SCORES + LIMIT, By.SCORE, false);
    registerFixed(table, "zrevrangebyscore key max min" + SCORES + LIMIT, By.SCORE, true);
    registerFixed(table, "zrangebylex key min max" + LIMIT, By.LEX, false);
    registerFixed(table, "zrevrangebylex key max min" + LIMIT, By.LEX, true);
    table.add(
        "zcount key min max",
        4,
        "readonly fast",
        READS,
        "Counts a range of scores.",
        (c, a) -> count(c, a, By.SCORE));
    table.add(
        "zlexcount key min max",
        4,
        "readonly fast",
        READS,
        "Counts a range of names.",
        (c, a) -> count(c, a, By.LEX));
    table.add(
        "zremrangebyrank key start stop",
        4,
        "write removes",
        WRITES,
        "Removes a range of ranks.",
        (c, a) -> remove(c, a, By.RANK));
    table.add(
        "zremrangebyscore key min max",
        4,
        "write removes",
        WRITES,
        "Removes a range of scores.",
        (c, a) -> remove(c, a, By.SCORE));
    table.add(
        "zremrangebylex key min max",
        4,
        "write removes",
        WRITES,
        "Removes a range of names.",
        (c, a) -> remove(c, a, By.LEX));
  }

  private static void registerFixed(Family table, String usage, By by, boolean reverse) {
    String summary =
        "Same as ZRANGE with" + (by == By.RANK ? "" : " BY" + by) + (reverse ? " REV." : ".");
    table.add(usage, -4, "readonly", READS, summary, reading(by, reverse));
  }

  private static Handler reading(By by, boolean reverse) {
    return new Streamable(
        (c, a) -> new Query(by, reverse).run(c, a, false),
        (c, a) -> new Query(by, reverse).list(c, a));
  }

  /// One call of `ZRANGE` or a variant.
  private static final class Query {
    private By by;
    private boolean reverse;
    private boolean withScores;
    private long offset;
    private long count = -1;

    Query(By by, boolean reverse) {
      this.by = by;
      this.reverse = reverse;
    }

    /// A set and the ranks that the arguments select.
    private record Selection(SortedSetValue set, Span span) {}

    private Selection select(Context context, Args args, boolean store) {
      int keyAt = store ? 2 : 1;
      parseOptions(args, keyAt + 3, store);
      int swap = reverse && by != By.RANK ? 1 : 0;
      Function<SortedSetValue, Span> range =
          parseRange(args, keyAt + 1 + swap, keyAt + 2 - swap, by);
      SortedSetValue set = new SortedSetValue(context.db().entry(args.get(keyAt)));
      Span span = range.apply(set);
      if (by != By.RANK) {
        span = span.limit(offset, count, reverse);
      } else if (reverse) {
        span = new Span(set.size() - span.to(), set.size() - span.from());
      }
      return new Selection(set, span);
    }

    Listing list(Context context, Args args) {
      Selection selected = select(context, args, false);
      boolean flat = withScores && !context.resp3();
      return Listings.<Scored>of(
          selected.set::visit,
          selected.span,
          reverse,
          flat ? 2 : 1,
          each -> {
            Reply name = Reply.bulk(each.member());
            if (!withScores) {
              return name;
            }
            List<Reply> pair = List.of(name, Numbers.reply(each.score()));
            return flat ? new Reply.Sequence(pair) : Reply.array(pair);
          });
    }

    Reply run(Context context, Args args, boolean store) {
      Selection selected = select(context, args, store);
      List<Scored> members = selected.set.range(selected.span.from(), selected.span.to(), reverse);
      return store
          ? SortedSetCommands.store(context, args.get(1), members, "zrangestore")
          : SortedSetCommands.reply(members, withScores, context.resp3());
    }

    private void parseOptions(Args args, int start, boolean store) {
      boolean general = by == By.RANK && !reverse;
      for (int i = start; i < args.size(); i++) {
        if (!store && args.is(i, "withscores")) {
          withScores = true;
        } else if (args.is(i, "limit") && i + 2 < args.size()) {
          offset = args.integer(++i);
          count = args.integer(++i);
        } else if (general && !reverse && args.is(i, "rev")) {
          reverse = true;
        } else if (general && by == By.RANK) {
          by = Pops.either(args, i, "byscore", "bylex") ? By.SCORE : By.LEX;
        } else {
          throw syntax();
        }
      }
      if (count != -1 && by == By.RANK) {
        throw error(
            "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
      }
      if (withScores && by == By.LEX) {
        throw error("syntax error, WITHSCORES not supported in combination with BYLEX");
      }
    }
  }

  private static Reply count(Context context, Args args, By by) {
    return Reply.of(parseRange(args, 2, 3, by).apply(SortedSetCommands.open(context, args)).size());
  }

  private static Reply remove(Context context, Args args, By by) {
    Function<SortedSetValue, Span> range = parseRange(args, 2, 3, by);
    SortedSetValue set = SortedSetCommands.open(context, args);
    Span span = range.apply(set);
    set.removeAndSave(span.from(), span.to());
    if (span.size() > 0) {
      set.announce(args.word(0));
    }
    return Reply.of(span.size());
  }

  private static Function<SortedSetValue, Span> parseRange(Args args, int minAt, int maxAt, By by) {
    if (by == By.RANK) {
      long start = args.integer(minAt);
      long stop = args.integer(maxAt);
      return set -> Span.of(start, stop, set.size());
    }
    var from =
        by == By.SCORE ? scoreBound(args.get(minAt), false) : nameBound(args.get(minAt), false);
    var to = by == By.SCORE ? scoreBound(args.get(maxAt), true) : nameBound(args.get(maxAt), true);
    return set ->
        set.size() == 0 ? new Span(0, 0) : new Span(from.applyAsLong(set), to.applyAsLong(set));
  }

  private static ToLongFunction<SortedSetValue> scoreBound(byte[] text, boolean upper) {
    boolean exclusive = text.length > 0 && text[0] == '(';
    byte[] number = Arrays.copyOfRange(text, exclusive ? 1 : 0, text.length);
    double score = Numbers.parseLeniently(number, "min or max is not a float");
    return set -> set.countBelow(score, upper != exclusive);
  }

  /// As in Redis, a range of names is defined only if all scores are equal.
  private static ToLongFunction<SortedSetValue> nameBound(byte[] text, boolean upper) {
    int kind = text.length == 0 ? 0 : text[0];
    if (text.length == 1 && (kind == '-' || kind == '+')) {
      return set -> kind == '-' ? 0 : set.size();
    }
    if (kind != '(' && kind != '[') {
      throw error("min or max not valid string range item");
    }
    // A name followed by a zero byte is its immediate successor.
    byte[] name = Arrays.copyOfRange(text, 1, text.length + (upper == (kind == '[') ? 1 : 0));
    return set -> set.rankByName(name);
  }
}
