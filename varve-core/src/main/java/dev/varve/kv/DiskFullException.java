package dev.varve.kv;

import java.nio.file.FileSystemException;

/// The disk is full, and the write was rejected. Reads and deletes still work; writes resume once
/// space is available. It is also thrown, with that message, while the process has no file
/// descriptors left.
public final class DiskFullException extends VarveException {
  private static final long serialVersionUID = 1L;

  public DiskFullException(String message, Throwable cause) {
    super(
        cause instanceof FileSystemException file
                && String.valueOf(file.getReason()).startsWith("too many open files")
            ? file.getMessage() + ". Nothing is lost; try again"
            : message,
        cause);
  }
}
