package dev.varve.kv;

/// A snapshot expired because it exceeded the store's age or write-volume limit. Take a new one.
public final class SnapshotTooOldException extends VarveException {
  private static final long serialVersionUID = 1L;

  public SnapshotTooOldException(String message) {
    super(message, null);
  }
}
