package dev.varve.kv;

import java.nio.file.Path;

/// A directory or file does not belong to a store, or has a format unknown to this version. Nothing
/// was changed.
public final class FormatException extends VarveException {
  private static final long serialVersionUID = 1L;

  private final transient Path file;

  public FormatException(Path file, String message) {
    super(message, null);
    this.file = file;
  }

  /// Returns the directory or file.
  public Path file() {
    return file;
  }
}
