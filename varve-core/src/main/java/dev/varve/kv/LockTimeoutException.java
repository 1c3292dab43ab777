package dev.varve.kv;

/// A wait for a lock timed out. After a read the transaction can continue; after a commit it has
/// been rolled back.
public final class LockTimeoutException extends VarveException {
  private static final long serialVersionUID = 1L;

  public LockTimeoutException(String message) {
    super(message, null);
  }
}
