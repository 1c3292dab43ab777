package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Scan;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The entries of one value that do not fit in its key's record. They are stored under the value's
/// id, so renaming or deleting the key does not touch them.
public final class Parts {
  static final int PREFIX = 2 * Long.BYTES;

  private static final int LOADED_MAX = 6;

  private final Entry entry;
  private final Storage storage;
  private long id;
  private long lastNumber;

  /// The value's log as last read or saved.
  private ChangeLog.@Nullable Position log;

  private @Nullable LiveValue live;

  /// The pages that were read last, since a command often descends the same path again.
  private @Nullable Loaded loaded;

  private record Loaded(Page page, int count, @Nullable Loaded earlier) {}

  Parts(Entry entry, long id, long lastNumber, ChangeLog.@Nullable Position log) {
    this.entry = entry;
    this.storage = entry.storage();
    this.log = log;
    this.id = id;
    this.lastNumber = lastNumber;
  }

  Tuning tuning() {
    return storage.tuning;
  }

  public long id() {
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

  public byte @Nullable [] get(long number, byte[] suffix) {
    return storage.parts.get(Bytes.prefixed(suffix, id, number));
  }

  /// Announces reads of the first `count` suffixes, and overwrites them.
  void prefetch(long number, byte[][] suffixes, int count) {
    for (int i = 0; i < count; i++) {
      suffixes[i] = Bytes.prefixed(suffixes[i], id, number);
    }
    storage.parts.prefetch(suffixes, count);
  }

  public void put(long number, byte[] suffix, byte[] value) {
    assert id != 0 : "a part is written before its value has an id";
    storage.parts.put(Bytes.prefixed(suffix, id, number), value);
  }

  public void delete(long number, byte[] suffix) {
    storage.parts.delete(Bytes.prefixed(suffix, id, number));
  }

  Scan scan(long number, byte[] fromSuffix) {
    return storage.parts.scan(
        KeyRange.of(Bytes.prefixed(fromSuffix, id, number), Bytes.ofLongs(id, number + 1)), false);
  }

  ChangeLog.@Nullable Position log() {
    return log;
  }

  private LiveValue live() {
    if (live == null) {
      live = storage.live.open(entry, id, log);
    }
    return live;
  }

  public Page page(long number) {
    return requireNonNull(findPage(number, false), "missing page");
  }

  /// Returns a page or chunk, or null if it does not exist.
  ///
  /// @param changing whether the caller will change it
  @Nullable Page findPage(long number, boolean changing) {
    Page page = live == null && log == null ? null : live().page(number);
    if (page != null) {
      return page;
    }
    for (Loaded each = loaded; each != null; each = each.earlier) {
      if (each.page.number == number && tuning().allows(Shortcut.RECENT_PAGES)) {
        return each.page;
      }
    }
    // With a long log, the page stays in the live value, and the read cache needs no second copy.
    boolean stays = changing && log != null && log.first() < log.last();
    byte[] key = Bytes.ofLongs(id, number);
    byte[] stored = stays ? storage.parts.getOnce(key) : storage.parts.get(key);
    if (stored == null) {
      return null;
    }
    page = new Page(number, stored);
    Loaded earlier = loaded == null || loaded.count == LOADED_MAX ? null : loaded;
    loaded = new Loaded(page, earlier == null ? 1 : earlier.count + 1, earlier);
    return page;
  }

  /// See [Page#replace].
  void replace(Page page, int from, int to, byte[]... items) {
    if (page.number == Page.ROOT) {
      page.replace(from, to, items);
    } else {
      live().replace(page, from, to, items);
    }
  }

  /// See [Page#add].
  void add(Page page, int position, long amount) {
    if (page.number == Page.ROOT) {
      page.add(position, amount);
    } else {
      live().add(page, position, amount);
    }
  }

  /// See [Page#overwrite].
  void overwrite(Page page, int position, byte[] data) {
    live().overwrite(page, position, data);
  }

  public Page putPage(long number, Packed content) {
    assert number <= lastNumber : "page " + number + " is not allocated";
    Page page = new Page(number, content.bytes());
    live().put(page);
    return page;
  }

  /// Writes a whole chunk at once.
  void putChunk(long number, byte[] chunk) {
    live().forget(number);
    loaded = null;
    put(number, Bytes.EMPTY, chunk);
  }

  public void deletePage(long number) {
    live().forget(number);
    delete(number, Bytes.EMPTY);
  }

  /// Stores the changes of pages. The caller stores [#log] in the key's record.
  void flush() {
    if (live != null && !live.isSaved()) {
      storage.live.save(live, entry.now());
      log = live.position();
      loaded = null;
    }
  }

  /// See [LiveValue#checkpoint].
  void checkpoint(int pages) {
    live().checkpoint(pages);
    storage.live.count(live());
    log = live().position();
  }

  /// Returns these parts, which must be saved, as those of another key.
  Parts moveTo(Entry target) {
    if (log != null) {
      storage.live.moved(target, id, log);
    }
    return new Parts(target, id, lastNumber, log);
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
    forEach((key, value) -> {
      storage.allowance.charge((long) key.length + value.length);
      storage.parts.put(Bytes.prefixed(Bytes.tail(key, Long.BYTES), copyId), value);
    });
    return new Parts(entry, copyId, lastNumber, log);
  }
}
