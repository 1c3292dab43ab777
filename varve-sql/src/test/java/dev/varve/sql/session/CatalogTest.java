package dev.varve.sql.session;

import static dev.varve.sql.session.PrivilegesTest.as;
import static dev.varve.sql.session.Scripts.check;
import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.varve.Varve;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the SQL scripts cannot show: stored and released catalogs, the end of sessions, privileges,
/// concurrency and cost.
class CatalogTest {
  private static Keyspace keyspace(Store store, String name) {
    return store.layerKeyspace(Storage.LAYER, name, Storage.options(name));
  }

  /// Returns the first letters of the catalog's keys.
  private static String keyKinds(Store store) {
    return keyspace(store, "catalog").entries(KeyRange.all(), 1000).stream()
        .map(entry -> Character.toString(entry.key()[0]))
        .distinct()
        .collect(Collectors.joining());
  }

  private static void denied(Session session, String... statements) {
    for (String sql : statements) {
      assertTrue(outcome(session, sql).startsWith("!42501"), sql);
    }
  }

  private static void runAll(Session session, String script) {
    script.lines().forEach(sql -> run(session, sql));
  }

  /// Release 0.1.1 wrote the records for `a (id, n, spare)`, `b (k)`, the view `v` as `SELECT id
  /// FROM public.a WHERE EXISTS (SELECT 1 FROM b WHERE k = n)`, the view `w` of `v`, and grants to
  /// `ann`: `SELECT` on `w`, `INSERT` on `b` and `CREATE`.
  @Test
  void a_released_catalog_is_converted_at_its_first_opening() throws IOException {
    try (Store store = Varve.inMemory();
        InputStream records = getClass().getResourceAsStream("released-catalog.hex")) {
      for (String line : new String(records.readAllBytes(), UTF_8).lines().toList()) {
        String[] parts = line.split(" ", -1);
        keyspace(store, "catalog")
            .put(HexFormat.of().parseHex(parts[0]), HexFormat.of().parseHex(parts[1]));
      }
      try (Database database = Database.on(store)) {
        run(database.session(), "INSERT INTO a VALUES (1, 10), (2, 20)");
        run(as(database, "ann"), "INSERT INTO b VALUES (20)");
        assertEquals("2", run(as(database, "ann"), "SELECT * FROM w"));
        check(database, "BEGIN\nDROP VIEW w\nROLLBACK");
      }
      assertEquals("cehlrx", keyKinds(store));
      try (Database database = Database.on(store)) {
        run(as(database, "ann"), "CREATE TABLE own (n INT)");
      }
      assertEquals("cehlrx", keyKinds(store));
      try (Database database = Database.on(store)) {
        check(
            database,
            """
            ALTER TABLE b ADD n INT DEFAULT 0
            ALTER TABLE a DROP spare
            ALTER TABLE a DROP n => !2BP01
            ALTER TABLE a RENAME TO c
            DROP VIEW v => !2BP01
            SELECT pg_get_viewdef('v') LIKE '%FROM c%WHERE%' => true
            """);
        assertEquals("2", run(as(database, "ann"), "SELECT * FROM w"));
        denied(as(database, "ann"), "SELECT * FROM v");
      }
    }
  }

