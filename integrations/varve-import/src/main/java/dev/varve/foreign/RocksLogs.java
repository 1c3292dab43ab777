package dev.varve.foreign;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Finds the write-ahead log of a RocksDB database, which may have been copied or moved.
final class RocksLogs {
  /// A record header ends with its type, which is never a printable ASCII character.
  private static final int HEADER_BYTES = 7;

  private RocksLogs() {}

  /// Returns the `wal_dir` to use: `recorded`, or an empty string for the database's directory.
  static String directory(Path database, String recorded, List<String> warnings)
      throws IOException {
    Path separate = Path.of(recorded);
    // Old versions record the database's own directory, which is stale in a copy.
    if (recorded.isEmpty() || Files.exists(separate.resolve("CURRENT"))) {
      return "";
    }
    if (hasLog(database)) {
      if (hasLog(separate)) {
        warnings.add(
            "using the log files in "
                + database
                + ", as for a checkpoint, and not those in wal_dir "
                + recorded);
      }
      return "";
    }
    if (!hasLog(separate)) {
      throw new IOException(
          "its write-ahead log is missing from wal_dir "
              + recorded
              + "; restore it, or copy the log files into the database's directory");
    }
    return recorded;
  }

  private static boolean hasLog(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (var files = Files.newDirectoryStream(directory, RocksLogs::isLog)) {
      return files.iterator().hasNext();
    }
  }

  private static boolean isLog(Path file) throws IOException {
    if (!file.getFileName().toString().matches("\\d{6,}\\.log")) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] header = in.readNBytes(HEADER_BYTES);
      return header.length == 0
          || (header.length == HEADER_BYTES && header[HEADER_BYTES - 1] < ' ');
    }
  }
}
