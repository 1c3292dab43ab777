package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.List;
import java.util.Locale;

/// Commands that manage consumer groups and their pending entries.
final class StreamGroupCommands {
  private StreamGroupCommands() {}

  static void register(Family table) {
    Keys key = Keys.at(2, WRITE);
    table.add(
        "xgroup|create key group id|$ [MKSTREAM] [ENTRIESREAD count]",
        -5,
        "write denyoom",
        key,
        "Creates a consumer group.",
        (c, a) -> position(c, a, true));
    table.add(
        "xgroup|setid key group id|$ [ENTRIESREAD count]",
        -5,
        "write",
        key,
        "Moves a group's read position.",
        (c, a) -> position(c, a, false));
    table.add(
        "xgroup|destroy key group",
        4,
        "write removes",
        key,
        "Removes a group.",
        StreamGroupCommands::destroy);
    table.add(
        "xgroup|createconsumer key group consumer",
        5,
        "write denyoom",
        key,
        "Adds a consumer.",
        StreamGroupCommands::createConsumer);
    table.add(
        "xgroup|delconsumer key group consumer",
        5,
        "write removes",
        key,
        "Removes a consumer and its pending entries.",
        StreamGroupCommands::removeConsumer);
    table.add(
        "xack key group id [id ...]",
        -4,
        "write removes fast",
        WRITES,
        "Acknowledges pending entries.",
        StreamGroupCommands::acknowledge);
    table.add(
        "xpending key group [[IDLE millis] start end count [consumer]]",
        -3,
        "readonly",
        READS,
        "Summarizes or lists pending entries.",
        (c, a) -> a.size() == 3 ? summarize(open(c, a, 1, 2, "")) : listPending(c, a));
    table.add(
        "xclaim key group consumer min-idle id [id ...] [IDLE millis] [TIME time-millis]"
            + " [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]",
        -6,
        "write fast",
        WRITES,
        "Transfers the given pending entries to a consumer.",
        (c, a) -> new StreamClaim(c, a).claim());
    table.add(
        "xautoclaim key group consumer min-idle start [COUNT count] [JUSTID]",
        -6,
        "write fast",
        WRITES,
        "Transfers idle pending entries to a consumer.",
        (c, a) -> new StreamClaim(c, a).claimIdle());
  }

