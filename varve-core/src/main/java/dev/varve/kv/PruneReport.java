package dev.varve.kv;

import java.time.Duration;
import java.util.List;

/// The result of pruning backups.
///
/// @param removed the removed backups
/// @param kept how many are left
/// @param freedBytes the disk space released
/// @param elapsed the duration
public record PruneReport(List<BackupInfo> removed, int kept, long freedBytes, Duration elapsed) {
  public PruneReport {
    removed = List.copyOf(removed);
  }
}
