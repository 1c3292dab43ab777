package dev.varve.server.redis.data;

import static dev.varve.server.redis.data.Family.INSPECTS;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Listing;
import dev.varve.server.command.Streamable;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.List;

/// Commands on the entries of a stream.
final class StreamCommands {
  private StreamCommands() {}

  static void register(Family table) {
    String trim = "MAXLEN|MINID [=|~] threshold [LIMIT count]";
    String streams = " STREAMS key [key ...] id [id ...]";
    Keys read = Keys.foundBy(StreamRead::findKeys);
    table.add(
        "xadd key [NOMKSTREAM] "
            + StreamDeletion.POLICIES
            + " ["
            + trim
            + "] *|id field value [field value ...]",
        -5,
        "write denyoom fast",
        WRITES,
        "Appends an entry.",
        StreamCommands::add);
    table.add(
        "xtrim key " + trim + " " + StreamDeletion.POLICIES,
        -4,
        "write removes",
        WRITES,
        "Removes the oldest entries.",
        StreamCommands::trim);
    table.add(
        "xlen key",
        2,
        "readonly fast",
        INSPECTS,
        "Counts the entries.",
        (c, a) -> Reply.of(open(c, a, 1).size()));
    table.add(
        "xdel key id [id ...]",
        -3,
        "write removes fast",
        WRITES,
        "Removes entries.",
        StreamCommands::remove);
    table.add(
        "xdelex key " + StreamDeletion.POLICIES + " IDS count id [id ...]",
        -5,
        "write removes fast",
        WRITES,
        "Removes entries, with regard to the groups that refer to them.",
        StreamDeletion::delete);
    table.add(
        "xackdel key group " + StreamDeletion.POLICIES + " IDS count id [id ...]",
        -6,
        "write removes fast",
        WRITES,
        "Acknowledges pending entries and removes them.",
        StreamDeletion::acknowledge);
    table.add(
        "xrange key start end [COUNT count]",
        -4,
        "readonly",
        READS,
        "Returns entries, oldest first.",
        new Streamable((c, a) -> range(c, a, false), (c, a) -> list(c, a, false)));
    table.add(
        "xrevrange key end start [COUNT count]",
        -4,
        "readonly",
        READS,
        "Returns entries, newest first.",
        new Streamable((c, a) -> range(c, a, true), (c, a) -> list(c, a, true)));
    table.add(
        "xsetid key id [ENTRIESADDED count] [MAXDELETEDID id]",
        -3,
        "write denyoom fast",
        WRITES,
        "Sets a stream's last id and counters.",
        StreamCommands::setId);
    table.add(
        "xread [COUNT count] [BLOCK millis]" + streams,
        -4,
        "readonly blocking",
        read,
        "Returns or waits for entries after the given ids.",
        (c, a) -> new StreamRead(c, a).read());
    table.add(
        "xreadgroup GROUP group consumer [COUNT count] [BLOCK millis] [NOACK]" + streams,
        -7,
        "write blocking",
        read,
        "Delivers new or pending entries to a consumer.",
        (c, a) -> new StreamRead(c, a).readGroup());
  }

  static StreamValue open(Context context, Args args, int keyAt) {
    return new StreamValue(context.db().entry(args.get(keyAt)));
  }

  static StreamValue openExisting(Context context, Args args, int keyAt) {
    StreamValue stream = open(context, args, keyAt);
    if (!stream.exists()) {
      throw error("no such key");
    }
    return stream;
  }

  /// Returns one entry, with a null array for its fields if it was deleted.
  static Reply entry(StreamValue stream, StreamId id) {
    List<StreamValue.Message> found = stream.range(id, id, 1, false);
    return found.isEmpty() ? Reply.array(id.reply(), Reply.NULL_ARRAY) : found.getFirst().reply();
  }

  private static Reply add(Context context, Args args) {
    StreamTrim trim = new StreamTrim();
    int idAt = trim.parse(args, 2);
    boolean create = !args.is(idAt, "nomkstream");
    while (args.is(idAt, "nomkstream")) {
      idAt = trim.parse(args, idAt + 1);
    }
    String text = idAt < args.size() ? args.text(idAt) : "*";
    StreamId wanted =
        text.equals("*")
            ? new StreamId(context.db().now(), 0)
            : StreamIds.parse(
                text.endsWith("-*") ? text.substring(0, text.length() - 1) + "0" : text, 0);
    trim.check(context, false);
    int fields = args.size() - idAt - 1;
    if (fields < 2 || fields % 2 != 0) {
      throw CommandException.arity("xadd");
    }
    if (!text.endsWith("*") && wanted.equals(StreamId.MIN)) {
      throw error("The ID specified in XADD must be greater than 0-0");
    }
    StreamValue stream = open(context, args, 1);
    if (!create && !stream.exists()) {
      return Reply.NULL;
    }
    stream.append(nextId(stream.lastId(), wanted, text), args.from(idAt + 1));
    long trimmed = trim.apply(stream, context.streamTrimUnit());
    stream.save();
    stream.announce("xadd");
    if (trimmed > 0) {
      stream.announce("xtrim");
    }
    return stream.lastId().reply();
  }

