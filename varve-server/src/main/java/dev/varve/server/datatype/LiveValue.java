package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The pages of one value that differ from the stored ones. Commands change them in place.
///
/// A cold value writes them back when the command saves it. A hot one keeps them, and stores only
/// the command's edits in its [ChangeLog].
final class LiveValue {
  /// The heap of this object with the tail of its log.
  static final int OVERHEAD = 2048;

  /// The heap of a dirty page besides its content.
  private static final int PAGE_OVERHEAD = 128;

  /// While the log is full, a command writes back a page for this many bytes of its edits.
  private static final int QUOTA_BYTES = 512;

  /// After a rollback, this many commands keep what an undo needs. On a full disk, each is undone.
  private static final int UNDOABLE_COMMANDS = 64;

  /// The state before the last command, if that has only added edits to the log's tail.
  private record Before(ChangeLog.Position position, long epoch, Map<Page, byte[]> contents) {}

  final long id;
  DatabaseKey key;
  long changedAt;

  /// The part of [#heapBytes] that [LiveValues] has counted.
  long countedBytes;

  private final Storage storage;

  /// By number, in the order of their first edits.
  private final SequencedMap<Long, Page> dirty = new LinkedHashMap<>(4);

  private final List<Page> unlogged = new ArrayList<>();
  private @Nullable ChangeLog log;
  private @Nullable Before before;
  private int undoableCommands;
  private long pageBytes;
  private int rewrites;

  /// Whether there are changes since the last save, as a failed command leaves them.
  private boolean unsaved;

  /// The number of dirty pages at the last save.
  private int savedPages;

  /// Creates a value that has not read its log yet.
  ///
  /// @param replaced the object that was found to be out of date, if any
  LiveValue(
      Entry entry, long id, ChangeLog.@Nullable Position stored, @Nullable LiveValue replaced) {
    this.id = id;
    storage = entry.storage();
    key = entry.databaseKey();
    log = stored == null ? null : new ChangeLog(storage.parts, id, stored.first());
    changedAt = replaced == null ? entry.now() : replaced.changedAt;
    undoableCommands = replaced == null ? 0 : UNDOABLE_COMMANDS;
  }

  long heapBytes() {
    return OVERHEAD + key.key().length + pageBytes;
  }

  boolean isSaved() {
    return !unsaved;
  }

  ChangeLog.@Nullable Position position() {
    return log == null ? null : log.position();
  }

  /// Brings this object to the position in the key's record. Returns false if that takes a new one.
  boolean moveTo(ChangeLog.@Nullable Position stored) {
    if (log == null || stored == null) {
      return !unsaved && log == null && stored == null;
    }
    if (!unsaved && log.position().matches(stored)) {
      return true;
    }
    if (!unsaved && log.precedes(stored)) {
      follow(stored);
      return true;
    }
    if (before == null
        || before.epoch == storage.view.epoch()
        || !before.position.matches(stored)) {
      return false;
    }
    before.contents.forEach(Page::restore);
    log.rewind(stored);
    before = null;
    unsaved = false;
    undoableCommands = UNDOABLE_COMMANDS;
    return true;
  }

  /// Reads the log up to a stored position. Pages that are not in memory are not read.
  void follow(ChangeLog.Position stored) {
    beginChange();
    before = null;
    requireNonNull(log).follow(stored, this::replay);
    unsaved = false;
  }

  private void replay(ByteBuffer edits) {
    for (Edits.Reader edit = new Edits.Reader(edits); edit.next(); ) {
      Page page = dirty.get(edit.page());
      if (edit.isStored()) {
        remove(edit.page());
        continue;
      }
      if (page == null) {
        page = trackWithoutContent(edit.page());
      }
      ByteBuffer encoded = edit.encoded();
      page.loggedBytes += encoded.remaining();
      if (page.edits == null) {
        edit.applyTo(page);
      } else {
        page.edits.append(encoded);
      }
      charge(page);
    }
    storage.live.replayMemory.accept(storage.live.heapBytesWith(this));
  }

