package dev.varve.log;

import dev.varve.base.Bytes;
import dev.varve.base.FailureLatch;
import dev.varve.fs.NoSpaceException;
import dev.varve.log.RecoveredLog.RecoveredLane;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A part of the log that is written independently of the others: a chain of segments with one
/// writer at a time.
///
/// @threads each method says which lock it needs
final class Lane {

  private final LogEnvironment env;
  private final LogOptions options;
  private final int number;
  private final AtomicLong sequence;
  private final boolean alone;
  private final Runnable onFilled;
  private final int salt;
  private final @Nullable RecordEncryptor encryptor;

  /// One writer at a time: guards everything below. First in the order of locks.
  final ReentrantLock lock = new ReentrantLock();

  private final SegmentMaker maker;
  private final CRC32C crc = new CRC32C();
  private final byte[] scratch = new byte[64];

  /** The segments before the active one that are not wholly synced and closed, oldest first. */
  private final Deque<Segment> unsynced = new ArrayDeque<>();

  private final FoundSegments found;

  /** The segments before the active one, oldest first. */
  private final List<ClosedSegment> closed = new ArrayList<>();

  private @Nullable Segment active;
  private LaneEnd previous;
  private int lastChecksum;
  private boolean asked;
  private long askBelow;
  private long nextBytes;
  private long records;
  private long bytes;

  /** What `bytes` was when it was looked at last how fast the lane is. */
  private long bytesSeen;

  private long stampedMicros;
  private int stampedPeriod;

  Lane(
      LogEnvironment env,
      LogOptions options,
      int number,
      AtomicLong sequence,
      boolean alone,
      RecoveredLane recovered,
      SegmentMaker maker,
      Runnable onFilled) {
    this.env = env;
    this.options = options;
    this.number = number;
    this.sequence = sequence;
    this.salt = env.store().salt();
    this.encryptor = RecordEncryptor.of(env.store());
    this.previous = recovered.end();
    this.closed.addAll(recovered.segments());
    this.found = new FoundSegments(env, number, recovered.segments());
    this.nextBytes = options.segmentBytesFirst();
    this.alone = alone;
    this.maker = maker;
    this.onFilled = onFilled;
  }

  /// Makes the first segment of this incarnation, unless it is there, with a durable begin. Nothing
  /// may be appended before every lane has done this.
  ///
  /// @throws IOException when the device refuses to make the segment, which may be tried again; or
  ///   when it refuses the begin, which is final and fails the environment
  void begin(long durableThrough) throws IOException {
    lock.lock();
    try {
      if (active != null) {
        return;
      }
      Segment first = maker.take(nextBytes, SegmentMaker.PAGE_BYTES, previous.segment());
      try {
        writeBegin(first, previous, durableThrough);
        first.force(first.end(), false);
      } catch (Throwable failure) {
        // Its begin may never reach the device: where another attempt is made, it takes another.
        maker.giveUp(first, failure);
        if (!(failure instanceof NoSpaceException)) {
          Throwable _ = env.failure().fail(failure);
        }
        throw failure;
      }
      install(first, previous);
    } finally {
      lock.unlock();
    }
  }

  private Segment segment() {
    if (active == null) {
      throw new IllegalStateException("lane " + number + " has not begun");
    }
    return active;
  }

  /** Writes what must stand in a segment before anything else can count there. */
  private void writeBegin(Segment segment, LaneEnd before, long durableThrough) throws IOException {
    // Not the scratch: what is about to be appended may stand in it.
    byte[] begin = new byte[(int) RecordHeader.size(LaneEnd.PAYLOAD_BYTES)];
    before.writePayload(begin, RecordHeader.SIZE);
    put(
        segment,
        begin,
        LaneEnd.PAYLOAD_BYTES,
        RecordKind.BEGIN,
        sequence.get(),
        durableThrough,
        true);
  }

  /** Has a segment whose begin is written take the records from now on. */
  private void install(Segment segment, LaneEnd before) {
    // The first segment of a process may be all that it needs, and a slow writer has time.
    askBelow = maker.pace().beginSegment() ? Long.MAX_VALUE : segment.size() / 2;
    active = segment;
    previous = before;
    asked = false;
    nextBytes = Math.min(segment.size() * 2, options.segmentBytesMax());
  }

