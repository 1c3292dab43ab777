package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.redis.data.StreamDeletion.Policy;
import org.jspecify.annotations.Nullable;

/// The trimming options of `XADD` and `XTRIM`.
final class StreamTrim {
  /// Without `LIMIT`, approximate trimming removes at most this many units.
  private static final long DEFAULT_UNITS = 100;

  private long maxLength = -1;
  private @Nullable StreamId minId;
  private boolean approximate;
  private long limit = -1;
  private @Nullable Policy policy;

  /// Parses options from `start` on and returns the position of the first other argument.
  int parse(Args args, int start) {
    int at = start;
    while (at < args.size()) {
      if (policy == null && Policy.at(args, at) != null) {
        policy = Policy.at(args, at++);
      } else if (at + 1 == args.size()) {
        break;
      } else if (args.is(at, "limit")) {
        limit = notNegative(args.integer(at + 1), "LIMIT");
        at += 2;
      } else if (args.is(at, "maxlen") || args.is(at, "minid")) {
        at = parseThreshold(args, at);
      } else {
        break;
      }
    }
    return at;
  }

  private int parseThreshold(Args args, int at) {
    if (hasThreshold()) {
      throw error("syntax error, MAXLEN and MINID options at the same time are not compatible");
    }
    approximate = args.is(at + 1, "~");
    int valueAt = at + 2 < args.size() && (approximate || args.is(at + 1, "=")) ? at + 2 : at + 1;
    if (args.is(at, "maxlen")) {
      maxLength = notNegative(args.integer(valueAt), "MAXLEN");
    } else {
      minId = StreamIds.exact(args, valueAt);
    }
    return valueAt + 1;
  }

  private static long notNegative(long value, String option) {
    if (value < 0) {
      throw error("The " + option + " argument must be >= 0.");
    }
    return value;
  }

  private boolean hasThreshold() {
    return maxLength >= 0 || minId != null;
  }

  void check(Context context, boolean required) {
    if (limit > 0 && !hasThreshold()) {
      throw error("syntax error, LIMIT cannot be used without specifying a trimming strategy");
    }
    if (required && !hasThreshold()) {
      throw error("syntax error, XTRIM must be called with a trimming strategy");
    }
    // For its replicas, Redis makes the threshold exact and leaves the limit, which no longer
    // counts.
    if (limit >= 0 && !approximate && !context.isFromSource()) {
      throw error("syntax error, LIMIT cannot be used without the special ~ option");
    }
  }

  /// Trims the stream and returns the number of entries removed.
  long apply(StreamValue stream, long unit) {
    if (!hasThreshold()) {
      return 0;
    }
    long count = minId != null ? stream.countBefore(minId) : Math.max(0, stream.size() - maxLength);
    if (approximate && limit != 0) {
      count = Math.min(count, limit < 0 ? DEFAULT_UNITS * unit : limit);
    }
    if (count > 0 && policy != null && policy != Policy.KEEPREF) {
      long candidates = minId != null ? stream.countBefore(minId) : stream.size();
      return new StreamDeletion(stream, policy).trim(candidates, count);
    }
    if (approximate && count < stream.size()) {
      count -= count % unit;
    }
    stream.removeOldest(count);
    return count;
  }
}
