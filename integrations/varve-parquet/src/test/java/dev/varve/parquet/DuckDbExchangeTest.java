package dev.varve.parquet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.StringJoiner;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Exchanges files with DuckDB in both directions.
@Tag("slow")
class DuckDbExchangeTest {
  @TempDir Path directory;
  @AutoClose private final Tables db = new Tables();
  @AutoClose private Connection duck;
  private Path file;

  @BeforeEach
  void connect() throws SQLException {
    Properties offline = new Properties();
    offline.setProperty("autoinstall_known_extensions", "false");
    duck = DriverManager.getConnection("jdbc:duckdb:", offline);
    file = directory.resolve("file.parquet");
  }

  private List<String> duck(String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Statement statement = duck.createStatement()) {
      if (statement.execute(sql.replace("FILE", "'" + file + "'"))) {
        for (ResultSet result = statement.getResultSet(); result.next(); ) {
          StringJoiner row = new StringJoiner("|");
          for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
            row.add(result.getString(i));
          }
          rows.add(row.toString());
        }
      }
    }
    return rows;
  }

  private void load(String query, String options) throws SQLException, IOException {
    duck("COPY (" + query + ") TO FILE (FORMAT parquet" + options + ")");
    ParquetImport.of(file).listener(db.lenient).into(db.database, "t");
  }

  @Test
  void duckdb_reads_every_type() throws Exception {
    db.sql(Tables.ALL_TYPES, Tables.ALL_VALUES, "INSERT INTO t (id) VALUES (2)");
    db.export("SELECT * FROM t", file);
    assertEquals(
        "INTEGER, BOOLEAN, SMALLINT, BIGINT, FLOAT, DOUBLE, DECIMAL(5,2), DECIMAL(38,10),"
            + " DECIMAL(38,3), VARCHAR, BLOB, DATE, TIME, TIMESTAMP, TIMESTAMP WITH TIME ZONE,"
            + " VARCHAR, UUID, JSON, FLOAT[], STRUCT(x DOUBLE, y DOUBLE, z DOUBLE)",
        String.join(", ", duck("SELECT column_type FROM (DESCRIBE FROM FILE)")));
    assertEquals(
        List.of(
            "1|true|-32768|9223372036854775807|0.1|nan|-999.99"
                + "|-1234567890123456789012345678.0123456789|12.345|é😀|\\x00\\xFF|0001-01-01"
                + "|23:59:59.999999|9999-12-31 23:59:59.999999|-999999"
                + "|1 year 2 months 3 days 00:00:01.5|ffeeddcc-bbaa-9988-7766-554433221100"
                + "|{\"a\":[1,null]}|[1.5, -2.0]|{'x': 1.0, 'y': 2.0, 'z': 3.0}",
            "2" + "|null".repeat(19)),
        duck(
            "SELECT COLUMNS(*)::TEXT FROM (SELECT * REPLACE (epoch_us(tz) AS tz, span::INTERVAL AS"
                + " span) FROM FILE)"));
  }

  @Test
  void duckdb_filters_a_file_of_several_row_groups_by_its_statistics() throws Exception {
    String rows =
        "SELECT n, (n - 9)::numeric(20,2) AS d, 'k' || n AS s FROM generate_series(1, 270000) g(n)";
    db.export(rows, file);
    assertEquals(List.of("2"), duck("SELECT num_row_groups FROM parquet_file_metadata(FILE)"));
    assertEquals(
        List.of("270000|36450135000"), duck("SELECT count(DISTINCT s), sum(n)::TEXT FROM FILE"));
    assertEquals(List.of("8"), duck("SELECT count(*) FROM FILE WHERE d < 0"));
    assertEquals(List.of("269999"), duck("SELECT n FROM FILE WHERE s = 'k269999'"));
  }

  @Test
  void varve_reads_every_type() throws Exception {
    load(
        """
        SELECT -127::TINYINT i8, 255::UTINYINT u8, 65535::USMALLINT u16,
          4294967295::UINTEGER u32, 18446744073709551615::UBIGINT u64, 0.125::FLOAT "Unit Price",
          -1.5::DECIMAL(4,1) d4, -1.5::DECIMAL(18,6) d18, -1.5::DECIMAL(38,20) d38, 'é'::ENUM('é') e,
          '\\xFF'::BLOB b, DATE '1500-02-28' dt, TIME '01:02:03.000004' tm,
          TIMESTAMP_MS '1969-12-31 23:59:59.5' ms, TIMESTAMP_NS '1969-12-31 23:59:59.000001' ns,
          TIMESTAMPTZ '2026-01-01 12:00:00+02' tz, INTERVAL '1 month 2 days 3 seconds' iv,
          'ffeeddcc-bbaa-9988-7766-554433221100'::UUID u, '{"a": 1}'::JSON j, [1, 2]::FLOAT[2] v,
          [1, NULL]::FLOAT[] holes, [[0.1], [], NULL]::DOUBLE[][] deep,
          {'a': 'x"', 'b': [{'c': true}]} st, MAP {1: 'one', 2: NULL} m
        """,
        "");
    assertEquals(
        "i8 smallint, u8 smallint, u16 integer, u32 bigint, u64 numeric(20,0), unit_price real,"
            + " d4 numeric(4,1), d18 numeric(18,6), d38 numeric(38,20), e text, b bytea, dt date,"
            + " tm time, ms timestamp, ns timestamp, tz timestamptz, iv interval, u uuid, j json,"
            + " v vector(2), holes json, deep json, st json, m json",
        db.columns("t"));
    assertEquals(
        List.of(
            "-127|255|65535|4294967295|18446744073709551615|0.125|-1.5|-1.500000"
                + "|-1.50000000000000000000|é|\\xff|1500-02-28|01:02:03.000004"
                + "|1969-12-31 23:59:59.5|1969-12-31 23:59:59.000001|2026-01-01 10:00:00+00"
                + "|1 mon 2 days 00:00:03|ffeeddcc-bbaa-9988-7766-554433221100|{\"a\":1}|[1,2]"
                + "|[1,null]|[[0.1],[],null]|{\"a\":\"x\\\"\",\"b\":[{\"c\":true}]}"
                + "|{\"1\":\"one\",\"2\":null}"),
        db.sql("SELECT * FROM t"));
  }

  @ParameterizedTest
  @CsvSource({
    "uncompressed,V1",
    "snappy,V1",
    "snappy,V2",
    "zstd,V2",
    "gzip,V1",
    "lz4,V1",
    "brotli,V2"
  })
  void varve_reads_every_codec_and_encoding(String codec, String version) throws Exception {
    String rows =
        """
        SELECT n, CASE WHEN n % 7 > 0 THEN repeat(md5((n / 3)::TEXT), (n % 5)::INT) END AS s,
          (n * 0.25)::DOUBLE AS d, n % 3 = 0 AS b FROM generate_series(1, 5000) g(n)
        """;
    load(rows, ", ROW_GROUP_SIZE 2048, COMPRESSION " + codec + ", PARQUET_VERSION " + version);
    String digest =
        "SELECT count(s), sum(d)::BIGINT, md5(string_agg(n || s || b::TEXT, '' ORDER BY n)) FROM ";
    assertEquals(duck(digest + "FILE"), db.sql(digest + "t"));
  }

  @Test
  void a_reserved_word_becomes_a_name_that_needs_no_quotes() throws Exception {
    duck("COPY (SELECT 7 AS \"Order\") TO FILE (FORMAT parquet)");
    ParquetImport.of(file).key("Order").into(db.database, "t");
    assertEquals(List.of("7"), db.sql("SELECT order_ FROM t"));
  }

  @Test
  void values_that_varve_cannot_hold_reject_only_their_rows() throws Exception {
    load(
        """
        FROM (VALUES (TIMESTAMP_NS '2026-01-01 00:00:00.000000001', DATE '2026-01-01'),
          (NULL, DATE '5877641-01-01'), (NULL, DATE '-infinity')) v(ns, d)
        """,
        "");
    assertEquals(List.of("null|-infinity"), db.sql("SELECT * FROM t"));
    assertTrue(
        db.rejected.get(0).matches("1: column ns: .* has nanoseconds.*"), db.rejected.get(0));
    assertTrue(db.rejected.get(1).startsWith("2: column d: date out of range"), db.rejected.get(1));
    ParquetImport.of(file).round(true).listener(db.lenient).into(db.database, "rounded");
    assertEquals(List.of("2026-01-01 00:00:00"), db.sql("SELECT max(ns) FROM rounded"));
    String query = "SELECT max(ns) FROM read_parquet('" + file + "'%s)";
    SqlException inexact = assertThrows(SqlException.class, () -> db.sql(query.formatted("")));
    assertTrue(inexact.reason().contains("the option round"), inexact.reason());
    assertEquals(List.of("2026-01-01 00:00:00"), db.sql(query.formatted(", round = true")));
    assertEquals(List.of("2026-01-01 00:00:00"), db.sql(query.formatted(", round = 'times'")));
  }
}
