package dev.varve.server.command.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.ConsumerGroup.Pending;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.datatype.StreamValue.Message;
import dev.varve.server.reply.CommandException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// The payload of a stream: nodes of entries, the counters, then the groups.
///
/// A node is a base id and a listpack. The listpack starts with the live and deleted counts, shared
/// field names and a zero. Each entry is flags, its id relative to the base, its fields and the
/// number of items it took.
final class StreamDump {
  private static final int NODE_ENTRIES = 100;
  private static final int DELETED = 1;
  private static final int SHARED_NAMES = 2;

  private StreamDump() {}

  static void write(StreamValue stream, DumpWriter out) {
    List<Message> messages = stream.after(StreamId.MIN, Long.MAX_VALUE);
    out.number(Math.ceilDiv(messages.size(), NODE_ENTRIES));
    for (int i = 0; i < messages.size(); i += NODE_ENTRIES) {
      writeNode(messages.subList(i, Math.min(messages.size(), i + NODE_ENTRIES)), out);
    }
    out.number(stream.size()).id(stream.lastId()).id(stream.firstId()).id(stream.maxDeletedId());
    out.number(stream.added()).number(stream.groupCount());
    stream.groups().forEach(group -> writeGroup(group, out));
  }

  private static void writeNode(List<Message> messages, DumpWriter out) {
    StreamId base = messages.getFirst().id();
    List<byte[]> items = new ArrayList<>();
    addNumbers(items, messages.size(), 0, 0, 0);
    for (Message message : messages) {
      addNumbers(
          items,
          0,
          message.id().millis() - base.millis(),
          message.id().sequence() - base.sequence(),
          message.fields().size() / 2);
      items.addAll(message.fields());
      addNumbers(items, message.fields().size() + 4L);
    }
    out.string(base.bytes()).listpack(items);
  }

  private static void addNumbers(List<byte[]> items, long... numbers) {
    Arrays.stream(numbers).forEach(number -> items.add(Numbers.bytes(number)));
  }

  private static void writeGroup(ConsumerGroup group, DumpWriter out) {
    out.string(group.name())
        .id(group.lastDelivered())
        .number(group.entriesRead())
        .number(group.pendingCount());
    for (Pending each : group.pending(null, StreamId.MIN, Long.MAX_VALUE)) {
      out.raw(each.id().bytes()).little(each.deliveredAt(), 8).number(each.deliveries());
    }
    out.number(group.consumerCount());
    for (ConsumerGroup.Reader reader : group.consumers()) {
      out.string(reader.name())
          .little(reader.seenAt(), 8)
          .little(reader.activeAt(), 8)
          .number(reader.pendingCount());
      group
          .pending(reader, StreamId.MIN, Long.MAX_VALUE)
          .forEach(each -> out.raw(each.id().bytes()));
    }
  }

  static void read(DumpReader in, StreamValue stream, boolean withActiveTime) {
    in.repeat(() -> readNode(in, stream));
    DumpReader.check(in.number() == stream.size());
    StreamId last = in.id();
    DumpReader.check(!last.isBefore(stream.lastId()));
    in.id(); // The first id follows from the entries.
    StreamId maxDeleted = in.id();
    stream.setCounters(last, in.number(), maxDeleted);
    in.repeat(() -> readGroup(in, stream, withActiveTime));
    stream.save();
  }

  private static void readNode(DumpReader in, StreamValue stream) {
    StreamId base = in.nested().rawId();
    Iterator<byte[]> items = in.listpack().iterator();
    take(items, 2);
    List<byte[]> names = take(items, number(items));
    for (items.next(); items.hasNext(); items.next()) {
      long flags = number(items);
      StreamId id = new StreamId(base.millis() + number(items), base.sequence() + number(items));
      List<byte[]> fields = new ArrayList<>();
      if ((flags & SHARED_NAMES) == 0) {
        fields.addAll(take(items, 2 * number(items)));
      } else {
        names.forEach(name -> Collections.addAll(fields, name, items.next()));
      }
      if ((flags & DELETED) == 0) {
        DumpReader.check(stream.lastId().isBefore(id) && !fields.isEmpty());
        in.allowance().charge(fields.stream().mapToLong(field -> field.length).sum());
        stream.append(id, fields);
      }
    }
  }

  private static long number(Iterator<byte[]> items) {
    return Numbers.parseLong(items.next(), DumpReader.MALFORMED);
  }

  private static List<byte[]> take(Iterator<byte[]> items, long count) {
    List<byte[]> taken = new ArrayList<>();
    while (taken.size() < count) {
      taken.add(items.next());
    }
    return taken;
  }

  private static void readGroup(DumpReader in, StreamValue stream, boolean withActiveTime) {
    ConsumerGroup group = stream.newGroup(in.string());
    DumpReader.check(stream.group(group.name()) == null);
    group.seek(in.id(), in.number());
    Map<StreamId, Pending> unowned = new HashMap<>();
    in.repeat(
        () -> {
          StreamId id = in.rawId();
          unowned.put(id, new Pending(id, in.little(8), in.number(), new byte[0]));
        });
    in.repeat(
        () -> {
          ConsumerGroup.Reader reader = group.touchConsumer(in.string(), in.little(8));
          reader.setActiveAt(withActiveTime ? in.little(8) : reader.seenAt());
          in.repeat(
              () -> {
                Pending each = unowned.remove(in.rawId());
                if (each == null) {
                  throw CommandException.error(DumpReader.MALFORMED);
                }
                group.assign(each.id(), reader, each.deliveredAt(), each.deliveries());
              });
        });
    DumpReader.check(unowned.isEmpty());
    group.save();
  }
}
