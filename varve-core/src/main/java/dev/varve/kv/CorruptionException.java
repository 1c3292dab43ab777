package dev.varve.kv;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Stored data is corrupt. Nothing was changed; `varve salvage` copies the readable data to a new
/// store.
public final class CorruptionException extends VarveException {
  private static final long serialVersionUID = 1L;

  private final transient Path file;
  private final long offset;
  private final String expected;
  private final String found;

  /// @param file the corrupt file
  /// @param offset the offset at which the corruption was detected
  /// @param expected what should be there
  /// @param found what is there
  public CorruptionException(Path file, long offset, String expected, String found) {
    this(file, offset, expected, found, null);
  }

  /// @param cause the exception that revealed the corruption, if any
  public CorruptionException(
      Path file, long offset, String expected, String found, @Nullable Throwable cause) {
    this(
        file,
        offset,
        expected,
        found,
        "Restore the file, or copy the readable data to a new store with: varve -d "
            + file.getParent()
            + " salvage NEW_DIRECTORY",
        cause);
  }

  private CorruptionException(
      Path file,
      long offset,
      String expected,
      String found,
      String advice,
      @Nullable Throwable cause) {
    super(
        file
            + " is corrupt at byte "
            + offset
            + ": expected "
            + expected
            + ", found "
            + found
            + ". "
            + advice,
        cause);
    this.file = file;
    this.offset = offset;
    this.expected = expected;
    this.found = found;
  }

  /// Creates the exception for an export.
  ///
  /// @param name the name of the file or stream
  public static CorruptionException ofExport(
      Path name, long offset, String expected, String found) {
    return new CorruptionException(
        name, offset, expected, found, "Export the store again, or restore the export", null);
  }

  /// Creates the exception for a backup file.
  public static CorruptionException ofBackup(
      Path file, long offset, String expected, String found) {
    return new CorruptionException(
        file,
        offset,
        expected,
        found,
        "Restore another backup; varve backups --check shows which are valid",
        null);
  }

  /// The corrupt file.
  public Path file() {
    return file;
  }

  /// Returns the file offset at which the corruption was detected.
  public long offset() {
    return offset;
  }

  /// Describes the expected content.
  public String expected() {
    return expected;
  }

  /// Describes the actual content.
  public String found() {
    return found;
  }

  /// Returns the error for encrypted bytes whose authentication tag is wrong.
  public static CorruptionException notAuthentic(Path file, long offset) {
    return new CorruptionException(
        file, offset, "bytes encrypted for this place", "bytes that fail authentication");
  }
}
