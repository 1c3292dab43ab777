package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// The call is invalid: for example an unknown name, an option out of range, or an ordered
/// operation on an unordered engine. The message gives the remedy. Nothing was written.
public final class UsageException extends VarveException {
  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message, null);
  }

  public UsageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
