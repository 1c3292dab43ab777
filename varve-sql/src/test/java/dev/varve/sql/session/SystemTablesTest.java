package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.View;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Cases beyond `system-tables.sql`: every relation, identifiers over time, and plans.
class SystemTablesTest {
  private static final String OBJECTS =
      """
      CREATE SCHEMA s
      CREATE TYPE s.e AS ENUM ('a', 'b')
      CREATE DOMAIN d AS int NOT NULL CHECK (VALUE > 0)
      CREATE TABLE p (id serial PRIMARY KEY, gone int, e s.e DEFAULT 'a', v varchar, o oid, w int2vector)
      CREATE TABLE s.p (p int REFERENCES p, n d UNIQUE CHECK (n < 9))
      CREATE INDEX ON s.p ((p + 1))
      CREATE VIEW v AS SELECT id, e FROM p
      CREATE TABLE k (a int, b int, UNIQUE (a, b), CONSTRAINT swapped FOREIGN KEY (b, a) REFERENCES k (b, a))
      CREATE EXTENSION citext
      CREATE COLLATION plain (locale = 'C')
      CREATE FUNCTION f(s.e) RETURNS int LANGUAGE sql IMMUTABLE RETURN 1
      CREATE FUNCTION g() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'
      CREATE TABLE u (a bigint AUTO_INCREMENT PRIMARY KEY, c citext, t text COLLATE plain, e s.e CHECK (f(e) > 0))
      CREATE TRIGGER g BEFORE INSERT ON u FOR EACH ROW EXECUTE FUNCTION g()
      COMMENT ON TRIGGER g ON u IS 'text'
      COMMENT ON FUNCTION f IS 'text'
      COMMENT ON COLUMN p.e IS 'text'
      """;

  private static final String IDENTIFIERS =
      """
      SELECT oid FROM pg_class UNION ALL SELECT oid FROM pg_attrdef
      UNION ALL SELECT oid FROM pg_constraint
      UNION ALL SELECT oid FROM pg_enum UNION ALL SELECT oid FROM pg_rewrite
      """;

