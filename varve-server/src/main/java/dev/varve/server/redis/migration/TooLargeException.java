package dev.varve.server.redis.migration;

/// A command or transaction of the source exceeds the memory of one batch, and had no effect.
public final class TooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param what such as `a transaction`
  public TooLargeException(String what) {
    super(what + " of the source exceeds max-client-buffer; loading a new snapshot");
  }
}
