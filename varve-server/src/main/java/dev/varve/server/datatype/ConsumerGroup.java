package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A stream's consumer group: its read position, its consumers, and the entries that were delivered
/// but not acknowledged. Changes must be followed by [#save].
public final class ConsumerGroup {
  static final Packed NEW = Packed.of(0, new byte[24], Packed.EMPTY.bytes(), Packed.EMPTY.bytes());

  private final StreamValue stream;
  private final Entry entry;
  private final byte[] name;
  private final IdTree pending;
  private final MemberMap consumers;

  /// The consumers that this command has read, which [#save] writes back.
  private final Map<byte[], Reader> loaded = new TreeMap<>(Arrays::compareUnsigned);

  private StreamId lastDelivered;
  private long entriesRead;

  /// An entry that awaits acknowledgment.
  public record Pending(StreamId id, long deliveredAt, long deliveries, byte[] consumer) {
    /// Returns the milliseconds since the last delivery.
    public long idle(long now) {
      return Math.max(0, now - deliveredAt);
    }
  }

  /// A consumer of the group. Times are milliseconds since the epoch.
  public static final class Reader {
    private final byte[] name;
    private final IdTree ids;
    private long seenAt;
    private long activeAt;

    private Reader(Parts parts, byte[] name, byte[] encoded) {
      this.name = name;
      seenAt = Bytes.longAt(encoded, 0);
      activeAt = Bytes.longAt(encoded, 8);
      ids = new IdTree(parts, Bytes.tail(encoded, 16));
    }

    public byte[] name() {
      return name;
    }

    public long pendingCount() {
      return ids.size();
    }

    /// Returns when the consumer last tried to read or claim.
    public long seenAt() {
      return seenAt;
    }

    /// Returns when the consumer last received an entry, or -1 if it never did.
    public long activeAt() {
      return activeAt;
    }

    public void setActiveAt(long time) {
      activeAt = time;
    }
  }

  ConsumerGroup(StreamValue stream, Entry entry, byte[] name, Packed encoded) {
    this.stream = stream;
    this.entry = entry;
    this.name = name;
    lastDelivered = StreamId.at(encoded.get(0), 0);
    entriesRead = encoded.longAt(0, StreamId.BYTES);
    pending = new IdTree(entry.parts(), encoded.get(1));
    consumers = new MemberMap(entry.parts(), new Packed(encoded.get(2)));
  }

  public byte[] name() {
    return name;
  }

  public StreamValue stream() {
    return stream;
  }

  public StreamId lastDelivered() {
    return lastDelivered;
  }

  /// Returns the number of entries up to the read position, or [StreamValue#UNKNOWN].
  public long entriesRead() {
    return entriesRead;
  }

  /// Returns the number of entries after the read position, unless deletions hide it.
  public OptionalLong lag() {
    if (stream.size() == 0) {
      return OptionalLong.of(0);
    }
    long read = isCountExact() ? entriesRead : stream.addedThrough(lastDelivered);
    return read == StreamValue.UNKNOWN
        ? OptionalLong.empty()
        : OptionalLong.of(stream.added() - read);
  }

  private boolean isCountExact() {
    return entriesRead != StreamValue.UNKNOWN
        && !lastDelivered.isBefore(stream.firstId())
        && !stream.hasGapsFrom(lastDelivered);
  }

  public void seek(StreamId id, long read) {
    lastDelivered = id;
    entriesRead = read;
  }

  /// Moves the read position to `id`, which is the next entry of the stream.
  public void advance(StreamId id) {
    seek(id, isCountExact() ? entriesRead + 1 : stream.addedThrough(id));
  }

  public long consumerCount() {
    return consumers.size();
  }

  public @Nullable Reader consumer(byte[] consumer) {
    return loaded.computeIfAbsent(
        consumer,
        key -> {
          byte[] encoded = consumers.get(key);
          return encoded == null ? null : new Reader(entry.parts(), key, encoded);
        });
  }

