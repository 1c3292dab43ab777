package dev.varve.server.sql;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names the files of uploads after their process, so that a later server can delete those of one
/// that was killed.
final class UploadFiles {
  private static final System.Logger LOG = System.getLogger(UploadFiles.class.getName());
  private static final String PREFIX = "varve-upload-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})-\\d+");

  private UploadFiles() {}

  static Path create() throws IOException {
    return Files.createTempFile(PREFIX + ProcessHandle.current().pid() + "-", "");
  }

  /// Deletes the files whose process has ended. Those of other accounts may stay.
  static void deleteAbandoned() {
    Path directory = Path.of(System.getProperty("java.io.tmpdir"));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
      files.forEach(UploadFiles::deleteIfAbandoned);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot list " + directory, e);
    }
  }

  private static void deleteIfAbandoned(Path file) {
    Matcher name = NAME.matcher(file.getFileName().toString());
    if (!name.matches()) {
      return;
    }
    try {
      Optional<ProcessHandle> process = ProcessHandle.of(Long.parseLong(name.group(1)));
      Instant written = Files.getLastModifiedTime(file).toInstant();
      // In a container, the server has the same process id after each restart.
      if (process.isEmpty()
          || process.get().info().startInstant().filter(written::isBefore).isPresent()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot delete " + file, e);
    }
  }
}
