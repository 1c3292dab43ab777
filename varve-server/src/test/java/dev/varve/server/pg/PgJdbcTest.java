package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.rows;
import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.List;
import java.util.Random;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.util.PGInterval;
import org.postgresql.util.PGobject;

@Timeout(300)
final class PgJdbcTest {
  private static final String TYPES =
      "CREATE TABLE t (a BOOLEAN, b SMALLINT, c INT, d BIGINT, e REAL, f FLOAT, g NUMERIC, h TEXT,"
          + " i BYTEA, j DATE, k TIME, l TIMESTAMP, m TIMESTAMPTZ, n INTERVAL, o UUID, p JSON, q"
          + " VECTOR(2), r POINT)";

  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  private static PGobject typed(String type, String value) throws SQLException {
    PGobject object = new PGobject();
    object.setType(type);
    object.setValue(value);
    return object;
  }

  private static List<Object> values() throws SQLException {
    return List.of(
        true,
        (short) -7,
        Integer.MIN_VALUE,
        Long.MAX_VALUE,
        0.1f,
        -1e-300,
        new BigDecimal("-12345678900000.00010"),
        "ü\t😀\"',\\N\r\n\\.",
        new byte[] {0, -1, '\\'},
        LocalDate.of(1969, 12, 31),
        LocalTime.of(23, 59, 59, 123_456_000),
        LocalDateTime.of(1999, 12, 31, 1, 2, 3, 4000),
        OffsetDateTime.of(2026, 3, 1, 8, 0, 0, 0, ZoneOffset.UTC),
        new PGInterval(1, 2, -3, 4, 5, 6.5),
        new UUID(-1, 2),
        typed("json", "{\"a\":[1]}"),
        typed("vector", "[1.5,-2]"),
        typed("point3d", "(1,2,3)"));
  }

