package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// What routines do to the session that calls them.
class RoutineSessionTest {
  private static final String RUN =
      "CREATE FUNCTION run(text) RETURNS int LANGUAGE plpgsql AS 'BEGIN EXECUTE $1; RETURN 1;"
          + " END'\n";

  @Test
  void a_query_cannot_close_its_own_cursor() {
    Scripts.check(
        RUN
            + """
            BEGIN
            DECLARE a CURSOR FOR SELECT run('CLOSE ALL') FROM generate_series(1, 3)
            FETCH 2 a => 1;1
            DECLARE b CURSOR FOR SELECT run('CLOSE b')
            FETCH b => !24000 is running
            DECLARE c CURSOR FOR SELECT run('FETCH c')
            FETCH c => !24000 is running
            ROLLBACK
            """);
  }

  @Test
  void a_held_cursor_may_open_and_close_others_during_the_commit() {
    Scripts.check(
        RUN
            + """
            BEGIN
            DECLARE a CURSOR WITH HOLD FOR SELECT run('DECLARE plain CURSOR FOR SELECT 1')
            DECLARE b CURSOR WITH HOLD FOR SELECT run('DECLARE held CURSOR WITH HOLD FOR SELECT 2')
            COMMIT
            SELECT name FROM pg_cursors ORDER BY 1 => a;b;held
            FETCH held => 2
            DECLARE c CURSOR WITH HOLD FOR SELECT run('CLOSE ALL')
            SELECT name FROM pg_cursors => c
            """);
  }

  @Test
  void the_changes_of_a_held_cursor_meet_deferred_constraints() {
    Scripts.check(
        RUN
            + """
            CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t INITIALLY DEFERRED)
            DECLARE c CURSOR WITH HOLD FOR SELECT run('INSERT INTO t VALUES (1, 2)') => !23503
            SELECT count(*) FROM t => 0
            """);
  }

  @Test
  void the_notices_of_a_statement_have_a_limited_size() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      for (int round = 0; round < 2; round++) {
        run(
            session,
            "DO $$BEGIN FOR i IN 1..9 LOOP RAISE NOTICE '%', repeat('x', 400000); END LOOP; END$$");
        assertEquals(3, session.takeNotices().size());
      }
    }
  }
}