  /// Appends a record whose payload begins 32 bytes into `array`, with at least 7 bytes to spare
  /// behind it. Needs the lane's lock. Answers its sequence number: the next, or for kinds without
  /// one the last given.
  ///
  /// @param through whether a sync follows, so that the mapping is not worth using
  /// @param useReserve whether the part of a segment may be used that is kept for a full disk
  /// @throws dev.varve.fs.NoSpaceException when there is no room and no space to make any; nothing
  ///   was appended and no number given
  /// @throws IOException when the device refuses
  long append(
      RecordKind kind,
      byte[] array,
      int payloadLength,
      long durableThrough,
      boolean through,
      boolean useReserve)
      throws IOException {
    RecordEncryptor encrypting = kind.isNumbered() ? encryptor : null;
    int length = payloadLength + (encrypting == null ? 0 : env.store().cipher().overhead());
    // Allocated before a number is taken, so that running out of memory fails only this commit.
    byte[] record = encrypting == null ? array : encrypting.buffer(length);
    long size = RecordHeader.size(length);
    maker.margin().require(size, useReserve);
    Segment segment = segment();
    if (segment.remaining() - segment.reserve() < size) {
      segment = makeRoom(segment, size, durableThrough, useReserve);
    } else if (!asked && segment.remaining() < askBelow) {
      asked = true;
      maker.prepare(nextBytes, segment.place().number());
    }
    FailureLatch failure = env.failure();
    boolean whole = false;
    try {
      long assigned = kind.isNumbered() ? nextSequence() : sequence.get();
      if (encrypting != null) {
        encrypting.encrypt(segment, kind, assigned, array, payloadLength, record);
      }
      boolean mapped = !through && maker.pace().maps(size, durableThrough);
      putOrFail(segment, record, length, kind, assigned, durableThrough, !mapped);
      whole = true;
      return assigned;
    } finally {
      // Nobody may wait for a record that has a number and will never be whole.
      if (!whole) {
        failure.abandoned = true;
      }
    }
  }

  /** With one lane its lock guards the numbers, and a store without a fence will do. */
  private long nextSequence() {
    if (!alone) {
      return sequence.incrementAndGet();
    }
    long next = sequence.getPlain() + 1;
    sequence.setRelease(next);
    return next;
  }

  private Segment makeRoom(Segment full, long size, long durableThrough, boolean useReserve)
      throws IOException {
    long needed =
        SegmentHeader.SIZE + RecordHeader.size(LaneEnd.PAYLOAD_BYTES) + size + RecordHeader.SIZE;
    LaneEnd before = endOf(full);
    Segment next;
    try {
      next = takeBegun(Segment.withReserve(needed), before, durableThrough);
    } catch (IOException e) {
      if (useReserve && full.remaining() >= size) {
        return full;
      }
      throw e;
    }
    leave(full, next, before, durableThrough);
    onFilled.run();
    return next;
  }

  /** Goes on in another segment, whose begin is written. */
  private void leave(Segment full, Segment next, LaneEnd before, long durableThrough)
      throws IOException {
    try {
      closed.add(ClosedSegment.of(full, env.clock().wallMillis()));
      unsynced.add(full);
      install(next, before);
      writeContinued(full, durableThrough);
    } catch (Throwable cause) {
      // The next segment says where this one ends: what came behind that would never be found.
      Throwable _ = env.failure().fail(cause);
      throw cause;
    }
  }

  private LaneEnd endOf(Segment last) {
    return new LaneEnd(last.place().number(), last.end(), last.lastSequence(), lastChecksum);
  }

  /** Says in a full segment that there is another, so that it is missed if it ever is missing. */
  private void writeContinued(Segment full, long durableThrough) throws IOException {
    int lastOfNext = lastChecksum;
    byte[] record = new byte[RecordHeader.SIZE];
    putOrFail(full, record, 0, RecordKind.CONTINUED, full.lastSequence(), durableThrough, true);
    lastChecksum = lastOfNext;
  }

  /** The next segment, with its begin. */
  private Segment takeBegun(long bytesMin, LaneEnd before, long durableThrough) throws IOException {
    Segment next = maker.take(nextBytes, bytesMin, before.segment());
    try {
      writeBegin(next, before, durableThrough);
    } catch (Throwable failure) {
      maker.giveUp(next, failure);
      throw failure;
    }
    return next;
  }

  /** Puts a record where there is room for it; what goes wrong fails the environment. */
  private void putOrFail(
      Segment segment,
      byte[] array,
      int payloadLength,
      RecordKind kind,
      long assigned,
      long durableThrough,
      boolean through)
      throws IOException {
    try {
      put(segment, array, payloadLength, kind, assigned, durableThrough, through);
    } catch (NoSpaceException e) {
      // The room was there before: the device has broken its word.
      IOException cause = new IOException("preallocated space ran out: " + e.getMessage(), e);
      Throwable _ = env.failure().fail(cause);
      throw cause;
    } catch (Throwable cause) {
      Throwable _ = env.failure().fail(cause);
      throw cause;
    }
  }

