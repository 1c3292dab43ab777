package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.type.SqlException;
import dev.varve.sync.device.BaseAddress;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a base accepts, and from whom.
class ReceiverTest {
  private final Node device = new Node();
  private final Node base = new Node();
  private final List<byte[]> messages = new ArrayList<>();

  @AfterEach
  void close() {
    assertEquals(List.of(), base.database.verify().problems());
    device.close();
    base.close();
  }

  private void sync(String role, String name, String table) {
    Node.Direct link =
        message -> {
          messages.add(message);
          return base.receive(role, message);
        };
    try (Sync sync = device.open(Node.builder(name, table), link)) {
      sync.once();
    }
  }

  private void assertDenied(String role, String name, String table) {
    String message = assertThrows(SyncException.class, () -> sync(role, name, table)).getMessage();
    assertTrue(message.contains("sync_grant('" + role + "', '" + name), message);
  }

  @Test
  void policies_restrict_readers_of_the_base_and_cannot_be_forced_on_sync() {
    device.run("CREATE TABLE t (n INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    base.run(
        "CREATE USER ann",
        "CREATE USER r1",
        "CREATE USER r2",
        "SELECT sync_grant('r1', 'r1', 't')");
    sync("r1", "r1", "t");
    base.run(
        "ALTER TABLE t OWNER TO ann",
        "GRANT SELECT ON t TO PUBLIC",
        "ALTER TABLE t ENABLE ROW LEVEL SECURITY",
        "CREATE POLICY own ON t FOR SELECT USING (" + Shape.DEVICE + " = current_user)");
    device.run("INSERT INTO t VALUES (2)");
    sync("r1", "r1", "t");
    base.run("SET ROLE r1");
    assertEquals(List.of("2"), base.rows("SELECT count(*) FROM t"));
    base.run("SET ROLE r2");
    assertEquals(List.of("0"), base.rows("SELECT count(*) FROM t"));

    base.run("RESET ROLE", "ALTER TABLE t FORCE ROW LEVEL SECURITY");
    device.run("INSERT INTO t VALUES (3)");
    String message = assertThrows(SyncException.class, () -> sync("r1", "r1", "t")).getMessage();
    assertTrue(message.contains("NO FORCE ROW LEVEL SECURITY"), message);
    base.run("ALTER ROLE ann BYPASSRLS");
    sync("r1", "r1", "t");
    assertEquals(List.of("3"), base.rows("SELECT count(*) FROM t"));
  }

  @Test
  void a_user_sends_only_the_granted_tables_of_its_own_device_and_can_do_nothing_else() {
    device.run(
        "CREATE TABLE t (n INT PRIMARY KEY)", "CREATE TABLE u (n INT)", "INSERT INTO t VALUES (1)");
    base.run("CREATE USER ann", "CREATE USER bob");
    assertDenied("ann", "r1", "t");
    base.run(
        "SELECT sync_grant('ann', 'r1', 'T', 'other.x')", "SELECT sync_grant('bob', 'r2', 't')");
    sync("ann", "r1", "t");
    assertDenied("ann", "r2", "t");
    assertDenied("ann", "r1", "u");
    assertDenied("bob", "r1", "t");

    base.run("SET ROLE ann");
    for (String sql :
        List.of(
            "SELECT * FROM t",
            "DELETE FROM t",
            "INSERT INTO t VALUES ('r2', 2)",
            "DROP TABLE t",
            "SELECT * FROM varve_sync.status",
            "INSERT INTO varve_sync.grants VALUES ('ann', 'r2', 't')",
            "SELECT sync_grant('ann', 'r2', 't')")) {
      assertEquals("42501", assertThrows(SqlException.class, () -> base.run(sql), sql).code(), sql);
    }
    base.run(
        "RESET ROLE", "DROP USER ann", "CREATE USER ann", "SELECT sync_grant('ann', 'r3', 't')");
    assertDenied("ann", "r1", "t");
    base.run("REVOKE varve_sync FROM bob");
    assertDenied("bob", "r2", "t");
    assertEquals(List.of("r1|1"), base.rows("SELECT * FROM t"));
    assertEquals(
        "device table_name received pending lost bytes last_contact lag error",
        String.join(
            " ",
            base.rows(
                "SELECT column_name FROM information_schema.columns WHERE table_name = 'status'"
                    + " ORDER BY ordinal_position")));
  }

