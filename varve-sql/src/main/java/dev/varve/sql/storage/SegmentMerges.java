package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.RangeEstimate;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SegmentLimits;
import dev.varve.sql.storage.column.SeriesEntries;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Joins small segments, and rewrites large ones with their loose entries, in the background. A
/// merge reads a snapshot and changes no row, so it takes no lock but that of its final commit.
///
/// @threads safe
final class SegmentMerges {

  /// Small segments are joined when they fill a segment, or are this many.
  private static final int RUN_SEGMENTS = 64;

  /// Between two large segments no more will come, so this many are enough.
  private static final int CLOSED_RUN_SEGMENTS = 4;

  private static final long IDLE_MILLIS = 5000;

  private record Band(Space space, int number) {}

  /// The rows near which segments have changed.
  private record Request(SeriesKey from, SeriesKey to) {
    Request with(Request other) {
      return new Request(
          from.isAfter(other.from) ? other.from : from, to.isAfter(other.to) ? to : other.to);
    }
  }

  /// Adjacent segments, and the last row of the one before them.
  private record Run(@Nullable SeriesKey after, List<Segment> segments) {
    KeyRange keys(byte[] prefix) {
      return SeriesView.span(prefix, after, segments.getLast().last);
    }
  }

  private final SqlStore store;
  private volatile boolean closed;

  // Guarded by this.
  private final SequencedMap<Band, Request> requests = new LinkedHashMap<>();
  private @Nullable Thread worker;
  private boolean working;

  SegmentMerges(SqlStore store) {
    this.store = store;
  }

  /// Asks for a look at the segments of some rows, after the running commit.
  synchronized void request(SeriesView view, SeriesKey from, SeriesKey to) {
    if (closed || store.isReadOnly()) {
      return;
    }
    requests.merge(new Band(view.space, view.band), new Request(from, to), Request::with);
    if (worker == null) {
      worker = Thread.ofPlatform().name("varve-sql-merge").daemon().start(this::work);
    }
    notifyAll();
  }

  private synchronized Map.@Nullable Entry<Band, Request> take() {
    working = false;
    notifyAll();
    try {
      long end = System.nanoTime() + IDLE_MILLIS * 1_000_000;
      while (requests.isEmpty() && !closed && System.nanoTime() < end) {
        wait(IDLE_MILLIS);
      }
    } catch (InterruptedException _) {
      requests.clear();
    }
    working = !closed && !requests.isEmpty();
    worker = working ? worker : null;
    return working ? requests.pollFirstEntry() : null;
  }

  private void work() {
    for (Map.Entry<Band, Request> next = take(); next != null; next = take()) {
      try {
        step(next.getKey(), next.getValue());
      } catch (VarveException | SqlException | OutOfMemoryError e) {
        log().log(System.Logger.Level.DEBUG, "Cannot merge segments now", e);
      } catch (RuntimeException e) {
        log().log(System.Logger.Level.WARNING, "Cannot merge segments", e);
      }
    }
  }

  private void step(Band band, Request request) {
    Space space = band.space;
    ReadView snapshot = store.committer.computeSerially(store::view);
    try {
      Table table = StagedCommit.tableOf(snapshot.schema, space);
      SpaceState state = store.find(space);
      if (table == null || state == null) {
        return;
      }
      SeriesView view = snapshot.series(space).band(band.number);
      if (snapshot.staged.containsKey(space)) {
        // The remaining steps of that commit would change these segments again.
        request(view, request.from, request.to);
        pause();
        return;
      }

      Run run =
          choose(
              view, state, SegmentLimits.of(store.storage.store(), store.tuning, table), request);
      if (run != null) {
        merge(table, view, run);
        SeriesKey last = run.segments.getLast().last;
        if (request.to.isAfter(last)) {
          request(view, new SeriesKey(last.time(), last.id() + 1), request.to);
        }
      }
    } finally {
      snapshot.release();
    }
  }

  private synchronized void pause() {
    try {
      for (long end = System.nanoTime() + 100_000_000; !closed && System.nanoTime() < end; ) {
        wait(100);
      }
    } catch (InterruptedException _) {
      requests.clear();
    }
  }

