package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;

/// One call of `XREAD` or `XREADGROUP`.
final class StreamRead {
  private final Context context;
  private final Args args;
  private final List<Result> results = new ArrayList<>();
  private long count = Long.MAX_VALUE;
  private long timeout = Pops.NO_WAIT;
  private boolean noAck;
  private int groupAt;
  private int firstKey;
  private int streams;

  private record Result(Reply key, Reply entries) {}

  StreamRead(Context context, Args args) {
    this.context = context;
    this.args = args;
  }

  static void findKeys(Args args, List<Keys.Use> found) {
    int at = 1;
    while (at < args.size() && !args.is(at, "streams")) {
      at += args.is(at, "group") ? 3 : 1;
    }
    for (int i = 1; i <= (args.size() - at - 1) / 2; i++) {
      found.add(new Keys.Use(at + i, READ));
    }
  }

  private void parse(boolean grouped) {
    int at = 1;
    for (; !args.is(at, "streams") || at + 1 == args.size(); at++) {
      if (args.is(at, "block")) {
        timeout =
            Pops.checkTimeout(
                context,
                Numbers.parseLong(args.get(++at), "timeout is not an integer or out of range"));
      } else if (args.is(at, "count")) {
        count = args.integer(++at) > 0 ? args.integer(at) : Long.MAX_VALUE;
      } else if (args.is(at, "group") && at + 2 < args.size()) {
        requireGrouped(grouped, "GROUP");
        groupAt = at + 1;
        at += 2;
      } else if (args.is(at, "noack")) {
        requireGrouped(grouped, "NOACK");
        noAck = true;
      } else {
        throw syntax();
      }
    }
    firstKey = at + 1;
    streams = (args.size() - firstKey) / 2;
    if (firstKey + 2 * streams != args.size()) {
      throw error(
          "Unbalanced '"
              + args.word(0)
              + "' list of streams: for each stream key an ID or '"
              + (grouped ? ">" : "$")
              + "' must be specified.");
    }
  }

  private static void requireGrouped(boolean grouped, String option) {
    if (!grouped) {
      throw error(
          "The " + option + " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }

  Reply read() {
    parse(false);
    // A retry must wait for entries after the id that `$` means now.
    byte[][] retry = args.from(0).toArray(byte[][]::new);
    for (int keyAt = firstKey; keyAt < firstKey + streams; keyAt++) {
      Entry entry = context.db().entry(args.get(keyAt));
      if (context.isRetry() && entry.type() != Type.STREAM) {
        continue;
      }
      StreamValue stream = new StreamValue(entry);
      int idAt = keyAt + streams;
      if (args.is(idAt, ">")) {
        throw error(
            "The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
                + " <consumer> option.");
      }
      boolean newest = args.is(idAt, "+");
      StreamId after = newest || args.is(idAt, "$") ? stream.lastId() : StreamIds.exact(args, idAt);
      retry[idAt] = after.toString().getBytes(ISO_8859_1);
      addResult(
          keyAt,
          newest ? stream.range(StreamId.MIN, StreamId.MAX, 1, true) : stream.after(after, count));
    }
    return finish(new Args(retry));
  }

  Reply readGroup() {
    parse(true);
    if (groupAt == 0) {
      throw error("Missing GROUP option for XREADGROUP");
    }
    for (int keyAt = firstKey; keyAt < firstKey + streams; keyAt++) {
      ConsumerGroup group =
          StreamGroupCommands.open(
              context, args, keyAt, groupAt, " in XREADGROUP with GROUP option");
      boolean known = group.consumer(args.get(groupAt + 1)) != null;
      ConsumerGroup.Reader reader = group.touchConsumer(args.get(groupAt + 1), context.db().now());
      if (args.is(keyAt + streams, ">")) {
        addResult(keyAt, deliver(group, reader));
      } else {
        results.add(
            new Result(Reply.bulk(args.get(keyAt)), redeliver(group, reader, keyAt + streams)));
      }
      if (!context.isRetry() || !known || !results.isEmpty()) {
        group.save();
      }
    }
    return finish(args);
  }

  private List<StreamValue.Message> deliver(ConsumerGroup group, ConsumerGroup.Reader reader) {
    List<StreamValue.Message> messages = group.stream().after(group.lastDelivered(), count);
    for (StreamValue.Message message : messages) {
      group.advance(message.id());
      if (!noAck) {
        group.assign(message.id(), reader, context.db().now(), 1);
        reader.setActiveAt(context.db().now());
      }
    }
    return messages;
  }

  private Reply redeliver(ConsumerGroup group, ConsumerGroup.Reader reader, int idAt) {
    if (args.is(idAt, "$") || args.is(idAt, "+")) {
      throw error(
          "The "
              + args.text(idAt)
              + " ID is meaningless in the context of XREADGROUP: you want to read the history of"
              + " this consumer by specifying a proper ID, or use the > ID to get new messages. The"
              + " "
              + args.text(idAt)
              + " ID would just return an empty result set.");
    }
    StreamId after = StreamIds.exact(args, idAt);
    return Replies.array(
        group.pending(reader, after.next(), after.equals(StreamId.MAX) ? 0 : count),
        pending -> {
          if (group.stream().contains(pending.id())) {
            group.assign(pending.id(), reader, context.db().now(), pending.deliveries() + 1);
          }
          return StreamCommands.entry(group.stream(), pending.id());
        });
  }

  private void addResult(int keyAt, List<StreamValue.Message> messages) {
    if (!messages.isEmpty()) {
      results.add(
          new Result(
              Reply.bulk(args.get(keyAt)), Replies.array(messages, StreamValue.Message::reply)));
    }
  }

  private Reply finish(Args retry) {
    if (results.isEmpty()) {
      if (timeout != Pops.NO_WAIT) {
        context.block(args.slice(firstKey, firstKey + streams), timeout, retry);
      }
      return Reply.NULL_ARRAY;
    }
    Reply.Array pairs =
        (Reply.Array) Replies.pairs(results, !context.resp3(), Result::key, Result::entries);
    return context.resp3() ? new Reply.MapOf(pairs.items()) : pairs;
  }
}
