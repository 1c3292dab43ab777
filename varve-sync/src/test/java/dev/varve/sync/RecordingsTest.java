package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.ingest.Template;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import dev.varve.testing.Samples;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Syncs tables that payloads have shaped.
class RecordingsTest {
  @AutoClose private final Node base = new Node();
  @AutoClose private final Node device = new Node();

  private static void write(Node node, String table, long second, Map<String, Object> fields) {
    assertEquals(
        1,
        new SeriesWriter(node.session, Origin.RECORDER, "", Cancellation::never)
            .write(List.of(new Reading(table, Instant.ofEpochSecond(second), fields)))
            .written());
  }

  @Test
  void random_payloads_in_any_order_get_one_column_for_each_field_and_kind() {
    Random random = new Random(Samples.seed());
    List<String> paths =
        new ArrayList<>(
            List.of(
                "/A+",
                "/A-",
                "/a",
                "/a_2",
                "/a_text",
                "/a/text",
                "/device",
                "/device_",
                "/sync_id",
                "/ts",
                "",
                "/'\\"));
    List<Map<String, Object>> payloads = new ArrayList<>();
    for (int i = 0; i < 14; i++) {
      Map<String, Object> fields = new LinkedHashMap<>();
      Collections.shuffle(paths, random);
      for (String path : paths.subList(0, 4)) {
        long n = random.nextInt(1000);
        fields.put(path, List.<Object>of(n, (double) n, "t" + n, true).get(random.nextInt(4)));
      }
      payloads.add(fields);
    }
    List<Integer> order = new ArrayList<>(IntStream.range(0, payloads.size()).boxed().toList());
    for (String name : List.of("r1", "r2", "r3")) {
      try (Node robot = new Node();
          Sync sync =
              robot.open(Node.builder(name, "*"), message -> base.receive("NONE", message))) {
        Collections.shuffle(order, random);
        for (int i : order) {
          write(robot, "t", i, payloads.get(i));
          if (random.nextInt(4) == 0) {
            var _ = sync.once();
          }
        }
        assertEquals(List.of(new TableCheck("t", payloads.size(), 0, 0, 0)), sync.check());
      }
    }
    Table table = base.session.schema().table("t");
    // Each device has all payloads, and so as many columns as there are fields and kinds.
    Set<String> distinct = new HashSet<>();
    payloads.forEach(each -> each.forEach((path, value) -> distinct.add(path + value.getClass())));
    assertEquals(table.columns().size() - 3, distinct.size());
    for (List<Object> row :
        base.session.execute("SELECT *, extract(epoch FROM ts)::int FROM t").toList()) {
      Map<String, Object> found = new HashMap<>();
      for (int i = 0; i < table.columns().size(); i++) {
        RecordedField field = RecordedField.of(table, table.columns().get(i));
        if (field != null && row.get(i) != null) {
          found.put(field.path(), row.get(i) instanceof Number n ? n.doubleValue() : row.get(i));
        }
      }
      Map<String, Object> sent = new HashMap<>(payloads.get(((Number) row.getLast()).intValue()));
      sent.replaceAll((_, value) -> value instanceof Number n ? n.doubleValue() : value);
      assertEquals(sent, found);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"012", "021", "102", "120", "201", "210", "01", "10"})
  void integers_and_floats_of_one_field_share_an_exact_column(String order) {
    List<Object> values = List.of(2L, 0.1 + 0.2, (1L << 53) + 1);
    for (Origin origin : List.of(Origin.LINES, Origin.RECORDER)) {
      String table = origin.name().toLowerCase(Locale.ROOT);
      List<Node> gateways = order.chars().mapToObj(_ -> new Node()).toList();
      for (int i = 0; i < gateways.size(); i++) {
        Object value = values.get(order.charAt(i) - '0');
        var _ =
            new SeriesWriter(gateways.get(i).session, origin, "", Cancellation::never)
                .write(List.of(new Reading(table, Instant.EPOCH, Map.of("v", value))));
        var _ = gateways.get(i).syncTo(base, Node.builder("g" + i, table));
      }
      assertEquals(
          List.of(
              order.length() == 2
                  ? "2.3|double precision"
                  : "9007199254740995.30000000000000004|numeric"),
          base.rows("SELECT sum(v), min(pg_typeof(v)::text) FROM " + table));
      for (int i = 0; i < gateways.size(); i++) {
        try (Node gateway = gateways.get(i);
            Sync sync =
                gateway.open(
                    Node.builder("g" + i, table), message -> base.receive("NONE", message))) {
          assertEquals(List.of(new TableCheck(table, 1, 0, 0, 0)), sync.check());
        }
      }
    }
  }