  private void put(
      Segment segment,
      byte[] array,
      int payloadLength,
      RecordKind kind,
      long assigned,
      long durableThrough,
      boolean through)
      throws IOException {
    RecordHeader.write(array, payloadLength, kind, segment.place(), assigned, durableThrough);
    int checksum = RecordHeader.seal(array, payloadLength, salt, crc);
    int size = (int) RecordHeader.size(payloadLength);
    Arrays.fill(array, RecordHeader.SIZE + payloadLength, size, (byte) 0);
    segment.append(array, size, assigned, through);
    lastChecksum = checksum;
    records++;
    bytes += size;
  }

  /// Appends a record without a payload. Needs the lane's lock.
  ///
  /// @throws IOException when the device refuses
  void appendControl(RecordKind kind, long durableThrough) throws IOException {
    long _ = append(kind, scratch, 0, durableThrough, true, true);
  }

  /// Appends a [timestamp][LogTimes] unless the last one is recent and of the same period. Needs
  /// the lane's lock.
  ///
  /// @throws IOException if an I/O error occurs
  void stamp(int period, long durableThrough, boolean through, boolean useReserve)
      throws IOException {
    long now = env.clock().wallMicros();
    if (period != stampedPeriod || Math.abs(now - stampedMicros) >= LogTimes.RESOLUTION_MICROS) {
      Bytes.putLong(scratch, RecordHeader.SIZE, now);
      long _ = append(RecordKind.MARK, scratch, Long.BYTES, durableThrough, through, useReserve);
      stampedMicros = now;
      stampedPeriod = period;
    }
  }

  /// Appends a checkpoint, unless the lane is not open. Needs the lane's lock.
  ///
  /// @throws IOException when the device refuses
  void appendCheckpoint(long flushedThrough, long durableThrough) throws IOException {
    if (active == null) {
      return;
    }
    Bytes.putLong(scratch, RecordHeader.SIZE, flushedThrough);
    long _ = append(RecordKind.CHECKPOINT, scratch, Long.BYTES, durableThrough, false, true);
  }

  /// What is to be forced so that everything appended by now is durable. Needs the lane's lock for
  /// a moment.
  List<Forcing> unforced() {
    lock.lock();
    try {
      List<Forcing> list = new ArrayList<>(unsynced.size() + 1);
      for (Segment segment : unsynced) {
        list.add(new Forcing(segment, segment.end(), true));
      }
      if (active != null) {
        list.add(new Forcing(active, active.end(), false));
      }
      return list;
    } finally {
      lock.unlock();
    }
  }

  /// A segment, up to where to force it, and whether that is all of it.
  record Forcing(Segment segment, long end, boolean full) {}

  /// Forces. Needs the log's sync lock, and not the lane's.
  ///
  /// @throws IOException when that failed
  void force(List<Forcing> list) throws IOException {
    for (Forcing one : list) {
      one.segment.force(one.end, one.full);
    }
    closeForced();
  }

  /** Closes the segments behind the active one that are durable as a whole. */
  private void closeForced() throws IOException {
    List<Segment> done = new ArrayList<>();
    lock.lock();
    try {
      for (Iterator<Segment> it = unsynced.iterator(); it.hasNext(); ) {
        Segment segment = it.next();
        if (segment.unforced() == 0) {
          it.remove();
          done.add(segment);
        }
      }
    } finally {
      lock.unlock();
    }
    for (Segment segment : done) {
      segment.close();
    }
  }

  /// What recovery found of the lane.
  FoundSegments found() {
    return found;
  }

  /// The lowest segment with a record past `flushedThrough`, or the active one, or the next.
  long firstNeeded(long flushedThrough) {
    lock.lock();
    try {
      for (ClosedSegment segment : closed) {
        if (segment.lastSequence() > flushedThrough) {
          return segment.number();
        }
      }
      return active == null
          ? closed.isEmpty() ? previous.segment() + 1 : closed.getLast().number()
          : active.place().number();
    } finally {
      lock.unlock();
    }
  }

  /// Goes on in a segment as short as the first one, if every record is among the first
  /// `flushedThrough` and the active one is longer; keeps nothing for reuse then. Answers whether
  /// it did. No writer waits for it.
  ///
  /// @throws IOException when the device refuses; the lane goes on where it was, unless that failed
  ///   the environment
  boolean rest(long flushedThrough, long durableThrough) throws IOException {
    long number = numberToLeave(flushedThrough);
    if (number == 0) {
      return false;
    }
    long bytesFirst = options.segmentBytesFirst();
    maker.shrink(bytesFirst, number);
    lock.lock();
    try {
      // Who wrote meanwhile finds the short segment ready.
      if (numberToLeave(flushedThrough) != number) {
        return false;
      }
      Segment last = segment();
      LaneEnd before = endOf(last);
      nextBytes = maker.limited(bytesFirst);
      leave(last, takeBegun(nextBytes, before, durableThrough), before, durableThrough);
      return true;
    } finally {
      lock.unlock();
    }
  }