  @Test
  @Tag("slow")
  void every_relation_is_readable_and_lookups_agree_with_scans() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      check(database, OBJECTS);
      run(session, "CREATE TEMP TABLE t (a int NOT NULL)");
      for (SystemTable table : SystemTable.all()) {
        String name = table.table().name();
        assertEquals(
            "0", run(session, "SELECT count(*) FROM %s t WHERE t::text IS NULL".formatted(name)));
        for (Column column : table.columns()) {
          if (table.key(column.slot()) != SystemTable.Key.NONE) {
            String sql =
                """
                SELECT k FROM (SELECT %2$s AS k, count(*) AS n FROM %1$s GROUP BY 1) whole
                WHERE n <> (SELECT count(*) FROM %1$s WHERE %2$s = k)
                """
                    .formatted(name, column.name());
            assertEquals("", run(session, sql), name + column);
          }
        }
      }
    }
  }

  @Test
  void identifiers_and_types_survive_changes_and_reopening(@TempDir Path directory) {
    String before;
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      check(database, OBJECTS);
      before = run(session, "SELECT array_agg(oid) FROM (" + IDENTIFIERS + ") o");
      check(
          database,
          """
          INSERT INTO p (v, o, w) VALUES ('x', 4000000000, '1 2')
          ALTER TABLE p DROP COLUMN gone
          ALTER TABLE s.p RENAME TO renamed
          ALTER TABLE s.renamed ADD CHECK (n < 8)
          ALTER TYPE s.e ADD VALUE 'c' BEFORE 'a'
          TRUNCATE s.renamed
          """);
    }
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      assertEquals(
          "",
          run(session, "SELECT unnest('%s'::oid[]) EXCEPT (%s)".formatted(before, IDENTIFIERS)));
      check(
          database,
          """
          SELECT pg_typeof(v), pg_typeof(o), pg_typeof(w), o, w::text FROM p => character varying,oid,int2vector,4000000000,1 2
          SELECT conkey::text FROM pg_constraint WHERE conname = 'swapped' => {2,1}
          SELECT n_live_tup FROM pg_stat_user_tables WHERE relname = 'p' => 1
          """);
    }
  }

  @Test
  void parts_beyond_a_block_have_distinct_identifiers() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      String columns =
          IntStream.range(0, 80)
              .mapToObj(i -> "c%1$s int NOT NULL DEFAULT 1 CHECK (c%1$s > 0)".formatted(i))
              .collect(Collectors.joining(", "));
      run(session, "CREATE TABLE wide (" + columns + ")");
      check(
          database,
          """
          SELECT count(DISTINCT oid), count(pg_get_constraintdef(oid)) FROM pg_constraint => 160,160
          SELECT count(DISTINCT oid) FROM pg_attrdef d WHERE EXISTS (SELECT FROM pg_attrdef WHERE oid = d.oid LIMIT 1) => 80
          """);
    }
  }

  @Test
  void names_longer_than_63_bytes_are_found() {
    try (Database database = Database.inMemory()) {
      String name = "n".repeat(100);
      check(
          database,
          """
          CREATE TABLE NAME (NAME int)
          SELECT length(column_name) FROM information_schema.columns WHERE table_name = 'NAME' => 100
          SELECT count(*) FROM pg_class WHERE relname IN ('NAME', 'other') => 1
          SELECT count(*) FROM pg_tables WHERE tablename = ANY ('{NAME}') => 1
          """
              .replace("NAME", name));
    }
  }

  @Test
  void a_question_about_one_of_many_tables_scans_no_large_relation() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "BEGIN");
      for (int i = 0; i < 700; i++) {
        run(session, "CREATE TABLE t" + i + " (id serial PRIMARY KEY)");
      }
      for (String query :
          List.of(
              "SELECT * FROM information_schema.columns WHERE table_name = 't7'",
              "SELECT * FROM pg_indexes WHERE tablename IN ('t7', 't8')",
              "SELECT * FROM pg_depend WHERE refobjid = 't7'::regclass",
              "SELECT * FROM information_schema.table_constraints t JOIN"
                  + " information_schema.key_column_usage USING (constraint_name) WHERE"
                  + " t.table_name = 't7'")) {
        String plan = run(session, "EXPLAIN " + query);
        assertTrue(plan.contains("Key Lookup"), plan);
        assertFalse(
            plan.replace("Table Scan on pg_catalog.pg_namespace", "").contains("Table Scan"), plan);
      }
    }
  }

  @Test
  void each_database_finds_only_its_own_constraints() {
    check(
        """
        CREATE DATABASE other
        CREATE TABLE t (a int CONSTRAINT k CHECK (a > 0))
        SELECT count(*) FROM pg_constraint WHERE conname = 'k' => 1
        b: USE other
        b: SELECT count(*) FROM pg_constraint WHERE conname = 'k' => 0
        """);
  }

  @Test
  void result_columns_name_their_source() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      check(database, OBJECTS + "ALTER TABLE p DROP COLUMN gone\n");
      try (SqlResult result =
          session.execute("SELECT x AS y, x || '' FROM (SELECT v AS x FROM p) q")) {
        ResultColumn column = result.columns().getFirst();
        assertEquals(
            run(session, "SELECT 'p'::regclass::oid") + " 4 v",
            column.tableOid() + " " + column.columnNumber() + " " + column.baseName());
        assertEquals(0, result.columns().getLast().tableOid());
      }
    }
  }

  @Test
  void a_view_of_a_system_table_that_had_fewer_columns_keeps_its_own() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE VIEW v AS SELECT * FROM pg_class");
      View view = session.schema().findView("v");
      List<Column> released =
          view.columns().stream().filter(c -> c.name().matches("oid|relkind")).toList();
      Binder binder =
          new Binder(
              session.schema().with(view.withColumns(released)), new FunctionRegistry(), List.of());
      assertEquals(
          "relkind",
          binder
              .bind(Parser.parse("SELECT relkind FROM v").statement())
              .columns()
              .getFirst()
              .baseName());
    }
  }

  @Test
  void the_reported_version_is_chosen_at_login() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      String versions = "SELECT version(), current_setting('server_version_num')";
      assertEquals("PostgreSQL 15.0 (Varve),150000", run(session, versions));
      assertThrows(SqlException.class, () -> session.settings().start("server_version", "19"));
      session.settings().start("server_version", "18");
      run(session, "RESET ALL");
      assertEquals("PostgreSQL 18.0 (Varve),180000", run(session, versions));
      assertThrows(SqlException.class, () -> run(session, "SET server_version = 16"));
    }
  }
}
