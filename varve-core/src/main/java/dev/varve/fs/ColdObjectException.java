package dev.varve.fs;

import java.nio.file.FileSystemException;

/// Object storage has moved a file to an archive class, from which it cannot be read directly.
public final class ColdObjectException extends FileSystemException {
  private static final long serialVersionUID = 1L;

  /// @param url the file that was being read
  public ColdObjectException(String url) {
    super(
        url,
        null,
        "it is in an archive storage class; restore the object with the service's tools, and try"
            + " again");
  }
}
