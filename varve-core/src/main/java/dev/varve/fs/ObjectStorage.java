package dev.varve.fs;

import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A bucket of object storage. The [java.nio.file.FileSystem] of its paths implements this
/// interface. [java.nio.file.Files] reads them, and the methods here write them.
///
/// There are no renames, and a directory exists while it has a file. A change is durable and
/// checksummed when its call returns.
///
/// @threads safe
public interface ObjectStorage {
  /// The suffix of the directory that holds the bytes appended to a file; [#list] omits it. The
  /// digit is the version of the layout.
  String APPENDIX = ".appended1";

  /// A service that resolves the URLs of one scheme.
  interface Provider {
    /// Returns the scheme, such as `s3`.
    String scheme();

    /// Returns the path of a URL, without contacting the service.
    ///
    /// @throws IllegalArgumentException if the URL or a setting is invalid
    Path path(String url, Map<String, String> settings);
  }

  /// Returns the storage of a path, or null for any other kind of path.
  static @Nullable ObjectStorage of(Path path) {
    return path.getFileSystem() instanceof ObjectStorage storage ? storage : null;
  }

  /// Returns the sorted names in a directory; none if it is missing.
  ///
  /// @throws IOException if an I/O error occurs
  List<String> list(Path directory) throws IOException;

  /// Returns the length of a file that was not appended to.
  ///
  /// @throws IOException if it is missing, or an I/O error occurs
  long size(Path file) throws IOException;

  /// Returns whether a file exists and can be read now, unlike one in an archive storage class.
  ///
  /// @throws IOException if an I/O error occurs
  boolean isReadable(Path file) throws IOException;

  /// Returns the names in a directory whose listing shows an archive storage class.
  ///
  /// @throws IOException if an I/O error occurs
  Set<String> archived(Path directory) throws IOException;

  /// Like [#create(Path, long)], for a file whose size is unknown.
  default PendingFile create(Path file) {
    return create(file, 0);
  }

  /// Begins a file, which appears whole at the commit. The commit throws
  /// [java.nio.file.FileAlreadyExistsException] if the name is taken.
  ///
  /// @param bytesMax a bound on its size, or 0
  PendingFile create(Path file, long bytesMax);

  /// Replaces the bytes of a growing file from `offset` on. The offset 0 creates the file.
  ///
  /// @throws java.nio.file.NoSuchFileException if the file is missing or shorter
  /// @throws IOException if an I/O error occurs
  PendingFile append(Path file, long offset) throws IOException;

  /// Opens a file for reading, with everything that was appended.
  ///
  /// @throws IOException if it is missing, or an I/O error occurs
  SeekableByteChannel open(Path file) throws IOException;

  /// Returns one version of a small file, even if it is being replaced.
  ///
  /// @throws IOException if it is missing or longer than `bytesMax`, or an I/O error occurs
  byte[] read(Path file, int bytesMax) throws IOException;

  /// Atomically creates or replaces a small file in a locked directory.
  ///
  /// @throws IOException if another writer has changed it, or an I/O error occurs
  void replace(Path file, byte[] bytes) throws IOException;

  /// Deletes those of the files that exist, and returns their size.
  ///
  /// @throws IOException if an I/O error occurs
  long delete(Path directory, List<String> names) throws IOException;

  /// Tries to delete files that nothing refers to, and only logs a failure. Credentials for backups
  /// often lack that right.
  void discard(Path directory, List<String> names);

  /// Locks a directory against other processes and threads. The lock of a holder that loses its
  /// connection expires, and its further changes fail.
  ///
  /// @throws LockHeldException if it is held
  /// @throws IOException if an I/O error occurs
  DirectoryLock lock(Path directory) throws IOException;
}
