package dev.varve.kv;

import java.io.IOException;

/// An I/O operation failed.
public final class StoreIoException extends VarveException {
  private static final long serialVersionUID = 1L;

  public StoreIoException(String message, IOException cause) {
    super(message + ": " + cause, cause);
  }
}
