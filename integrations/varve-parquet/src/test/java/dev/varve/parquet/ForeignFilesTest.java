package dev.varve.parquet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.parquet.format.Encoding;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.KeyValue;
import org.apache.parquet.format.LogicalType;
import org.apache.parquet.format.NanoSeconds;
import org.apache.parquet.format.NullType;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.TimeUnit;
import org.apache.parquet.format.TimestampType;
import org.apache.parquet.format.Type;
import org.apache.parquet.format.UUIDType;
import org.apache.parquet.format.Util;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `read_parquet` on files whose schemas differ, mislead, or are newer than the library.
@Tag("slow")
final class ForeignFilesTest {
  @TempDir Path directory;
  @AutoClose private final Tables db = new Tables();
  private int count;

  private Path duckDb(String query) throws SQLException {
    Path file = directory.resolve(count++ + ".parquet");
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = duckdb.createStatement()) {
      statement.execute("COPY (" + query + ") TO '" + file + "'");
    }
    return file;
  }

  private Path export(String query) throws IOException {
    return db.export(query, directory.resolve(count++ + ".parquet"));
  }

  private static Path edit(Path file, Consumer<FileMetaData> change) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int length = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN).getInt(bytes.length - 8);
    int start = bytes.length - 8 - length;
    FileMetaData footer = Util.readFileMetaData(new ByteArrayInputStream(bytes, start, length));
    change.accept(footer);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(bytes, 0, start);
    Util.writeFileMetaData(footer, out);
    out.write(ByteBuffer.allocate(4).order(LITTLE_ENDIAN).putInt(out.size() - start).array());
    out.write(bytes, bytes.length - 4, 4);
    return Files.write(file, out.toByteArray());
  }

  private String read(String list, Path... files) {
    String names = String.join("', '", List.of(files).stream().map(Path::toString).toList());
    return String.join(" ", db.sql("SELECT " + list + " FROM read_parquet(['" + names + "'])"));
  }

  @Test
  void the_type_holds_the_values_of_every_file_in_either_order() throws SQLException {
    for (String line :
        List.of(
            "NULL; '007'; text; null; 007",
            "NULL::DOUBLE; DATE '2024-01-02'; date; null; 2024-01-02",
            "7; '007'; text; 7; 007",
            "true; 2; text; true; 2",
            "1::TINYINT; 5000000000; bigint; 1; 5000000000",
            "1; 0.5::DOUBLE; double precision; 1; 0.5",
            "0.5::DOUBLE; 12345678901234567890.12; numeric; 0.5; 12345678901234567890.12",
            "1.5; 0.125; numeric; 1.5; 0.125",
            "DATE '2024-01-02'; TIMESTAMP '2024-01-02 03:04'; timestamp without time zone;"
                + " 2024-01-02 00:00:00; 2024-01-02 03:04:00",
            "'a'::BLOB; 'b'; text; a; b",
            "[1]; ['01']; text[]; {1}; {01}")) {
      String[] parts = line.split("; ", -1);
      Path first = duckDb("SELECT " + parts[0] + " x");
      Path second = duckDb("SELECT " + parts[1] + " x");
      String one = parts[2] + "|" + parts[3];
      String other = parts[2] + "|" + parts[4];
      assertEquals(one + " " + other, read("pg_typeof(x)::text, x::text", first, second));
      assertEquals(other + " " + one, read("pg_typeof(x)::text, x::text", second, first));
    }
    Path large = duckDb("SELECT 9007199254740993 x");
    Path fraction = duckDb("SELECT 0.5::DOUBLE x");
    assertThrows(SqlException.class, () -> read("x", fraction, large));
  }

  @Test
  void a_column_without_a_type_takes_that_of_another_file() throws Exception {
    Path untyped =
        edit(
            duckDb("SELECT NULL x"),
            footer -> {
              footer
                  .schema
                  .get(1)
                  .setLogicalType(LogicalType.UNKNOWN(new NullType()))
                  .unsetConverted_type();
              footer.row_groups.getFirst().columns.getFirst().meta_data.unsetStatistics();
            });
    assertEquals("text|null", read("pg_typeof(x)::text, x", untyped));
    assertEquals("null 2024-01-02", read("x", untyped, duckDb("SELECT DATE '2024-01-02' x")));
  }

  @Test
  void lists_are_arrays_that_start_at_one() throws SQLException {
    Path file =
        duckDb(
            "SELECT [10, NULL, 30] l, []::TEXT[] e, NULL::INT[] n, [0.5]::FLOAT[] f, [[1], [2, 3]]"
                + " deep, [{'a': 1}] s, [DATE '2024-01-02'] d");
    assertEquals(
        "10|{10,NULL,30}|{}|null|real[]|[2,3]|1|2024-01-02",
        read("l[1], l, e, n, pg_typeof(f)::text, deep[2], s[1] ->> 'a', d[1]", file));
    assertEquals(
        List.of("10|[0.5]"),
        db.sql("SELECT l ->> 0, f FROM read_parquet('" + file + "', lists_as_json = true)"));
  }

  @Test
  void a_position_inside_a_nested_value_is_an_error_that_names_the_arrow() throws Exception {
    Path file =
        duckDb(
            "SELECT [[1, 2], [3]] l, [{'a': [4, 5]}] s, MAP {'k': [6, 7]} m, MAP {1: 'one'} n,"
                + " {'a': {'b': [8, 9]}} r, '[10, 11]'::JSON j");
    String source = "read_parquet('" + file + "')";
    db.sql("CREATE VIEW v AS SELECT * FROM " + source, "CREATE TABLE t AS SELECT * FROM v");
    for (String from : List.of(source, "v", "(SELECT * FROM v LIMIT 1) q")) {
      for (String wrong :
          ("l[1][2] (l[1])[1] l[1:2][1:1] l[1:2][1] (l[1:2])[1][1] s[1]['a'] (s[1])['a'][1]"
                  + " m['k'][1] n[1] r['a']['b'][1]")
              .split(" ", -1)) {
        String query = "SELECT " + wrong + " FROM " + from;
        String reason = assertThrows(SqlException.class, () -> db.sql(query), query).reason();
        assertTrue(reason.contains("l[1] -> 0"), query + ": " + reason);
      }
      assertEquals(
          List.of("2|4|6|\"one\"|9|11|json[]|json"),
          db.sql(
              "SELECT l[1] -> 1, s[1] -> 'a' -> 0, m['k'] -> 0, n['1'], r['a']['b'] -> 1, j[1],"
                  + " pg_typeof(l)::text, pg_typeof(m)::text FROM "
                  + from));
    }
    assertThrows(SqlException.class, () -> db.sql("SELECT e[1] FROM v, unnest(l) e"));
    assertEquals(
        List.of("2|7"),
        db.sql(
            "SELECT l[0][1], m['k'][1] FROM read_parquet('" + file + "', lists_as_json = true)"));
    db.sql("INSERT INTO t SELECT * FROM v UNION ALL SELECT * FROM t");
    assertEquals(List.of("7|3"), db.sql("SELECT m['k'][1]::text, count(*) FROM t GROUP BY 1"));
    assertEquals("[6,7]", read("m -> 'k'", export("SELECT l, m FROM v")));
  }

  @Test
  void a_declared_type_counts_only_in_an_export() throws Exception {
    Path changed =
        edit(
            duckDb("SELECT TIMESTAMP '2024-01-02 00:00:00.7' t, 1.25 n, 'long' s"),
            footer ->
                footer.setKey_value_metadata(
                    List.of(
                        new KeyValue("varve.type.t").setValue("timestamp(0)"),
                        new KeyValue("varve.type.n").setValue("numeric(3,1)"),
                        new KeyValue("varve.type.s").setValue("interval"))));
    assertEquals("2024-01-02 00:00:00.7|1.25|long", read("t::text, n, s", changed));
    ParquetImport.of(changed).into(db.database, "loaded");
    assertEquals("t timestamp, n numeric(3,2), s text", db.columns("loaded"));
    assertEquals("interval", read("pg_typeof(s)::text", export("SELECT interval '1 day' s")));
  }

  @Test
  void an_unsupported_column_fails_only_the_queries_that_read_it() throws Exception {
    Path file =
        edit(
            duckDb("SELECT 1 a, 2 twice, 3 other, 4::VARIANT v, 5 z"),
            footer -> {
              footer.schema.get(3).setName("twice");
              footer
                  .row_groups
                  .getFirst()
                  .columns
                  .get(2)
                  .meta_data
                  .setPath_in_schema(List.of("twice"));
            });
    assertEquals("1|5", read("a, z", file));
    assertTrue(
        assertThrows(SqlException.class, () -> read("v", file)).reason().contains("VARIANT"));
    assertTrue(
        assertThrows(SqlException.class, () -> read("twice", file))
            .reason()
            .contains("two columns"));
  }

  @Test
  void a_newer_encoding_is_named_and_fails_only_its_column() throws Exception {
    Path file = duckDb("SELECT 0.5::DOUBLE a, 2 b");
    byte[] bytes = Files.readAllBytes(file);
    PageHeader header = Util.readPageHeader(new ByteArrayInputStream(bytes, 4, bytes.length));
    header.data_page_header.setEncoding(Encoding.RLE);
    ByteArrayOutputStream other = new ByteArrayOutputStream();
    other.write(bytes, 0, 4);
    Util.writePageHeader(header, other);
    bytes[Arrays.mismatch(bytes, other.toByteArray())] = 2 * 10; // ALP's number, zigzag-encoded
    Files.write(file, bytes);
    assertEquals("2", read("b", file));
    assertTrue(assertThrows(SqlException.class, () -> read("a", file)).reason().contains("ALP"));
  }

  /// Declares a column of twelve bytes, which an export writes big-endian, as another type.
  private Path twelveBytes(String littleEndianHex, Consumer<SchemaElement> change)
      throws IOException {
    return edit(
        export(
            "SELECT '%s'::numeric(28,0) t"
                .formatted(new BigInteger(HexFormat.of().parseHex(littleEndianHex)))),
        footer -> {
          SchemaElement leaf = footer.schema.get(1);
          leaf.unsetLogicalType();
          leaf.unsetConverted_type();
          leaf.unsetPrecision();
          leaf.unsetScale();
          change.accept(leaf);
          footer
              .row_groups
              .getFirst()
              .columns
              .getFirst()
              .meta_data
              .setType(leaf.type)
              .unsetStatistics();
          footer.unsetKey_value_metadata();
        });
  }

  private Path wideTimestamp() throws IOException {
    return twelveBytes(
        "00ca9a3b0000000000000000",
        leaf ->
            leaf.setLogicalType(
                LogicalType.TIMESTAMP(
                    new TimestampType(false, TimeUnit.NANOS(new NanoSeconds())))));
  }

  @Test
  void types_that_the_library_rejects_are_read() throws Exception {
    Path misfit =
        edit(
            duckDb("SELECT 7 x"),
            footer -> footer.schema.get(1).setLogicalType(LogicalType.UUID(new UUIDType())));
    assertEquals("7", read("x", misfit));
    assertEquals("1970-01-01 00:00:01", read("t::text", wideTimestamp()));
    // Spark writes such a negative day when its count of microseconds has overflowed.
    Path spark =
        twelveBytes(
            "00000000000000003f1db6f9", leaf -> leaf.setType(Type.INT96).unsetType_length());
    assertEquals("t", read("(extract(year FROM t) BETWEEN 280000 AND 294276)::text::char", spark));
  }

  @Test
  void a_chunk_whose_size_omits_a_header_is_read_whole() throws Exception {
    Path file =
        edit(
            duckDb("SELECT 'x' || (i % 2) a, i b FROM range(100) r(i)"),
            footer -> {
              footer.setCreated_by("parquet-mr");
              footer.row_groups.getFirst().columns.getFirst().meta_data.total_compressed_size -= 13;
            });
    assertEquals("x1|4950", read("max(a), sum(b)", file));
  }

  @Test
  void a_mutated_footer_is_an_error_or_is_read() throws IOException {
    byte[] bytes =
        Files.readAllBytes(edit(wideTimestamp(), footer -> footer.setCreated_by("parquet-mr")));
    Random random = new Random(1);
    Path file = directory.resolve("mutated");
    int failed = 0;
    for (int round = 0; round < 500; round++) {
      byte[] mutated = bytes.clone();
      mutated[random.nextInt(bytes.length)] = (byte) random.nextInt();
      Files.write(file, mutated);
      try {
        read("count(*)", file);
      } catch (SqlException e) {
        assertTrue(!e.code().startsWith("XX"), e::toString);
        failed++;
      }
    }
    assertTrue(failed > 0 && failed < 500);
  }

  @Test
  void wide_decimals_keep_their_value_in_duckdb_and_in_a_load() throws Exception {
    for (int digits : List.of(39, 45, 58, 76, 77, 120)) {
      String number = "-1" + "0".repeat(digits - 2) + ".5";
      Path file = export("SELECT " + number + "::numeric x");
      assertEquals("numeric|" + number, read("pg_typeof(x)::text, x", file));
      try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:");
          Statement statement = duckdb.createStatement();
          ResultSet rows = statement.executeQuery("SELECT x::DOUBLE FROM '" + file + "'")) {
        assertTrue(rows.next());
        assertEquals(1, rows.getDouble(1) / Double.parseDouble(number), 1e-12);
      }
    }
  }
}
