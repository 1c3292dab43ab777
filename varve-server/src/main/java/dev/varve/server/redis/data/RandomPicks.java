package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/// Chooses uniformly random indexes of a collection, in time independent of its size.
final class RandomPicks {
  private RandomPicks() {}

  /// Parses the count of `HRANDFIELD` or `ZRANDMEMBER`, which `keyword` may follow.
  static long count(Args args, String keyword) {
    long count = args.between(2, -Long.MAX_VALUE, Long.MAX_VALUE);
    if (args.size() != (args.is(3, keyword) ? 4 : 3)) {
      throw syntax();
    }
    if (args.size() == 4 && Math.abs(count) > Long.MAX_VALUE / 2) {
      throw error("value is out of range");
    }
    return count;
  }

  /// Returns one member, or a null reply if there is none.
  static Reply one(long size, LongFunction<byte[]> memberAt) {
    return size == 0
        ? Reply.NULL
        : Reply.bulk(memberAt.apply(ThreadLocalRandom.current().nextLong(size)));
  }

  /// Returns up to `count` distinct members, or `-count` members that may repeat.
  static List<byte[]> many(Context context, long size, long count, LongFunction<byte[]> memberAt) {
    RandomGenerator random = ThreadLocalRandom.current();
    long wanted = count < 0 && size > 0 ? -count : Math.min(count, size);
    List<byte[]> members = new ArrayList<>();
    // A Fisher-Yates shuffle that records only the positions it has swapped.
    Map<Long, Long> swapped = new HashMap<>();
    for (long i = 0; i < wanted; i++) {
      long index = i;
      if (count < 0) {
        index = random.nextLong(size);
      } else if (count < size) {
        long position = random.nextLong(i, size);
        index = swapped.getOrDefault(position, position);
        swapped.put(position, swapped.getOrDefault(i, i));
      }
      members.add(memberAt.apply(index));
      context.db().allowance().charge(members.getLast().length);
    }
    return members;
  }
}
