package dev.varve.kv;

import java.util.List;

/// What still holds deleted data after [Store#erase].
///
/// @param readers whether open snapshots, transactions or cursors keep the old files, which are
///   deleted when the last of them closes
/// @param log whether the log keeps old commits, for the consumers or for the options
///   `history-bytes` and `history-age`
/// @param consumers the change-feed consumers that have not read all those commits, among them
///   backup directories that archive the log
/// @param snapshots the named snapshots, each of which is a copy of the data
/// @param files the old files that could not be deleted yet, because a backup or a checkpoint is
///   copying them, or the file system rejects their deletion
public record EraseReport(
    boolean readers,
    boolean log,
    List<String> consumers,
    List<String> snapshots,
    List<String> files) {
  /// Copies the lists.
  public EraseReport {
    consumers = List.copyOf(consumers);
    snapshots = List.copyOf(snapshots);
    files = List.copyOf(files);
  }
}