  @Test
  void only_its_owner_adds_indexes_to_an_existing_table() {
    String indexes = "SELECT indexname FROM pg_indexes WHERE tablename = 't' ORDER BY 1";
    device.run("CREATE TABLE t (a INT, b INT, c INT)", "CREATE INDEX on_a ON t (a)");
    base.run("CREATE USER ann", "SELECT sync_grant('ann', 'r1', 't')");
    sync("ann", "r1", "t");
    assertEquals(List.of("on_a", "t_pkey"), base.rows(indexes));

    base.run("DROP INDEX on_a");
    device.run("ALTER TABLE t ADD d INT", "CREATE INDEX on_d ON t (d, b)");
    device.run("INSERT INTO t VALUES (1, 2, 3, 4)");
    sync("ann", "r1", "t");
    assertEquals(List.of("t_pkey"), base.rows(indexes));
    assertEquals(4, base.number("SELECT d FROM t"));

    base.run("GRANT CREATE ON SCHEMA public TO ann", "ALTER TABLE t OWNER TO ann");
    sync("ann", "r1", "t");
    assertEquals(List.of("on_a", "on_d", "t_pkey"), base.rows(indexes));
  }

  @Test
  void grants_are_not_written_to_a_table_of_another_user() {
    base.run(
        "CREATE USER ann",
        "CREATE SCHEMA varve_sync AUTHORIZATION ann",
        "SET ROLE ann",
        "CREATE TABLE varve_sync.grants (user_name text, device text, table_name text)",
        "RESET ROLE");
    SqlException refused =
        assertThrows(SqlException.class, () -> base.run("SELECT sync_grant('ann', 'r1', 't')"));
    assertEquals("42501", refused.code());
    assertEquals(0, base.number("SELECT count(*) FROM varve_sync.grants"));
  }

  @Test
  void a_table_of_the_base_keeps_its_own_columns_and_runs_its_triggers_as_its_owner() {
    device.run(
        "CREATE SCHEMA s",
        "CREATE TABLE s.t (n INT PRIMARY KEY, v INT)",
        "INSERT INTO s.t VALUES (1, 1)");
    base.run(
        "CREATE USER keeper",
        "CREATE SCHEMA s AUTHORIZATION keeper",
        "SET ROLE keeper",
        "CREATE TABLE s.t (device TEXT, n BIGINT, mine INT DEFAULT 7, who TEXT, PRIMARY KEY"
            + " (device, n))",
        "CREATE FUNCTION s.sign() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.who ="
            + " current_user; RETURN NEW; END'",
        "CREATE TRIGGER sign BEFORE INSERT ON s.t FOR EACH ROW EXECUTE FUNCTION s.sign()",
        "RESET ROLE");
    sync("NONE", "r1", "s.t");
    base.run("UPDATE s.t SET mine = mine + 1");
    device.run("UPDATE s.t SET v = 2");
    sync("NONE", "r1", "s.t");
    assertEquals(List.of("r1|1|8|keeper|2"), base.rows("SELECT * FROM s.t"));
  }

