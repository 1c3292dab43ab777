package dev.varve.sync.subscription;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Subscription.Option;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.SubscriberSession;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The thread of one subscription, which starts an [Attempt] whenever the last one has ended.
///
/// @threads safe
final class Worker {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /// Enough for the deepest recursion of triggers.
  private static final long STACK_BYTES = 8 << 20;

  final Subscriber.Status status = new Subscriber.Status();
  private final SqlStore store;
  private final FunctionRegistry functions;
  private final int id;

  // Changed under the monitor.
  private volatile @Nullable Thread thread;
  private volatile @Nullable Attempt attempt;
  private @Nullable SqlTransaction suspender;
  private boolean closed;

  // Used by the thread.
  private long failed;
  private long retryNanos = POLL_NANOS;

  Worker(SqlStore store, FunctionRegistry functions, int id) {
    this.store = store;
    this.functions = functions;
    this.id = id;
  }

  private @Nullable Subscription enabled() {
    Entry entry = closed ? null : store.schema().catalog().find(id);
    return entry != null
            && entry.definition() instanceof Subscription found
            && found.is(Option.ENABLED)
        ? found
        : null;
  }

  /// Starts the thread if it is needed. A change of the schema may also have cured its last error.
  synchronized void wake() {
    if (thread == null && enabled() != null) {
      thread =
          Thread.ofPlatform()
              .daemon()
              .name("varve-subscription")
              .stackSize(STACK_BYTES)
              .start(this::work);
    } else if (attempt == null) {
      LockSupport.unpark(thread);
    }
  }

  private void work() {
    while (prepare()) {
      Attempt next = attempt;
      if (next != null) {
        follow(next);
      }
      if (next == null || !next.stopped) {
        LockSupport.parkNanos(next == null ? POLL_NANOS : retryNanos);
      }
    }
  }

  /// Creates the next attempt unless the subscription is suspended. Returns false if the thread
  /// must end.
  private synchronized boolean prepare() {
    suspender = suspender != null && suspender.isEnded() ? null : suspender;
    Subscription subscription = enabled();
    if (subscription == null) {
      thread = null;
    } else if (suspender == null) {
      attempt =
          new Attempt(subscription, new SubscriberSession(store, functions, subscription), status);
    }
    return subscription != null;
  }

  private void follow(Attempt running) {
    SqlException error = null;
    try (running) {
      running.run(failed);
    } catch (SQLException e) {
      error = Publisher.failure(e);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      error = Failures.translate(e);
    } finally {
      attempt = null;
    }
    if (error != null && !running.stopped) {
      recover(running, error);
    }
    status.copying = 0;
  }

  /// Lost connections, conflicts, cancellations and I/O errors are not the data's fault.
  static boolean isRejection(SqlException error) {
    return !error.code().matches("(08|40|57|58).*");
  }

  private void recover(Attempt ended, SqlException error) {
    boolean rejected = isRejection(error);
    retryNanos = status.error == null ? POLL_NANOS : Math.min(RETRY_NANOS_MAX, 4 * retryNanos);
    String text = error.reasonAndDetail();
    if (rejected && ended.batched > 0) {
      failed = ended.lastTransaction;
      if (ended.batched > 1) {
        return; // The next attempt commits the earlier ones, and finds the one that fails.
      }
      text += " (in the transaction with lsn " + Lsn.text(failed) + ")";
    }
    (status.copying == 0 ? status.applyErrors : status.copyErrors).incrementAndGet();
    if (!text.equals(status.error)) {
      warn("The " + ended.subscription + " has failed: " + text);
    }
    status.error = text;
    if (ended.diverged || (rejected && ended.subscription.is(Option.DISABLE_ON_ERROR))) {
      try (SubscriberSession local = new SubscriberSession(store, functions, ended.subscription)) {
        local
            .session
            .execute("ALTER SUBSCRIPTION " + Quoting.name(ended.subscription.name()) + " DISABLE")
            .close();
      } catch (SqlException e) {
        warn("Cannot disable the " + ended.subscription + ": " + e.reason());
      }
    }
  }

  static void warn(String message) {
    System.getLogger(Worker.class.getName()).log(System.Logger.Level.WARNING, message);
  }

  /// Returns when the running attempt has ended. No other starts while the transaction is open.
  void suspend(SqlTransaction transaction) {
    synchronized (this) {
      if (attempt != null && thread == Thread.currentThread()) {
        throw new SqlException(
            SqlState.OBJECT_IN_USE, "a subscription's trigger cannot change that subscription");
      }
      suspender = transaction;
    }
    while (attempt != null) {
      transaction.session().check();
      interrupt();
    }
  }

  /// Returns when the thread has ended.
  void close() {
    synchronized (this) {
      closed = true;
    }
    Thread running = thread;
    while (running != null && running.isAlive()) {
      interrupt();
    }
  }

  private void interrupt() {
    Optional.ofNullable(attempt).ifPresent(Attempt::stop);
    LockSupport.unpark(thread);
    LockSupport.parkNanos(POLL_NANOS);
  }
}
