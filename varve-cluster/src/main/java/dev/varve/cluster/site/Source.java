package dev.varve.cluster.site;

import dev.varve.cluster.site.Marker.Position;
import dev.varve.cluster.storage.EntryCodec;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.UsageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Serves a shard's changes to the other site. It keeps no state, so any leader can continue.
///
/// A full copy reads the live data page by page, between runs of log entries. Each page is at least
/// as new as the entries before it, and puts and deletes can be repeated, so the result is exact
/// once the log has caught up with the newest page.
///
/// @threads safe
final class Source {
  /// Roughly the heap bytes of a change besides its key and value.
  private static final int CHANGE_OVERHEAD = 64;

  private static final int DIGEST_ENTRIES = 8;
  private static final int DIGEST_BYTES = 16 << 10;

  /// Asks for the changes after `from`, with log entries up to `upTo`.
  record Read(long source, Position from, long upTo, int bytesMax) {}

  /// Compressed changes.
  ///
  /// @param reset whether they begin a full copy, which replaces all data
  record Chunk(Position next, boolean reset, byte[] changes) {
    record Head(Position next, boolean reset) {}

    byte[] encode() {
      return Wire.join(Wire.encode(new Head(next, reset)), changes);
    }

    static Chunk decode(byte[] bytes) {
      Head head = Wire.decode(Wire.first(bytes), Head.class);
      return new Chunk(head.next, head.reset, Wire.rest(bytes));
    }
  }

  static final Calls.Op<Read, Chunk> READ =
      new Calls.Op<>("read", Duration.ofSeconds(30), Read.class, Chunk::encode, Chunk::decode);

  private final Shard replica;
  private final Shard.Data data;
  private final Read read;
  private final List<Change> changes = new ArrayList<>();
  private long bytes;

  private Source(Shard replica, Read read) {
    this.replica = replica;
    this.data = replica.data();
    this.read = read;
  }

  static Chunk read(Shard replica, Read read) {
    return new Source(replica, read).chunk();
  }

  private Chunk chunk() {
    Position from = read.from;
    boolean continues = from.source() == read.source;
    if (data.applied() < Math.max(read.upTo, continues ? from.index() : 0)) {
      throw new IllegalStateException("the leader of shard " + replica.id() + " changed");
    }
    Long own = continues && from.digest() != null ? digest(from.index()) : null;
    if (own != null && !own.equals(from.digest())) {
      throw new UsageException(
          "the primary's shard "
              + replica.id()
              + " has another history than the standby has received: its directories were copied or"
              + " rolled back. Fail over to the standby, or create it again from empty"
              + " directories");
    }
    Position next = continues ? addEntries(from) : null;
    if (next == null) {
      Position start = beginCopy();
      return new Chunk(start, true, Wire.compress(changes));
    }
    if (next.copying() && next.index() >= read.upTo && !travelsAlone(changes)) {
      next = addPages(next);
    }
    return new Chunk(next.withDigest(digest(next.index())), false, Wire.compress(changes));
  }

  /// Returns a checksum of the last few entries up to an index, or null if the log lacks one. Terms
  /// would not do, because copies of a cluster count them alike.
  private @Nullable Long digest(long index) {
    CRC32C sum = new CRC32C();
    long size = 0;
    for (long i = index; i > Math.max(1, index - DIGEST_ENTRIES) && size < DIGEST_BYTES; i--) {
      List<Change> entry = replica.entry(i);
      if (entry == null) {
        return null;
      }
      ByteBuffer encoded = EntryCodec.encode(entry);
      size += encoded.remaining();
      sum.update(encoded);
    }
    return sum.getValue();
  }

  private boolean isFull() {
    return bytes >= read.bytesMax;
  }

  private void add(Change change) {
    changes.add(change);
    bytes +=
        switch (change) {
          case Change.Put put -> size(put.key(), put.value());
          case Change.Delete delete -> (long) CHANGE_OVERHEAD + delete.key().length;
          default -> CHANGE_OVERHEAD;
        };
  }

  private static long size(byte[] key, byte[] value) {
    return (long) CHANGE_OVERHEAD + key.length + value.length;
  }

  private void addLayout(byte[] layout) {
    add(new Change.Put(Keyspaces.own(Stored.KEYSPACE), Keyspaces.LAYOUT, layout));
  }

