package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.add;
import static dev.varve.sql.storage.shard.ShardTransactionTest.createAccounts;
import static dev.varve.sql.storage.shard.ShardTransactionTest.idOn;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static dev.varve.sql.storage.shard.ShardTransactionTest.total;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import dev.varve.sql.session.Session;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One shard returns to an older state, while the others keep theirs.
class ShardRecoveryTest {
  private final TestShards shards = new TestShards(3);
  private final Session session = shards.session();
  private List<Store> backup = List.of();

  @BeforeEach
  void fill() {
    createAccounts(session);
  }

  @AfterEach
  void close() {
    shards.close();
    backup.forEach(Store::close);
  }

  private void sql(String... statements) {
    Stream.of(statements).forEach(each -> run(session, each));
  }

  private long storedRows() {
    return shards.rows(0) + shards.rows(1) + shards.rows(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "CREATE INDEX ON accounts (balance)"})
  void rows_follow_their_slots_in_both_directions(String change) {
    sql(
        "CREATE TABLE kinds (id int PRIMARY KEY) DISTRIBUTE BY REPLICATION",
        "INSERT INTO kinds VALUES (1)",
        "CREATE SEQUENCE numbers",
        "CREATE TABLE log (k int, n serial, m int DEFAULT nextval('numbers')) DISTRIBUTE BY (k)",
        "INSERT INTO log (k) SELECT generate_series(1, 20)",
        "CREATE TABLE events (k int, at timestamp) TIMESERIES (at) DISTRIBUTE BY (k)",
        "INSERT INTO events SELECT g, '2020-01-01' FROM generate_series(1, 50) g");
    backup = shards.backUp();
    sql(change, "CREATE TABLE later (id int) DISTRIBUTE BY (id)", "INSERT INTO kinds VALUES (2)");
    shards.move(0, 3000, 1);
    shards.move(6000, 8000, 2);
    shards.move(13_000, 16_383, 1);
    assertEquals(List.of(), shards.restore(1, backup));
    assertEquals(100, number(session, "SELECT count(*) FROM accounts WHERE balance = 100"));
    assertEquals(1275, number(session, "SELECT sum(k) FROM events"));
    assertEquals(176, storedRows());
    sql("INSERT INTO later SELECT generate_series(1, 9)", "INSERT INTO log (k) VALUES (1), (2)");
    assertEquals(9, number(session, "SELECT count(*) FROM later JOIN accounts USING (id)"));
  }

