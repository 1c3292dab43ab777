package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A follower's copy rejects what needs the leader with 25006, on which the server forwards it.
class FollowerCopyTest {
  private record Copy(Store store) implements Storage {
    @Override
    public ShardRole role() {
      return ShardRole.FOLLOWER;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      throw new AssertionError("a follower has committed");
    }
  }

  private static String guarded(String name, String body) {
    return "CREATE FUNCTION %s() RETURNS int LANGUAGE plpgsql AS".formatted(name)
        + " $$ BEGIN %s; EXCEPTION WHEN OTHERS THEN RETURN -1; END $$".formatted(body);
  }

  private static void create(Session session) {
    Stream.of(
            "CREATE TABLE d (id int PRIMARY KEY) DISTRIBUTE BY (id)",
            "CREATE TABLE plain (id int PRIMARY KEY)",
            "INSERT INTO d VALUES (1)",
            "INSERT INTO plain VALUES (1)",
            "CREATE VIEW v AS TABLE d",
            "CREATE FUNCTION counts() RETURNS bigint LANGUAGE sql STABLE"
                + " AS 'SELECT count(*) FROM d'",
            "CREATE FUNCTION lists() RETURNS SETOF d LANGUAGE sql STABLE AS 'TABLE d'",
            guarded("reads", "RETURN (SELECT count(*) FROM d)"),
            guarded("executes", "EXECUTE 'TABLE d'; RETURN 1"),
            guarded("writes", "INSERT INTO plain VALUES (2); RETURN 1"),
            guarded("divides", "RETURN 1 / (SELECT id - 1 FROM plain)"))
        .forEach(sql -> run(session, sql));
  }

  private static void assertNeedsLeader(Database follower, String sql) {
    try (Session session = follower.session()) {
      assertEquals(
          SqlState.READ_ONLY_SQL_TRANSACTION,
          assertThrows(SqlException.class, () -> run(session, sql), sql).state(),
          sql);
    }
  }

  @Test
  void distributed_tables_and_writes_need_the_leader_even_inside_a_handler() {
    try (Store store = Varve.inMemory()) {
      try (Database leader = Database.on(store);
          Session session = leader.session()) {
        create(session);
      }
      try (Database follower = Database.through(new Copy(store));
          Session session = follower.session()) {
        assertEquals(run(session, "SELECT -1"), run(session, "SELECT divides()"));
        assertAll(
            Stream.of(
                    "TABLE d",
                    "SELECT id FROM d WHERE id = 1",
                    "SELECT count(*) FROM v",
                    "WITH c AS (TABLE d) SELECT * FROM plain WHERE id IN (TABLE c)",
                    "EXPLAIN ANALYZE TABLE d",
                    "SELECT pg_total_relation_size('d')",
                    "SELECT counts()",
                    "SELECT * FROM lists()",
                    "SELECT reads()",
                    "SELECT executes()",
                    "SELECT writes()")
                .map(sql -> () -> assertNeedsLeader(follower, sql)));
      }
    }
  }
}
