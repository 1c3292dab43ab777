package dev.varve.mcap.message;

/// A message or its schema cannot be decoded.
public final class DecodeException extends Exception {
  private static final long serialVersionUID = 1;

  /// Creates an exception without a stack trace.
  public DecodeException(String reason) {
    super(reason, null, false, false);
  }
}
