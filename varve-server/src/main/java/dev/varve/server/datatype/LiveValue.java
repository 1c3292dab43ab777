package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.tuning.Threshold;
import io.netty.util.collection.LongObjectHashMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The pages of one value that differ from the stored ones.
///
/// Without a [ChangeLog] they are written back when the command saves the value. With one, the
/// command stores only its edits, and [LiveValues] keeps this object for the next command.
final class LiveValue {
  /// The heap of a dirty page besides its edits and content.
  private static final int DIRTY_OVERHEAD = 160;

  /// While the log is full, a command writes back a page for this many bytes of its edits.
  private static final int QUOTA_BYTES = 512;

  /// The logged edits by which a page differs from the stored one.
  static final class Dirty extends Edits {
    /// Null after an eviction or a replay. The stored page and the edits then restore it.
    @Nullable Page page;

    /// The bytes that [ResidentPages] counts for the page, or 0 if it is not among them.
    int residentBytes;

    boolean used;
    private final long number;
    private final long firstSegment;

    /// The neighbors in the order of the first edits, or null once the page is stored.
    private @Nullable Dirty older;

    private @Nullable Dirty newer;

    /// Whether the page has changes that are not logged, so that the command must write it back.
    private boolean unlogged;

    private Dirty(long number, long firstSegment) {
      this.number = number;
      this.firstSegment = firstSegment;
    }
  }

  private final Storage storage;
  private final ResidentPages resident;
  private final long id;

  /// By the [#spread] of the page number.
  private final LongObjectHashMap<Dirty> dirty = new LongObjectHashMap<>(4);

  /// Closes the ring of the dirty pages: the oldest one is its newer neighbor.
  private final Dirty ring = new Dirty(Page.ROOT, 0);

  private final List<Dirty> unlogged = new ArrayList<>();
  private @Nullable ChangeLog log;
  private long heapBytes;

  /// Whether there are changes since the last save, as a failed command leaves them.
  private boolean unsaved;

  /// The number of dirty pages at the last save.
  private int savedPages;

  /// The view's epoch at the last change.
  private long epoch;

  LiveValue(Storage storage, long id, @Nullable ChangeLog log) {
    this.storage = storage;
    this.resident = storage.live.pages;
    this.id = id;
    this.log = log;
    ring.older = ring;
    ring.newer = ring;
  }

  /// Returns the heap in use, without the content of pages.
  long heapBytes() {
    return heapBytes;
  }

  boolean hasLog() {
    return log != null;
  }

  boolean isDirty(long page) {
    return dirty.containsKey(spread(page));
  }

  boolean isSaved() {
    return !unsaved;
  }

  ChangeLog.@Nullable Position position() {
    return log == null ? null : log.position();
  }

  boolean isAt(ChangeLog.Position stored) {
    return isSaved() && log != null && log.isAt(stored);
  }

  boolean precedes(ChangeLog.Position stored) {
    return isSaved() && log != null && log.precedes(stored);
  }

  /// Reads the log up to a stored position.
  ///
  /// @param memory receives [#heapBytes] as it grows, and may throw
  void follow(ChangeLog.Position stored, LongConsumer memory) {
    beginChange();
    requireNonNull(log)
        .follow(
            stored,
            edits -> {
              replay(edits);
              memory.accept(heapBytes);
            });
    unsaved = false;
  }

  /// Undoes the edits of commands whose writes were discarded, as on a full disk. Returns false if
  /// they wrote back a page or a segment; this object is then of no further use.
  boolean undo(ChangeLog.Position stored) {
    ByteBuffer edits =
        log == null || unsaved || epoch == storage.live.view.epoch()
            ? null
            : log.editsAfter(stored);
    if (edits == null) {
      return false;
    }
    beginChange();
    for (Edits.Reader edit = new Edits.Reader(edits); edit.next(); ) {
      if (edit.isStored()) {
        return false;
      }
    }
    for (Edits.Reader edit = new Edits.Reader(edits); edit.next(); ) {
      Dirty state = requireNonNull(dirty.get(spread(edit.page())));
      resident.evict(state);
      state.dropLast(edit.encoded().remaining());
      if (state.length() == 0) {
        remove(state.number);
      }
    }
    requireNonNull(log).rewind(stored);
    unsaved = false;
    return true;
  }