  @Test
  void a_batch_that_was_delayed_cannot_undo_a_later_one() {
    device.run("CREATE TABLE t (n INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    sync("NONE", "r1", "t");
    List<byte[]> old = messages.stream().filter(m -> m[1] == Messages.BATCH).toList();
    device.run("DELETE FROM t");
    sync("NONE", "r1", "t");
    for (byte[] batch : old) {
      assertEquals(
          "55000",
          assertThrows(SQLException.class, () -> base.receive("NONE", batch)).getSQLState());
    }
    assertEquals(0, base.number("SELECT count(*) FROM t"));
  }

  @Test
  void names_and_types_from_a_device_are_never_run() throws SQLException {
    base.run("CREATE DOMAIN own AS INT", "CREATE TABLE kept (n INT)");
    for (String type :
        List.of("int); DROP TABLE kept; --", "int DEFAULT 1", "own", "own[]", "kept", "serial")) {
      assertThrows(
          SQLException.class, () -> base.receive("NONE", hello("public", "x", type)), type);
    }
    assertThrows(SQLException.class, () -> base.receive("NONE", hello("varve_sync", "x", "int")));
    String odd = "a\\'\"; DROP TABLE kept; $$";
    var _ = base.receive("NONE", hello("public", odd, "int"));
    assertEquals(3, base.session.schema().table(odd).columns().size());
    assertEquals(0, base.number("SELECT count(*) FROM kept"));
  }

  private static byte[] hello(String schema, String name, String type) {
    Bytes.Out body = new Bytes.Out();
    List<Shape.Field> fields = List.of(new Shape.Field(name, type));
    new Shape("r1", schema, name, RowIdentity.ROW, fields, List.of()).write(body);
    body.number(0).number(1).number(0).number(0).number(0);
    return Messages.seal(
        Messages.HELLO, Messages.writeWriter(body, new Outbox.Writer(1, 0, 0, 0)).number(0));
  }

  @ParameterizedTest
  @CsvSource({"1, device", "2, device", "3, device", "5, base"})
  void a_greeting_of_another_version_is_rejected_and_the_device_keeps_its_changes(
      byte version, String outdated) {
    device.run("CREATE TABLE kept (id int PRIMARY KEY)", "INSERT INTO kept VALUES (1), (2)");
    try (Sync sync =
        device.open(
            Node.builder("r1", "kept"),
            message -> {
              message[0] = message[1] == Messages.HELLO ? version : message[0];
              return base.receive("NONE", message);
            })) {
      assertEquals(
          "cannot sync kept: the base speaks sync protocol 4, and the device %d; upgrade the %s. The device keeps its changes until then"
              .formatted(version, outdated),
          assertThrows(SyncException.class, sync::once).getMessage());
    }
    assertEquals(0, base.number("SELECT count(*) FROM pg_tables WHERE tablename = 'kept'"));
    assertEquals(2, device.syncTo(base, Node.builder("r1", "kept")).getFirst().sent());
    assertEquals(List.of("1", "2"), base.rows("SELECT id FROM kept ORDER BY id"));
  }

  @Test
  @Tag("slow")
  void damaged_messages_get_an_error_and_leave_valid_tables() {
    device.run(
        "CREATE TABLE t (ts TIMESTAMP, f FLOAT, s TEXT, v VECTOR(2), p POINT, b BYTEA)"
            + " TIMESERIES(ts)",
        "CREATE INDEX ON t (s)",
        "INSERT INTO t VALUES (now(), 1, 'a', [1, 2], point(1, 2), 'x'), (now(), NULL, '', NULL,"
            + " NULL, '')");
    sync("NONE", "r1", "t");
    Random random = new Random(1);
    int rejected = 0;
    for (int i = 0; i < 600; i++) {
      // Batches go first, because an accepted greeting ends their session.
      byte[] message = messages.get(i < 450 ? 1 : 0).clone();
      if (i % 10 == 0) {
        message[random.nextInt(message.length)] = (byte) random.nextInt();
      } else {
        ByteBuffer body = Messages.open(message, _ -> {}).body().buffer();
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        Bytes.Out damaged = new Bytes.Out();
        damaged.writeBytes(i % 7 == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes);
        message = Messages.seal(message[1], damaged);
      }
      try {
        var _ = base.receive("NONE", message);
      } catch (SQLException e) {
        assertFalse(e.getSQLState().matches("(XX|38).*"), e::toString);
        rejected++;
      }
    }
    assertTrue(rejected > 300 && rejected < 600);
  }

  @Test
  void only_a_base_on_this_machine_may_go_without_a_verified_certificate() {
    for (String hosts :
        List.of("base", "127.0.0.1.example", "localhost:1,10.0.0.1:2", "[fe80::1]")) {
      assertEquals("verify-full", mode("postgresql://u@" + hosts + "/varve"));
    }
    assertEquals("prefer", mode("postgres://u:p%40@localhost:5,[::1]"));
    assertEquals("disable", mode("postgresql://u@base/varve?sslmode=disable"));
    for (String url :
        List.of(
            "base:5432",
            "postgresql://base/v",
            "postgresql://u:secret@a:99999",
            "postgresql://u:secret%@a",
            "postgresql://u:secret@a?sslmode=allow",
            "postgresql://u@a?socketFactory=x")) {
      assertFalse(
          assertThrows(UsageException.class, () -> Sync.to(url)).getMessage().contains("secret"));
    }
  }

  private static String mode(String url) {
    return new BaseAddress(url).properties(null, null).getProperty("sslmode");
  }
}