  /// Returns a consumer, creating it if necessary, and records that it was seen.
  public Reader touchConsumer(byte[] consumer, long now) {
    if (consumer(consumer) == null) {
      stream.announce("xgroup-createconsumer");
    }
    return restoreConsumer(consumer, now);
  }

  /// Like [#touchConsumer], without a keyspace event.
  public Reader restoreConsumer(byte[] consumer, long now) {
    Reader reader = consumer(consumer);
    if (reader == null) {
      reader = new Reader(entry.parts(), consumer, Bytes.prefixed(Packed.EMPTY.bytes(), now, -1));
      loaded.put(consumer, reader);
    }
    reader.seenAt = now;
    return reader;
  }

  /// Returns the saved consumers, sorted by name.
  public List<Reader> consumers() {
    return consumers.sortedNames(entry.allowance()).stream()
        .map(each -> requireNonNull(consumer(each)))
        .toList();
  }

  /// Removes a consumer and its pending entries.
  public void removeConsumer(Reader reader) {
    reader.ids.pages().visit(0, reader.ids.size(), false, id -> pending.remove(StreamId.at(id, 0)));
    reader.ids.clear();
    consumers.remove(reader.name);
    loaded.remove(reader.name);
  }

  public long pendingCount() {
    return pending.size();
  }

  public StreamId pendingIdAt(long index) {
    return pending.idAt(index);
  }

  public @Nullable Pending pending(StreamId id) {
    byte[] item = pending.get(id);
    return item == null ? null : decode(item);
  }

  /// Returns up to `count` pending entries from `start` on, of `owner` or, for null, of everyone.
  public List<Pending> pending(@Nullable Reader owner, StreamId start, long count) {
    return pending(owner, start, StreamId.MAX, count, each -> true);
  }

  /// Also restricts the entries to those up to `end` that pass `filter`.
  public List<Pending> pending(
      @Nullable Reader owner, StreamId start, StreamId end, long count, Predicate<Pending> filter) {
    IdTree ids = owner == null ? pending : owner.ids;
    List<Pending> found = new ArrayList<>();
    ids.pages()
        .visit(
            ids.countBefore(start),
            count > 0 ? ids.countThrough(end) : 0,
            false,
            item -> {
              Pending each =
                  owner == null ? decode(item) : requireNonNull(pending(StreamId.at(item, 0)));
              if (filter.test(each)) {
                entry
                    .allowance()
                    .charge(each.consumer.length + 128L); // With the id, times and their replies.
                found.add(each);
              }
              return found.size() < count;
            });
    return found;
  }

  private static Pending decode(byte[] item) {
    return new Pending(
        StreamId.at(item, 0), Bytes.longAt(item, 16), Bytes.longAt(item, 24), Bytes.tail(item, 32));
  }

  /// Makes an entry pending for `owner`, taking it from its previous owner if it has one.
  public void assign(StreamId id, Reader owner, long deliveredAt, long deliveries) {
    entry.allowance().charge(owner.name.length);
    acknowledge(id);
    pending
        .pages()
        .add(Bytes.prefixed(owner.name, id.millis(), id.sequence(), deliveredAt, deliveries));
    owner.ids.pages().add(id.bytes());
  }

  /// Removes a pending entry and returns whether it existed.
  public boolean acknowledge(StreamId id) {
    Pending old = pending(id);
    return old != null
        && pending.remove(id)
        && requireNonNull(consumer(old.consumer)).ids.remove(id);
  }

  public void save() {
    loaded.forEach(
        (key, reader) ->
            consumers.put(
                key, Bytes.prefixed(reader.ids.encode(), reader.seenAt, reader.activeAt)));
    byte[] position = Bytes.ofLongs(lastDelivered.millis(), lastDelivered.sequence(), entriesRead);
    stream.saveGroups(name, Packed.of(0, position, pending.encode(), consumers.encode().bytes()));
  }
}
