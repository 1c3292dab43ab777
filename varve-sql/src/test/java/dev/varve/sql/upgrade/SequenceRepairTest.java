package dev.varve.sql.upgrade;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.storage.CatalogRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `setval` stands in for a lost position. The compatibility tests open a store that has lost some.
class SequenceRepairTest {
  private final Store store = Varve.inMemory();

  @AfterEach
  void close() {
    store.close();
  }

  private void openAndCheck(String script) {
    try (Database database = Database.on(store)) {
      Scripts.check(database, script);
    }
  }

  private void markAsReleased() {
    CatalogRecords.of(store).orElseThrow().keyspace().delete(new byte[] {'r'});
  }

  @Test
  void sequences_continue_after_their_columns_once() {
    openAndCheck(
        """
        CREATE TABLE post (id serial PRIMARY KEY, body text)
        CREATE TABLE down (id int GENERATED ALWAYS AS IDENTITY (INCREMENT -2))
        CREATE SEQUENCE shared
        CREATE TABLE a (id numeric DEFAULT nextval('shared'))
        CREATE TABLE b (id int DEFAULT nextval('shared'), k int) PARTITION BY LIST (k)
        CREATE TABLE rest (id int, k int)
        ALTER TABLE b ATTACH PARTITION rest DEFAULT
        CREATE INDEX ON b (id DESC)
        CREATE TABLE ring (id int GENERATED ALWAYS AS IDENTITY (MAXVALUE 4 CYCLE))
        INSERT INTO post (body) SELECT repeat('x', 3000) FROM generate_series(1, 3)
        INSERT INTO down SELECT FROM generate_series(1, 3)
        INSERT INTO a SELECT FROM generate_series(1, 2)
        INSERT INTO b SELECT FROM generate_series(1, 2)
        INSERT INTO b VALUES (NULL)
        INSERT INTO ring SELECT FROM generate_series(1, 5)
        INSERT INTO post VALUES (2147483647, 'a marker')
        SELECT setval('post_id_seq', 1, false), setval('down_id_seq', -1), setval('shared', 1)
        """);
    markAsReleased();
    openAndCheck("");
    openAndCheck(
        """
        SELECT nextval('post_id_seq'), nextval('down_id_seq'), nextval('shared') => 4,-7,5
        INSERT INTO ring DEFAULT VALUES RETURNING id => 2
        SELECT setval('shared', 1)
        """);
    openAndCheck("SELECT nextval('shared') => 2");
  }

  @Test
  void a_released_store_without_long_values_keeps_its_positions() {
    openAndCheck(
        """
        CREATE TABLE post (id serial, body text)
        INSERT INTO post SELECT FROM generate_series(1, 3)
        ALTER SEQUENCE post_id_seq RESTART
        """);
    markAsReleased();
    openAndCheck("INSERT INTO post (body) VALUES (repeat('x', 3000)) RETURNING id => 1");
    openAndCheck("INSERT INTO post DEFAULT VALUES RETURNING id => 2");
  }

  @Test
  void a_new_store_keeps_its_positions() {
    openAndCheck(
        """
        CREATE TABLE post (id serial, body text)
        INSERT INTO post (body) SELECT repeat('x', 3000) FROM generate_series(1, 3)
        ALTER SEQUENCE post_id_seq RESTART
        """);
    openAndCheck("INSERT INTO post DEFAULT VALUES RETURNING id => 1");
  }
}
