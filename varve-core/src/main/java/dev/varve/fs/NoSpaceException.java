package dev.varve.fs;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// The device, or the quota on it, is full, or the process is out of file descriptors.
public final class NoSpaceException extends FileSystemException {
  private static final long serialVersionUID = 1L;

  public NoSpaceException(Path path, IOException cause) {
    this(path, "no space left on the device", cause);
  }

  NoSpaceException(Path path, String reason, IOException cause) {
    super(path.toString(), null, reason);
    initCause(cause);
  }

  public NoSpaceException(Path path) {
    super(path.toString(), null, "no space left on the device");
  }
}
