package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Syncs stores that were copied from one image.
final class CopiedStoresTest {
  private final Node base = new Node();
  private final Node device = new Node();
  private final Node twin = new Node();

  @BeforeEach
  void copy() {
    device.run("CREATE TABLE t (id int PRIMARY KEY, v text)", "INSERT INTO t VALUES (1, 'image')");
    sync(device, "r1");
    twin.restore(device.backUp());
  }

  @AfterEach
  void close() {
    List.of(base, device, twin).forEach(Node::close);
  }

  private void sync(Node from, String name) {
    from.syncTo(base, Node.builder(name, "t"));
  }

  private void set(Node from, String value) {
    from.run("UPDATE t SET v = '" + value + "'");
    sync(from, "r1");
  }

  @Test
  void the_earlier_of_two_writers_keeps_the_name_and_its_rows() {
    set(device, "original");
    set(twin, "copy");
    sync(device, "r1");
    assertEquals(List.of("r1|1|original"), base.rows("TABLE t"));
    assertTrue(
        assertThrows(SyncException.class, () -> set(twin, "again"))
            .getMessage()
            .contains("its own name"));
    sync(twin, "r2");
    set(device, "later");
    assertEquals(List.of("r1|1|later", "r2|1|again"), base.rows("TABLE t"));
  }

  @Test
  void an_administrator_can_admit_a_barred_store() {
    set(device, "original");
    set(twin, "copy");
    sync(device, "r1");
    base.run("DELETE FROM varve_sync.writers_v1 WHERE device = 'r1'");
    set(twin, "successor");
    assertEquals(List.of("r1|1|successor"), base.rows("TABLE t"));
  }

  @Test
  void a_base_that_returns_to_an_abandoned_history_gets_all_rows() {
    MemoryFileSystem early = base.backUp();
    for (int i = 0; i < 5; i++) {
      set(device, "first " + i);
    }
    MemoryFileSystem late = base.backUp();
    base.restore(early);
    set(device, "second");
    base.restore(late);
    sync(device, "r1");
    assertEquals(List.of("r1|1|second"), base.rows("TABLE t"));
  }

  @Test
  void a_cloned_device_receives_its_own_rows() {
    base.run(
        "CREATE ROLE fleet",
        "CREATE TABLE job (device text PRIMARY KEY)",
        "INSERT INTO job VALUES ('r1'), ('r2')",
        "SELECT sync_publish('fleet', device, 'job') FROM job");
    device.syncTo(base, Node.builder("r1").receive("job"));
    twin.restore(device.backUp());
    twin.syncTo(base, Node.builder("r2").receive("job"));
    assertEquals(List.of("r2"), twin.rows("TABLE job"));
  }

  @Test
  @Tag("slow")
  void default_privileges_do_not_reach_the_tables_of_sync() {
    try (Node other = new Node()) {
      for (Node each : List.of(other, device)) {
        each.run(
            "CREATE ROLE app",
            "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO app",
            "ALTER DEFAULT PRIVILEGES GRANT ALL ON SCHEMAS TO app");
      }
      other.run(
          "CREATE TABLE job (id int PRIMARY KEY)",
          "SELECT sync_publish('app', 'r1', 'job', 'true')");
      device.syncTo(other, Node.builder("r1").receive("job"));
      for (Node each : List.of(other, device)) {
        assertEquals(
            List.of(),
            each.rows(
                "SELECT relname FROM pg_class WHERE relnamespace::regnamespace::text ~ '^varve_'"
                    + " AND (has_table_privilege('app', oid, 'INSERT') OR"
                    + " has_schema_privilege('app', relnamespace, 'CREATE'))"));
      }
    }
  }
}