  /// Returns a page, or null if the stored one is current.
  @Nullable Page page(long number) {
    Page page = dirty.get(number);
    return page == null || page.edits == null ? page : load(number, page.edits);
  }

  /// Applies edits to the stored page, and keeps the result if there is memory for it.
  private Page load(long number, Edits edits) {
    byte[] stored = storage.parts.getOnce(Bytes.ofLongs(id, number));
    Page page = new Page(number, requireNonNull(stored, "missing page"));
    Edits.Reader edit = new Edits.Reader(ByteBuffer.wrap(edits.array(), 0, edits.length()));
    while (edit.next()) {
      edit.applyTo(page);
    }
    if (storage.live.keepsPages(this)) {
      track(page);
      storage.live.count(this);
    }
    return page;
  }

  /// See [Page#replace].
  void replace(Page page, int from, int to, byte[][] items) {
    long bytes = 0;
    for (byte[] item : items) {
      bytes += item.length;
    }
    Page tracked = beginEdit(page, bytes);
    if (!tracked.unlogged) {
      logged(tracked, tail().replaced(page.number, from, to, items));
    }
    page.replace(from, to, items);
    charge(tracked);
  }

  /// See [Page#add].
  void add(Page page, int position, long amount) {
    Page tracked = beginEdit(page, 0);
    if (!tracked.unlogged) {
      logged(tracked, tail().added(page.number, position, amount));
    }
    page.add(position, amount);
  }

  /// See [Page#overwrite].
  void overwrite(Page page, int position, byte[] data) {
    Page tracked = beginEdit(page, data.length);
    if (!tracked.unlogged) {
      logged(tracked, tail().overwritten(page.number, position, data));
    }
    page.overwrite(position, data);
  }

  private Edits tail() {
    return requireNonNull(log).tail();
  }

  /// Notes the edit at the end of the log.
  private void logged(Page page, int bytes) {
    page.loggedBytes += bytes;
    if (page.edits != null) {
      page.edits.append(ByteBuffer.wrap(tail().array(), tail().length() - bytes, bytes));
      charge(page);
      before = null;
    }
  }

  private void beginChange() {
    if (!unsaved) {
      unsaved = true;
      savedPages = dirty.size();
      before = null;
      if (log != null) {
        storage.view.proceed();
        if (undoableCommands > 0) {
          undoableCommands--;
          before = new Before(log.position(), storage.view.epoch(), new IdentityHashMap<>());
        }
      }
    }
  }

  /// Returns the object that tracks a page: the page itself, or one without content if memory is
  /// short.
  private Page beginEdit(Page page, long editBytes) {
    beginChange();
    Page tracked = page.isDirty() ? page : admit(page);
    if (log == null
        || tracked.unlogged
        || storage.tuning.exceeds(
            Threshold.LOGGED_PAGE_BYTES, editBytes + page.length() + tracked.loggedBytes)) {
      put(page);
      return page;
    }
    if (before != null) {
      before.contents.computeIfAbsent(page, Page::bytes);
    }
    return tracked;
  }

  private Page admit(Page page) {
    storage.allowance.charge(PAGE_OVERHEAD);
    if (log == null
        && storage.tuning.exceeds(Threshold.COLD_REWRITES, ++rewrites)
        && storage.tuning.allows(Shortcut.CHANGE_LOG)) {
      storage.view.proceed();
      log = new ChangeLog(storage.parts, id, 0);
    }
    Page known = dirty.get(page.number);
    if (log != null && (known == null || known.edits != null) && !storage.live.keepsPages(this)) {
      return known != null ? known : trackWithoutContent(page.number);
    }
    track(page);
    return page;
  }

  /// Adds or replaces a whole page.
  void put(Page page) {
    beginChange();
    if (!page.isDirty()) {
      track(page);
    }
    if (!page.unlogged) {
      page.unlogged = true;
      unlogged.add(page);
      before = null;
      storage.allowance.charge(storage.tuning.get(Threshold.PAGE_BYTES));
    }
  }

