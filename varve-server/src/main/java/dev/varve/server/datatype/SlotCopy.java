package dev.varve.server.datatype;

import dev.varve.kv.KeyRange;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.Scan;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies the keys of a slot range to other databases in pages, while they keep changing.
///
/// The pages hold all keys in order, then whatever has changed. A value's parts follow its record
/// and name their key, since the receiver allocates its own value ids.
public final class SlotCopy implements AutoCloseable {
  private static final int RECORD = 0;
  private static final int RECORD_WITH_NEW_PARTS = 1;
  private static final int PART = 2;
  private static final int PURGE_STEP = 1024;
  private static final int LARGE_PURGE_STEP = 8192;

  private final Databases source;
  private final int first;
  private final int last;
  private final NavigableSet<DatabaseKey> changedKeys = new TreeSet<>();
  private final NavigableSet<byte[]> changedParts = new TreeSet<>(Arrays::compareUnsigned);

  // The values whose parts the receiver has, or is getting.
  private final Map<Long, DatabaseKey> keyById = new HashMap<>();
  private final Map<DatabaseKey, Long> idByKey = new HashMap<>();

  private final Consumer<byte[]> onKey = this::keyWritten;
  private final Consumer<byte[]> onPart = this::partWritten;
  private int database;
  private byte[] nextKey = {0};
  private byte @Nullable [] nextPart;

  // What the current page may still take.
  private int bytes;
  private int entriesLeft;

  /// Starts tracking changes of the slots from `first` to `last`.
  public SlotCopy(Databases source, int first, int last) {
    this.source = source;
    this.first = first;
    this.last = last;
    source.storage.keys.observers.add(onKey);
    source.storage.parts.observers.add(onPart);
  }

  private void keyWritten(byte[] stored) {
    int slot = Bytes.intAt(stored, 2) & 0xffff;
    DatabaseKey key = slot < first || slot > last ? null : source.keyOf(stored);
    if (key != null) {
      changedKeys.add(key);
    }
  }

  private void partWritten(byte[] stored) {
    if (keyById.containsKey(Bytes.longAt(stored, 0))) {
      changedParts.add(stored);
    }
  }

  /// Returns whether every key has been read once.
  public boolean isScanned() {
    return database > Databases.INTERNAL;
  }

  /// Returns whether the pages so far reproduce the current data.
  public boolean isCurrent() {
    return isScanned() && nextPart == null && changedKeys.isEmpty() && changedParts.isEmpty();
  }

  /// Returns the next page, which ends with the item that takes it past `bytesMax`.
  public byte[] page(int bytesMax) {
    return page(bytesMax, Integer.MAX_VALUE);
  }

  /// Returns the next page, which ends with the item that takes it to either limit.
  public byte[] page(int bytesMax, int entriesMax) {
    bytes = bytesMax;
    entriesLeft = entriesMax;
    Packet out = new Packet();
    while (!isFull(out) && !isCurrent()) {
      if (nextPart != null) {
        addParts(out, nextPart);
      } else if (!isScanned()) {
        addKeys(out);
      } else if (!changedKeys.isEmpty()) {
        DatabaseKey key = changedKeys.removeFirst();
        addRecord(out, key, source.entry(key).record());
      } else {
        byte[] stored = changedParts.removeFirst();
        addPart(out, stored, source.storage.parts.get(stored));
      }
    }
    return out.toBytes();
  }

  private boolean isFull(Packet page) {
    return page.size() >= bytes || entriesLeft <= 0;
  }

  private void addKeys(Packet out) {
    KeyRange rest = source.get(database).slots(first, last).intersect(KeyRange.atLeast(nextKey));
    try (Scan scan = source.storage.keys.scan(rest, false)) {
      while (scan.next()) {
        if (isFull(out) || nextPart != null) {
          nextKey = scan.key();
          return;
        }
        DatabaseKey key = new DatabaseKey(database, Bytes.tail(scan.key(), Database.KEY_PREFIX));
        changedKeys.remove(key);
        addRecord(out, key, scan.value());
      }
    }
    database++;
    nextKey = new byte[] {0};
  }

  private void addRecord(Packet out, DatabaseKey key, byte[] record) {
    long id = record.length == 0 ? 0 : Header.of(record).id();
    long sent = idByKey.getOrDefault(key, 0L);
    if (id != sent) {
      keyById.remove(sent);
      idByKey.remove(key);
    }
    if (id != sent && id != 0) {
      idByKey.remove(keyById.put(id, key)); // The value may have been renamed.
      idByKey.put(key, id);
      nextPart = Bytes.ofLongs(id);
    }
    entriesLeft--;
    out.code(id != sent && id != 0 ? RECORD_WITH_NEW_PARTS : RECORD)
        .code(key.database())
        .bytes(key.key())
        .bytes(id == 0 ? record : withId(record, 1));
  }