  @Test
  void a_released_table_that_was_stuck_syncs_after_its_next_message() {
    base.run(
        "CREATE TABLE t (device TEXT, ts TIMESTAMPTZ, deg TEXT, deg_double FLOAT8, sync_id BIGINT)"
            + " TIMESERIES(ts)");
    device.run(
        "CREATE TABLE t (ts TIMESTAMPTZ, deg FLOAT8, deg_text TEXT, device TEXT) TIMESERIES(ts)",
        "INSERT INTO t VALUES (to_timestamp(0), 1, NULL, 'probe')");
    write(device, "t", 1, Map.of("/deg", 2.5));
    var _ = device.syncTo(base, Node.builder("r1", "t"));
    assertEquals(
        List.of("r1|1|probe", "r1|2.5|null"),
        base.rows("SELECT device, deg_double, device_ FROM t ORDER BY ts"));
  }

  @Test
  @Tag("slow")
  void a_full_table_on_the_base_rejects_only_the_rows_with_further_fields() {
    base.run(
        IntStream.range(0, Table.COLUMNS_MAX - 3)
            .mapToObj(i -> "c" + i + " BIGINT")
            .collect(
                Collectors.joining(
                    ", ",
                    "CREATE TABLE t (device TEXT, ts TIMESTAMPTZ, sync_id BIGINT, ",
                    ") TIMESERIES(ts)")));
    write(device, "t", 1, Map.of("/more", 1L));
    write(device, "t", 2, Map.of("/c7", 2L));
    try (Sync sync =
        device.open(Node.builder("r1", "t"), message -> base.receive("NONE", message))) {
      assertEquals(List.of(new TableCheck("t", 2, 1, 0, 0)), sync.check());
    }
    assertEquals(List.of("2"), base.rows("SELECT c7 FROM t"));
    assertTrue(
        base.rows("SELECT error FROM varve_sync.status").getFirst().contains("no column left"));
  }

  @Test
  void dropping_chunks_leaves_the_history_on_the_base() {
    device.run("CREATE EXTENSION timescaledb");
    IntStream.range(0, 5).forEach(i -> write(device, "t", i, Map.of("/n", (long) i)));
    var _ = device.syncTo(base, Node.builder("r1", "t"));
    write(device, "t", 0, Map.of());
    device.run(
        "BEGIN", "SELECT drop_chunks('t', to_timestamp(3))", "DELETE FROM t WHERE n = 4", "COMMIT");
    assertThrows(SyncException.class, () -> device.syncTo(base, Node.builder("r1", "t")));
    assertEquals(1, device.syncTo(base, Node.builder("r1", "t")).getFirst().lost());
    assertEquals(List.of("0", "1", "2", "3"), base.rows("SELECT n FROM t ORDER BY 1"));
  }

  private void writeLargeRow() {
    byte[] image = new byte[3 << 20];
    new Random(1).nextBytes(image);
    for (int i = 0; i < 3; i++) {
      write(device, "t", i, Map.of("/data", i == 1 ? image : new byte[i]));
    }
  }

  @Test
  @Tag("slow")
  void a_large_row_arrives_in_parts_across_a_kill_of_the_base() {
    writeLargeRow();
    AtomicInteger parts = new AtomicInteger();
    try (Sync sync =
        device.open(
            Node.builder("r1", "t"),
            message -> {
              if (message.length > 500_000) {
                throw new SQLException("over max-request", "54000");
              }
              if (message[1] == Messages.PART && parts.incrementAndGet() == 3) {
                base.restart();
                throw new SQLException("killed", "08006");
              }
              return base.receive("NONE", message);
            })) {
      assertEquals(List.of(new TableCheck("t", 3, 0, 0, 0)), sync.check());
    }
    assertEquals(0, base.number("SELECT count(*) FROM varve_sync.parts_v1"));
  }

