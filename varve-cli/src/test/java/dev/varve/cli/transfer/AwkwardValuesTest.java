package dev.varve.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.cli.Ran;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Sends one table of values through each way into and out of a table. All must store the same
/// value, or all must reject it.
@Tag("slow")
final class AwkwardValuesTest {
  private static final String REJECTED = "rejected";

  /// A value as text, its type, the type of the column that receives it, and what that then holds.
  private static final String TABLE =
      """
      9007199254740993              | bigint      | bigint       | 9007199254740993
      -9223372036854775808          | bigint      | numeric      | -9223372036854775808
      9007199254740993              | bigint      | float8       | rejected
      16777217                      | int         | real         | rejected
      70000                         | int         | smallint     | rejected
      1.5                           | float8      | int          | rejected
      0.30000000000000004           | float8      | float8       | 0.30000000000000004
      0.30000000000000004           | float8      | numeric      | 0.30000000000000004
      5e-324                        | float8      | float8       | 5e-324
      1e-60                         | float8      | real         | rejected
      1.005                         | numeric(9,3)| numeric(9,2) | rejected
      1.500                         | numeric(9,3)| numeric(9,2) | 1.50
      {0.1,16777217}                | float8[]    | float8[]     | {0.1,16777217}
      2024-06-01 12:00:00           | timestamp   | timestamptz  | 2024-06-01 12:00:00+09
      2024-06-01 03:00:00.000001+00 | timestamptz | timestamptz  | 2024-06-01 12:00:00.000001+09
      1969-12-31 23:59:59.999999    | timestamp   | timestamp    | 1969-12-31 23:59:59.999999
      2024-06-01 12:00:00.5         | timestamp   | timestamp(0) | rejected
      2024-06-01 12:00:00           | timestamp   | date         | rejected
      ä😀 'x'                       | text        | text         | ä😀 'x'
      four                          | text        | varchar(3)   | rejected
      """;

  private interface Way {
    void send() throws SQLException, IOException;
  }

  @TempDir private Path directory;
  private final Store store = Varve.inMemory();
  private final VarveServer server =
      VarveServer.start(
          store,
          ServerConfig.defaults().with("port", "0").with("pg-port", "0").with("http-port", "off"));
  private Connection db;
  private int files;

  @BeforeEach
  void connect() throws SQLException {
    db =
        DriverManager.getConnection(
            "jdbc:postgresql://127.0.0.1:" + server.pgPort().orElseThrow() + "/varve?user=default");
    run("ALTER DATABASE varve SET timezone = 'Asia/Tokyo'; SET timezone = 'Asia/Tokyo'");
  }

  @AfterEach
  void stop() throws SQLException {
    db.close();
    server.close();
    store.close();
  }

  private String run(String sql) throws SQLException {
    try (Statement statement = db.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : REJECTED;
    }
  }

  private Ran varve(String... arguments) {
    return Ran.varve(
        Stream.concat(Stream.of("--server", "127.0.0.1:" + server.port()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private void load(String extension, byte[] content) throws IOException {
    Path file = Files.write(directory.resolve(files++ + extension), content);
    var _ = varve("load", "--table", "target", file.toString());
  }

  private void viaParquet() {
    String file = directory.resolve(files++ + ".parquet").toString();
    assertEquals(0, varve("export", file, "--table", "source").code());
    var _ = varve("load", "--table", "target", file);
  }

  private void exportAndLoad(String format) throws IOException {
    Ran exported = varve("sql", "--" + format, "TABLE source");
    assertEquals(0, exported.code(), exported::toString);
    load(format.equals("json") ? ".jsonl" : ".csv", exported.out());
  }

  private void copyAsArrow() throws SQLException, IOException {
    CopyManager copy = db.unwrap(PGConnection.class).getCopyAPI();
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    copy.copyOut("COPY source TO STDOUT (FORMAT arrow)", data);
    copy.copyIn(
        "COPY target FROM STDIN (FORMAT arrow)", new ByteArrayInputStream(data.toByteArray()));
  }

  @Test
  void files_and_arrow_agree() throws SQLException, IOException {
    Map<String, Way> ways =
        Map.of(
            "csv",
            () -> exportAndLoad("csv"),
            "json",
            () -> exportAndLoad("json"),
            "parquet",
            this::viaParquet,
            "arrow",
            this::copyAsArrow);
    List<String> wrong = new ArrayList<>();
    for (String[] row : rows()) {
      run("DROP TABLE IF EXISTS source, target");
      run("CREATE TABLE source AS SELECT $$%s$$::%s v".formatted(row[0], row[1]));
      run("CREATE TABLE target (v %s)".formatted(row[2]));
      for (Map.Entry<String, Way> way : new TreeMap<>(ways).entrySet()) {
        String problem = "";
        try {
          way.getValue().send();
        } catch (SQLException e) {
          problem = e.getMessage();
        }
        String stored = run("DELETE FROM target RETURNING v::text");
        if (!stored.equals(row[3])) {
          wrong.add(String.join(" ", way.getKey(), List.of(row).toString(), stored, problem));
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  @Test
  void both_drivers_take_back_what_they_return() throws SQLException {
    for (String url : List.of("jdbc:varve:mem:", "jdbc:varve:postgresql:mem:")) {
      try (Connection local = DriverManager.getConnection(url);
          Statement statement = local.createStatement()) {
        for (String[] row : rows()) {
          statement.execute("DROP TABLE IF EXISTS t");
          statement.execute("CREATE TABLE t AS SELECT $$%s$$::%s v".formatted(row[0], row[1]));
          ResultSet value = statement.executeQuery("TABLE t");
          value.next();
          try (PreparedStatement insert = local.prepareStatement("INSERT INTO t VALUES (?)")) {
            insert.setObject(1, value.getObject(1));
            insert.execute();
          }
          ResultSet distinct = statement.executeQuery("SELECT count(DISTINCT v::text) FROM t");
          distinct.next();
          assertEquals(1, distinct.getInt(1), url + row[0]);
        }
      }
    }
  }

  private static List<String[]> rows() {
    return TABLE.lines().map(line -> line.split("\\s*\\|\\s*")).toList();
  }
}