  @Test
  void a_survivor_follows_the_schema_and_drops_the_rows_that_have_left() {
    backup = shards.backUp();
    sql("ALTER TABLE accounts ADD COLUMN kind int DEFAULT 7", "CREATE INDEX ON accounts (kind)");
    shards.move(0, 8000, 0);
    assertEquals(List.of(), shards.force(1, backup.get(1)));
    assertEquals(100, number(session, "SELECT count(*) FROM accounts WHERE kind = 7"));
    assertEquals(100, storedRows());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "DISTRIBUTE BY (a)", "DISTRIBUTE BY REPLICATION"})
  void a_table_that_is_distributed_differently_gets_its_rows_from_all_shards(String before) {
    sql(
        "CREATE TABLE pairs (a int, b int, PRIMARY KEY (a, b)) " + before,
        "INSERT INTO pairs SELECT g, 1000 + g FROM generate_series(1, 60) g");
    backup = shards.backUp();
    sql("ALTER TABLE pairs DISTRIBUTE BY (b)");
    assertEquals(List.of(), shards.restore(1, backup));
    assertEquals(1830, number(session, "SELECT sum(a) FROM pairs"));
    sql("CREATE TABLE keys (b int) DISTRIBUTE BY (b)");
    sql("INSERT INTO keys SELECT generate_series(1001, 1060)");
    assertEquals(60, number(session, "SELECT count(*) FROM pairs JOIN keys USING (b)"));
  }

  @ParameterizedTest
  @CsvSource({
    "REPLICATION, ADD note text",
    "(id), ADD note text",
    "(id), RENAME due TO until",
    "(id), RENAME CONSTRAINT offers_due_check TO fresh",
    "(id), ALTER n TYPE bigint",
    "(id), ADD CHECK (current_setting('app.open')::boolean)"
  })
  void rows_stay_although_their_check_no_longer_holds(String distribution, String change) {
    sql(
        "CREATE DOMAIN amount AS int",
        "CREATE TABLE offers (id int PRIMARY KEY, due timestamptz CHECK (due >= now()), price"
            + " amount, n int) DISTRIBUTE BY "
            + distribution,
        "INSERT INTO offers SELECT generate_series(1, 30), now(), 0",
        "ALTER DOMAIN amount ADD CHECK (VALUE > 0) NOT VALID",
        "SET app.open = true");
    if (!change.contains("CHECK")) {
      sql("ALTER TABLE offers ADD share int GENERATED ALWAYS AS (1 / (id - id)) VIRTUAL");
    }
    backup = shards.backUp();
    sql("ALTER TABLE offers " + change);
    assertEquals(List.of(), shards.restore(1, backup));
    assertEquals(30, number(session, "SELECT count(*) FROM offers JOIN accounts USING (id)"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DOMAIN amount ADD CHECK (coalesce(VALUE, 0) > 0)",
        "DOMAIN amount SET NOT NULL",
        "TABLE offers VALIDATE CONSTRAINT priced"
      })
  void a_check_that_the_backup_lacks_applies(String change) {
    sql(
        "CREATE DOMAIN amount AS int",
        "CREATE TABLE offers (id int, price amount) DISTRIBUTE BY (id)",
        "INSERT INTO offers VALUES (%s, 1), (%<s, NULL)".formatted(idOn(shards, 1)),
        "ALTER TABLE offers ADD CONSTRAINT priced CHECK (price IS NOT NULL) NOT VALID");
    backup = shards.backUp();
    sql("DELETE FROM offers WHERE price IS NULL", "ALTER " + change);
    assertEquals(1, shards.restore(1, backup).size());
    assertEquals(1, number(session, "SELECT count(*) FROM offers"));
  }

  @Test
  void a_rewritten_table_keeps_its_rows() {
    backup = shards.backUp();
    sql(
        "ALTER TABLE accounts ADD COLUMN token uuid NOT NULL DEFAULT gen_random_uuid()",
        "ALTER TABLE accounts ALTER COLUMN balance TYPE text",
        "ALTER TABLE accounts ADD COLUMN twice int GENERATED ALWAYS AS (2 * id) STORED");
    List<String> report = shards.restore(1, backup);
    assertEquals(1, report.size());
    assertTrue(report.getFirst().contains("its old values were cast"), report::toString);
    assertEquals(
        100,
        number(
            session,
            "SELECT count(DISTINCT token) FROM accounts WHERE balance = '100' AND twice = 2 * id"));
  }

  @Test
  void only_the_rows_that_violate_a_new_constraint_are_left_out() {
    int id = idOn(shards, 1);
    sql(
        "CREATE TABLE pairs (a int, b int) DISTRIBUTE BY (a)",
        "INSERT INTO pairs SELECT g, 0 FROM generate_series(0, 99) g",
        "INSERT INTO pairs VALUES (%s, 1), (%s, NULL)".formatted(id, id));
    backup = shards.backUp();
    sql(
        "DELETE FROM pairs WHERE b IS DISTINCT FROM 0",
        "CREATE UNIQUE INDEX ON pairs (a)",
        "ALTER TABLE pairs ALTER COLUMN b SET NOT NULL");
    List<String> report = shards.restore(1, backup);
    assertTrue(report.getFirst().startsWith("2 rows of the table"), report::toString);
    assertEquals(100, number(session, "SELECT count(*) FROM pairs WHERE b = 0"));
    assertEquals(200, storedRows());
  }

  /// A later commit replaces the decision that the backup's intents need.
  @Test
  void a_transaction_that_the_backup_has_decided_is_kept() {
    total(session);
    shards.onStep =
        (_, step) -> {
          if (step.equals("sql-resolving")) {
            shards.depose(1);
            shards.depose(2);
          }
        };
    session.begin();
    add(session, idOn(shards, 1), 5);
    add(session, idOn(shards, 2), 6);
    session.commit();
    backup = shards.backUp();
    shards.onStep = (_, _) -> {};
    shards.elect(1);
    shards.elect(2);
    shards.move(10_000, 16_383, 1);
    assertEquals(List.of(), shards.restore(1, backup));
    assertEquals(10_011, total(session));
  }

  @Test
  void rows_stay_although_the_check_of_their_domain_no_longer_holds() {
    sql(
        "CREATE DOMAIN deadline AS timestamptz CHECK (VALUE >= now())",
        "CREATE TABLE offers (id int, due deadline) DISTRIBUTE BY (id)",
        "INSERT INTO offers SELECT generate_series(1, 30), now()");
    backup = shards.backUp();
    sql("ALTER DOMAIN deadline SET NOT NULL");
    assertEquals(List.of(), shards.restore(1, backup));
    assertEquals(30, number(session, "SELECT count(*) FROM offers"));
  }
}