  private void replay(ByteBuffer edits) {
    for (Edits.Reader edit = new Edits.Reader(edits); edit.next(); ) {
      if (edit.isStored()) {
        remove(edit.page());
      } else {
        Dirty state = track(edit.page());
        heapBytes -= state.capacity();
        state.append(edit.encoded());
        heapBytes += state.capacity();
        if (state.page != null) {
          edit.applyTo(state.page);
        }
      }
    }
  }

  /// Returns a page, or null if the stored one is current.
  @Nullable Page page(long number) {
    Dirty state = dirty.get(spread(number));
    return state == null ? null : content(state);
  }

  private Page content(Dirty state) {
    Page page = state.page;
    state.used = true;
    if (page == null) {
      byte[] stored = storage.parts.getOnce(Bytes.ofLongs(id, state.number));
      page = new Page(state.number, requireNonNull(stored, "missing page"));
      for (Edits.Reader edit = new Edits.Reader(state.from(0)); edit.next(); ) {
        edit.applyTo(page);
      }
      resident.keep(state, page);
    }
    return page;
  }

  /// Announces [Page#replace].
  void replacing(Page page, int from, int to, byte[][] items) {
    long bytes = 0;
    for (byte[] item : items) {
      bytes += item.length;
    }
    Dirty state = beginEdit(page, bytes);
    if (log != null && !state.unlogged) {
      int start = log.tailBytes();
      log.tail().replaced(page.number, from, to, items);
      remember(state, log.tail(), start);
    }
  }

  /// Announces [Page#add].
  void adding(Page page, int position, long amount) {
    Dirty state = beginEdit(page, 0);
    if (log != null && !state.unlogged) {
      int start = log.tailBytes();
      log.tail().added(page.number, position, amount);
      remember(state, log.tail(), start);
    }
  }

  /// Announces [Page#overwrite].
  void overwriting(Page page, int position, byte[] data) {
    Dirty state = beginEdit(page, data.length);
    if (log != null && !state.unlogged) {
      int start = log.tailBytes();
      log.tail().overwritten(page.number, position, data);
      remember(state, log.tail(), start);
    }
  }

  private void beginChange() {
    if (!unsaved) {
      unsaved = true;
      savedPages = dirty.size();
      epoch = storage.live.view.epoch();
      if (log != null) {
        storage.live.view.proceed();
      }
    }
  }

  private Dirty beginEdit(Page page, long editBytes) {
    beginChange();
    Dirty state = page.dirty;
    if (state == null || state.newer == null) {
      state = track(page.number);
      page.dirty = state;
    }
    if (state.unlogged
        || log == null
        || storage.tuning.exceeds(
            Threshold.LOGGED_PAGE_BYTES, editBytes + page.length() + state.length())) {
      hold(state, page);
    } else {
      if (state.length() == 0) {
        storage.allowance.charge(DIRTY_OVERHEAD);
      }
      resident.keep(state, page);
    }
    return state;
  }

  /// Adds or replaces a whole page.
  void put(Page page) {
    beginChange();
    hold(track(page.number), page);
  }

  private void hold(Dirty state, Page page) {
    state.page = page;
    if (!state.unlogged) {
      resident.remove(state);
      state.unlogged = true;
      unlogged.add(state);
      storage.allowance.charge(storage.tuning.get(Threshold.PAGE_BYTES));
    }
  }

  /// Maps page numbers one to one. Consecutive keys would form a run that each removal scans.
  private static long spread(long number) {
    return number * 0x9E3779B97F4A7C15L;
  }

