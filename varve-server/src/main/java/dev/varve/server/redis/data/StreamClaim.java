package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.ConsumerGroup.Pending;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// One call of `XCLAIM` or `XAUTOCLAIM`.
final class StreamClaim {
  /// `XAUTOCLAIM` examines at most this many pending entries for each one requested.
  private static final int ATTEMPTS_PER_ENTRY = 10;

  private final Context context;
  private final Args args;
  private final long now;
  private final List<Reply> claimed = new ArrayList<>();
  private final List<Reply> deleted = new ArrayList<>();
  private long deliveredAt;
  private long deliveries = -1;
  private boolean force;
  private boolean justId;

  StreamClaim(Context context, Args args) {
    this.context = context;
    this.args = args;
    now = context.db().now();
    deliveredAt = now;
  }

  Reply claim() {
    ConsumerGroup group = StreamGroupCommands.open(context, args, 1, 2, "");
    long minIdle = number(4, "min-idle-time");
    int end = 5;
    while (end < args.size() && StreamIds.tryParse(args.text(end), 0) != null) {
      end++;
    }
    parseOptions(group, end);
    ConsumerGroup.Reader reader = group.touchConsumer(args.get(3), now);
    for (int i = 5; i < end; i++) {
      StreamId id = StreamIds.exact(args, i);
      Pending pending = group.pending(id);
      if (pending != null) {
        transfer(group, reader, pending, minIdle);
      } else if (force) {
        transfer(group, reader, new Pending(id, now, 1, reader.name()), 0);
      }
    }
    group.save();
    return Reply.array(claimed);
  }

  private void parseOptions(ConsumerGroup group, int start) {
    StreamId lastId = StreamId.MIN;
    for (int i = start; i < args.size(); i++) {
      boolean complete = i + 1 < args.size() || args.is(i, "force") || args.is(i, "justid");
      switch (complete ? args.word(i) : "") {
        case "force" -> force = true;
        case "justid" -> justId = true;
        case "idle" -> deliveredAt = now - number(++i, "IDLE option");
        case "time" -> deliveredAt = number(++i, "TIME option");
        case "retrycount" -> deliveries = number(++i, "RETRYCOUNT option");
        case "lastid" -> lastId = StreamIds.exact(args, ++i);
        default -> throw error("Unrecognized XCLAIM option '" + args.text(i) + "'");
      }
    }
    if (deliveredAt < 0 || deliveredAt > now) {
      deliveredAt = now;
    }
    if (group.lastDelivered().isBefore(lastId)) {
      group.seek(lastId, group.entriesRead());
    }
  }

  Reply claimIdle() {
    long minIdle = number(4, "min-idle-time");
    StreamId start = StreamIds.bound(args, 5, false);
    long count = parseCount();
    ConsumerGroup group = StreamGroupCommands.open(context, args, 1, 2, "");
    ConsumerGroup.Reader reader = group.touchConsumer(args.get(3), now);
    long attempts = count * ATTEMPTS_PER_ENTRY;
    StreamId next = StreamId.MIN;
    for (Pending pending : group.pending(null, start, attempts + 1)) {
      if (attempts-- == 0 || claimed.size() + deleted.size() == count) {
        next = pending.id();
        break;
      }
      transfer(group, reader, pending, minIdle);
    }
    group.save();
    return Reply.array(next.reply(), Reply.array(claimed), Reply.array(deleted));
  }

  private long parseCount() {
    long count = 100;
    for (int i = 6; i < args.size(); i++) {
      if (Pops.either(args, i, "justid", "count")) {
        justId = true;
      } else {
        count = args.atLeast(++i, 1, "COUNT must be > 0");
      }
      if (count > Long.MAX_VALUE / 16) {
        throw error("COUNT must be > 0");
      }
    }
    return count;
  }

  private long number(int at, String name) {
    return Numbers.parseLong(
        args.get(at), "Invalid " + name + " argument for " + args.word(0).toUpperCase(Locale.ROOT));
  }

  private void transfer(
      ConsumerGroup group, ConsumerGroup.Reader reader, Pending pending, long minIdle) {
    StreamId id = pending.id();
    if (!group.stream().contains(id)) {
      group.acknowledge(id);
      deleted.add(id.reply());
    } else if (pending.idle(now) >= minIdle) {
      group.assign(
          id,
          reader,
          deliveredAt,
          deliveries >= 0 ? deliveries : pending.deliveries() + (justId ? 0 : 1));
      reader.setActiveAt(now);
      claimed.add(justId ? id.reply() : StreamCommands.entry(group.stream(), id));
    }
  }
}
