package dev.varve.sql.exec.batch;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.memory.MemoryQueue;
import dev.varve.sql.monitor.TempFiles;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.FaultPoint;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The memory and temporary files of a running statement.
///
/// Memory is charged to the store's budget. It is on the heap, which can be smaller than the
/// budget, so all statements of the process together also stay within a third of the heap. Beyond
/// that, a statement may use its minimum, for which the [MemoryQueue] admits it once it has more
/// than a few rows.
///
/// @threads safe, as are its accounts
public final class Workspace {
  /// What each operator may use when the budget is exhausted.
  public static final long MINIMUM_BYTES = 512 << 10;

  /// The buffers of a temporary file, or of a statement's small structures together.
  public static final long FILE_BYTES = 128 << 10;

  private static final boolean INJECTS_FAULTS = Workspace.class.desiredAssertionStatus();
  private static final long STEP_BYTES = 64 << 10;
  private static final long HEAP_LIMIT = Runtime.getRuntime().maxMemory() / 3;
  private static final long OPERATOR_LIMIT = Math.min(HEAP_LIMIT / 3 * 2, 2L << 30);
  private static final AtomicLong HEAP_USED = new AtomicLong();

  public final Tuning tuning;
  private final Supplier<StatementContext> context;
  private final Supplier<Store> store;
  private final Runnable cancellation;
  private BooleanSupplier mayGrow = () -> true;
  private final Set<SpillFile> files = new HashSet<>();
  private @Nullable MemoryReservation reservation;
  private final boolean hasStatement;
  private long minimum = FILE_BYTES;
  private volatile MemoryQueue.@Nullable Ticket ticket;

  /// The memory in use that the budget has not granted, apart from that of the scans.
  private final AtomicLong ungranted = new AtomicLong();

  private volatile long scanBytes;
  private long reserved;
  private long peakBytes;
  private long spilledBytes;
  private UnaryOperator<SpillFile> meter = file -> file;

  public Workspace(Tuning tuning, Supplier<StatementContext> context) {
    this(tuning, context, () -> context.get().store(), () -> context.get().checkCancelled(), true);
    meter = file -> context.get().transaction().session().activity().tempFiles().meter(file);
    if (INJECTS_FAULTS) {
      mayGrow = () -> context.get().transaction().passes(FaultPoint.GROWTH);
    }
  }

  /// Creates a workspace that outlives its statement, and so can only store rows.
  public Workspace(Tuning tuning, Store store, Runnable cancellation) {
    this(
        tuning,
        () -> {
          throw new IllegalStateException("the workspace has no statement");
        },
        () -> store,
        cancellation,
        false);
  }

  private Workspace(
      Tuning tuning,
      Supplier<StatementContext> context,
      Supplier<Store> store,
      Runnable cancellation,
      boolean hasStatement) {
    this.hasStatement = hasStatement;
    this.tuning = tuning;
    this.context = context;
    this.store = store;
    this.cancellation = cancellation;
  }

  /// The memory of one data structure.
  public final class Account {
    private volatile long held;

    /// The part of it that the budget has not granted.
    private long forced;

    /// Records the structure's size, and returns false if it must stop growing.
    public boolean resize(long bytes) {
      if (INJECTS_FAULTS && !mayGrow.getAsBoolean()) {
        return false;
      }
      return !tuning.reaches(Threshold.SPILL_BYTES, bytes) && grow(bytes);
    }

    private boolean grow(long bytes) {
      if (bytes < held + STEP_BYTES) {
        return true;
      }
      admit();
      synchronized (Workspace.this) {
        if (bytes > held) {
          if (bytes > OPERATOR_LIMIT) {
            return false;
          }
          if (!tryReserve(bytes - held)) {
            if (bytes > MINIMUM_BYTES || !hasStatement) {
              return false;
            }
            reservation().reserve(bytes - held);
            ungranted.addAndGet(bytes - held);
            forced += bytes - held;
          }
          charge(bytes - held);
          held = bytes;
        }
        return true;
      }
    }

    /// Like [#resize], for a structure that cannot spill.
    public void require(long bytes, String what) {
      if (!grow(bytes)) {
        throw new SqlException(
            SqlState.OUT_OF_MEMORY,
            what
                + " needs more than "
                + (held >> 10)
                + " KiB of memory; raise the store's memory budget and the heap size, or select"
                + " fewer rows");
      }
    }

