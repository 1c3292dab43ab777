package dev.varve.kv;

/// A limit would be exceeded, such as the size of a key, value or batch, or the memory budget.
/// Nothing was written.
public final class LimitException extends VarveException {
  private static final long serialVersionUID = 1L;

  public LimitException(String message) {
    super(message, null);
  }
}