  private static void fill(Connection connection) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO t VALUES (" + "?, ".repeat(17) + "?)")) {
      for (int i = 0; i < 18; i++) {
        insert.setObject(i + 1, values().get(i));
      }
      insert.addBatch();
      for (int i = 0; i < 18; i++) {
        insert.setObject(i + 1, null);
      }
      insert.addBatch();
      assertArrayEquals(new int[] {1, 1}, insert.executeBatch());
    }
  }

  private static void checkRows(Connection connection) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement("SELECT * FROM t");
        ResultSet result = query.executeQuery()) {
      assertTrue(result.next());
      List<Object> values = values();
      for (int i = 0; i < 18; i++) {
        switch (values.get(i)) {
          case byte[] bytes -> assertArrayEquals(bytes, result.getBytes(i + 1));
          case PGobject object -> assertEquals(object, result.getObject(i + 1));
          case Object other -> assertEquals(other, result.getObject(i + 1, other.getClass()));
        }
      }
      assertTrue(result.next());
      for (int i = 0; i < 18; i++) {
        assertNull(result.getObject(i + 1));
      }
      assertFalse(result.next());
    }
  }

  @Test
  void a_query_without_columns_has_a_result_set() throws SQLException {
    for (String mode : List.of("preferQueryMode=simple", "prepareThreshold=-1")) {
      try (Connection connection = connect(server, mode);
          PreparedStatement query = connection.prepareStatement("SELECT");
          ResultSet rows = query.executeQuery()) {
        assertEquals(0, rows.getMetaData().getColumnCount());
        assertTrue(rows.next());
      }
    }
  }

  @Test
  void every_type_survives_in_text_and_binary() throws SQLException {
    for (String mode :
        List.of(
            "binaryTransfer=false",
            "prepareThreshold=-1",
            "preferQueryMode=extendedCacheEverything")) {
      try (Connection connection = connect(server, mode)) {
        run(connection, TYPES);
        fill(connection);
        checkRows(connection);
        run(connection, "DROP TABLE t");
      }
    }
  }

  @Test
  void binary_decimals_keep_their_digits_and_scale() throws SQLException {
    Random random = new Random(1);
    try (Connection connection = connect(server, "prepareThreshold=-1");
        PreparedStatement echo = connection.prepareStatement("SELECT ?, ?::text")) {
      for (int i = 0; i < 300; i++) {
        BigDecimal value =
            new BigDecimal(
                new BigInteger(random.nextInt(90), random)
                    .multiply(BigInteger.TEN.pow(random.nextInt(9))),
                random.nextInt(30));
        value = i % 2 == 0 ? value : value.negate();
        echo.setBigDecimal(1, value);
        echo.setBigDecimal(2, value);
        ResultSet result = echo.executeQuery();
        assertTrue(result.next());
        assertEquals(value, result.getBigDecimal(1));
        assertEquals(value.toPlainString(), result.getString(2));
      }
    }
  }

  @Test
  void a_client_in_another_time_zone_reads_back_what_it_wrote() throws SQLException {
    Calendar tokyo = Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));
    Timestamp time = Timestamp.from(Instant.parse("2026-03-01T20:00:00Z"));
    try (Connection connection = connect(server);
        PreparedStatement query =
            connection.prepareStatement("SELECT ?::timestamp, ?::timestamptz, ?::date, ?::time")) {
      query.setTimestamp(1, time, tokyo);
      query.setTimestamp(2, time, tokyo);
      query.setDate(3, new java.sql.Date(time.getTime()), tokyo);
      query.setTime(4, new java.sql.Time(time.getTime()), tokyo);
      assertEquals(
          "2026-03-02 05:00:00,2026-03-01 20:00:00+00,2026-03-02,05:00:00",
          rows(query.executeQuery()));
    }
  }

  @Test
  void the_session_has_the_zone_of_its_login_also_in_copy() throws Exception {
    try (Connection connection = connect(server, "options=-c%20timezone=Asia/Tokyo")) {
      run(connection, "CREATE TABLE t (at timestamptz, n numeric, day date, clock timetz)");
      CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
      copy.copyIn(
          "COPY t FROM STDIN", new StringReader("2026-03-01 09:00\tNaN\t-infinity\t24:00\n"));
      ByteArrayOutputStream binary = new ByteArrayOutputStream();
      copy.copyOut("COPY t TO STDOUT (FORMAT binary)", binary);
      copy.copyIn(
          "COPY t FROM STDIN (FORMAT binary)", new ByteArrayInputStream(binary.toByteArray()));
      run(connection, "SET TIME ZONE 'Europe/Berlin'");
      StringWriter text = new StringWriter();
      copy.copyOut("COPY t TO STDOUT", text);
      assertEquals(
          "2026-03-01 01:00:00+01\tNaN\t-infinity\t24:00:00+09\n".repeat(2), text.toString());
      assertEquals(
          "Europe/Berlin", connection.unwrap(PGConnection.class).getParameterStatus("TimeZone"));
    }
  }

  @Test
  @Tag("slow")
  void copy_round_trips_in_every_format() throws Exception {
    try (Connection connection = connect(server)) {
      run(connection, TYPES);
      fill(connection);
      CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
      for (String options :
          List.of(
              "",
              "(FORMAT binary)",
              "CSV HEADER",
              "WITH (FORMAT csv, DELIMITER ';', QUOTE '~', ESCAPE '\\', NULL 'nil')",
              "DELIMITER '|' NULL AS ''")) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        assertEquals(2, copy.copyOut("COPY t TO STDOUT " + options, data));
        run(connection, "TRUNCATE t");
        assertEquals(
            2,
            copy.copyIn(
                "COPY t FROM STDIN " + options, new ByteArrayInputStream(data.toByteArray()), 3));
        checkRows(connection);
      }
    }
  }

  @Test
  void a_bad_copy_names_its_line_and_loads_nothing() throws Exception {
    try (Connection connection = connect(server)) {
      run(connection, "CREATE TABLE t (id SERIAL PRIMARY KEY, n INT, s TEXT)");
      CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
      for (String second : List.of("x,b", "2", "2,b,c", "2,\"open")) {
        String message =
            assertThrows(
                    SQLException.class,
                    () ->
                        copy.copyIn(
                            "COPY t (n, s) FROM STDIN CSV",
                            new StringReader("1,a\n" + second + "\n" + "3,c\n".repeat(50_000))))
                .getMessage();
        assertTrue(message.contains("COPY line 2"), message);
      }
      assertEquals("0", run(connection, "SELECT count(*) FROM t"));
      assertEquals(
          3,
          copy.copyIn(
              "COPY t (n, s) FROM STDIN",
              new StringReader("1\t\\101\\x42\\\\N\r\n2\t\\N\r\n3\t\n\\.\nignored")));
      StringWriter text = new StringWriter();
      copy.copyOut("COPY (SELECT n, s FROM t) TO STDOUT CSV", text);
      assertEquals("1,AB\\N\n2,\n3,\"\"\n", text.toString());
    }
  }

  @Test
  void transactions_follow_the_rules_of_postgresql() throws SQLException {
    for (String mode : List.of("simple", "extended")) {
      try (Connection connection = connect(server, "preferQueryMode=" + mode)) {
        run(connection, "DROP TABLE IF EXISTS t; CREATE TABLE t (id INT PRIMARY KEY)");
        assertEquals(
            "23505", state(connection, "INSERT INTO t VALUES (1); INSERT INTO t VALUES (1)"));
        assertEquals("", run(connection, "SELECT * FROM t"));
        connection.setAutoCommit(false);
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        run(connection, "INSERT INTO t VALUES (1)");
        assertEquals(Connection.TRANSACTION_SERIALIZABLE, connection.getTransactionIsolation());
        java.sql.Savepoint savepoint = connection.setSavepoint();
        assertEquals("22012", state(connection, "SELECT 1 / 0"));
        assertEquals("25P02", state(connection, "SELECT 1"));
        connection.rollback(savepoint);
        connection.commit();
        run(connection, "INSERT INTO t VALUES (2)");
        assertEquals("42601", state(connection, "SELEC"));
        run(connection, "COMMIT");
        assertEquals("1", run(connection, "SELECT * FROM t"));
      }
    }
  }

  @Test
  void settings_apply_and_reset() throws SQLException {
    try (Connection connection =
        connect(server, "ApplicationName=app", "options=-c%20statement_timeout=60s")) {
      assertEquals("app", run(connection, "SHOW application_name"));
      run(connection, "BEGIN; SET LOCAL statement_timeout = 20; SET my.tenant = 'a'");
      assertEquals(
          "57014", state(connection, "SELECT count(*) FROM generate_series(1, 1000000000000)"));
      run(connection, "ROLLBACK");
      assertEquals(
          "1min,",
          run(
              connection,
              "SELECT current_setting('statement_timeout'), current_setting('my.tenant')"));
      run(connection, "SET default_transaction_read_only = on");
      assertEquals("25006", state(connection, "CREATE TABLE t (n INT)"));
      run(connection, "DISCARD ALL");
      run(connection, "CREATE TABLE t (n INT)");
      assertEquals("42704", state(connection, "SHOW my.other"));
      assertEquals("22023", state(connection, "SET TIME ZONE 'Asia/Atlantis'"));
    }
  }

  @Test
  void a_fetch_size_streams_an_endless_result_between_other_statements() throws SQLException {
    try (Connection connection = connect(server);
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.setFetchSize(7);
      ResultSet result = statement.executeQuery("SELECT * FROM generate_series(1, 1000000000000)");
      for (int i = 1; i <= 50; i++) {
        assertTrue(result.next());
        assertEquals(run(connection, "SELECT " + i), result.getString(1));
      }
    }
  }

  @Test
  void a_prepared_statement_survives_a_change_of_its_columns_and_returns_keys()
      throws SQLException {
    try (Connection connection = connect(server, "prepareThreshold=1");
        PreparedStatement query = connection.prepareStatement("SELECT * FROM t");
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO t (n) VALUES (?)", new String[] {"id"})) {
      run(connection, "CREATE TABLE t (id SERIAL, n INT)");
      insert.setInt(1, 5);
      insert.executeUpdate();
      assertEquals("1", rows(insert.getGeneratedKeys()));
      assertEquals("1,5", rows(query.executeQuery()));
      run(connection, "ALTER TABLE t ADD s TEXT DEFAULT 'x'");
      assertEquals("1,5,x", rows(query.executeQuery()));
    }
  }

  @Test
  void a_cancel_request_ends_a_query_and_a_lock_wait() throws Exception {
    try (Connection holder = connect(server);
        Connection connection = connect(server);
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      run(holder, "CREATE TABLE t AS SELECT 1 n");
      run(holder, "BEGIN; UPDATE t SET n = 2");
      run(connection, "SET lock_timeout = 0");
      for (String sql :
          List.of("SELECT count(*) FROM generate_series(1, 1000000000000)", "UPDATE t SET n = 3")) {
        Future<String> outcome = thread.submit(() -> state(connection, sql));
        while (!outcome.isDone()) {
          connection.unwrap(PGConnection.class).cancelQuery();
          Thread.sleep(20);
        }
        assertEquals("57014", outcome.get());
      }
      assertEquals("1", run(connection, "SELECT n FROM t"));
    }
  }

  @Test
  void schemas_and_user_types_reach_the_driver() throws SQLException {
    try (Connection connection = connect(server, "currentSchema=app", "prepareThreshold=-1")) {
      run(
          connection,
          "CREATE SCHEMA app; CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN age AS INT; CREATE"
              + " TABLE t (m mood, ms mood[], a age, r regclass); COMMENT ON TABLE t IS 'note'");
      try (PreparedStatement insert =
          connection.prepareStatement("INSERT INTO t VALUES (?, ?, ?, 't')")) {
        insert.setObject(1, "ok", Types.OTHER);
        insert.setArray(2, connection.createArrayOf("mood", new String[] {"ok"}));
        insert.setInt(3, 7);
        insert.executeUpdate();
      }
      assertEquals("ok,{ok},7,t", run(connection, "SELECT * FROM app.t"));
      DatabaseMetaData meta = connection.getMetaData();
      assertEquals("app", connection.getSchema());
      assertEquals(
          "app,note", rows(meta.getTables(null, null, "t", null), "TABLE_SCHEM", "REMARKS"));
      assertEquals(
          "mood,12;_mood,2003;age,2001;regclass,1111",
          rows(meta.getColumns(null, "app", "t", "%"), "TYPE_NAME", "DATA_TYPE"));
    }
  }

  @Test
  void a_prepared_statement_takes_a_label_that_was_added_later() throws SQLException {
    try (Connection connection = connect(server, "prepareThreshold=1", "stringtype=unspecified");
        Connection other = connect(server);
        PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?, ?)")) {
      run(connection, "CREATE TYPE mood AS ENUM (); CREATE TABLE t (m mood, ms mood[])");
      for (String label : new String[] {"a", "b", "c"}) {
        run(other, "ALTER TYPE mood ADD VALUE '" + label + "'");
        insert.setString(1, label);
        insert.setString(2, "{" + label + "}");
        insert.executeUpdate();
      }
      assertEquals("a,{a};b,{b};c,{c}", run(connection, "SELECT * FROM t ORDER BY m"));
    }
  }

  @Test
  @Tag("slow")
  void metadata_describes_the_schema() throws SQLException {
    try (Connection connection = connect(server)) {
      run(
          connection,
          "CREATE TABLE p (a INT, b SERIAL, n VARCHAR(9) NOT NULL DEFAULT 'x', PRIMARY KEY (b, a));"
              + " CREATE VIEW v AS SELECT n FROM p; CREATE TABLE c (x NUMERIC(5,2), y INT, z INT,"
              + " FOREIGN KEY (z, y) REFERENCES p ON DELETE CASCADE); CREATE INDEX down ON c (x"
              + " DESC, y)");
      DatabaseMetaData meta = connection.getMetaData();
      assertEquals("varve", rows(meta.getCatalogs()));
      assertEquals("information_schema;pg_catalog;public", rows(meta.getSchemas(), "TABLE_SCHEM"));
      assertEquals(
          "c,TABLE;p,TABLE;v,VIEW",
          rows(
              meta.getTables(null, "public", "%", new String[] {"TABLE", "VIEW"}),
              "TABLE_NAME",
              "TABLE_TYPE"));
      assertEquals(
          "a,int4,10,NO,null,NO;b,serial,10,NO,nextval('p_b_seq'::regclass),YES;n,varchar,9,NO,'x'::character"
              + " varying,NO",
          rows(
              meta.getColumns(null, null, "p", "%"),
              "COLUMN_NAME",
              "TYPE_NAME",
              "COLUMN_SIZE",
              "IS_NULLABLE",
              "COLUMN_DEF",
              "IS_AUTOINCREMENT"));
      assertEquals(
          "5,2", rows(meta.getColumns(null, null, "c", "x"), "COLUMN_SIZE", "DECIMAL_DIGITS"));
      assertEquals("b,1;a,2", rows(meta.getPrimaryKeys(null, null, "p"), "COLUMN_NAME", "KEY_SEQ"));
      assertEquals(
          "b,z,0;a,y,0",
          rows(
              meta.getImportedKeys(null, null, "c"),
              "PKCOLUMN_NAME",
              "FKCOLUMN_NAME",
              "DELETE_RULE"));
      assertEquals("c;c", rows(meta.getExportedKeys(null, null, "p"), "FKTABLE_NAME"));
      assertEquals(
          "down,x,D;down,y,A",
          rows(
              meta.getIndexInfo(null, null, "c", false, false),
              "INDEX_NAME",
              "COLUMN_NAME",
              "ASC_OR_DESC"));
      assertTrue(rows(meta.getTypeInfo(), "TYPE_NAME").contains("timestamptz"));
      assertTrue(meta.getSQLKeywords().contains("ilike"));
      assertEquals(Connection.TRANSACTION_READ_COMMITTED, meta.getDefaultTransactionIsolation());
      assertEquals("public", connection.getSchema());
      assertTrue(connection.isValid(90));
    }
  }

  @Test
  void planar_points_arrive_as_postgresql_points() throws SQLException {
    for (String mode : List.of("preferQueryMode=simple", "prepareThreshold=-1")) {
      try (Connection connection = connect(server, mode);
          PreparedStatement query = connection.prepareStatement("SELECT point(1.5, 2, ?)")) {
        run(connection, "SET planar_points = on");
        query.setInt(1, 3);
        assertEquals("22000", assertThrows(SQLException.class, query::executeQuery).getSQLState());
        query.setInt(1, 0);
        try (ResultSet row = query.executeQuery()) {
          assertTrue(row.next());
          assertEquals(new org.postgresql.geometric.PGpoint(1.5, 2), row.getObject(1));
        }
      }
    }
  }

  /// Only the simple protocol replaces literals with parameters.
  @Test
  @Tag("slow")
  void a_shared_plan_gives_the_same_rows_types_and_errors() throws SQLException {
    try (Connection simple = connect(server, "preferQueryMode=simple");
        Connection extended = connect(server)) {
      run(
          simple,
          "CREATE TABLE t1 (id INT PRIMARY KEY, n2 INT); INSERT INTO t1 VALUES (1, 20), (2, 10),"
              + " (-1, 2147483647)");
      run(simple, "CREATE UNIQUE INDEX ON t1 (coalesce(n2, 1)) WHERE id > 0");
      for (String pattern :
          List.of(
              "SELECT n2 + # FROM t1 WHERE id = -#",
              "SELECT #, 1.#, .#, #e1, 1e-#, 7 / #, -#, 3000000000 * #",
              "SELECT id, n2 FROM t1 ORDER BY #",
              "SELECT id + # FROM t1 GROUP BY id + #",
              "SELECT CAST(n2 AS varchar(#)) FROM t1",
              "SELECT 1000 + #, missing FROM t1",
              "UPDATE t1 SET n2 = 1000 + # WHERE missing",
              "SELECT round(2.0 / 3, #), t1.id FROM t1 WHERE id IN (#, 5) OR id BETWEEN -# AND 0",
              "SELECT sum(#) FROM t1 /* # */",
              "SELECT * FROM generate_series(1, #)",
              "SELECT #x",
              "INSERT INTO t1 VALUES (9, 20) ON CONFLICT (coalesce(n2, #)) WHERE id > 0 DO NOTHING"
                  + " RETURNING id",
              "SELECT CASE WHEN id = # THEN 1 / 0 ELSE 2 END FROM t1")) {
        for (int number = 0; number < 3; number++) {
          String sql = pattern.replace("#", "" + number);
          assertEquals(outcome(extended, sql), outcome(simple, sql), sql);
        }
      }
    }
  }

  private static String outcome(Connection connection, String sql) {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      return result.getMetaData().getColumnLabel(1)
          + " "
          + result.getMetaData().getColumnTypeName(1)
          + " "
          + rows(result);
    } catch (SQLException e) {
      return e.getMessage();
    }
  }

  /// Other servers of this protocol have failed on these statements of drivers and frameworks.
  @Test
  void housekeeping_statements_of_clients_succeed() throws SQLException {
    try (Connection connection = connect(server, "prepareThreshold=1")) {
      assertTrue(
          run(connection, "select pg_catalog.version()").matches("PostgreSQL \\d+\\.\\d+ .*"));
      assertEquals("read committed", run(connection, "show transaction isolation level"));
      assertEquals("on", run(connection, "show standard_conforming_strings"));
      assertEquals(
          "16110,16111",
          run(
              connection,
              "SELECT t.oid, typarray FROM pg_type t JOIN pg_namespace ns ON typnamespace = ns.oid"
                  + " WHERE typname = 'hstore'"));
      assertEquals(
          "16000",
          run(connection, "SELECT t.oid FROM pg_type t WHERE t.oid = to_regtype('vector')"));
      try (PreparedStatement discard = connection.prepareStatement("DEALLOCATE ALL")) {
        for (int i = 0; i < 3; i++) {
          assertFalse(discard.execute());
        }
      }
    }
  }
}
