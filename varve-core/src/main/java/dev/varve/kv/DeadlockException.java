package dev.varve.kv;

/// The transaction was rolled back to resolve a deadlock. Retry it, or use
/// [Store#transact(Isolation, TransactionFunction)].
public final class DeadlockException extends VarveException {
  private static final long serialVersionUID = 1L;

  public DeadlockException(String message) {
    super(message, null);
  }
}
