package dev.varve.kv;

import java.time.Duration;
import java.util.List;

/// The result of recovery on open.
///
/// @param created whether this open created the store
/// @param clean whether the last writing process closed it cleanly
/// @param lastSequence the number of the last commit recovered
/// @param snapshotEntries how many entries came from the engines' own files
/// @param segments how many segments of the log were read
/// @param logBytes how many bytes of records were read
/// @param commits how many commits were replayed
/// @param tailBytesDropped the bytes of incomplete, unacknowledged writes that were ignored
/// @param tailRecordsDropped the complete records among them, after a gap
/// @param notices descriptions of files in the directory that are not part of the store
/// @param elapsed the duration
public record RecoveryReport(
    boolean created,
    boolean clean,
    long lastSequence,
    long snapshotEntries,
    int segments,
    long logBytes,
    long commits,
    long tailBytesDropped,
    long tailRecordsDropped,
    List<String> notices,
    Duration elapsed) {
  public RecoveryReport {
    notices = List.copyOf(notices);
  }
}
