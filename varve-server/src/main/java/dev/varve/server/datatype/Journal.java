package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.shard.KeyHash;
import dev.varve.server.tuning.Threshold;
import java.util.Arrays;

/// The stored log of the changes that a large sorted set's tree has not applied yet.
///
/// The newest entries are in the key's record, and older ones in numbered chunks. Replaying them
/// yields the [PendingItems], which [Journals] keeps between commands. A stamp, chained over all
/// entries, tells whether that copy matches the record: it may be ahead after a rollback, or behind
/// on a follower.
final class Journal {

  private static final byte REMOVED = 0;
  private static final byte ADDED = 1;
  private static final byte APPLIED = 2;
  private static final int ENTRY_HEADER = 5;
  private static final long STAMP_FACTOR = 0xD6E8FEB86659FD93L;

  private final Parts parts;
  private final Journals.State state;
  private final long number;
  private long firstChunk;
  private long lastChunk;
  private long stamp;

  /// The entries of the last chunk, which has no part yet.
  private byte[] tail;

  /// Opens a journal from the results of [#encodePosition] and [#tail].
  Journal(Parts parts, Journals.State state, byte[] position, byte[] tail) {
    this.parts = parts;
    this.state = state;
    this.number = Bytes.longAt(position, 0);
    this.firstChunk = Bytes.longAt(position, 8);
    this.lastChunk = Bytes.longAt(position, 16);
    this.stamp = Bytes.longAt(position, 24);
    this.tail = tail;
  }

  static Journal create(Parts parts, Journals.State state) {
    long number = parts.newNumber();
    return new Journal(parts, state, Bytes.ofLongs(number, 0, 0, number), Bytes.EMPTY);
  }

  byte[] encodePosition() {
    assert firstChunk <= lastChunk : "a journal starts after its end";
    return Bytes.ofLongs(number, firstChunk, lastChunk, stamp);
  }

  byte[] tail() {
    return tail;
  }

  /// Returns about how many bytes the chunks hold.
  long bytes() {
    return (lastChunk - firstChunk) * (parts.tuning().get(Threshold.JOURNAL_TAIL_BYTES) + 1);
  }

  PendingItems pending() {
    PendingItems known = state.items;
    return known != null && isCurrent() ? known : restore();
  }

  private boolean isCurrent() {
    return state.stamp == stamp && state.chunk == lastChunk && state.offset == tail.length;
  }

  private PendingItems restore() {
    state.view().proceed();
    state.beforeReplay(bytes());
    PendingItems items = state.items;
    state.items = null;
    if (items != null && state.chunk >= firstChunk) {
      replay(items);
    }
    if (items == null || !isCurrent()) {
      items = new PendingItems(parts.tuning());
      state.chunk = firstChunk;
      state.offset = 0;
      replay(items);
      state.stamp = stamp;
    }
    assert isCurrent() : "a replay stopped in chunk " + state.chunk + " of " + lastChunk;
    state.items = items;
    state.resize(bytes());
    return items;
  }

  /// Applies the entries after the state's position. It stops early if that position is from
  /// another history, and falls inside an entry.
  private void replay(PendingItems items) {
    for (; state.chunk <= lastChunk; state.chunk++, state.offset = 0) {
      byte[] chunk =
          state.chunk == lastChunk
              ? tail
              : requireNonNull(parts.get(number, Bytes.ofLongs(state.chunk)), "missing chunk");
      int at = 0;
      while (at < Math.min(state.offset, chunk.length)) {
        at = end(chunk, at);
      }
      if (at != state.offset) {
        return;
      }
      for (; at < chunk.length; at = end(chunk, at)) {
        apply(items, chunk[at], Arrays.copyOfRange(chunk, at + ENTRY_HEADER, end(chunk, at)));
        state.stamp = KeyHash.extend(state.stamp, chunk, at, end(chunk, at), STAMP_FACTOR);
      }
      if (state.chunk == lastChunk) {
        state.offset = at;
        return;
      }
    }
  }

  private static int end(byte[] chunk, int entry) {
    return entry + ENTRY_HEADER + Bytes.intAt(chunk, entry + 1);
  }

  private void apply(PendingItems items, byte kind, byte[] content) {
    if (kind == APPLIED) {
      Packed range = new Packed(content);
      items.forget(range.get(0), range.get(1));
    } else {
      items.toggle(content, kind == ADDED, state.chunk);
    }
  }

  /// Records that an item is added or removed, and returns its block among the [#pending] items.
  int record(byte[] item, boolean adds) {
    PendingItems items = beginChange();
    int block = items.toggle(item, adds, lastChunk);
    append(adds ? ADDED : REMOVED, item);
    state.items = items;
    return block;
  }

  /// Removes the changes of [PendingItems#take], which the caller must apply to the tree.
  PendingItems.Run take(int block, int wanted) {
    PendingItems items = beginChange();
    PendingItems.Run run = items.take(block, wanted);
    append(APPLIED, Packed.of(0, run.low(), run.high()).bytes());
    for (long needed = Math.min(lastChunk, items.oldestChunk()); firstChunk < needed; ) {
      parts.delete(number, Bytes.ofLongs(firstChunk++));
    }
    state.resize(bytes());
    state.items = items;
    return run;
  }

  /// Takes the items out of the state, so that a failure leaves no half-changed copy behind.
  private PendingItems beginChange() {
    PendingItems items = pending();
    state.view().proceed();
    state.items = null;
    return items;
  }

  private void append(byte kind, byte[] content) {
    int at = tail.length;
    tail = Arrays.copyOf(tail, at + ENTRY_HEADER + content.length);
    tail[at] = kind;
    Bytes.putInt(tail, at + 1, content.length);
    System.arraycopy(content, 0, tail, at + ENTRY_HEADER, content.length);
    stamp = KeyHash.extend(stamp, tail, at, tail.length, STAMP_FACTOR);
    if (parts.tuning().exceeds(Threshold.JOURNAL_TAIL_BYTES, tail.length)) {
      parts.put(number, Bytes.ofLongs(lastChunk++), tail);
      tail = Bytes.EMPTY;
      state.resize(bytes());
    }
    state.stamp = stamp;
    state.chunk = lastChunk;
    state.offset = tail.length;
  }

  /// Deletes the chunks of a journal whose changes are all applied.
  void delete() {
    while (firstChunk < lastChunk) {
      parts.delete(number, Bytes.ofLongs(firstChunk++));
    }
    state.resize(0);
  }
}
