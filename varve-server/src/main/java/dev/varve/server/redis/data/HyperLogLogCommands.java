package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.redis.data.Family.READS_ALL;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.redis.data.HyperLogLog.load;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.Reply;

/// HyperLogLog commands.
final class HyperLogLogCommands {
  private HyperLogLogCommands() {}

  static void register(Family table) {
    RecentEstimates estimates = new RecentEstimates();
    table.add(
        "pfadd key [element ...]",
        -2,
        "write denyoom fast",
        WRITES,
        "Counts elements.",
        HyperLogLogCommands::add);
    table.add(
        "pfcount key [key ...]",
        -2,
        "readonly",
        READS_ALL,
        "Estimates the number of distinct elements.",
        (c, a) ->
            Reply.of(
                a.size() == 2
                    ? estimates.count(c.db().tuning(), a.get(1), StringCommands.open(c, a))
                    : union(c, a).count()));
    table.add(
        "pfmerge destination [key ...]",
        -2,
        "write denyoom",
        UPDATES.and(Keys.range(2, -1, 1, READ)),
        "Adds other counters to the destination.",
        HyperLogLogCommands::merge);
  }

  private static Reply add(Context context, Args args) {
    StringValue string = StringCommands.open(context, args);
    boolean changed = HyperLogLog.add(string, args.from(2));
    if (changed) {
      string.announce("pfadd");
    }
    return Reply.of(changed);
  }

  private static Reply merge(Context context, Args args) {
    StringValue string = StringCommands.open(context, args);
    string.set(union(context, args).encoded());
    string.announce("pfadd");
    return Reply.OK;
  }

  private static HyperLogLog union(Context context, Args args) {
    return HyperLogLog.union(() ->
        args.from(1).stream()
            .map(key -> load(new StringValue(context.db().entry(key))))
            .iterator());
  }
}
