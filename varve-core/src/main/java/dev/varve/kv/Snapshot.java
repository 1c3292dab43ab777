package dev.varve.kv;

/// A consistent view of the store after one commit, read through [Keyspace#at].
///
/// Snapshots are cheap and unlimited in number, but retain overwritten data while open. Past
/// [StoreOptions#snapshotAge] or [StoreOptions#snapshotBytes], views throw
/// [SnapshotTooOldException], and cursors do so at their next move.
///
/// @threads safe
/// @lifetime until [#close]; a snapshot keeps old revisions alive and must be closed
public interface Snapshot extends AutoCloseable {
  /// The number of the last commit that it sees.
  long sequenceNumber();

  /// Releases the snapshot; its views then throw [StoreClosedException]. A second call does
  /// nothing.
  @Override
  void close();
}
