package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The subcommands of `XINFO`.
final class StreamInfoCommands {
  private static final long DEFAULT_COUNT = 10;

  private StreamInfoCommands() {}

  /// Builds a map reply.
  private static final class Fields {
    private final List<Reply> items = new ArrayList<>();

    Fields with(String name, Reply value) {
      items.add(Reply.bulk(name));
      items.add(value);
      return this;
    }

    Fields with(String name, long value) {
      return with(name, Reply.of(value));
    }

    Fields withPosition(ConsumerGroup group) {
      OptionalLong lag = group.lag();
      return with("last-delivered-id", group.lastDelivered().reply())
          .with(
              "entries-read",
              group.entriesRead() == StreamValue.UNKNOWN
                  ? Reply.NULL
                  : Reply.of(group.entriesRead()))
          .with("lag", lag.isPresent() ? Reply.of(lag.getAsLong()) : Reply.NULL);
    }

    Reply reply() {
      return new Reply.MapOf(items);
    }
  }

  static void register(Family table) {
    Keys key = Keys.at(2, READ);
    table.add(
        "xinfo|stream key [FULL [COUNT count]]",
        -3,
        "readonly",
        key,
        "Describes a stream.",
        StreamInfoCommands::stream);
    table.add(
        "xinfo|groups key",
        3,
        "readonly",
        key,
        "Lists a stream's groups.",
        StreamInfoCommands::groups);
    table.add(
        "xinfo|consumers key group",
        4,
        "readonly",
        key,
        "Lists a group's consumers.",
        StreamInfoCommands::consumers);
  }

  private static Fields named(byte[] name) {
    return new Fields().with("name", Reply.bulk(name));
  }

  private static Reply groups(Context context, Args args) {
    return Replies.array(
        StreamCommands.openExisting(context, args, 2).groups(),
        group ->
            named(group.name())
                .with("consumers", group.consumerCount())
                .with("pending", group.pendingCount())
                .withPosition(group)
                .reply());
  }

  private static Reply consumers(Context context, Args args) {
    long now = context.db().now();
    return Replies.array(
        StreamGroupCommands.named(StreamCommands.openExisting(context, args, 2), args).consumers(),
        reader ->
            named(reader.name())
                .with("pending", reader.pendingCount())
                .with("idle", Math.max(0, now - reader.seenAt()))
                .with("inactive", reader.activeAt() < 0 ? -1 : Math.max(0, now - reader.activeAt()))
                .reply());
  }

  private static Reply stream(Context context, Args args) {
    StreamValue stream = StreamCommands.openExisting(context, args, 2);
    // Varve has no radix tree, but clients expect the two fields.
    Fields fields =
        new Fields()
            .with("length", stream.size())
            .with("radix-tree-keys", 0)
            .with("radix-tree-nodes", 0)
            .with("last-generated-id", stream.lastId().reply())
            .with("max-deleted-entry-id", stream.maxDeletedId().reply())
            .with("entries-added", stream.added())
            .with("recorded-first-entry-id", stream.firstId().reply());
    if (args.size() == 3) {
      return fields
          .with("groups", stream.groupCount())
          .with("first-entry", edge(stream, false))
          .with("last-entry", edge(stream, true))
          .reply();
    }
    long count = fullCount(args);
    return fields
        .with(
            "entries", Replies.array(stream.after(StreamId.MIN, count), StreamValue.Message::reply))
        .with("groups", Replies.array(stream.groups(), group -> fullGroup(group, count)))
        .reply();
  }

  private static long fullCount(Args args) {
    if (!args.is(3, "full") || args.size() != (args.is(4, "count") ? 6 : 4)) {
      throw StreamGroupCommands.badSubcommand(args);
    }
    long count = args.size() == 6 && args.integer(5) >= 0 ? args.integer(5) : DEFAULT_COUNT;
    return count == 0 ? Long.MAX_VALUE : count;
  }

  private static Reply edge(StreamValue stream, boolean last) {
    return stream.size() == 0
        ? Reply.NULL
        : stream.range(StreamId.MIN, StreamId.MAX, 1, last).getFirst().reply();
  }

  private static Reply fullGroup(ConsumerGroup group, long count) {
    Reply pending =
        Replies.array(
            group.pending(null, StreamId.MIN, count),
            each ->
                Reply.array(
                    each.id().reply(),
                    Reply.bulk(each.consumer()),
                    Reply.of(each.deliveredAt()),
                    Reply.of(each.deliveries())));
    return named(group.name())
        .withPosition(group)
        .with("pel-count", group.pendingCount())
        .with("pending", pending)
        .with(
            "consumers",
            Replies.array(group.consumers(), reader -> fullConsumer(group, reader, count)))
        .reply();
  }

  private static Reply fullConsumer(ConsumerGroup group, ConsumerGroup.Reader reader, long count) {
    Reply pending =
        Replies.array(
            group.pending(reader, StreamId.MIN, count),
            each ->
                Reply.array(
                    each.id().reply(), Reply.of(each.deliveredAt()), Reply.of(each.deliveries())));
    return named(reader.name())
        .with("seen-time", reader.seenAt())
        .with("active-time", reader.activeAt())
        .with("pel-count", reader.pendingCount())
        .with("pending", pending)
        .reply();
  }
}
