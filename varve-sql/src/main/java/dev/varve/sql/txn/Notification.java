package dev.varve.sql.txn;

/// A message that `NOTIFY` has sent.
///
/// @param sender the process id of the sending session
public record Notification(String channel, String payload, int sender) {
  /// Estimates the memory.
  long bytes() {
    return 128 + 2L * (channel.length() + payload.length());
  }
}
