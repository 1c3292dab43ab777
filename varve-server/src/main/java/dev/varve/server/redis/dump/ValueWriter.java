package dev.varve.server.redis.dump;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.ConsumerGroup.Pending;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.JsonValue;
import dev.varve.server.datatype.ListValue;
import dev.varve.server.datatype.Members;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.datatype.StreamValue.Message;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes one value in steps of bounded size. The value must not change meanwhile.
final class ValueWriter {
  private static final int PENDING_PER_STEP = 1000;

  /// The size at which a node of a stream ends; see [StreamReader].
  private static final int NODE_ENTRIES = 100;

  private final Entry entry;
  private final DumpWriter out;
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private long stepEnd;

  ValueWriter(Entry entry, DumpWriter out) {
    this.entry = entry;
    this.out = out;
    steps.add(this::begin);
  }

  /// Returns the oldest format version that has the value's type.
  static int version(Entry entry) {
    return entry.type() == Type.STREAM
        ? Codes.STREAM_VERSION
        : hasExpiringFields(entry) ? Codes.EXPIRING_HASH_VERSION : Codes.BASIC_VERSION;
  }

  private static boolean hasExpiringFields(Entry entry) {
    return entry.type() == Type.HASH && Members.hash(entry).hasExpiringFields();
  }

  int code() {
    return switch (entry.type()) {
      case STRING, NONE -> Codes.STRING;
      case LIST -> Codes.LIST;
      case SET -> Codes.SET;
      case ZSET -> Codes.ZSET;
      case JSON -> Codes.MODULE;
      case STREAM -> Codes.STREAM;
      case HASH -> hasExpiringFields(entry) ? Codes.VALKEY_EXPIRING_HASH : Codes.HASH;
    };
  }

  boolean isDone() {
    return steps.isEmpty();
  }

  void step() {
    stepEnd = (long) out.size() + Pieces.BYTES;
    steps.removeFirst().run();
  }

  private boolean hasSpace() {
    return out.size() < stepEnd;
  }

  /// Makes these the next steps.
  private void next(List<Runnable> more) {
    more.reversed().forEach(steps::addFirst);
  }

  /// Writes `count` elements. `writer` writes some from an index on, and reports each one.
  private void elements(long count, BiConsumer<Long, BooleanSupplier> writer) {
    long[] done = {0};
    out.number(count);
    repeat(
        () -> done[0] < count,
        () ->
            writer.accept(
                done[0],
                () -> {
                  done[0]++;
                  return hasSpace();
                }));
  }

  private void repeat(BooleanSupplier condition, Runnable step) {
    if (condition.getAsBoolean()) {
      next(List.of(step, () -> repeat(condition, step)));
    }
  }

  private void begin() {
    switch (entry.type()) {
      case STRING, NONE -> string(new StringValue(entry));
      case LIST -> list(new ListValue(entry));
      case SET -> members(Members.set(entry), false, false);
      case HASH -> members(Members.hash(entry), true, hasExpiringFields(entry));
      case ZSET -> sortedSet(new SortedSetValue(entry));
      case JSON -> json(new JsonValue(entry));
      case STREAM -> stream(new StreamValue(entry));
    }
  }

  private void json(JsonValue value) {
    JsonModule.begin(out);
    next(List.of(() -> bytes(value.length(), value.reader()), () -> out.number(JsonModule.END)));
  }

  private void string(StringValue value) {
    bytes(value.length(), value::read);
  }

  private void bytes(int length, BiFunction<Integer, Integer, byte[]> reader) {
    int[] at = {0};
    out.number(length);
    repeat(
        () -> at[0] < length,
        () -> {
          out.raw(reader.apply(at[0], Math.min(Pieces.BYTES, length - at[0])));
          at[0] += Pieces.BYTES;
        });
  }

  private void list(ListValue list) {
    elements(
        list.size(),
        (from, written) ->
            list.visit(
                from,
                list.size(),
                false,
                element -> {
                  out.string(element);
                  return written.getAsBoolean();
                }));
  }

  private void members(Members members, boolean values, boolean times) {
    byte[][] last = new byte[1][];
    elements(
        members.size(),
        (_, written) ->
            members.visitAfter(
                last[0],
                (name, value) -> {
                  last[0] = name;
                  out.string(name);
                  if (values) {
                    out.string(value);
                  }
                  if (times) {
                    long time = members.expiresAt(name);
                    out.little(time == 0 ? Codes.NO_EXPIRY : time, 8);
                  }
                  return written.getAsBoolean();
                }));
  }

  /// Redis loads members fastest from the highest score down.
  private void sortedSet(SortedSetValue set) {
    elements(
        set.size(),
        (from, written) ->
            set.visit(
                0,
                set.size() - from,
                true,
                each -> {
                  out.string(each.member()).little(Double.doubleToLongBits(each.score()), 8);
                  return written.getAsBoolean();
                }));
  }

  /// The number of nodes comes first, so the entries are visited twice.
  private void stream(StreamValue stream) {
    long[] at = {0};
    long[] nodes = {0};
    next(
        List.of(
            () ->
                repeat(
                    () -> at[0] < stream.size(),
                    () -> {
                      at[0] += node(stream, at[0]).size();
                      nodes[0]++;
                    }),
            () -> {
              at[0] = 0;
              out.number(nodes[0]);
              repeat(() -> at[0] < stream.size(), () -> at[0] += writeNode(node(stream, at[0])));
            },
            () -> {
              out.number(stream.size()).id(stream.lastId()).id(stream.firstId());
              out.id(stream.maxDeletedId()).number(stream.added()).number(stream.groupCount());
              next(stream.groups().stream().<Runnable>map(group -> () -> group(group)).toList());
            }));
  }

  private static List<Message> node(StreamValue stream, long from) {
    List<Message> messages = new ArrayList<>();
    long[] bytes = {0};
    stream.visit(
        from,
        Math.min(stream.size(), from + NODE_ENTRIES),
        false,
        message -> {
          messages.add(message);
          message.fields().forEach(field -> bytes[0] += field.length + 16);
          return bytes[0] < Pieces.BYTES;
        });
    return messages;
  }

  private int writeNode(List<Message> messages) {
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
    return messages.size();
  }

  private static void addNumbers(List<byte[]> items, long... numbers) {
    Arrays.stream(numbers).forEach(number -> items.add(Numbers.bytes(number)));
  }

  private void group(ConsumerGroup group) {
    out.string(group.name()).id(group.lastDelivered()).number(group.entriesRead());
    steps.addFirst(() -> {
      out.number(group.consumerCount());
      next(
          group.consumers().stream()
              .<Runnable>map(reader -> () -> consumer(group, reader))
              .toList());
    });
    pending(
        group,
        null,
        each -> out.raw(each.id().bytes()).little(each.deliveredAt(), 8).number(each.deliveries()));
  }

  private void consumer(ConsumerGroup group, ConsumerGroup.Reader reader) {
    out.string(reader.name()).little(reader.seenAt(), 8).little(reader.activeAt(), 8);
    pending(group, reader, each -> out.raw(each.id().bytes()));
  }

  private void pending(
      ConsumerGroup group, ConsumerGroup.@Nullable Reader owner, Consumer<Pending> writer) {
    StreamId[] start = {StreamId.MIN};
    elements(
        owner == null ? group.pendingCount() : owner.pendingCount(),
        (_, written) -> {
          for (Pending each : group.pending(owner, start[0], PENDING_PER_STEP)) {
            writer.accept(each);
            start[0] = each.id().next();
            var _ = written.getAsBoolean();
          }
        });
  }
}
