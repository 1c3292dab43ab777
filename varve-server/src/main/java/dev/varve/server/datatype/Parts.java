package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.server.shard.Scan;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The entries of one value that do not fit in its key's record. They are stored under the value's
/// id, so renaming or deleting the key does not touch them.
final class Parts {
  static final int PREFIX = 2 * Long.BYTES;

  private static final int LOADED_MAX = 6;

  private final Storage storage;
  private long id;
  private long lastNumber;

  /// Changed pages, held until [#flush] so that a command writes each page once.
  private @Nullable Map<Long, Packed> dirty;

  /// The pages that were read last, since a command often descends the same path again.
  private @Nullable Loaded loaded;

  private record Loaded(long number, Packed page, int count, @Nullable Loaded earlier) {}

  Parts(Storage storage, long id, long lastNumber) {
    this.storage = storage;
    this.id = id;
    this.lastNumber = lastNumber;
  }

  Tuning tuning() {
    return storage.tuning;
  }

  long id() {
    return id;
  }

  long lastNumber() {
    return lastNumber;
  }

  /// Allocates the number of a page or of a group of entries.
  long newNumber() {
    if (id == 0) {
      id = storage.newId();
    }
    return ++lastNumber;
  }

  byte @Nullable [] get(long number, byte[] suffix) {
    return storage.parts.get(Bytes.prefixed(suffix, id, number));
  }

  /// Announces reads of the first `count` suffixes, and overwrites them.
  void prefetch(long number, byte[][] suffixes, int count) {
    for (int i = 0; i < count; i++) {
      suffixes[i] = Bytes.prefixed(suffixes[i], id, number);
    }
    storage.parts.prefetch(suffixes, count);
  }

  void put(long number, byte[] suffix, byte[] value) {
    assert id != 0 : "a part is written before its value has an id";
    storage.parts.put(Bytes.prefixed(suffix, id, number), value);
  }

  void delete(long number, byte[] suffix) {
    storage.parts.delete(Bytes.prefixed(suffix, id, number));
  }

  Scan scan(long number, byte[] fromSuffix) {
    return storage.parts.scan(
        KeyRange.of(Bytes.prefixed(fromSuffix, id, number), Bytes.ofLongs(id, number + 1)), false);
  }

  Packed page(long number) {
    Packed page = dirty == null ? null : dirty.get(number);
    if (page != null) {
      return page;
    }
    for (Loaded each = loaded; each != null; each = each.earlier) {
      if (each.number == number && tuning().allows(Shortcut.RECENT_PAGES)) {
        return each.page;
      }
    }
    page = new Packed(requireNonNull(get(number, Bytes.EMPTY), "missing page"));
    Loaded earlier = loaded == null || loaded.count == LOADED_MAX ? null : loaded;
    loaded = new Loaded(number, page, earlier == null ? 1 : earlier.count + 1, earlier);
    return page;
  }

  void putPage(long number, Packed page) {
    assert number <= lastNumber : "page " + number + " is not allocated";
    if (dirty == null) {
      dirty = new HashMap<>();
    }
    if (dirty.put(number, page) == null) {
      storage.allowance.charge(tuning().get(Threshold.PAGE_BYTES));
    }
  }

  void deletePage(long number) {
    if (dirty != null) {
      dirty.remove(number);
    }
    delete(number, Bytes.EMPTY);
  }

  void flush() {
    if (dirty != null) {
      dirty.forEach((number, page) -> put(number, Bytes.EMPTY, page.bytes()));
      dirty = null;
      loaded = null;
    }
  }

  /// Visits the stored key and value of every part.
  void forEach(BiConsumer<byte[], byte[]> visitor) {
    if (id != 0) {
      try (Scan scan = storage.parts.scan(KeyRange.prefix(Bytes.ofLongs(id)), false)) {
        while (scan.next()) {
          visitor.accept(scan.key(), scan.value());
        }
      }
    }
  }

  Parts copy() {
    long copyId = id == 0 ? 0 : storage.newId();
    forEach(
        (key, value) -> {
          storage.allowance.charge((long) key.length + value.length);
          storage.parts.put(Bytes.prefixed(Bytes.tail(key, Long.BYTES), copyId), value);
        });
    return new Parts(storage, copyId, lastNumber);
  }
}