  private static StreamId nextId(StreamId last, StreamId wanted, String text) {
    if (last.equals(StreamId.MAX)) {
      throw error("The stream has exhausted the last possible ID, unable to add more items");
    }
    if (last.isBefore(wanted)) {
      return wanted;
    }
    if (text.equals("*") || (text.endsWith("*") && last.next().millis() == wanted.millis())) {
      return last.next();
    }
    throw error("The ID specified in XADD is equal or smaller than the target stream top item");
  }

  private static Reply trim(Context context, Args args) {
    StreamTrim trim = new StreamTrim();
    if (trim.parse(args, 2) < args.size()) {
      throw syntax();
    }
    trim.check(context, true);
    StreamValue stream = open(context, args, 1);
    return saveRemoval(stream, trim.apply(stream, context.streamTrimUnit()), "xtrim");
  }

  private static Reply remove(Context context, Args args) {
    StreamValue stream = open(context, args, 1);
    return stream.exists()
        ? saveRemoval(stream, Replies.count(StreamIds.from(args, 2), stream::remove), "xdel")
        : Reply.ZERO;
  }

  private static Reply saveRemoval(StreamValue stream, long removed, String event) {
    if (removed > 0) {
      stream.save();
      stream.announce(event);
    }
    return Reply.of(removed);
  }

  private static Reply range(Context context, Args args, boolean reverse) {
    StreamId start = StreamIds.bound(args, reverse ? 3 : 2, false);
    StreamId end = StreamIds.bound(args, reverse ? 2 : 3, true);
    long count = Long.MAX_VALUE;
    for (int i = 4; i < args.size(); i += 2) {
      if (!args.is(i, "count")) {
        throw syntax();
      }
      count = args.integer(i + 1);
    }
    StreamValue stream = open(context, args, 1);
    if (count <= 0) {
      return stream.exists() ? Reply.NULL_ARRAY : Reply.EMPTY;
    }
    return Replies.array(stream.range(start, end, count, reverse), StreamValue.Message::reply);
  }

  private static Listing list(Context context, Args args, boolean reverse) {
    StreamValue stream = open(context, args, 1);
    Span span =
        new Span(
            stream.countBefore(StreamIds.bound(args, reverse ? 3 : 2, false)),
            stream.countThrough(StreamIds.bound(args, reverse ? 2 : 3, true)));
    long count = args.size() > 4 ? args.integer(args.size() - 1) : -1;
    return Listings.of(
        stream::visit, span.limit(0, count, reverse), reverse, 1, StreamValue.Message::reply);
  }

  private static Reply setId(Context context, Args args) {
    StreamId id = StreamIds.exact(args, 2);
    long added = -1;
    StreamId maxDeleted = StreamId.MIN;
    for (int i = 3; i < args.size(); i += 2) {
      if (Pops.either(args, i, "maxdeletedid", "entriesadded")) {
        maxDeleted = StreamIds.exact(args, i + 1);
        rejectIf(id.isBefore(maxDeleted), "ID", "the provided max_deleted_entry_id");
      } else if (args.integer(i + 1) < 0) {
        throw error("entries_added must be positive");
      } else {
        added = args.integer(i + 1);
      }
    }
    StreamValue stream = openExisting(context, args, 1);
    rejectIf(id.isBefore(stream.maxDeletedId()), "ID", "current max_deleted_entry_id");
    rejectIf(!stream.after(id, 1).isEmpty(), "ID", "the target stream top item");
    rejectIf(added >= 0 && added < stream.size(), "entries_added", "the target stream length");
    stream.setCounters(
        id,
        added < 0 ? stream.added() : added,
        maxDeleted.equals(StreamId.MIN) ? stream.maxDeletedId() : maxDeleted);
    stream.save();
    stream.announce("xsetid");
    return Reply.OK;
  }

  private static void rejectIf(boolean smaller, String subject, String bound) {
    if (smaller) {
      throw error("The " + subject + " specified in XSETID is smaller than " + bound);
    }
  }
}
