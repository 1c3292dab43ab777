package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessStorageTest {
  @TempDir Path directory;

  @Test
  void roles_privileges_and_large_objects_are_stored() {
    List<String> queries =
        List.of(
            "TABLE pg_authid",
            "TABLE pg_auth_members",
            "TABLE pg_default_acl",
            "TABLE pg_db_role_setting",
            "TABLE information_schema.column_privileges",
            "SELECT *, md5(lo_get(oid)), obj_description(oid, 'pg_largeobject') FROM"
                + " pg_largeobject_metadata");
    List<String> before;
    try (Database database = Database.open(directory)) {
      Scripts.check(
          database,
          """
          CREATE ROLE team
          CREATE USER ann PASSWORD 'x' VALID UNTIL 'infinity' CONNECTION LIMIT 0 IN ROLE team
          ALTER USER ann SET search_path = a, b
          ALTER DEFAULT PRIVILEGES FOR ROLE ann IN SCHEMA public GRANT USAGE ON SEQUENCES TO team
          CREATE TABLE t (a int, b int)
          ALTER TABLE t OWNER TO team
          GRANT UPDATE (a) ON t TO ann WITH GRANT OPTION
          SELECT lo_from_bytea(5, repeat('abc', 3000)::bytea)
          GRANT SELECT ON LARGE OBJECT 5 TO ann
          COMMENT ON LARGE OBJECT 5 IS 'kept'
          """);
      before = queries.stream().map(sql -> run(database.session(), sql)).toList();
      assertFalse(before.contains(""));
    }
    try (Database database = Database.open(directory)) {
      assertEquals(before, queries.stream().map(sql -> run(database.session(), sql)).toList());
    }
  }

  @Test
  void random_changes_of_a_large_object_match_an_array() {
    Random random = new Random(1);
    byte[] model = {};
    try (Database database = Database.inMemory()) {
      Session session = database.session();
      run(session, "SELECT lo_create(1)");
      for (int step = 0; step < 200; step++) {
        int at = random.nextBoolean() ? random.nextInt(9000) : 2048 * random.nextInt(4);
        if (random.nextInt(3) == 0) {
          run(session, "SELECT lo_truncate(lo_open(1, 131072), " + at + ")");
          model = Arrays.copyOf(model, at);
        } else {
          byte[] data = new byte[1 + random.nextInt(5000)];
          random.nextBytes(data);
          session.execute("SELECT lo_put(1, ?, ?)", at, data).close();
          model = Arrays.copyOf(model, Math.max(model.length, at + data.length));
          System.arraycopy(data, 0, model, at, data.length);
        }
        assertEquals(
            HexFormat.of().formatHex(model), run(session, "SELECT encode(lo_get(1), 'hex')"));
      }
    }
  }

  @Test
  void mangled_statements_about_access_fail_with_an_ordinary_error() {
    List<String> words =
        List.of(
            """
            GRANT REVOKE CREATE ALTER DROP ROLE USER GROUP ALL PRIVILEGES ON TO FROM WITH OPTION FOR ADMIN SET IN SCHEMA
            TABLES DATABASE LARGE OBJECT FUNCTION TYPE OWNER OWNED BY DEFAULT SELECT PASSWORD CURRENT_USER public t r 1 'x' ( ) , .\
            """
                .split("\\s+", -1));
    List<String> seeds =
        List.of(
            "GRANT SELECT ( n ) , UPDATE ON t TO r WITH GRANT OPTION",
            "REVOKE ADMIN OPTION FOR r FROM q CASCADE",
            "CREATE ROLE q LOGIN CONNECTION LIMIT 1 IN ROLE r",
            "ALTER ROLE r IN DATABASE varve SET work_mem = 100",
            "ALTER DEFAULT PRIVILEGES FOR ROLE r IN SCHEMA public GRANT ALL ON TABLES TO public",
            "GRANT EXECUTE ON FUNCTION f ( a int , text ) TO r",
            "GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO r",
            "ALTER LARGE OBJECT 1 OWNER TO r",
            "COMMENT ON ROLE r IS 'x'",
            "REASSIGN OWNED BY r TO CURRENT_USER");
    Random random = new Random(2);
    try (Database database = Database.inMemory()) {
      Scripts.check(database, "CREATE ROLE r\nCREATE TABLE t (n int)");
      Session session = database.session();
      for (int i = 0; i < 3000; i++) {
        List<String> mangled = new ArrayList<>(List.of(seeds.get(i % seeds.size()).split(" ", -1)));
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
          mangled.set(
              random.nextInt(mangled.size()),
              random.nextInt(4) == 0 ? "" : words.get(random.nextInt(words.size())));
        }
        String sql = String.join(" ", mangled);
        assertFalse(Scripts.outcome(session, sql).startsWith("!XX"), sql);
      }
    }
  }
}
