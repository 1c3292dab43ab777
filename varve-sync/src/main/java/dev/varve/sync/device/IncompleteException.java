package dev.varve.sync.device;

/// Reports that a sync or a comparison could not cover everything.
public final class IncompleteException extends RuntimeException {
  private static final long serialVersionUID = 1;

  IncompleteException(String message) {
    super(message);
  }
}
