package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A stream and its consumer groups. Unlike other collections, it may be empty. Ranges of ids
/// include both ends. Changes must be followed by [#save] or [#saveGroups].
public final class StreamValue {
  /// The number of entries that a group has read, if deletions hide it.
  public static final long UNKNOWN = -1;

  private static final Packed NEW =
      Packed.of(0, new byte[40], Packed.EMPTY.bytes(), Packed.EMPTY.bytes());

  private final Entry entry;
  private final IdTree messages;
  private final MemberMap groups;
  private StreamId lastId;
  private StreamId maxDeletedId;
  private long added;

  /// An entry of a stream, with field names and values alternating.
  public record Message(StreamId id, List<byte[]> fields) {
    public Reply reply() {
      return Reply.array(id.reply(), Reply.bulks(fields));
    }
  }

  public StreamValue(Entry entry) {
    this.entry = entry;
    Packed body = entry.exists() ? entry.packed(Type.STREAM) : NEW;
    byte[] counters = body.get(0);
    lastId = StreamId.at(counters, 0);
    maxDeletedId = StreamId.at(counters, 16);
    added = Bytes.longAt(counters, 32);
    messages = new IdTree(entry.parts(), body.get(1));
    groups = new MemberMap(entry.parts(), new Packed(body.get(2)));
  }

  public boolean exists() {
    return entry.exists();
  }

  public long size() {
    return messages.size();
  }

  /// Returns the id of the oldest entry, or [StreamId#MIN] if there is none.
  public StreamId firstId() {
    return size() == 0 ? StreamId.MIN : messages.idAt(0);
  }

  /// Returns the highest id assigned, whose entry may have been deleted.
  public StreamId lastId() {
    return lastId;
  }

  public StreamId maxDeletedId() {
    return maxDeletedId;
  }

  /// Returns the number of entries ever added.
  public long added() {
    return added;
  }

  public void setCounters(StreamId last, long totalAdded, StreamId maxDeleted) {
    lastId = last;
    added = totalAdded;
    maxDeletedId = maxDeleted;
  }

  /// Adds an entry whose id is greater than [#lastId].
  public void append(StreamId id, List<byte[]> fields) {
    byte[] packed = Packed.of(0, fields.toArray(byte[][]::new)).bytes();
    messages.pages().add(Bytes.prefixed(packed, id.millis(), id.sequence()));
    lastId = id;
    added++;
  }

  public boolean contains(StreamId id) {
    return messages.get(id) != null;
  }

  public long countBefore(StreamId id) {
    return messages.countBefore(id);
  }

  public long countThrough(StreamId id) {
    return messages.countThrough(id);
  }

  /// Visits a range of indexes, which excludes its end, until the visitor returns false.
  public void visit(long from, long to, boolean reverse, Predicate<Message> visitor) {
    messages.pages().visit(from, to, reverse, item -> visitor.test(decode(item)));
  }

  /// Returns up to `count` entries.
  public List<Message> range(StreamId start, StreamId end, long count, boolean reverse) {
    long from = messages.countBefore(start);
    long to = messages.countThrough(end);
    long taken = Math.min(count, to - from);
    return messages
        .pages()
        .range(
            reverse ? to - taken : from,
            reverse ? to : from + taken,
            reverse,
            entry.allowance(),
            this::decode);
  }

  /// Returns up to `count` entries with ids greater than `id`.
  public List<Message> after(StreamId id, long count) {
    return id.isBefore(lastId) ? range(id.next(), StreamId.MAX, count, false) : List.of();
  }

  private Message decode(byte[] item) {
    List<byte[]> fields = Arrays.asList(new Packed(Bytes.tail(item, StreamId.BYTES)).items());
    fields.forEach(field -> entry.allowance().charge(0));
    return new Message(StreamId.at(item, 0), fields);
  }

  /// Removes an entry and returns whether it existed.
  public boolean remove(StreamId id) {
    boolean removed = messages.remove(id);
    if (removed && maxDeletedId.isBefore(id)) {
      maxDeletedId = id;
    }
    return removed;
  }

  public void removeOldest(long count) {
    removeRange(0, count);
  }

  /// Trims a range of indexes, which excludes its end. That does not count as a deletion.
  public void removeRange(long from, long to) {
    messages.pages().remove(from, to);
  }

  public StreamId idAt(long index) {
    return messages.idAt(index);
  }

  /// Returns whether an entry at or after `id` may have been deleted from inside the stream.
  boolean hasGapsFrom(StreamId id) {
    return size() > 0
        && !maxDeletedId.equals(StreamId.MIN)
        && !maxDeletedId.isBefore(id)
        && !maxDeletedId.isBefore(firstId());
  }

  /// Returns the number of entries ever added up to and including `id`, or [#UNKNOWN].
  public long addedThrough(StreamId id) {
    if (added == 0 || id.equals(lastId) || (size() == 0 && id.isBefore(lastId))) {
      return added;
    }
    if (firstId().isBefore(id) || hasGapsFrom(StreamId.MIN)) {
      return UNKNOWN;
    }
    return added - size() + (id.equals(firstId()) ? 1 : 0);
  }

  public long groupCount() {
    return groups.size();
  }

  public @Nullable ConsumerGroup group(byte[] name) {
    byte[] encoded = groups.get(name);
    return encoded == null ? null : new ConsumerGroup(this, entry, name, new Packed(encoded));
  }

  /// Returns a group that becomes part of the stream when it is saved.
  public ConsumerGroup newGroup(byte[] name) {
    return new ConsumerGroup(this, entry, name, ConsumerGroup.NEW);
  }

  /// Returns all groups, sorted by name.
  public List<ConsumerGroup> groups() {
    return groups.sortedNames(entry.allowance()).stream()
        .map(name -> requireNonNull(group(name)))
        .toList();
  }

  public void removeGroup(ConsumerGroup group) {
    group.consumers().forEach(group::removeConsumer);
    groups.remove(group.name());
  }

  public void save() {
    entry.save(Type.STREAM, encode());
  }

  /// Saves a change to a group. As in Redis, that does not count as a change of the key.
  void saveGroups(byte[] name, Packed group) {
    groups.put(name, group.bytes());
    entry.saveQuietly(Type.STREAM, encode());
  }

  private byte[] encode() {
    byte[] counters =
        Bytes.ofLongs(
            lastId.millis(),
            lastId.sequence(),
            maxDeletedId.millis(),
            maxDeletedId.sequence(),
            added);
    return Packed.of(0, counters, messages.encode(), groups.encode().bytes()).bytes();
  }

  /// See [Entry#announce].
  public void announce(String event) {
    entry.announce(EventClass.STREAM, event);
  }
}
