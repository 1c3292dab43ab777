package dev.varve.kv;

/// The disk is full, and the write was rejected. Reads and deletes still work; writes resume once
/// space is available.
public final class DiskFullException extends VarveException {
  private static final long serialVersionUID = 1L;

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
