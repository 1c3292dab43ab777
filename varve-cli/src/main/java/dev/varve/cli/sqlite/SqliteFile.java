package dev.varve.cli.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.Signature;
import dev.varve.cli.load.InputFile;
import dev.varve.kv.UsageException;
import dev.varve.mcap.file.SqliteMemory;
import dev.varve.server.sql.FileLoader.Listener;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;

/// An open SQLite database, read in one transaction. The source is never modified.
///
/// @threads one at a time
public final class SqliteFile implements AutoCloseable {
  private static final int PAGE_BYTES = 4096;
  private static final int STEPS_BETWEEN_CHECKS = 1 << 18;
  private static final int VALUE_BYTES_MAX = 256 << 20;

  /// The header byte that is 2 if the database has a write-ahead log.
  private static final int WRITE_VERSION = 18;

  final Connection connection;

  /// The statements of a dump that could not be replayed.
  final List<String> leftOut = new ArrayList<>();

  private final InputFile input;
  private final boolean inMemory;
  private @Nullable RuntimeException stop;

  private SqliteFile(InputFile input, Connection connection, boolean inMemory) {
    this.inMemory = inMemory;
    this.input = input;
    this.connection = connection;
  }

  /// Opens a database, or builds one from a dump.
  static SqliteFile open(InputFile input, Listener listener) throws IOException {
    boolean isDatabase = Signature.of(input.stream()) == Signature.SQLITE;
    if (!isDatabase && Signature.isBinary(input.stream())) {
      throw new UsageException(input.name() + " is not a SQLite database, or is an encrypted one");
    }
    byte[] head = Inputs.peek(input.stream(), WRITE_VERSION + 1);
    boolean hasLog = head.length > WRITE_VERSION && head[WRITE_VERSION] == 2;
    Path path = isDatabase ? input.path() : input.newFile();
    boolean inMemory = SqliteMemory.isNeededFor(path);
    Connection connection;
    if (inMemory) {
      try {
        connection = isDatabase ? SqliteMemory.copyOf(path) : SqliteMemory.empty();
      } catch (SQLException e) {
        throw unreadable(input.name(), e);
      }
    } else {
      // Opening a database in WAL mode would otherwise create files in its directory.
      String mode = !isDatabase ? "" : hasLog && !hasPendingLog(path) ? "?immutable=1" : "?mode=ro";
      connection = connect(path, mode, input.name());
    }
    SqliteFile file = new SqliteFile(input, connection, inMemory);
    try {
      file.restrict(listener);
      if (!isDatabase) {
        file.replay(listener);
      }
      file.connection.setAutoCommit(false);
      return file;
    } catch (SQLException e) {
      file.close();
      throw file.failure(e);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /// Returns whether some of a database's commits may be in its `-wal` file only.
  public static boolean hasPendingLog(Path database) throws IOException {
    Path log = Path.of(database.toRealPath() + "-wal");
    return Files.isRegularFile(log) && Files.size(log) > 0;
  }

  /// Copies a database with its log into one new file.
  public static void snapshot(Path database, Path target) throws IOException {
    try (Connection source = connect(database.toRealPath(), "?mode=ro", database.toString());
        PreparedStatement copy = source.prepareStatement("VACUUM INTO ?")) {
      copy.setString(1, target.toString());
      copy.execute();
    } catch (SQLException e) {
      throw unreadable(database.toString(), e);
    }
  }

  private static Connection connect(Path path, String mode, String name) throws IOException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(mode.equals("?immutable=1"));
    try {
      return config.createConnection("jdbc:sqlite:" + path.toUri() + mode);
    } catch (SQLException e) {
      throw unreadable(name, e);
    }
  }

  private void restrict(Listener listener) throws SQLException {
    SQLiteConnection sqlite = connection.unwrap(SQLiteConnection.class);
    sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
    sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, VALUE_BYTES_MAX);
    sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_SQL_LENGTH, VALUE_BYTES_MAX);
    rows("PRAGMA trusted_schema = OFF");
    rows("PRAGMA cell_size_check = ON");
    ProgressHandler.setHandler(
        connection,
        STEPS_BETWEEN_CHECKS,
        new ProgressHandler() {
          @Override
          protected int progress() {
            try {
              listener.progress("reading", "bytes", input.bytesRead(), -1);
              return 0;
            } catch (RuntimeException e) {
              stop = e;
              return 1;
            }
          }
        });
  }

  private void replay(Listener listener) throws IOException, SQLException {
    rows("PRAGMA journal_mode = OFF");
    rows("PRAGMA synchronous = OFF");
    connection.setAutoCommit(false);
    long[] statements = {0};
    limitSize();
    try {
      new SqliteDump(
              new BufferedReader(new InputStreamReader(input.stream(), UTF_8.newDecoder())),
              input.name(),
              leftOut::add)
          .replay(
              connection,
              () -> {
                if (++statements[0] % 256 == 0) {
                  listener.progress("reading", "bytes", input.bytesRead(), input.size());
                  limitSize();
                }
              });
    } catch (CharacterCodingException e) {
      throw new UsageException(input.name() + " is not valid UTF-8; convert it", e);
    }
  }

  /// A dump's statements could generate any amount of data. The limit grows as a pipe is read.
  private void limitSize() throws SQLException {
    long bytes = isLimitedByMemory() ? SqliteMemory.BYTES_MAX : input.expansion().limit();
    long pages = Math.clamp(bytes / PAGE_BYTES, 1, Integer.MAX_VALUE);
    rows("PRAGMA max_page_count = " + pages);
    rows("PRAGMA temp.max_page_count = " + pages);
  }

  private boolean isLimitedByMemory() {
    return inMemory && SqliteMemory.BYTES_MAX < input.expansion().limit();
  }

  /// Runs a statement and returns its rows as text, with the empty string for NULL.
  List<List<String>> rows(String sql, String... parameters) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      if (statement.execute()) {
        try (ResultSet result = statement.getResultSet()) {
          while (result.next()) {
            List<String> row = new ArrayList<>();
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
              row.add(Objects.requireNonNullElse(result.getString(i), ""));
            }
            rows.add(row);
          }
        }
      }
    }
    return rows;
  }

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// Returns the exception for a failed call, or throws the reason why it was stopped.
  IOException failure(SQLException cause) {
    if (stop != null) {
      throw stop;
    }
    if (cause.getErrorCode() == SQLiteErrorCode.SQLITE_FULL.code) {
      if (isLimitedByMemory()) {
        throw SqliteMemory.tooLarge();
      }
      throw new UsageException(
          "the temporary directory is full, or " + input.expansion().exceeded().getMessage(),
          cause);
    }
    return unreadable(input.name(), cause);
  }

  private static IOException unreadable(String name, SQLException cause) {
    return new IOException("SQLite cannot read " + name + ": " + reason(cause), cause);
  }

  /// Returns SQLite's own message, without the driver's general description of its code.
  static String reason(SQLException failure) {
    return String.valueOf(failure.getMessage())
        .replaceFirst("(?s)^\\[\\w+] (?:SQL error or missing database |[^(]*)\\((.*)\\)$", "$1");
  }

  @Override
  public void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw unreadable(input.name(), e);
    }
  }
}
