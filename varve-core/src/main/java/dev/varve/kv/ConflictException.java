package dev.varve.kv;

/// A transaction was rolled back because another commit wrote data that it depends on. Retry it, or
/// use [Store#transact(Isolation, TransactionFunction)].
public final class ConflictException extends VarveException {
  private static final long serialVersionUID = 1L;

  public ConflictException(String message) {
    super(message, null);
  }
}