  @Test
  @Tag("slow")
  void a_row_that_the_base_cannot_hold_is_set_aside_until_a_repair() {
    writeLargeRow();
    AtomicBoolean small = new AtomicBoolean(true);
    try (Sync sync =
        device.open(
            Node.builder("r1", "t"),
            message -> {
              if (message[1] == Messages.PART && small.get()) {
                throw new SQLException("out of memory", "53200");
              }
              return base.receive("NONE", message);
            })) {
      assertTrue(assertThrows(SyncException.class, sync::once).getMessage().contains("too large"));
      assertEquals(List.of("0", "2"), base.rows("SELECT length(data) FROM t ORDER BY ts"));
      assertEquals(List.of("false"), base.rows("SELECT deletion::text FROM varve_sync.rejected"));
      small.set(false);
      var _ = sync.repair();
      assertEquals(0, sync.once().getFirst().rejected());
    }
    assertEquals(3, base.number("SELECT count(data) FROM t"));
  }

  @Test
  void the_base_shows_errors_and_pins_of_the_tables_that_match_patterns() {
    base.run(
        "CREATE USER fleet",
        "SELECT sync_grant('fleet', 'r1', 'arm_*')",
        "CREATE TABLE arm_b (n INT)");
    List.of("arm_a", "arm_b", "armour", "leg")
        .forEach(table -> write(device, table, 1, Map.of("/n", 1L)));
    device.run("SELECT pin_range('arm_a', to_timestamp(1), 'infinity')");
    String errors = "SELECT table_name, left(error, 18) FROM varve_sync.status ORDER BY 1";
    try (Sync sync =
        device.open(Node.builder("r1", "arm*"), message -> base.receive("fleet", message))) {
      assertThrows(SyncException.class, sync::once);
    }
    assertEquals(
        List.of("|armour: user \"flee", "arm_a|null", "arm_b|the base's table a"),
        base.rows(errors));
    assertEquals(
        List.of("r1|1"),
        base.rows("SELECT device, extract(epoch FROM first_time)::int FROM varve_sync.pins"));

    base.run("DROP TABLE arm_b", "SELECT sync_grant('fleet', 'r1', 'armour')");
    try (Sync sync =
        device.open(Node.builder("r1", "arm*"), message -> base.receive("fleet", message))) {
      assertEquals(3, sync.once().size());
      device.run("DROP TABLE armour");
      assertEquals(2, sync.once().size());
    }
    assertEquals(List.of("arm_a|null", "arm_b|null", "armour|null"), base.rows(errors));
    byte[] foreign = Messages.seal(Messages.STATUS, new Bytes.Out().text("r2").number(0).number(0));
    assertEquals(
        "42501",
        assertThrows(SQLException.class, () -> base.receive("fleet", foreign)).getSQLState());
  }

  @Test
  @Tag("slow")
  void mutated_messages_of_the_new_kinds_cause_no_internal_error() {
    write(
        device,
        "t",
        1,
        Map.of(
            "/a",
            1L,
            "/b",
            "x",
            Reading.MESSAGE,
            Template.whole(new Channel("t", "", "", "", "", Map.of()).stored())));
    device.run("SELECT pin_range('t', to_timestamp(1), to_timestamp(2))");
    List<byte[]> messages = new ArrayList<>();
    try (Sync sync =
        device.open(
            Node.builder("r1", "t"),
            message -> {
              messages.add(message);
              return base.receive("NONE", message);
            })) {
      var _ = sync.once();
    }
    Shape shape = Shape.of("r1", "public", device.session.schema().table("t"));
    IntStream.of(0, 1)
        .forEach(i ->
            messages.add(
                Messages.seal(Messages.PART, Messages.request(shape, i).number(i).text("part"))));
    Random random = new Random(Samples.seed());
    for (int round = 0; round < 1000; round++) {
      Messages.Opened opened = Messages.open(messages.get(round % messages.size()), _ -> {});
      ByteBuffer bytes = opened.body().buffer();
      bytes.put(
          random.nextInt(bytes.limit()), (byte) random.nextInt(random.nextBoolean() ? 4 : 256));
      Bytes.Out body = new Bytes.Out();
      body.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
      try {
        var _ = base.receive("NONE", Messages.seal(opened.kind(), body));
      } catch (SQLException e) {
        assertFalse(e.getSQLState().matches("(XX|38).*"), e::toString);
      }
    }
  }
}