  private static @Nullable Run choose(
      SeriesView view, SpaceState state, SegmentLimits limits, Request request) {
    try (Cursor cursor = view.segments()) {
      SeriesKey after = seekStart(view, cursor, limits, request.from);
      List<Segment> run = new ArrayList<>();
      long rows = 0;
      long weight = 0;
      for (SeriesKey previous = after; cursor.isValid(); cursor.next()) {
        Segment segment = view.segment(cursor);
        rows += segment.rows;
        weight += segment.header.weight;
        boolean small = limits.isSmall(segment.header);
        boolean fenced = previous != null && state.hasFence(previous, segment.last);
        if (run.size() >= CLOSED_RUN_SEGMENTS
            && (!small || fenced || rows > limits.rows() || weight > limits.bytes())) {
          return new Run(after, run);
        }
        Run alone = new Run(previous, List.of(segment));
        RangeEstimate loose = view.stored.estimate(alone.keys(view.rowPrefix));
        if (SeriesCommit.isDue(segment, loose.count(), loose.bytes())) {
          return alone;
        }
        if (!small || fenced) {
          if (segment.last.isAfter(request.to)) {
            break;
          }
          run.clear();
          after = segment.last;
          rows = 0;
          weight = 0;
        } else {
          run.add(segment);
          if (run.size() == RUN_SEGMENTS) {
            return new Run(after, run);
          }
        }
        previous = segment.last;
      }
      return null;
    }
  }

  /// Moves to the first of the small segments before a row, and returns the row before that.
  private static @Nullable SeriesKey seekStart(
      SeriesView view, Cursor cursor, SegmentLimits limits, SeriesKey from) {
    boolean valid =
        cursor.seek(from.bytes(view.segmentPrefix)) ? cursor.previous() : cursor.seekToLast();
    for (int steps = 0;
        valid && steps < 2 * RUN_SEGMENTS && limits.isSmall(view.segment(cursor).header);
        steps++) {
      valid = cursor.previous();
    }
    SeriesKey after = valid ? SeriesKey.of(cursor.borrowKey()) : null;
    var _ = valid ? cursor.next() : cursor.seekToFirst();
    return after;
  }

  private void merge(Table table, SeriesView view, Run run) {
    List<Encoded> merged = new ArrayList<>();
    List<Long> uploads = new ArrayList<>();
    try (SeriesEntries rows = new SeriesEntries(view, run.keys(view.rowPrefix), false)) {
      SegmentChanges.rewrite(
          store,
          table,
          view,
          rows,
          segment -> {
            uploads.add(segment.number());
            merged.add(store.columns.uploads.upload(view.space, segment, table));
          });
      store
          .committer
          .computeSerially(() -> commit(table, view, run, merged))
          .ifPresent(store.committer::throttle);
    } finally {
      uploads.forEach(number -> store.columns.uploads.abandon(view.space, number));
    }
  }

  /// Returns the batch that it has written, unless the table or the segments have changed.
  private Optional<WriteBatch> commit(Table table, SeriesView view, Run run, List<Encoded> merged) {
    WriteBatch batch =
        store.schema().findTable(table.id()) == table ? replace(view, run, merged) : null;
    if (batch != null) {
      store.committer.deferThrottling(batch);
      store.committer.write(batch);
    }
    return Optional.ofNullable(batch);
  }

  /// Returns the batch that replaces the segments, or null if they have changed.
  private @Nullable WriteBatch replace(SeriesView view, Run run, List<Encoded> merged) {
    KeyspaceView keyspace = store.latest(view.space);
    try (Cursor headers = keyspace.cursor(run.keys(view.segmentPrefix))) {
      headers.seekToFirst();
      for (Segment segment : run.segments) {
        if (!headers.isValid()
            || !SeriesKey.of(headers.borrowKey()).equals(segment.last)
            || headers.borrowValue().compareTo(segment.stored) != 0) {
          return null;
        }
        headers.next();
      }
    }
    WriteBatch batch = new WriteBatch();
    SegmentChanges changes =
        new SegmentChanges(
            store,
            new SeriesView(store.columns, view.space, keyspace, true).band(view.band),
            batch);
    // A loose entry that has changed since the snapshot stays, and overrides the merged row.
    try (Cursor read = view.stored.cursor(run.keys(view.rowPrefix))) {
      read.seekToFirst();
      changes.removeLoose(run.keys(view.rowPrefix), latest -> isUnchanged(latest, read));
      if (read.isValid()) {
        // The merge has read an entry that no longer exists.
        return null;
      }
    }
    run.segments.forEach(changes::removeHeader);
    merged.forEach(changes::add);
    run.segments.forEach(changes::removeOutside);
    changes.finish();
    return batch;
  }

  /// Compares an entry with the next one of the snapshot, and moves past that if it has the same
  /// key.
  private static boolean isUnchanged(Cursor latest, Cursor read) {
    if (!read.isValid() || latest.borrowKey().compareTo(read.key()) != 0) {
      return false;
    }
    boolean same = latest.borrowValue().compareTo(read.value()) == 0;
    read.next();
    return same;
  }

  /// Waits for a running merge, and starts no other.
  synchronized void close() {
    closed = true;
    notifyAll();
    try {
      while (working) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Logging is slow to start, so a store does not start it until there is a message.
  private static System.Logger log() {
    return System.getLogger(SegmentMerges.class.getName());
  }
}
