package dev.varve.fs;

import dev.varve.base.Nap;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Waits for files that another program has open.
///
/// Windows refuses to rename, replace or delete such a file, and virus scanners, indexers and
/// backup agents open every new one for a moment. A refused call has changed nothing, so it can be
/// repeated, unlike one that has met an I/O error.
public final class FilesInUse {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  /// The English text of a sharing violation.
  static final String REASON =
      "The process cannot access the file because it is being used by another process";

  /// A change of names.
  public interface Change {
    /// Makes the change.
    ///
    /// @throws IOException if it is refused, or an I/O error occurs
    void run() throws IOException;
  }

  private FilesInUse() {}

  /// Returns whether a failure can mean that a file is in use. Java reports a sharing violation
  /// without a class of its own, and in the user's language.
  public static boolean isRefusal(IOException failure) {
    return failure instanceof AccessDeniedException
        || (failure instanceof FileSystemException plain
            && plain.getClass() == FileSystemException.class
            && (Platform.CURRENT == Platform.WINDOWS
                || String.valueOf(plain.getReason()).contains("used by another process")));
  }

  /// Repeats a change while it is refused, for up to ten seconds. An interrupt does not end that.
  ///
  /// @throws IOException if it is still refused, or fails in another way
  public static void await(Change change) throws IOException {
    long waited = 0;
    for (long pause = PAUSE_NANOS_MIN; ; pause = Math.min(2 * pause, PAUSE_NANOS_MAX)) {
      try {
        change.run();
        return;
      } catch (IOException e) {
        if (!isRefusal(e) || waited > WAIT_NANOS) {
          throw e;
        }
      }
      Nap.of(change, pause);
      waited += pause;
    }
  }

  /// Like [FileSystem#rename], but waits for files in use.
  ///
  /// @throws IOException as [#await] does
  public static void rename(FileSystem files, Path from, Path to) throws IOException {
    await(() -> files.rename(from, to));
  }

  /// Like [FileSystem#delete], but waits for a file in use.
  ///
  /// @throws IOException as [#await] does
  public static void delete(FileSystem files, Path path) throws IOException {
    await(() -> files.delete(path));
  }
}
