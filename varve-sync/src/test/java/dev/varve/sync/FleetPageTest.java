package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.fs.MemoryFileSystem;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Follows the procedures of `docs/robots/fleet.md`.
final class FleetPageTest {
  private static final String CREATE = "CREATE TABLE t (id serial PRIMARY KEY, v int)";

  private final Node base = new Node();
  private final Node updated = new Node();
  private final Node old = new Node();
  private final Node replacement = new Node();

  @BeforeEach
  void start() {
    updated.run(CREATE, "INSERT INTO t (v) VALUES (1)");
    old.run(CREATE, "INSERT INTO t (v) VALUES (2)");
    syncBoth();
  }

  @AfterEach
  void close() {
    List.of(base, updated, old, replacement).forEach(Node::close);
  }

  private void sync(Node device, String name) {
    device.syncTo(base, Node.builder(name, "t"));
  }

  private void syncBoth() {
    sync(updated, "r1");
    sync(old, "r2");
    assertEquals(
        List.of(),
        base.rows(
            "SELECT device, table_name, error FROM varve_sync.status WHERE error IS NOT NULL"));
    assertEquals(List.of(), base.rows("SELECT * FROM varve_sync.rejected"));
  }

  private void change(String action, String insert) {
    updated.run("ALTER TABLE t " + action, "INSERT INTO t " + insert);
    old.run("INSERT INTO t (v) VALUES (4)");
    syncBoth();
  }

  private List<String> values(String expression, String device) {
    return base.rows("SELECT " + expression + " FROM t WHERE device = ? ORDER BY 1", device);
  }

  @Test
  void an_added_column_is_null_for_devices_that_lack_it() {
    change("ADD COLUMN w text", "(v, w) VALUES (3, 'new')");
    assertEquals(List.of("1|null", "3|new"), values("v, w", "r1"));
    assertEquals(List.of("2|null", "4|null"), values("v, w", "r2"));
  }

  @Test
  void a_widened_column_takes_both_types() {
    change("ALTER COLUMN v TYPE bigint", "(v) VALUES (3000000000)");
    assertEquals(List.of("1", "3000000000"), values("v", "r1"));
    assertEquals(List.of("2", "4"), values("v", "r2"));
  }

  @Test
  void a_renamed_column_is_read_together_with_its_former_name() {
    change("RENAME COLUMN v TO w", "(w) VALUES (3)");
    assertEquals(List.of("1", "3"), values("coalesce(w, v)", "r1"));
    assertEquals(List.of("2", "4"), values("coalesce(w, v)", "r2"));
  }

  @Test
  void a_dropped_column_returns_until_the_last_device_has_dropped_it() {
    change("DROP COLUMN v", "DEFAULT VALUES");
    assertEquals(List.of("1", "null"), values("v", "r1"));
    base.run("ALTER TABLE t DROP COLUMN v");
    old.run("INSERT INTO t (v) VALUES (5)");
    syncBoth();
    assertEquals(List.of("5"), values("max(v)", "r2"));

    old.run("ALTER TABLE t DROP COLUMN v");
    base.run("ALTER TABLE t DROP COLUMN v");
    old.run("INSERT INTO t DEFAULT VALUES");
    syncBoth();
    assertEquals(List.of("4"), values("count(*)", "r2"));
    assertEquals(
        List.of(),
        base.rows(
            "SELECT 1 FROM information_schema.columns WHERE table_name = 't' AND column_name ="
                + " 'v'"));
  }

  @Test
  void an_empty_store_continues_under_the_same_name() {
    base.run(
        "CREATE ROLE fleet",
        "CREATE TABLE zones (id int PRIMARY KEY)",
        "INSERT INTO zones VALUES (7)",
        "SELECT sync_publish('fleet', 'r2', 'zones', 'true')");
    old.syncTo(base, Node.builder("r2", "t").receive("zones"));
    replacement.run(CREATE, "INSERT INTO t (v) VALUES (4)");
    replacement.syncTo(base, Node.builder("r2", "t").receive("zones"));
    assertEquals(List.of("2", "4"), values("v", "r2"));
    assertEquals(List.of("7"), replacement.rows("TABLE zones"));
  }

  @Test
  void a_restored_store_leaves_the_rows_that_its_backup_lacks() {
    MemoryFileSystem backup = old.backUp();
    old.run("INSERT INTO t (v) VALUES (4)");
    sync(old, "r2");
    replacement.restore(backup);
    replacement.run("INSERT INTO t (v) VALUES (6)");
    sync(replacement, "r2");
    assertEquals(List.of("2", "4", "6"), values("v", "r2"));
  }

  @Test
  void the_new_store_is_admitted_again_after_the_old_one_has_connected() {
    replacement.run(CREATE, "INSERT INTO t (v) VALUES (4)");
    sync(replacement, "r2");
    sync(old, "r2");
    replacement.run("INSERT INTO t (v) VALUES (6)");
    assertThrows(SyncException.class, () -> sync(replacement, "r2"));
    base.run("DELETE FROM varve_sync.writers_v1 WHERE device = 'r2'");
    sync(replacement, "r2");
    assertEquals(List.of("2", "4", "6"), values("v", "r2"));
  }
}
