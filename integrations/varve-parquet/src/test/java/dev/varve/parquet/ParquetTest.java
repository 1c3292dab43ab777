package dev.varve.parquet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ParquetTest {
  @TempDir Path directory;
  @AutoClose private final Tables db = new Tables();

  private Path export(String query) throws IOException {
    return db.export(query, directory.resolve("file.parquet"));
  }

  private ParquetImport.Report load(Path file, String table) throws IOException {
    return ParquetImport.of(file).listener(db.lenient).into(db.database, table);
  }

  private static void assertFails(Class<? extends Exception> type, String part, Executable call) {
    String message = assertThrows(type, call).getMessage();
    assertTrue(message.contains(part), message);
  }

  @Test
  void the_manual_example_runs() throws IOException {
    db.sql("CREATE TABLE parts AS SELECT n AS id FROM generate_series(1, 9) g(n)");
    Database database = db.database;
    Path file = directory.resolve("parts.parquet");
    try (OutputStream out = Files.newOutputStream(file)) {
      ParquetExport.query(database, out, "SELECT * FROM parts WHERE id > ?", 4);
    }
    ParquetImport.Report report = ParquetImport.of(file).key("id").into(database, "copy");
    assertEquals(new ParquetImport.Report("copy", 5, 0, true), report);
    assertEquals(5, load(file, "copy").rejected());
  }

  @Test
  void the_constraints_of_a_new_table_are_named_after_it() throws IOException {
    Path file = export("SELECT 1 AS id");
    ParquetImport.of(file).key("id").into(db.database, "d");
    db.sql("ALTER TABLE d DROP CONSTRAINT d_pkey, DROP CONSTRAINT d_id_not_null");
    db.sql("INSERT INTO d VALUES (NULL)");
    assertEquals(new ParquetImport.Report("d", 1, 0, true), load(file, "d"));
  }

  @Test
  void every_type_and_name_survives_a_round_trip() throws IOException {
    db.sql(Tables.ALL_TYPES, Tables.ALL_VALUES, "INSERT INTO t (id) VALUES (2)");
    load(export("SELECT * FROM t"), "copy");
    assertEquals(db.columns("t"), db.columns("copy"));
    assertEquals(db.sql("SELECT * FROM t"), db.sql("SELECT * FROM copy"));
    load(export("SELECT * FROM t WHERE false"), "empty");
    assertEquals(db.columns("t"), db.columns("empty"));
  }

  @Test
  void a_geometry_that_holds_only_points_is_a_struct() throws IOException {
    db.sql("CREATE TABLE t (g GEOMETRY)", "INSERT INTO t VALUES (point(1, 2, 3)), (NULL)");
    Path file = export("SELECT * FROM t");
    db.sql("CREATE TABLE fields (g JSON)");
    load(file, "fields");
    assertEquals(List.of("3"), db.sql("SELECT max((g ->> 'z')::float)::int FROM fields"));
    load(file, "points");
    assertEquals(db.columns("t"), db.columns("points"));
    assertEquals(db.sql("TABLE t"), db.sql("TABLE points"));

    db.sql("INSERT INTO t VALUES ('LINESTRING(0 0,1 1)'), (point(4, 5))");
    load(export("SELECT * FROM t"), "shapes");
    assertEquals(db.columns("t"), db.columns("shapes"));
    assertEquals(db.sql("TABLE t"), db.sql("TABLE shapes"));
  }

  @Test
  void infinities_and_unusual_scales_survive_or_are_rejected() throws IOException {
    db.sql(
        "CREATE TABLE t (d date, ts timestamp, tz timestamptz, c time, a numeric(3, -2), b"
            + " numeric(2, 5))",
        "INSERT INTO t VALUES ('infinity', '-infinity', 'infinity', '24:00', 12300, 0.00012),"
            + " ('-infinity', '0044-03-15 BC', '-infinity', '00:00', 0, 0)");
    load(export("SELECT * FROM t"), "copy");
    assertEquals(db.sql("SELECT * FROM t"), db.sql("SELECT * FROM copy"));
    assertFails(SqlException.class, "holds NaN", () -> export("SELECT 'NaN'::numeric(4, 1)"));
    assertFails(SqlException.class, "holds Infinity", () -> export("SELECT 'inf'::numeric"));
  }

  @Test
  void floats_keep_their_digits_in_a_numeric_column() throws IOException {
    db.sql("CREATE TABLE t (n numeric)");
    load(export("SELECT 0.1::float8 + 0.2 AS n"), "t");
    assertEquals(List.of("0.30000000000000004"), db.sql("SELECT n FROM t"));
  }

  @Test
  void values_beyond_the_usual_parquet_types_stay_exact() throws IOException {
    db.sql(
        "CREATE TABLE t (n NUMERIC, i INTERVAL)",
        "INSERT INTO t VALUES ('1e60', '-1 day'), ('-1e-30', '0.000001 seconds'), (0, '9999"
            + " hours')");
    load(export("SELECT * FROM t"), "copy");
    assertEquals(List.of("3"), db.sql("SELECT count(*) FROM t JOIN copy USING (n, i)"));
    assertEquals("n numeric, i interval", db.columns("copy"));
  }

  @Test
  void computed_columns_keep_their_values_and_nulls() throws IOException {
    db.sql("CREATE TABLE t (id INT PRIMARY KEY, n NUMERIC(6,2))", "INSERT INTO t VALUES (1, 2.5)");
    int copies = 0;
    for (String query :
        List.of(
            "SELECT a.id AS a, b.id AS b FROM t a LEFT JOIN t b ON false",
            "SELECT a.id AS a, b.id AS b FROM t a FULL JOIN (SELECT id FROM t) b ON a.id = b.id +"
                + " 1",
            "SELECT id FROM t UNION ALL SELECT NULL",
            "SELECT max(id) AS m, (SELECT id FROM t WHERE false) AS s FROM t WHERE false",
            "SELECT NULL AS nothing, sum(n) AS s, avg(n) AS a, sum(n * n) AS q FROM t")) {
      load(export(query), "c" + ++copies);
      assertEquals(db.sql(query), db.sql("SELECT * FROM c" + copies), query);
    }
  }

  @Test
  void an_existing_table_rejects_what_it_would_round() throws IOException {
    Path file =
        export("SELECT * FROM (VALUES (1.25, 'a'), (1.5, 'b'), (2, 'long'), (NULL, 'c')) v(n, s)");
    db.sql("CREATE TABLE t (id SERIAL, s VARCHAR(1), n NUMERIC(3,1) NOT NULL)");
    assertEquals(new ParquetImport.Report("t", 1, 3, true), load(file, "t"));
    assertEquals(
        "1: column n: 1.25 does not fit type numeric(3,1); the option round accepts it",
        db.rejected.getFirst());
    ParquetImport.of(file).round(true).listener(db.lenient).into(db.database, "t");
    assertEquals(List.of("1.3", "1.5"), db.sql("SELECT n FROM t ORDER BY n"));
    db.sql("CREATE TABLE other (n UUID, s TEXT)", "CREATE TABLE narrow (n INT)");
    assertFails(UsageException.class, "cannot be stored as uuid", () -> load(file, "other"));
    assertFails(UsageException.class, "has no column \"s\"", () -> load(file, "narrow"));
  }

  @Test
  void a_failed_load_leaves_no_table_and_a_failed_export_no_valid_file() throws IOException {
    Path file = export("SELECT n % 5 AS id FROM generate_series(1, 9) g(n)");
    assertFails(
        SqlException.class,
        "row 6: ",
        () -> ParquetImport.of(file).key("ID").into(db.database, "t"));
    assertEquals(List.of(), db.sql("SHOW TABLES"));
    assertThrows(
        SqlException.class,
        () -> export("SELECT 1 / (5000 - n) FROM generate_series(1, 9999) g(n)"));
    assertThrows(UsageException.class, () -> load(file, "t"));
    assertFails(UsageException.class, "two columns are named", () -> export("SELECT 1 a, 2 a"));
    assertFails(UsageException.class, "returns rows", () -> export("CREATE TABLE t (n INT)"));
    assertEquals(List.of(), db.sql("SHOW TABLES"));
  }

  @Test
  @Tag("slow")
  void a_damaged_file_never_loads_other_values() throws IOException {
    String query = "SELECT n, 'text ' || n AS s FROM generate_series(1, 200) g(n)";
    Path file = export(query);
    byte[] valid = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(valid, valid.length - 1));
    assertFails(UsageException.class, "is incomplete", () -> load(file, "t"));
    Files.writeString(file, "a,b\n");
    assertFails(UsageException.class, "not a Parquet file", () -> load(file, "t"));
    int footer = ByteBuffer.wrap(valid).order(LITTLE_ENDIAN).getInt(valid.length - 8);
    Random random = new Random(27);
    int failures = 0;
    for (int round = 0; round < 150; round++) {
      byte[] damaged = valid.clone();
      int position = random.nextInt(damaged.length);
      damaged[position] ^= (byte) (1 << random.nextInt(8));
      Files.write(file, damaged);
      try {
        load(file, "t");
        // The footer has no checksum, so a changed name or type can go unnoticed.
        if (position < valid.length - 8 - footer) {
          assertEquals(db.sql(query), db.sql("SELECT * FROM t"), "byte " + position);
        }
        db.sql("DROP TABLE t");
      } catch (IOException | VarveException | SqlException _) {
        failures++;
      }
      assertEquals(List.of(), db.sql("SHOW TABLES"));
    }
    assertTrue(failures > 30, "only " + failures);
  }

  /// Writes one row of a column that Varve itself would not write.
  private Path foreign(String field, BiConsumer<RecordConsumer, Object> value) throws IOException {
    var type = MessageTypeParser.parseMessageType("message m {" + field + "}").getType(0);
    Path file = directory.resolve("foreign.parquet");
    try (OutputStream out = Files.newOutputStream(file);
        var writer =
            RowWriter.open(List.of(new ColumnWriter.Encoding(type, value)), Map.of(), out)) {
      writer.write(new Object[] {""});
    }
    return file;
  }

  private static void field(RecordConsumer out, String name, Runnable values) {
    out.startGroup();
    out.startField(name, 0);
    values.run();
    out.endField(name, 0);
    out.endGroup();
  }

  @Test
  void older_forms_from_spark_and_hive_are_read() throws IOException {
    ByteBuffer int96 = ByteBuffer.allocate(12).order(LITTLE_ENDIAN).putLong(86_399_999_999_000L);
    int96.putInt((int) LocalDate.of(9999, 12, 31).toEpochDay() + 2_440_588);
    load(
        foreign(
            "optional int96 ts;",
            (out, _) -> out.addBinary(Binary.fromConstantByteArray(int96.array()))),
        "a");
    assertEquals(List.of("9999-12-31 23:59:59.999999"), db.sql("SELECT * FROM a"));
    load(
        foreign(
            "optional group l (LIST) { repeated int32 array; }",
            (out, _) -> field(out, "array", () -> List.of(1, 2).forEach(out::addInteger))),
        "b");
    assertEquals(List.of("[1,2]"), db.sql("SELECT * FROM b"));
    load(
        foreign(
            "optional group l (LIST) { repeated group l_tuple { required int32 n; } }",
            (out, _) -> field(out, "l_tuple", () -> field(out, "n", () -> out.addInteger(7)))),
        "c");
    assertEquals(List.of("[{\"n\":7}]"), db.sql("SELECT * FROM c"));
    load(foreign("repeated float f;", (out, _) -> out.addFloat(0.1f)), "d");
    assertEquals(List.of("[0.1]"), db.sql("SELECT * FROM d"));
    load(
        foreign(
            "optional binary s (STRING);",
            (out, _) -> out.addBinary(Binary.fromConstantByteArray(new byte[] {(byte) 0xE9}))),
        "e");
    assertEquals(List.of("1: column s: the text is not valid UTF-8"), db.rejected);
  }
}