  @Test
  void every_kind_of_entry_is_stored(@TempDir Path directory) {
    String state =
        """
        SELECT (SELECT string_agg(t::text, ' ') FROM s.t), (SELECT m::text FROM s.m), (SELECT count(*) FROM v),
          (SELECT string_agg(description, ' ') FROM pg_description), enum_range(NULL::s.e),
          (SELECT string_agg(relname || relkind || relpersistence, ' ') FROM pg_class WHERE oid >= 16384)
        """;
    String before;
    try (Database database = Database.open(directory)) {
      Session session = database.session();
      runAll(
          session,
          """
          CREATE SCHEMA s
          CREATE UNLOGGED TABLE s.t (n INT)
          CREATE TYPE s.e AS ENUM ('a', 'c')
          ALTER TYPE s.e ADD VALUE 'b' BEFORE 'c'
          CREATE DOMAIN s.d AS varchar(2) NOT NULL DEFAULT 'x' CHECK (VALUE::s.e > 'a')
          CREATE TYPE s.c AS (e s.e[], d s.d)
          ALTER TABLE s.t ADD c s.c, ADD ds s.d[], ADD r regclass DEFAULT 's.t'::regclass
          INSERT INTO s.t VALUES (1, '("{a,b}",c)', '{b}')
          CREATE MATERIALIZED VIEW s.m AS SELECT t FROM s.t
          CREATE VIEW v WITH (security_invoker) AS SELECT n::text::s.d FROM s.t WHERE n > 1
          COMMENT ON COLUMN s.t.c IS 'note'
          ALTER SCHEMA public RENAME TO main
          SET search_path = main
          """);
      before = run(session, state);
    }
    try (Database database = Database.open(directory)) {
      Session session = database.session();
      run(session, "SET search_path = main");
      assertEquals(before, run(session, state));
      check(
          database,
          """
          SELECT count(*) FROM pg_namespace WHERE nspname = 'public' => 0
          INSERT INTO s.t (ds) VALUES ('{a}') => !23514
          DROP TYPE s.e => !2BP01
          ALTER TYPE s.e RENAME TO f
          REFRESH MATERIALIZED VIEW s.m
          SELECT 'b'::s.d => b
          """);
    }
  }

  @Test
  void temporary_objects_end_with_their_session_and_are_not_in_a_copy(@TempDir Path directory) {
    Path copy = directory.resolve("copy");
    try (Database database = Database.open(directory.resolve("db"))) {
      Session other = database.session();
      run(other, "CREATE TABLE kept (n INT)");
      try (Session session = database.session()) {
        runAll(
            session,
            """
            CREATE TEMP TABLE t (id SERIAL PRIMARY KEY, s TEXT UNIQUE)
            INSERT INTO t (s) VALUES ('secret')
            CREATE TEMP VIEW v AS SELECT * FROM kept
            BEGIN
            CREATE TEMP SEQUENCE uncommitted
            """);
        String schema = run(session, "SELECT pg_my_temp_schema()::regnamespace");
        assertTrue(outcome(other, "SELECT * FROM " + schema + ".t").startsWith("!42P01"));
        assertEquals("kept", run(other, "SELECT relname FROM pg_class WHERE oid >= 16384"));
        database.store().checkpoint(copy);
      }
      assertOnlyKeptIsLeft(database);
    }
    try (Database reader = Database.owning(Varve.builder(copy).readOnly().open())) {
      assertEquals(
          "kept", run(reader.session(), "SELECT relname FROM pg_class WHERE oid >= 16384"));
      assertFalse(keyspace(reader.store(), "btree").entries(KeyRange.all(), 1).isEmpty());
    }
    try (Database restored = Database.open(copy)) {
      assertOnlyKeptIsLeft(restored);
    }
  }

  private static void assertOnlyKeptIsLeft(Database database) {
    assertEquals(
        List.of("public", "kept"),
        database.session().schema().catalog().entries().stream().map(Entry::name).toList());
    assertEquals(0, keyspace(database.store(), "btree").count());
  }

