package dev.varve.mcap.file;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;

/// SQLite databases in memory, for files that its native code cannot open, such as an encrypted
/// upload. They write no temporary files.
public final class SqliteMemory {
  /// The size of the largest database. A file passes through the heap on its way to SQLite.
  public static final long BYTES_MAX = Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 8);

  /// The offset of the two header bytes that are 2 for a write-ahead log, which memory cannot have.
  private static final int VERSIONS = 18;

  private SqliteMemory() {}

  /// Returns whether SQLite cannot open the file itself.
  public static boolean isNeededFor(Path file) {
    return !file.getFileSystem().equals(FileSystems.getDefault());
  }

  /// Opens an empty database.
  public static Connection empty() throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setTempStore(SQLiteConfig.TempStore.MEMORY);
    return config.createConnection("jdbc:sqlite::memory:");
  }

  /// Opens a copy of a database.
  public static Connection copyOf(Path file) throws IOException, SQLException {
    if (Files.size(file) > BYTES_MAX) {
      throw tooLarge();
    }
    byte[] bytes = Files.readAllBytes(file);
    if (bytes.length > VERSIONS + 1 && bytes[VERSIONS] == 2) {
      Arrays.fill(bytes, VERSIONS, VERSIONS + 2, (byte) 1);
    }
    Connection connection = empty();
    try {
      connection.unwrap(SQLiteConnection.class).deserialize("main", bytes);
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /// Returns the error for a database of more than [#BYTES_MAX].
  public static UsageException tooLarge() {
    return new UsageException(
        "an encrypted store reads an uploaded SQLite database in memory, and this one exceeds "
            + (BYTES_MAX >> 20)
            + " MiB; give the server a larger heap, or stop it and import into its directory");
  }
}
