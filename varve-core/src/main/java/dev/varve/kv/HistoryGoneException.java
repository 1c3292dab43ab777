package dev.varve.kv;

/// The log no longer holds the requested commits. Rebuild the consumer from a [Snapshot], then
/// follow the changes after its [Snapshot#sequenceNumber].
public final class HistoryGoneException extends VarveException {
  private static final long serialVersionUID = 1L;

  private final long keptAfter;

  /// @param keptAfter the commits after this one are available
  public HistoryGoneException(String message, long keptAfter) {
    super(message, null);
    this.keptAfter = keptAfter;
  }

  /// Returns the sequence number after which commits are available.
  public long keptAfter() {
    return keptAfter;
  }
}
