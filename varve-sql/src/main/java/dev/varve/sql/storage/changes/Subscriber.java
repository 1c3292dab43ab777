package dev.varve.sql.storage.changes;

import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.syntax.Name;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Connects to publishers and runs the enabled subscriptions. The module `varve-sync` provides it.
public interface Subscriber extends Feature {
  /// What a subscription's worker has done since the store was opened. Only that worker writes it.
  final class Status {
    /// 0 while it is not connected.
    public volatile int pid;

    /// The id of the table that is being copied, or 0.
    public volatile int copying;

    public volatile long received;
    public volatile long confirmed;
    public volatile @Nullable Instant confirmedAt;
    public volatile @Nullable String error;
    public final AtomicLong applyErrors = new AtomicLong();
    public final AtomicLong copyErrors = new AtomicLong();
    public final AtomicLong missedUpdates = new AtomicLong();
    public final AtomicLong missedDeletions = new AtomicLong();
  }

  /// Throws unless a connection string is well-formed. No error of this interface quotes it.
  void checkConnection(String connection);

  /// Returns the tables of a subscription's publications.
  ///
  /// @param check throws if the wait for the publisher must end
  List<Name> tables(Subscription subscription, Runnable check);

  /// Creates the slot on the publisher, and returns its position.
  long createSlot(Subscription subscription, Runnable check);

  /// Drops the slot on the publisher, if it exists.
  void dropSlot(Subscription subscription, Runnable check);

  /// Stops a subscription's worker until the transaction that has locked its entry ends.
  void suspend(Subscription subscription, SqlTransaction transaction);

  /// Returns the state of a subscription's worker.
  Status status(Subscription subscription);
}
