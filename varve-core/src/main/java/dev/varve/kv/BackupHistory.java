package dev.varve.kv;

import java.util.List;

/// The backups in a directory that continue one another. A restored or copied store adds its
/// backups to a history of its own.
///
/// @param number the number of its first backup, which may have been pruned
/// @param parent the number of the history that it was forked from, or 0 if that is unknown
/// @param forkedAfter the last commit known to be shared with the parent
/// @param backups the numbers of its backups, oldest first
/// @param end its newest backup, or that backup's archive
/// @param retired whether it was [retired][Backups#retireHistory]
public record BackupHistory(
    long number,
    long parent,
    long forkedAfter,
    List<Long> backups,
    BackupInfo end,
    boolean retired) {
  public BackupHistory {
    backups = List.copyOf(backups);
  }

  /// Describes the history in one line.
  public String summary() {
    return "history "
        + number
        + (parent == 0
            ? ""
            : " (forked from history " + parent + " after commit " + forkedAfter + ")")
        + " reaches commit "
        + end.sequenceNumber()
        + " at "
        + end.made();
  }
}