    /// Returns the memory.
    public void release() {
      if (held == 0) {
        return;
      }
      synchronized (Workspace.this) {
        if (reservation != null) {
          reservation.release(held);
          charge(-held);
          ungranted.addAndGet(-forced);
        }
        held = 0;
        forced = 0;
      }
    }
  }

  /// Opens an empty account.
  public Account account() {
    return new Account();
  }

  /// Adds an operator's minimum to that of each run.
  public void addMinimum(long bytes) {
    minimum += bytes;
  }

  /// Waits until the statement has its minimum. Call it before using much memory.
  public void admit() {
    if (ticket == null && hasStatement) {
      takeTicket();
    }
    proceed();
  }

  private synchronized void takeTicket() {
    if (ticket == null) {
      ticket =
          MemoryQueue.forQuery(
              store.get(),
              context.get().transaction().session().activity(),
              minimum,
              () -> FILE_BYTES + ungranted.get() + scanBytes);
    }
  }

  /// Reports that an admitted statement is working, and waits if it has been suspended.
  public void proceed() {
    MemoryQueue.Ticket place = ticket;
    if (place != null) {
      place.enter(cancellation);
    }
  }

  /// Notes what the statement's scans hold now, and admits it if that is much.
  public void scansHold(long bytes) {
    scanBytes = bytes;
    if (bytes >= STEP_BYTES) {
      admit();
    } else {
      proceed();
    }
  }

  /// Notes that another account has taken over what the scans hold.
  public void forgetScans() {
    scanBytes = 0;
  }

  /// Counts buffers that are part of the minimum, or releases them if the number is negative.
  void buffer(long bytes) {
    ungranted.addAndGet(bytes);
  }

  private MemoryReservation reservation() {
    if (reservation == null) {
      reservation = store.get().memoryReservation();
    }
    return reservation;
  }

  private boolean tryReserve(long bytes) {
    return HEAP_USED.get() + bytes <= HEAP_LIMIT && reservation().tryReserve(bytes);
  }

  private void charge(long bytes) {
    HEAP_USED.addAndGet(bytes);
    reserved += bytes;
    assert reserved >= 0 : "released " + -reserved + " bytes too many";
    peakBytes = Math.max(peakBytes, reserved);
  }

  /// Counts the files of a workspace without a statement toward a session.
  public Workspace meteredBy(TempFiles session) {
    meter = session::meter;
    return this;
  }

  synchronized SpillFile createFile() {
    SpillFile file = meter.apply(store.get().createSpillFile());
    files.add(file);
    buffer(FILE_BYTES);
    return file;
  }

  synchronized void delete(SpillFile file) {
    if (files.remove(file)) {
      buffer(-FILE_BYTES);
      spilledBytes += file.size();
      file.close();
    }
  }

  /// Returns the threads for work on this many rows in memory.
  public Workers workers(long rows) {
    return tuning.reaches(Threshold.DIVIDED_MEMORY_ROWS, rows)
        ? new Workers(context.get().workers(), Workers.limit(context.get()))
        : Workers.ALONE;
  }

  /// Returns the size of the pieces in which threads read rows in memory, or 0 if one reads all.
  public int pieceRows(long rows) {
    return workers(rows).threads() > 1
        ? Math.max(1, tuning.get(Threshold.DIVIDED_MEMORY_ROWS) / 4)
        : 0;
  }

  /// Returns the running statement.
  public FunctionContext functions() {
    return context.get();
  }

  /// Throws if the statement was cancelled or has timed out.
  public void checkCancelled() {
    cancellation.run();
    proceed();
  }

  /// Returns the most memory that was reserved at one time.
  public long peakBytes() {
    return peakBytes;
  }

  /// Returns the total size of the temporary files deleted so far.
  public long spilledBytes() {
    return spilledBytes;
  }

  /// Releases whatever a failed or abandoned statement still holds.
  public void release() {
    MemoryQueue.Ticket place = ticket;
    if (place != null) {
      ticket = null;
      place.leave();
    }
    if (!files.isEmpty()) {
      List.copyOf(files).forEach(this::delete);
    }
    if (reservation != null) {
      reservation.close();
      reservation = null;
      charge(-reserved);
    }
    if (place != null) {
      ungranted.set(0);
    }
  }
}