  @Test
  void schemas_and_their_objects_need_privileges() {
    try (Database database = Database.inMemory()) {
      Session admin = database.session();
      Session ann = as(database, "ann");
      runAll(
          admin,
          """
          CREATE SCHEMA s CREATE TABLE t (n INT) CREATE VIEW open AS SELECT 1 AS n
          CREATE ROLE ann
          CREATE SCHEMA AUTHORIZATION ann
          CREATE TYPE e AS ENUM ('a')
          CREATE VIEW lent AS SELECT * FROM s.t
          CREATE VIEW unlent WITH (security_invoker) AS SELECT * FROM s.t
          CREATE MATERIALIZED VIEW m AS SELECT 1 AS n
          GRANT SELECT ON s.open, lent, unlent TO ann
          """);
      denied(
          ann,
          "SELECT * FROM s.open",
          "SELECT * FROM unlent",
          "SELECT * FROM m",
          "CREATE SCHEMA mine",
          "CREATE TABLE s.mine (n INT)",
          "CREATE TYPE public.mine AS ENUM ()",
          "CREATE TABLE pg_catalog.mine (n INT)",
          "CREATE TEMP TABLE copied AS SELECT * FROM s.t",
          "CREATE MATERIALIZED VIEW copied AS SELECT * FROM s.t",
          "REFRESH MATERIALIZED VIEW m",
          "DROP SCHEMA s CASCADE",
          "DROP TYPE e",
          "ALTER TYPE e ADD VALUE 'b'",
          "ALTER SCHEMA s RENAME TO z",
          "ALTER TABLE s.t SET SCHEMA ann",
          "ALTER VIEW lent OWNER TO ann",
          "COMMENT ON COLUMN s.t.n IS 'x'",
          "GRANT USAGE ON SCHEMA s TO ann");
      runAll(
          admin, "GRANT USAGE ON SCHEMA s TO ann\nGRANT SELECT ON ALL TABLES IN SCHEMA s TO ann");
      runAll(
          ann,
          """
          SELECT * FROM lent, unlent, s.open
          CREATE TEMP TABLE scratch (n INT)
          CREATE MATERIALIZED VIEW mine AS SELECT * FROM s.t
          REFRESH MATERIALIZED VIEW ann.mine
          """);
      denied(
          ann,
          "ALTER MATERIALIZED VIEW mine OWNER TO \"default\"",
          "ALTER MATERIALIZED VIEW mine SET SCHEMA s");
      run(admin, "REVOKE SELECT ON s.t FROM ann");
      denied(admin, "REFRESH MATERIALIZED VIEW ann.mine");
    }
  }

  @Test
  void concurrent_changes_leave_a_consistent_catalog() {
    List<String> pool =
        """
        CREATE SCHEMA s#
        DROP SCHEMA s# CASCADE
        CREATE TABLE s#.t# (id INT PRIMARY KEY, n INT)
        CREATE TABLE t# (id INT PRIMARY KEY, n INT REFERENCES s#.t#, e e#)
        CREATE TABLE t# (id INT PRIMARY KEY, n INT)
        CREATE TYPE e# AS ENUM ('a')
        ALTER TYPE e# ADD VALUE IF NOT EXISTS 'v#'
        DROP TYPE e# CASCADE
        CREATE OR REPLACE VIEW v# AS SELECT a.id, b.n FROM t# a, t# b
        CREATE VIEW s#.v# AS SELECT * FROM v#
        ALTER TABLE t# RENAME TO t#
        ALTER TABLE t# SET SCHEMA s#
        ALTER TABLE t# DROP n CASCADE
        ALTER TABLE t# ADD n INT
        CREATE INDEX i# ON t# (id)
        INSERT INTO t# (id) VALUES (#) ON CONFLICT DO NOTHING
        DROP TABLE t#
        DROP TABLE t# CASCADE
        """
            .lines()
            .toList();
    try (Store store = Varve.inMemory()) {
      List<Entry> entries;
      try (Database database = Database.on(store);
          var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        int applied =
            IntStream.range(0, 4)
                .mapToObj(seed ->
                    CompletableFuture.supplyAsync(() -> change(database, pool, seed), threads))
                .toList()
                .stream()
                .mapToInt(CompletableFuture::join)
                .sum();
        assertTrue(applied > 30, "the workload changes too little");
        entries = database.session().schema().entries();
      }
      try (Database database = Database.on(store)) {
        Session session = database.session();
        assertEquals(entries, session.schema().entries());
        for (Entry entry : entries) {
          entry.dependencies().stream().map(Dependency::on).forEach(session.schema()::entry);
          entry.names().forEach(name -> assertEquals(entry, session.schema().catalog().find(name)));
          if (entry.kind().isRelation()) {
            run(session, "SELECT * FROM " + session.schema().qualifiedName(entry));
          }
        }
        assertEquals(List.of(), database.verify().problems());
      }
    }
  }

