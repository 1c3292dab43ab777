package dev.varve.fs;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.time.Duration;

/// A fault injected into a [FileOperation].
public sealed interface Fault {
  /// The operation is rejected and does nothing.
  record Refused(Errno error) implements Fault {}

  /// A read or write transfers only the first `bytes` bytes, then fails.
  record CutShort(long bytes, Errno error) implements Fault {}

  /// A sync or force fails with an error and does to the pages what `failure` says.
  record SyncFails(SyncFailure failure, Errno error) implements Fault {
    /// The device failed.
    public SyncFails(SyncFailure failure) {
      this(failure, Errno.EIO);
    }
  }

  /// The operation works, but only after `delay`.
  record Slow(Duration delay) implements Fault {}

  /// A read or write flips the lowest bit of its byte at `offset`.
  record BitFlip(long offset) implements Fault {}

  /// Errors of an operating system, by their names.
  enum Errno {
    /// The device failed.
    EIO,
    /// No space left.
    ENOSPC,
    /// Too many open files.
    EMFILE,
    /// Permission denied.
    EACCES;

    /// The exception that a [FileSystem] throws for it.
    public IOException exception(FileOperation operation) {
      String path = operation.path().toString();
      return switch (this) {
        case EIO ->
            new FileSystemException(path, null, "Input/output error (injected, " + operation + ")");
        case ENOSPC -> new NoSpaceException(operation.path());
        case EMFILE ->
            new FileSystemException(
                path, null, "Too many open files (injected, " + operation + ")");
        case EACCES ->
            new AccessDeniedException(
                path, null, "Permission denied (injected, " + operation + ")");
      };
    }
  }
}