  private void addParts(Packet out, byte[] from) {
    KeyRange rest =
        KeyRange.prefix(Arrays.copyOf(from, Long.BYTES)).intersect(KeyRange.atLeast(from));
    try (Scan scan = source.storage.parts.scan(rest, false)) {
      while (scan.next()) {
        if (isFull(out)) {
          nextPart = scan.key();
          return;
        }
        addPart(out, scan.key(), scan.value());
      }
    }
    nextPart = null;
  }

  private void addPart(Packet out, byte[] stored, byte @Nullable [] value) {
    DatabaseKey key = keyById.get(Bytes.longAt(stored, 0));
    if (key != null) {
      entriesLeft--;
      out.code(PART)
          .code(key.database())
          .bytes(key.key())
          .bytes(Bytes.tail(stored, Long.BYTES))
          .bytes(value);
    }
  }

  private static byte[] withId(byte[] record, long id) {
    Header header = Header.of(record);
    return header.withParts(id, header.lastNumber()).encode(Bytes.tail(record, header.length()));
  }

  /// Writes a page. Pages must arrive in order, and no key of the range may be removed meanwhile.
  public static void receive(Databases target, byte[] page) {
    Packet.Reader in = new Packet.Reader(page);
    while (in.hasMore()) {
      int kind = in.code();
      Entry entry = target.get(in.code()).entry(in.bytes());
      if (kind == PART) {
        byte[] stored = Bytes.prefixed(in.bytes(), requireParts(entry));
        byte[] value = in.optionalBytes();
        if (value == null) {
          target.storage.parts.delete(stored);
        } else {
          target.storage.parts.put(stored, value);
        }
      } else {
        receiveRecord(target.storage, entry, in.bytes(), kind == RECORD_WITH_NEW_PARTS);
      }
    }
  }

  private static void receiveRecord(Storage storage, Entry entry, byte[] record, boolean newParts) {
    boolean inline = record.length == 0 || Header.of(record).id() == 0;
    if ((inline || newParts) && entry.storedId() != 0) {
      storage.discardValue(entry.storedId());
    }
    entry.install(
        inline ? record : withId(record, newParts ? storage.newId() : requireParts(entry)));
  }

  private static long requireParts(Entry entry) {
    if (entry.storedId() == 0) {
      throw new IllegalStateException("a page continues a value that the receiver does not have");
    }
    return entry.storedId();
  }

  /// Deletes some keys of a slot range, and returns the slot at which to continue.
  public static int purge(Databases databases, int first, int last) {
    return purge(databases, first, last, false);
  }

  /// Deletes some keys of a slot range, and returns the slot at which to continue.
  ///
  /// @param large whether to delete more, as a range. That is far cheaper for the replicas, but
  ///   empties the shard's read cache.
  public static int purge(Databases databases, int first, int last, boolean large) {
    ObservedTable keys = databases.storage.keys;
    boolean asRange = large && keys.meter == null && keys.observers.isEmpty();
    int left = large ? LARGE_PURGE_STEP : PURGE_STEP;
    int next = last + 1;
    for (int index = 0; index <= Databases.INTERNAL; index++) {
      Database database = databases.get(index);
      KeyRange slots = database.slots(first, last);
      byte[] deleted = null;
      try (Scan scan = keys.scan(slots, false)) {
        while (database.size() > 0 && scan.next()) {
          byte[] key = Bytes.tail(scan.key(), Database.KEY_PREFIX);
          if (left <= 0) {
            next = Math.min(next, Slots.of(key));
            break;
          }
          left -= Storage.weight(key);
          if (asRange) {
            deleted = scan.key();
            forget(database, key, Header.of(scan.value()));
          } else {
            database.entry(key).discard();
          }
        }
      }
      if (deleted != null) {
        keys.deleteRange(slots.intersect(KeyRange.atMost(deleted)));
      }
    }
    return next;
  }

  /// Does everything for the deletion of a key, except to delete its record.
  private static void forget(Database database, byte[] key, Header header) {
    if (header.id() != 0) {
      database.storage().discardValue(header.id());
    }
    database.changed(key, header, Header.ABSENT);
    database.notifyChanged(key);
  }

  /// Stops tracking changes.
  @Override
  public void close() {
    source.storage.keys.observers.remove(onKey);
    source.storage.parts.observers.remove(onPart);
  }
}
