package dev.varve.kv;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A directory or file does not belong to a store, or has a format unknown to this version. Nothing
/// was changed.
public sealed class FormatException extends VarveException permits EncryptionKeyException {
  private static final long serialVersionUID = 1L;

  private final transient Path file;

  public FormatException(Path file, String message) {
    this(file, message, null);
  }

  FormatException(Path file, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.file = file;
  }

  /// Returns the directory or file.
  public Path file() {
    return file;
  }
}
