package dev.varve.server.redis.dump;

import static dev.varve.server.redis.dump.DumpReader.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.ConsumerGroup.Pending;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.datatype.StreamValue.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/// Reads a stream: nodes of entries, the counters, then the groups.
///
/// A node is a base id and a listpack. The listpack starts with the live and deleted counts, shared
/// field names and a zero. Each entry is flags, its id relative to the base, its fields and the
/// number of items it took.
final class StreamReader {
  private static final int DELETED = 1;
  private static final int SHARED_NAMES = 2;

  /// A pending entry is in several trees.
  private static final int PENDING_BYTES = 512;

  private final DumpReader in;
  private final Pieces pieces;
  private final int code;

  /// A group lists its pending entries before their owners. This consumer holds them meanwhile.
  private final byte[] custodian = UUID.randomUUID().toString().getBytes(ISO_8859_1);

  StreamReader(DumpReader in, Pieces pieces, int code) {
    this.in = in;
    this.pieces = pieces;
    this.code = code;
  }

  void read() {
    Gatherer<Message> messages = new Gatherer<>(pieces, StreamReader::append);
    in.repeat(() -> readNode(messages));
    messages.flush();
    long size = in.number();
    StreamId last = in.id();
    if (code != Codes.STREAM_5_0) {
      in.id(); // The first id follows from the entries.
    }
    StreamId maxDeleted = code == Codes.STREAM_5_0 ? StreamId.MIN : in.id();
    long added = code == Codes.STREAM_5_0 ? size : in.number();
    pieces.add(
        Pieces.ELEMENT_BYTES,
        entry -> {
          StreamValue stream = new StreamValue(entry);
          check(size == stream.size() && !last.isBefore(stream.lastId()));
          stream.setCounters(last, added, maxDeleted);
          stream.save();
        });
    in.repeat(this::readGroup);
    if (code >= Codes.STREAM_8_6) {
      skipProducers();
    }
  }

  /// Skips what Redis remembers for `XADD IDMP`: two settings, the recent messages of each
  /// producer, and two counters.
  private void skipProducers() {
    in.id();
    in.repeat(() -> {
      in.string();
      in.repeat(() -> {
        in.string();
        in.id();
      });
    });
    in.id();
  }

  private static void append(Entry entry, List<Message> messages) {
    StreamValue stream = new StreamValue(entry);
    for (Message message : messages) {
      check(stream.lastId().isBefore(message.id()) && !message.fields().isEmpty());
      stream.append(message.id(), message.fields());
    }
    stream.save();
  }

  private void readNode(Gatherer<Message> messages) {
    StreamId base = in.nested().rawId();
    Deque<byte[]> items = new ArrayDeque<>();
    in.listpack(items::add);
    take(items, 2);
    List<byte[]> names = take(items, number(items));
    for (take(items, 1); !items.isEmpty(); take(items, 1)) {
      long flags = number(items);
      StreamId id = new StreamId(base.millis() + number(items), base.sequence() + number(items));
      List<byte[]> fields = new ArrayList<>();
      if ((flags & SHARED_NAMES) == 0) {
        fields.addAll(take(items, 2 * number(items)));
      } else {
        names.forEach(name -> Collections.addAll(fields, name, take(items, 1).getFirst()));
      }
      if ((flags & DELETED) == 0) {
        long bytes = fields.stream().mapToLong(field -> field.length + 16L).sum();
        in.charge.accept(bytes);
        messages.add(new Message(id, fields), bytes);
      }
    }
  }

  private static long number(Deque<byte[]> items) {
    return Numbers.parseLong(take(items, 1).getFirst(), DumpReader.MALFORMED);
  }

  private static List<byte[]> take(Deque<byte[]> items, long count) {
    check(count >= 0 && count <= items.size());
    List<byte[]> taken = new ArrayList<>();
    while (taken.size() < count) {
      taken.add(items.remove());
    }
    return taken;
  }

  private static void change(Entry entry, byte[] name, Consumer<ConsumerGroup> change) {
    StreamValue stream = new StreamValue(entry);
    ConsumerGroup group = requireNonNull(stream.group(name));
    change.accept(group);
    group.save();
    stream.save();
  }

  private void readGroup() {
    byte[] name = in.string();
    StreamId delivered = in.id();
    long read = code == Codes.STREAM_5_0 ? StreamValue.UNKNOWN : in.number();
    pieces.add(
        Pieces.ELEMENT_BYTES + 2L * name.length,
        entry -> {
          StreamValue stream = new StreamValue(entry);
          check(stream.group(name) == null);
          ConsumerGroup group = stream.newGroup(name);
          group.seek(delivered, code == Codes.STREAM_5_0 ? stream.addedThrough(delivered) : read);
          group.save();
          stream.save();
        });
    Gatherer<Pending> pending =
        new Gatherer<>(pieces, (entry, all) -> change(entry, name, group -> deposit(group, all)));
    in.repeat(() ->
        pending.add(new Pending(in.rawId(), in.little(8), in.number(), custodian), PENDING_BYTES));
    pending.flush();
    in.repeat(() -> readConsumer(name));
    if (code == Codes.STREAM_8_8) {
      readOwned(name, new byte[0], 0); // Released by `XNACK`.
    }
    pieces.add(Pieces.ELEMENT_BYTES, entry -> change(entry, name, this::dismissCustodian));
  }

  private void deposit(ConsumerGroup group, List<Pending> all) {
    ConsumerGroup.Reader holder = group.restoreConsumer(custodian, 0);
    all.forEach(each -> group.assign(each.id(), holder, each.deliveredAt(), each.deliveries()));
  }

  private void dismissCustodian(ConsumerGroup group) {
    ConsumerGroup.Reader holder = group.consumer(custodian);
    if (holder != null) {
      check(holder.pendingCount() == 0);
      group.removeConsumer(holder);
    }
  }

  private void readConsumer(byte[] groupName) {
    byte[] name = in.string();
    long seenAt = in.little(8);
    long activeAt = code >= Codes.STREAM ? in.little(8) : seenAt;
    pieces.add(
        Pieces.ELEMENT_BYTES + 2L * name.length,
        entry ->
            change(
                entry,
                groupName,
                group -> group.restoreConsumer(name, seenAt).setActiveAt(activeAt)));
    readOwned(groupName, name, seenAt);
  }

  private void readOwned(byte[] groupName, byte[] name, long seenAt) {
    Gatherer<StreamId> owned =
        new Gatherer<>(
            pieces,
            (entry, ids) ->
                change(
                    entry,
                    groupName,
                    group -> claim(group, group.restoreConsumer(name, seenAt), ids)));
    in.repeat(() -> owned.add(in.rawId(), PENDING_BYTES + (long) name.length));
    owned.flush();
  }

  private void claim(ConsumerGroup group, ConsumerGroup.Reader owner, List<StreamId> ids) {
    for (StreamId id : ids) {
      Pending each = group.pending(id);
      check(each != null && Arrays.equals(each.consumer(), custodian));
      group.assign(id, owner, requireNonNull(each).deliveredAt(), each.deliveries());
    }
  }
}