  /// Makes a page dirty, or puts it in the place of another object with its number.
  private void track(Page page) {
    Page old = dirty.put(page.number, page);
    page.firstSegment = old != null ? old.firstSegment : log == null ? 0 : log.last();
    page.loggedBytes = old == null ? 0 : old.loggedBytes;
    charge(page);
    if (old != null) {
      release(old);
    }
  }

  private Page trackWithoutContent(long number) {
    Page page = new Page(number, Bytes.EMPTY);
    page.edits = new Edits();
    track(page);
    return page;
  }

  private void charge(Page page) {
    int bytes = PAGE_OVERHEAD + (page.edits == null ? page.bytes : page.edits.array()).length;
    pageBytes += bytes - page.chargedBytes;
    page.chargedBytes = bytes;
  }

  private void release(Page page) {
    page.unlogged = false;
    pageBytes -= page.chargedBytes;
    page.chargedBytes = 0;
  }

  /// Drops the changes of a page that the caller writes or deletes.
  void forget(long number) {
    if (dirty.containsKey(number)) {
      beginChange();
      before = null;
      if (remove(number) && log != null) {
        log.tail().stored(number);
      }
    }
  }

  /// Returns whether the log has edits of the page.
  private boolean remove(long number) {
    Page page = dirty.remove(number);
    if (page != null) {
      release(page);
    }
    return page != null && page.loggedBytes > 0;
  }

  private void writeBack(Page page) {
    storage.parts.put(Bytes.ofLongs(id, page.number), requireNonNull(page(page.number)).bytes());
    forget(page.number);
  }

  private Page oldest() {
    return dirty.firstEntry().getValue();
  }

  /// Stores the command's changes. The caller stores the [#position].
  void save() {
    for (int i = 0; i < unlogged.size(); i++) {
      if (unlogged.get(i).unlogged) {
        writeBack(unlogged.get(i));
      }
    }
    unlogged.clear();
    if (log != null) {
      // More than the command has added, so that a full log shrinks.
      int quota = 2 + Math.max(0, dirty.size() - savedPages) + log.tailBytes() / QUOTA_BYTES;
      for (; truncate(log) && quota > 0 && isFull(log); quota--) {
        writeBack(oldest());
      }
      if (storage.tuning.exceeds(Threshold.LOG_TAIL_BYTES, log.tailBytes())) {
        emptyTail(log);
      }
    }
    unsaved = false;
  }

  /// Deletes the segments that no page needs, and returns whether any page is dirty.
  private boolean truncate(ChangeLog changes) {
    long bytes = changes.segmentBytes();
    changes.truncate(dirty.isEmpty() ? changes.last() : oldest().firstSegment);
    if (bytes != changes.segmentBytes()) {
      before = null;
    }
    return !dirty.isEmpty();
  }

  private boolean isFull(ChangeLog changes) {
    return storage.live.isFull(this)
        || changes.segmentBytes() > storage.live.logBytesMax
        || storage.tuning.exceeds(
            Threshold.LOG_BYTES_PER_PAGE, changes.segmentBytes() / dirty.size());
  }

  private void emptyTail(ChangeLog changes) {
    before = null;
    if (storage.tuning.exceeds(Threshold.CHECKPOINT_PAGES, dirty.size())) {
      changes.storeTail();
    } else {
      while (!dirty.isEmpty()) {
        writeBack(oldest());
      }
      changes.clear();
    }
  }

  /// Writes back up to `count` pages, and deletes the log after the last.
  void checkpoint(int count) {
    beginChange();
    before = null;
    for (int i = 0; i < count && !dirty.isEmpty(); i++) {
      writeBack(oldest());
    }
    if (dirty.isEmpty()) {
      requireNonNull(log).clear();
      log = null;
    }
    save();
  }
}
