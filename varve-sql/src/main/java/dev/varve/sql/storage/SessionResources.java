package dev.varve.sql.storage;

import dev.varve.kv.SpillFile;
import dev.varve.sql.function.LargeObjects;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.txn.Signals;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What a transaction holds besides rows and locks: notifications, exported snapshots, open large
/// objects and temporary files.
///
/// @threads the transaction's
@NullMarked
public final class SessionResources implements Participant {

  private final SqlTransaction transaction;
  private final List<LargeObjects.@Nullable Descriptor> descriptors = new ArrayList<>();
  private final List<SpillFile> spillFiles = new ArrayList<>();
  private List<String> exports = List.of();
  private @Nullable Signals signals;

  private SessionResources(SqlTransaction transaction) {
    this.transaction = transaction;
  }

  /// Returns a transaction's resources.
  public static SessionResources of(SqlTransaction transaction) {
    SessionResources known = find(transaction);
    return known != null
        ? known
        : transaction.join(Role.RESOURCES, new SessionResources(transaction));
  }

  /// Returns null if the transaction has used none.
  static @Nullable SessionResources find(SqlTransaction transaction) {
    return (SessionResources) transaction.participant(Role.RESOURCES);
  }

  /// Returns whether it has used `LISTEN`, `UNLISTEN` or `NOTIFY`, or exported a snapshot.
  boolean needsSession() {
    return (signals != null && !signals.isEmpty()) || !exports.isEmpty();
  }

  Signals signals() {
    transaction.requireOpen();
    if (signals == null) {
      signals = transaction.store.channels().signals(transaction);
    }
    return signals;
  }

  /// Takes the place of the transaction's notifications, or returns null if it has none.
  Channels.@Nullable Ticket takeTicket() {
    return signals == null
        ? null
        : transaction.store.channels().ticket(signals, transaction.interrupts.activity());
  }

  List<LargeObjects.@Nullable Descriptor> descriptors() {
    return descriptors;
  }

  /// Offers the running statement's snapshot to other transactions until this one ends.
  String exportSnapshot() {
    transaction.requireOpen();
    exports = transaction.store.exportedSnapshots.add(exports, transaction.lastView());
    return exports.getLast();
  }

  /// Creates a spill file, which is closed at the latest with the transaction.
  public SpillFile openSpillFile() {
    SpillFile file = transaction.store.storage.store().createSpillFile();
    spillFiles.add(transaction.interrupts.activity().tempFiles().meter(file));
    return spillFiles.getLast();
  }

  /// Closes a file of [#openSpillFile].
  public void closeSpillFile(SpillFile file) {
    spillFiles.remove(file);
    file.close();
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    if (signals != null) {
      signals.undoAfter(statement);
    }
  }

  @Override
  public void close() {
    exports.forEach(transaction.store.exportedSnapshots::remove);
    spillFiles.forEach(SpillFile::close);
  }
}
