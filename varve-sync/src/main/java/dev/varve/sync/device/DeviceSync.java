package dev.varve.sync.device;

import dev.varve.kv.StoreClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a device's sync, in the background or on a caller's thread. Its calls throw
/// [IncompleteException] if a table cannot be sent or compared.
///
/// @threads safe
public final class DeviceSync implements AutoCloseable {
  private static final long LOSS_REPORT_NANOS = 60_000_000_000L;

  private final Link link;
  private final Sender sender;
  private final Duration timeout;

  /// Guards the sender. It is fair, so that [#once] gets its turn.
  private final ReentrantLock lock = new ReentrantLock(true);

  private final CountDownLatch closing = new CountDownLatch(1);
  private @Nullable Thread thread;

  DeviceSync(Link link, Sender sender, Duration timeout) {
    this.link = link;
    this.sender = sender;
    this.timeout = timeout;
  }

  /// Sends changes on a background thread until [#close]. Failures are logged, shown by [#status]
  /// and retried.
  public synchronized void start() {
    requireOpen();
    if (thread == null) {
      thread = Thread.ofPlatform().daemon().name("varve-sync").start(this::run);
    }
  }

  private void run() {
    Map<String, TableProgress> earlier = new LinkedHashMap<>();
    long checked = System.nanoTime() - LOSS_REPORT_NANOS;
    try {
      for (long wait = 0; !closing.await(wait, TimeUnit.NANOSECONDS); ) {
        try {
          wait = locked(true, sender::step);
          if (System.nanoTime() - checked >= LOSS_REPORT_NANOS) {
            checked = System.nanoTime();
            status().forEach(table -> report(table, earlier.put(table.table(), table)));
          }
        } catch (OutOfMemoryError _) {
          wait = TimeUnit.SECONDS.toNanos(1); // The heap is usually full only for a moment.
        }
      }
    } catch (InterruptedException | StoreClosedException _) {
      // Nothing is left to send from.
    }
  }

  private static void report(TableProgress table, @Nullable TableProgress before) {
    if (table.backlog().lost() > (before == null ? 0 : before.backlog().lost())) {
      Sender.LOG.log(
          System.Logger.Level.WARNING,
          "retention has removed %d rows of %s before they were sent"
              .formatted(table.backlog().lost(), table.table()));
    }
    if (table.rejected().count() > (before == null ? 0 : before.rejected().count())) {
      Sender.LOG.log(
          System.Logger.Level.WARNING,
          "the %s has rejected %d rows of %s: %s"
              .formatted(
                  table.incoming() ? "device" : "base",
                  table.rejected().count(),
                  table.table(),
                  table.rejected().reason()));
    }
  }