  void retryDeletions() throws IOException {
    maker.retryDeletions();
  }

  /// Continues in a new segment that is not a recycled one, and returns its number.
  ///
  /// @throws IOException if an I/O error occurs
  long startAfresh(long durableThrough) throws IOException {
    maker.releaseIdle();
    lock.lock();
    try {
      maker.discardSpare();
      Segment last = segment();
      LaneEnd before = endOf(last);
      nextBytes = maker.limited(options.segmentBytesFirst());
      Segment next = takeBegun(nextBytes, before, durableThrough);
      leave(last, next, before, durableThrough);
      return next.place().number();
    } finally {
      lock.unlock();
    }
  }

  /** The number of the active segment if it is long and holds nothing that is needed, else 0. */
  private long numberToLeave(long flushedThrough) {
    lock.lock();
    try {
      return active == null
              || active.size() <= options.segmentBytesFirst()
              || sequence.get() > flushedThrough
          ? 0
          : active.place().number();
    } finally {
      lock.unlock();
    }
  }

  /// Keeps no more for reuse than what the lane takes in `times` as long as it is since the last
  /// look, at the pace that it had. Answers whether it keeps anything.
  ///
  /// @throws IOException when a file cannot be removed
  boolean trim(int times) throws IOException {
    long since;
    lock.lock();
    try {
      since = bytes - bytesSeen;
      bytesSeen = bytes;
    } finally {
      lock.unlock();
    }
    return maker.keep(since * times) > 0;
  }

  /// Gives back the segments below `firstNeeded`, to be used again or to be removed.
  ///
  /// @throws IOException when a file cannot be removed
  void retire(long firstNeeded, boolean reuse) throws IOException {
    List<ClosedSegment> gone = new ArrayList<>();
    lock.lock();
    try {
      long open = unsynced.isEmpty() ? Long.MAX_VALUE : unsynced.getFirst().place().number();
      for (Iterator<ClosedSegment> it = closed.iterator(); it.hasNext(); ) {
        ClosedSegment segment = it.next();
        if (segment.number() < firstNeeded && segment.number() < open) {
          it.remove();
          gone.add(segment);
        }
      }
    } finally {
      lock.unlock();
    }
    // The lane's next ones have this length; shorter ones are of no use.
    long size = maker.limited(options.segmentBytesMax());
    List<ClosedSegment> usable = gone.stream().filter(one -> reuse && one.bytes() == size).toList();
    gone.removeAll(usable);
    maker.remove(gone);
    maker.retire(usable);
  }

  /// The segments before the active one, oldest first.
  List<ClosedSegment> closed() {
    lock.lock();
    try {
      return List.copyOf(closed);
    } finally {
      lock.unlock();
    }
  }

  /// The segments that count, oldest first, and up to where.
  List<SegmentRange> ranges() {
    lock.lock();
    try {
      List<ClosedSegment> all = active == null ? closed : all();
      return all.stream().map(segment -> segment.range(number)).toList();
    } finally {
      lock.unlock();
    }
  }

  /// How many bytes no sync has covered.
  long unforcedBytes() {
    return unforced().stream().mapToLong(one -> one.segment.unforced()).sum();
  }

  /// Figures of this moment.
  LaneFigures figures() {
    long[] idle = maker.idle();
    lock.lock();
    try {
      long segmentBytes = idle[0] + closed.stream().mapToLong(ClosedSegment::bytes).sum();
      long segments = idle[1] + closed.size();
      if (active != null) {
        segmentBytes += active.size();
        segments++;
      }
      return new LaneFigures(
          records,
          bytes,
          segments,
          segmentBytes,
          unforcedBytes(),
          maker.made(),
          maker.reused(),
          maker.waits());
    } finally {
      lock.unlock();
    }
  }

  /** Every segment, with what the active one holds by now. */
  private List<ClosedSegment> all() {
    List<ClosedSegment> all = new ArrayList<>(closed);
    all.add(ClosedSegment.of(segment(), env.clock().wallMillis()));
    return all;
  }

  /// Closes every file; after `sealed`, cuts the active segment to what it holds.
  ///
  /// @throws IOException when that failed
  void close(boolean sealed) throws IOException {
    lock.lock();
    try {
      for (Segment segment : unsynced) {
        segment.close();
      }
      unsynced.clear();
      if (active != null) {
        Segment last = active;
        active = null;
        if (sealed) {
          last.closeAndCut();
        } else {
          last.close();
        }
      }
    } finally {
      lock.unlock();
    }
    maker.close();
  }
}
