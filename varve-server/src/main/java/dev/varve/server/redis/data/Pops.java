package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.Reply;
import java.util.List;
import java.util.function.BiFunction;

/// Takes elements from the first non-empty key, or blocks. Shared by lists and sorted sets.
final class Pops {
  static final String NOT_POSITIVE = "value is out of range, must be positive";
  static final long NO_WAIT = -1;

  private Pops() {}

  /// The arguments of `LMPOP`, `ZMPOP` and their blocking variants.
  ///
  /// @param front whether to take from the left or the lowest scores
  record Request(List<byte[]> keys, boolean front, long count, long timeout) {
    static Request parse(Context context, Args args, boolean blocking, String front, String back) {
      int at = blocking ? 2 : 1;
      long keyCount = args.atLeast(at, 1, "numkeys should be greater than 0");
      int end = at + 1 + (int) Math.min(keyCount, args.size());
      boolean fromFront = either(args, end, front, back);
      boolean counted = args.is(end + 1, "count");
      long count = counted ? args.atLeast(end + 2, 1, "count should be greater than 0") : 1;
      if (args.size() != end + (counted ? 3 : 1)) {
        throw syntax();
      }
      return new Request(
          args.slice(at + 1, end),
          fromFront,
          count,
          blocking ? Pops.timeout(context, args, 1) : NO_WAIT);
    }
  }

  /// Returns true for the keyword `yes` and false for `no`.
  static boolean either(Args args, int at, String yes, String no) {
    if (!args.is(at, yes) && !args.is(at, no)) {
      throw syntax();
    }
    return args.is(at, yes);
  }

  /// Parses a timeout in seconds and returns it in milliseconds.
  static long timeout(Context context, Args args, int at) {
    double seconds = Numbers.parseDouble(args.get(at), "timeout is not a float or out of range");
    return checkTimeout(context, (long) Math.ceil(seconds * 1000));
  }

  static long checkTimeout(Context context, long millis) {
    if (millis < 0) {
      throw error("timeout is negative");
    }
    if (millis > Long.MAX_VALUE - context.db().now()) {
      throw error("timeout is out of range");
    }
    return millis;
  }

  /// Applies `pop` to the first key that exists, or blocks and returns a null array. A client that
  /// is already blocked ignores keys of another type.
  static Reply first(
      Context context,
      Args args,
      Type type,
      List<byte[]> keys,
      long timeout,
      BiFunction<Reply, Entry, Reply> pop) {
    for (byte[] key : keys) {
      Entry entry = context.db().entry(key);
      if (context.isRetry() ? entry.type() == type : entry.exists()) {
        return pop.apply(Reply.bulk(key), entry);
      }
    }
    if (timeout != NO_WAIT) {
      context.block(keys, timeout, args);
    }
    return Reply.NULL_ARRAY;
  }
}