  private <T> T locked(boolean logs, Supplier<T> action) {
    lock.lock();
    try {
      sender.logs = logs;
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /// Returns when each side has everything that was committed before the call.
  public List<TableProgress> once() {
    return locked(
        false,
        () -> {
          sender.discover();
          catchUp(sender.tables);
          List<TableProgress> tables = status();
          sender.discovery.problems.forEach((table, problem) -> {
            throw new IncompleteException("cannot sync " + table + ": " + problem);
          });
          for (TableProgress table : tables) {
            if (table.rejected().count() > 0 && table.incoming()) {
              throw new IncompleteException(
                  "cannot receive all of %s: the device has rejected %d rows (%s)"
                      .formatted(
                          table.table(), table.rejected().count(), table.rejected().reason()));
            } else if (table.rejected().count() > 0) {
              throw new IncompleteException(
                  "cannot sync all of %s: the base has rejected %d rows (%s); see varve_sync.rejected there"
                      .formatted(
                          table.table(), table.rejected().count(), table.rejected().reason()));
            }
          }
          requireWhole();
          return tables;
        });
  }

  /// Throws if rows have been lost since the last call, or the base needs a repair.
  private void requireWhole() {
    List<String> lines = new ArrayList<>();
    for (Flow flow : sender.tables) {
      if (flow instanceof TableSender table) {
        long lost = table.takeLosses();
        if (lost > 0) {
          lines.add(
              "cannot sync all of %s: %d rows were deleted before they were sent, by max_size, drop_chunks or a full disk; the base has the others"
                  .formatted(table.name, lost));
        } else if (table.needsRepair()) {
          lines.add("cannot sync all of " + table.name + ": " + TableSender.NEEDS_REPAIR);
        }
      }
    }
    if (!lines.isEmpty()) {
      throw new IncompleteException(String.join("; ", lines));
    }
  }

  /// Sends what is waiting, and compares each table with the base's.
  public List<Differences> check() {
    return compare(Comparison.Mode.CHECK);
  }

  /// Like [#check], but also removes the differences.
  public List<Differences> repair() {
    return compare(Comparison.Mode.REPAIR);
  }

  private List<Differences> compare(Comparison.Mode mode) {
    return locked(
        false,
        () -> {
          sender.discover();
          List<Flow> sent = sender.tables.stream().filter(TableSender.class::isInstance).toList();
          catchUp(sent);
          List<Differences> found = sender.forEach("check", (table, to) -> table.compare(to, mode));
          if (mode == Comparison.Mode.REPAIR) {
            catchUp(sender.tables);
          }
          return found;
        });
  }

  private void catchUp(List<Flow> tables) {
    try {
      sendThrough(tables, System.nanoTime());
      // A row may have been rejected for lack of one that another table has sent since.
      for (long before = Long.MAX_VALUE, left = rejected();
          left > 0 && left < before;
          left = rejected()) {
        before = left;
        var _ =
            sender.forEach(
                "sync",
                (table, to) -> {
                  if (tables.contains(table)) {
                    table.retryRejected(to);
                  }
                  return true;
                });
      }
    } finally {
      sender.tables.forEach(Flow::flush);
      sender.tellBase(true);
    }
  }

  private long rejected() {
    return sender.tables.stream().mapToLong(Flow::rejected).sum();
  }

  private void sendThrough(List<Flow> tables, long start) {
    sender.hurry();
    long advanced = System.nanoTime();
    while (true) {
      requireOpen();
      List<Flow> open = tables.stream().filter(table -> !table.isCompleteSince(start)).toList();
      if (open.isEmpty()) {
        return;
      }
      long left = timeout.toNanos() - (System.nanoTime() - advanced);
      if (left <= 0
          || isLasting(sender.linkFailure)
          || open.stream().allMatch(table -> isLasting(table.failure))) {
        throw new IncompleteException(problems(open));
      }
      long before = sender.advances;
      long wait = sender.step(tables);
      advanced = sender.advances > before ? System.nanoTime() : advanced;
      try {
        var _ = closing.await(Math.min(wait, left), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new IncompleteException("the sync was interrupted");
      }
    }
  }

  private static boolean isLasting(@Nullable Failure failure) {
    return failure != null && failure.lasting();
  }

  private String problems(List<Flow> open) {
    Failure ofLink = sender.linkFailure;
    if (ofLink != null) {
      return "cannot sync with the base: " + ofLink.message();
    }
    List<String> lines = new ArrayList<>();
    for (Flow table : open) {
      Failure failure = table.failure;
      lines.add(
          "cannot sync "
              + table.name
              + ": "
              + (failure != null
                  ? failure.message()
                  : "a transaction that writes to it stays open"));
    }
    return String.join("; ", lines);
  }

  private void requireOpen() {
    if (sender.closed) {
      throw new IncompleteException("the sync is closed");
    }
  }

  /// Returns the progress of each table, by falling priority. It needs no connection.
  public List<TableProgress> status() {
    return sender.tables.stream().map(table -> table.status(sender.linkFailure)).toList();
  }

  /// Stops at once. Call [#once] first to send what is waiting.
  @Override
  public synchronized void close() {
    if (sender.closed) {
      return;
    }
    sender.closed = true;
    closing.countDown();
    link.close();
    var _ =
        locked(
            false,
            () -> {
              link.disconnect();
              sender.tables.forEach(Flow::close);
              return true;
            });
  }
}