  /// Returns the number of statements that succeeded.
  private static int change(Database database, List<String> pool, int seed) {
    int applied = 0;
    Random random = new Random(seed);
    try (Session session = database.session()) {
      for (int i = 0; i < Integer.getInteger("varve.rounds", 120); i++) {
        run(session, random.nextInt(4) == 0 ? "BEGIN ISOLATION LEVEL REPEATABLE READ" : "BEGIN");
        for (int left = random.nextInt(3); left >= 0; left--) {
          String sql = pool.get(random.nextInt(pool.size()));
          String result =
              outcome(
                  session,
                  Pattern.compile("#").matcher(sql).replaceAll(_ -> "" + random.nextInt(3)));
          assertTrue(result.matches("(?s)|!(2BP01|25P02|3F000|40|42|55P03).*"), result);
          applied += result.isEmpty() ? 1 : 0;
        }
        outcome(session, random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
      }
    }
    return applied;
  }

  @Test
  @Tag("slow")
  void a_schema_change_allocates_no_more_in_a_large_catalog() {
    try (Database database = PrivilegesTest.withRoles("ann")) {
      run(database.session(), "GRANT CREATE ON SCHEMA public TO ann");
      Session session = as(database, "ann");
      allocated(session, 0, 50);
      long small = allocated(session, 50, 100);
      allocated(session, 100, 700);
      long large = allocated(session, 700, 750);
      assertTrue(large < 2 * small, small + " bytes, then " + large);
    }
  }

  private static long allocated(Session session, int from, int to) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadAllocatedBytes();
    for (int i = from; i < to; i++) {
      run(session, "CREATE TABLE t" + i + " (id INT PRIMARY KEY)");
      run(session, "CREATE VIEW v" + i + " AS SELECT * FROM t" + i);
    }
    return threads.getCurrentThreadAllocatedBytes() - start;
  }

  @Test
  void a_load_creates_and_extends_a_table_in_a_schema() throws IOException {
    try (Database database = Database.inMemory()) {
      Session session = database.session();
      run(session, "CREATE SCHEMA s");
      for (String name : List.of("S.Parts", "s.parts")) {
        Iterator<Object[]> input = List.<Object[]>of(new Object[] {1L}).iterator();
        TableLoader.Rows rows =
            new TableLoader.Rows() {
              @Override
              public Object[] next() {
                return input.hasNext() ? input.next() : null;
              }

              @Override
              public boolean skip(SqlException cause) {
                throw cause;
              }
            };
        new TableLoader(session, name)
            .load(List.of(new Column("n", SqlType.INTEGER, 0)), List.of(), null, rows, _ -> {});
      }
      assertEquals("2", run(session, "SELECT count(*) FROM s.parts"));
    }
  }

  @Test
  void limits_are_errors() {
    try (Database database = Database.inMemory()) {
      Session session = database.session();
      runAll(session, "CREATE DOMAIN d0 AS INT\nCREATE TYPE c0 AS (n INT)");
      String domain = "";
      String composite = "";
      for (int i = 1; i <= 16; i++) {
        domain = outcome(session, "CREATE DOMAIN d" + i + " AS d" + (i - 1));
      }
      for (int i = 1; i <= 15; i++) {
        composite =
            outcome(
                session,
                ("CREATE TYPE c" + i + " AS (a #, b #, c #, d #, e #, f #)")
                    .replace("#", "c" + (i - 1)));
      }
      assertTrue(domain.startsWith("!54") && composite.startsWith("!54"), domain + composite);
      check(
          database,
          """
          ALTER TYPE c0 ADD ATTRIBUTE more INT[] => !54000
          ALTER DOMAIN d0 ADD CHECK (VALUE::d1 > 0)
          SELECT 1::d0 => !54001
          COMMENT ON DOMAIN d0 IS 'LONG' => !54000
          """
              .replace("LONG", "x".repeat(70_000)));
    }
  }
}