  /// Adds whole entries. Returns null if the log no longer has the first of them.
  private @Nullable Position addEntries(Position from) {
    long index = from.index();
    while (index < read.upTo && !isFull()) {
      List<Change> entry = replica.entry(index + 1);
      if (entry == null && index == from.index()) {
        return null;
      }
      if (entry == null || (travelsAlone(entry) && !changes.isEmpty())) {
        break;
      }
      entry.forEach(this::addShared);
      index++;
      if (travelsAlone(entry)) {
        break;
      }
    }
    return from.withIndex(index);
  }

  /// A batch cannot write to a keyspace that it drops, or change a key of a run that it adopts.
  private static boolean travelsAlone(List<Change> entry) {
    return adopts(entry) || entry.stream().anyMatch(Change.DropKeyspace.class::isInstance);
  }

  private static boolean adopts(List<Change> entry) {
    return entry.stream().anyMatch(Change.Load.class::isInstance);
  }

  private void addShared(Change change) {
    if (change instanceof Change.Put put && put.keyspace().equals(Keyspaces.own("layout"))) {
      addLayout(put.value());
    } else if (Keyspaces.isShared(change.keyspace())) {
      add(change);
    }
  }

  /// Sends the users with the first chunk, so that the standby is never without them.
  private Position beginCopy() {
    long start = data.applied();
    for (Shard.Table keyspace : data.shared()) {
      addCreation(keyspace);
      if (keyspace.name().equals(Keyspaces.USERS)) {
        keyspace.scan(
            KeyRange.all(),
            (key, value) -> {
              add(new Change.Put(Keyspaces.USERS, key, value.get()));
              return true;
            });
      }
    }
    if (replica.id() == Host.FIRST) {
      addLayout(data.layout().toBytes());
    }
    return new Position(read.source, start, true, "", "", data.storedIndex(), 0, null);
  }

  private void addCreation(Shard.Table keyspace) {
    if (Keyspaces.isPlain(keyspace.name())) {
      add(new Change.CreateKeyspace(keyspace.name(), keyspace.options()));
    }
  }

  private Position addPages(Position from) {
    long before = bytes;
    String name = from.keyspace();
    byte[] after = Base64.getDecoder().decode(from.after());
    for (Shard.Table keyspace : data.shared()) {
      if (!isFull() && keyspace.name().compareTo(name) >= 0) {
        addCreation(keyspace);
        after = addPage(keyspace, keyspace.name().equals(name) ? after : new byte[0]);
        name = keyspace.name();
      }
    }
    return new Position(
        from.source(),
        from.index(),
        isFull(),
        name,
        Base64.getEncoder().encodeToString(after),
        data.storedIndex(),
        from.copiedBytes() + bytes - before,
        null);
  }

  /// Adds the lowest keys above `after` until the chunk is full, and returns the last. An unordered
  /// keyspace, which is always in memory, is scanned whole for each page.
  private byte[] addPage(Shard.Table keyspace, byte[] after) {
    boolean ordered = keyspace.options().engine().isOrdered();
    Page page = new Page(read.bytesMax - bytes);
    keyspace.scan(
        ordered && after.length > 0 ? KeyRange.greaterThan(after) : KeyRange.all(),
        (key, value) -> {
          if (Arrays.compareUnsigned(key, after) > 0) {
            page.offer(key, value);
          }
          return !ordered || page.size < page.wanted;
        });
    page.entries.forEach((key, value) -> add(new Change.Put(keyspace.name(), key, value)));
    return page.entries.isEmpty() ? after : page.entries.lastKey();
  }

  /// The fewest lowest entries that reach a size.
  private static final class Page {
    final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    final long wanted;
    long size;

    Page(long wanted) {
      this.wanted = wanted;
    }

    void offer(byte[] key, Supplier<byte[]> read) {
      if (size < wanted
          || entries.isEmpty()
          || Arrays.compareUnsigned(key, entries.lastKey()) < 0) {
        byte[] value = read.get();
        entries.put(key, value);
        size += size(key, value);
        while (entries.size() > 1
            && size - size(entries.lastKey(), entries.lastEntry().getValue()) >= wanted) {
          size -= size(entries.lastKey(), entries.pollLastEntry().getValue());
        }
      }
    }
  }
}