  private Dirty track(long number) {
    Dirty state = dirty.get(spread(number));
    if (state == null) {
      state = new Dirty(number, log == null ? 0 : log.last());
      dirty.put(spread(number), state);
      state.older = ring.older;
      state.newer = ring;
      requireNonNull(ring.older).newer = state;
      ring.older = state;
      heapBytes += DIRTY_OVERHEAD;
    }
    return state;
  }

  private void remember(Dirty state, Edits tail, int start) {
    heapBytes -= state.capacity();
    state.append(tail, start);
    heapBytes += state.capacity();
  }

  /// Drops the changes of a page that the caller writes or deletes.
  void forget(long number) {
    if (isDirty(number)) {
      beginChange();
      if (remove(number) && log != null) {
        log.tail().stored(number);
      }
    }
  }

  /// Returns whether the log has edits of the page.
  private boolean remove(long number) {
    Dirty state = dirty.remove(spread(number));
    if (state == null) {
      return false;
    }
    requireNonNull(state.older).newer = state.newer;
    requireNonNull(state.newer).older = state.older;
    state.older = null;
    state.newer = null;
    resident.remove(state);
    state.unlogged = false;
    heapBytes -= DIRTY_OVERHEAD + state.capacity();
    return state.length() > 0;
  }

  private void writeBack(Dirty state) {
    storage.parts.put(Bytes.ofLongs(id, state.number), content(state).bytes());
    forget(state.number);
  }

  private Dirty oldest() {
    return requireNonNull(ring.newer);
  }

  /// Stores the command's changes. The caller stores the [#position].
  ///
  /// @param logBytesMax the size of the log above which its oldest pages are written back
  void save(long logBytesMax) {
    for (int i = 0; i < unlogged.size(); i++) {
      if (unlogged.get(i).unlogged) {
        writeBack(unlogged.get(i));
      }
    }
    unlogged.clear();
    if (log != null) {
      // More than the command has added, so that a full log shrinks.
      int quota = 2 + Math.max(0, dirty.size() - savedPages) + log.tailBytes() / QUOTA_BYTES;
      for (; truncate(log) && quota > 0 && isFull(log, logBytesMax); quota--) {
        writeBack(oldest());
      }
      if (storage.tuning.exceeds(Threshold.LOG_TAIL_BYTES, log.tailBytes())) {
        emptyTail(log);
      }
    }
    unsaved = false;
  }

  /// Deletes the segments that no page needs, and returns whether any remain.
  private boolean truncate(ChangeLog changes) {
    if (changes.segmentBytes() > 0) {
      changes.truncate(dirty.isEmpty() ? changes.last() : oldest().firstSegment);
    }
    return changes.segmentBytes() > 0;
  }

  private boolean isFull(ChangeLog changes, long bytesMax) {
    return changes.segmentBytes() > bytesMax
        || storage.tuning.exceeds(
            Threshold.LOG_BYTES_PER_PAGE, changes.segmentBytes() / dirty.size());
  }

  private void emptyTail(ChangeLog changes) {
    if (storage.tuning.exceeds(Threshold.CHECKPOINT_PAGES, dirty.size())) {
      changes.storeTail();
    } else {
      while (!dirty.isEmpty()) {
        writeBack(oldest());
      }
      changes.clear();
    }
  }

  void startLog() {
    log = new ChangeLog(storage.parts, id, 0);
  }

  /// Writes back up to `count` pages, and deletes the log after the last.
  void checkpoint(int count) {
    beginChange();
    for (int i = 0; i < count && !dirty.isEmpty(); i++) {
      writeBack(oldest());
    }
    if (dirty.isEmpty()) {
      requireNonNull(log).clear();
      log = null;
    }
    save(Long.MAX_VALUE);
  }

  /// Evicts all pages.
  void release() {
    dirty.values().forEach(resident::evict);
  }
}
