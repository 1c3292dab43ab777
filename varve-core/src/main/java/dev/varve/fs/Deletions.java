package dev.varve.fs;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Deletes obsolete files without waiting for one that is [in use][FilesInUse]. Each later deletion
/// tries that one again. Its name must not be used again, and recovery must tolerate the file.
///
/// @threads safe
public final class Deletions {
  private final FileSystem files;
  private final Queue<Path> postponed = new ConcurrentLinkedQueue<>();

  /// Starts with no postponed file.
  public Deletions(FileSystem files) {
    this.files = files;
  }

  /// Deletes a file, now or later.
  ///
  /// @throws IOException if it is missing, or an I/O error occurs
  public void delete(Path path) throws IOException {
    retry();
    attempt(path);
  }

  /// Tries the postponed files again.
  ///
  /// @throws IOException if an I/O error occurs
  public void retry() throws IOException {
    for (int left = postponed.size(); left > 0; left--) {
      Path earlier = postponed.poll();
      try {
        if (earlier != null) {
          attempt(earlier);
        }
      } catch (NoSuchFileException _) {
        // Another clean-up has found it.
      }
    }
  }

  private void attempt(Path path) throws IOException {
    try {
      files.delete(path);
    } catch (IOException e) {
      if (!FilesInUse.isRefusal(e)) {
        throw e;
      }
      postponed.add(path);
    }
  }
}
