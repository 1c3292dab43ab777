package dev.varve.kv;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The key is missing, wrong or unreadable, or was given for data that is not encrypted. Nothing
/// was changed.
public final class EncryptionKeyException extends FormatException {
  private static final long serialVersionUID = 1L;

  public EncryptionKeyException(Path file, String message) {
    super(file, message);
  }

  public EncryptionKeyException(Path file, String message, @Nullable Throwable cause) {
    super(file, message, cause);
  }
}