  /// Opens a group. `detail` ends the error message if the key or group is missing.
  static ConsumerGroup open(Context context, Args args, int keyAt, int groupAt, String detail) {
    ConsumerGroup group = StreamCommands.open(context, args, keyAt).group(args.get(groupAt));
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such key '"
              + args.text(keyAt)
              + "' or consumer group '"
              + args.text(groupAt)
              + "'"
              + detail);
    }
    return group;
  }

  /// Returns the group that a subcommand of `XGROUP` or `XINFO` names.
  static ConsumerGroup named(StreamValue stream, Args args) {
    ConsumerGroup group = stream.group(args.get(3));
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such consumer group '"
              + args.text(3)
              + "' for key name '"
              + args.text(2)
              + "'");
    }
    return group;
  }

  static CommandException badSubcommand(Args args) {
    return error(
        "unknown subcommand or wrong number of arguments for '"
            + args.text(1)
            + "'. Try "
            + args.word(0).toUpperCase(Locale.ROOT)
            + " HELP.");
  }

  private static StreamValue stream(Context context, Args args, boolean mayCreate) {
    StreamValue stream = StreamCommands.open(context, args, 2);
    if (!stream.exists() && !mayCreate) {
      throw error(
          "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to"
              + " use the MKSTREAM option to create an empty stream automatically.");
    }
    return stream;
  }

  private static Reply position(Context context, Args args, boolean create) {
    boolean makeStream = false;
    long read = StreamValue.UNKNOWN;
    for (int i = 5; i < args.size(); i++) {
      if (create && args.is(i, "mkstream")) {
        makeStream = true;
      } else if (args.is(i, "entriesread") && i + 1 < args.size()) {
        read = args.integer(++i);
      } else {
        throw badSubcommand(args);
      }
      if (read < StreamValue.UNKNOWN) {
        throw error("value for ENTRIESREAD must be positive or -1");
      }
    }
    StreamValue stream = stream(context, args, makeStream);

    ConsumerGroup group = create ? stream.newGroup(args.get(3)) : named(stream, args);
    if (args.is(4, "$")) {
      group.seek(stream.lastId(), read);
    } else {
      group.seek(create ? StreamIds.exact(args, 4) : StreamIds.inclusive(args.text(4), 0), read);
    }
    if (create && stream.group(args.get(3)) != null) {
      throw new CommandException("BUSYGROUP Consumer Group name already exists");
    }
    if (!stream.exists()) {
      stream.save();
    }
    group.save();
    stream.announce(create ? "xgroup-create" : "xgroup-setid");
    return Reply.OK;
  }

  private static Reply destroy(Context context, Args args) {
    StreamValue stream = stream(context, args, false);
    ConsumerGroup group = stream.group(args.get(3));
    if (group != null) {
      stream.removeGroup(group);
      stream.save();
      stream.announce("xgroup-destroy");
    }
    return Reply.of(group != null);
  }

  private static Reply createConsumer(Context context, Args args) {
    ConsumerGroup group = named(stream(context, args, false), args);
    if (group.consumer(args.get(4)) != null) {
      return Reply.ZERO;
    }
    group.touchConsumer(args.get(4), context.db().now());
    group.save();
    return Reply.ONE;
  }

  private static Reply removeConsumer(Context context, Args args) {
    ConsumerGroup group = named(stream(context, args, false), args);
    ConsumerGroup.Reader reader = group.consumer(args.get(4));
    if (reader == null) {
      return Reply.ZERO;
    }
    long pending = reader.pendingCount();
    group.removeConsumer(reader);
    group.save();
    group.stream().announce("xgroup-delconsumer");
    return Reply.of(pending);
  }

  private static Reply acknowledge(Context context, Args args) {
    ConsumerGroup group = StreamCommands.open(context, args, 1).group(args.get(2));
    if (group == null) {
      return Reply.ZERO;
    }
    long count = Replies.count(StreamIds.from(args, 3), group::acknowledge);
    if (count > 0) {
      group.save();
    }
    return Reply.of(count);
  }

  private static Reply summarize(ConsumerGroup group) {
    long count = group.pendingCount();
    if (count == 0) {
      return Reply.array(Reply.ZERO, Reply.NULL, Reply.NULL, Reply.NULL_ARRAY);
    }
    List<ConsumerGroup.Reader> owners =
        group.consumers().stream().filter(each -> each.pendingCount() > 0).toList();
    return Reply.array(
        Reply.of(count),
        group.pendingIdAt(0).reply(),
        group.pendingIdAt(count - 1).reply(),
        Replies.array(
            owners, each -> Reply.bulks(List.of(each.name(), Numbers.bytes(each.pendingCount())))));
  }

  private static Reply listPending(Context context, Args args) {
    if (args.size() < 6 || args.size() > 9) {
      throw syntax();
    }
    int at = args.is(3, "idle") ? 5 : 3;
    long minIdle = at == 5 ? args.integer(4) : 0;
    long count = args.integer(at + 2);
    StreamId start = StreamIds.bound(args, at, false);
    StreamId end = StreamIds.bound(args, at + 1, true);
    ConsumerGroup group = open(context, args, 1, 2, "");
    boolean filtered = at + 3 < args.size();
    ConsumerGroup.Reader owner = filtered ? group.consumer(args.get(at + 3)) : null;
    if (filtered && owner == null) {
      return Reply.EMPTY;
    }
    long now = context.db().now();
    return Replies.array(
        group.pending(owner, start, end, count, each -> each.idle(now) >= minIdle),
        each ->
            Reply.array(
                each.id().reply(),
                Reply.bulk(each.consumer()),
                Reply.of(each.idle(now)),
                Reply.of(each.deliveries())));
  }
}
