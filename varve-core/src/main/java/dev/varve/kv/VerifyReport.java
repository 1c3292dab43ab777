package dev.varve.kv;

import java.time.Duration;
import java.util.List;

/// The result of verifying a store.
///
/// @param files how many files were read
/// @param bytes how many bytes
/// @param entries how many entries were compared, in a deep check
/// @param problems what is wrong, one sentence each; empty for a valid store
/// @param notices descriptions of harmless extra files
/// @param elapsed the duration
public record VerifyReport(
    int files,
    long bytes,
    long entries,
    List<String> problems,
    List<String> notices,
    Duration elapsed) {
  public VerifyReport {
    problems = List.copyOf(problems);
    notices = List.copyOf(notices);
  }

  /// Returns whether no problem was found.
  public boolean isSound() {
    return problems.isEmpty();
  }
}
