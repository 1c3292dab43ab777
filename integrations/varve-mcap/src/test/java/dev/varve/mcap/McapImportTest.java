package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.mcap.file.RecordKind;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports generated recordings, queries them and exports them.
class McapImportTest {
  private final Database database = Database.inMemory();
  @TempDir Path temporary;

  @AfterEach
  void close() {
    database.close();
  }

  private Path file(Recordings.Script script) throws IOException {
    return Files.write(temporary.resolve("in.mcap"), Recordings.record(script));
  }

  private McapImport.Report load(Path file) throws IOException {
    McapImport.Report report = McapImport.run(database, file, progress -> true);
    return report;
  }

  private Path json(String topic, String... messages) throws IOException {
    return file(w -> {
      int channel = w.channel(0, topic, "json", Map.of("a\"", "b"));
      for (int i = 0; i < messages.length; i++) {
        w.message(channel, i, i, i, messages[i].getBytes(UTF_8));
      }
    });
  }

  /// Imports one message on `/t`, and returns why it was not decoded.
  private String ros(String definition, String hex) throws IOException {
    return load(file(w ->
        w.message(
            w.channel(
                w.schema("p/msg/T", "ros2msg", definition.getBytes(UTF_8)), "/t", "cdr", Map.of()),
            0,
            0,
            0,
            HexFormat.of().parseHex(hex.replace(" ", "")))))
        .topics()
        .getFirst()
        .reason();
  }

  private String query(String sql) {
    return Recordings.query(database, sql);
  }

  @Test
  void stored_bytes_are_those_of_the_format_page() throws IOException {
    byte[] message = "{\"ok\":true}".getBytes(UTF_8);
    load(file(w -> w.message(w.channel(0, "/door", "json", Map.of()), 7, 5000, 4000, message)));
    Path other =
        file(w -> w.message(w.channel(0, "/door", "json", Map.of()), 8, 6000, 6000, message));
    try (Session session = database.session()) {
      var _ = McapImport.runIn(session, other, "other", true, _ -> true);
      String page = Files.readString(Path.of("../../docs/format/recordings.md")).replace(" ", "");
      for (List<Object> row :
          session
              .execute(
                  "SELECT encode(_message, 'hex') FROM door UNION ALL SELECT unnest(attoptions)"
                      + " FROM pg_attribute WHERE attname = '_message'")
              .toList()) {
        assertTrue(page.contains((String) row.getFirst()), row::toString);
      }
    }
  }

  @Test
  void json_fields_become_columns_as_they_appear() throws IOException {
    var report =
        load(
            json(
                "/t",
                "{\"a\":1,\"p\":{\"x\":[1, {\"é\":2}]},\"ts\":true}",
                "{\"a\":1.5}",
                "{\"a\":\"x\"}",
                "7",
                "{",
                "",
                "{\"a\":1e999999}",
                "{\"a\":".repeat(100)));
    assertEquals(
        "[[1, null, [1,{\"é\":2}], true, null], [1.5, null, null, null, null], [null, x, null,"
            + " null, null], [null, null, null, null, 7]]",
        query("SELECT a, a_2, p_x, ts_2, value FROM t LIMIT 4"));
    assertEquals(4, report.topics().getFirst().undecoded());
    assertEquals("[[8]]", query("SELECT count(raw) FROM t"));
  }

  @Test
  void topics_get_distinct_safe_names_and_leave_other_tables_alone() throws IOException {
    query("CREATE TABLE odom (a INT)");
    List<String> tables = new ArrayList<>();
    for (String topic :
        List.of(
            "/odom", "/a/b", "/a_b", "/order", "/3d", "", "\"; DROP TABLE odom", "mcap_files")) {
      tables.add(load(json(topic, "{}")).topics().getFirst().table());
    }
    assertEquals(
        "[odom_2, a_b, a_b_2, order_, _3d, value, drop_table_odom, mcap_files_2]",
        tables.toString());
    assertEquals("[]", query("SELECT * FROM odom"));
  }

  @Test
  void decodes_big_endian_unsigned_and_infinite_values() throws IOException {
    assertEquals(
        "",
        ros(
            "uint8 K = 3\nuint8 a 1 # x=1\nuint64 b\nfloat32[] c\nfloat32 d",
            "00000000 ff00000000000000 ffffffffffffffff 00000002 3dcccccd 7f800000 7fc00000"));
    assertEquals(
        "[[255, 18446744073709551615, 0.1, Infinity, NaN]]",
        query("SELECT a, b, c ->> 0, (c ->> 1)::float, d FROM t"));
  }

  @Test
  void decodes_empty_types_and_definitions_without_a_final_newline() throws IOException {
    assertEquals("", ros("", "00010000 00"));
    assertEquals("", ros("E e\nuint8 a # last" + "=".repeat(80) + "\nMSG: p/E\n", "00010000 0007"));
    assertEquals("[[null], [7]]", query("SELECT a FROM t"));
  }

  @Test
  void keeps_undecodable_messages_as_bytes() throws IOException {
    assertTrue(ros("q/Missing m", "00010000 00").contains("does not define q/Missing"));
    assertTrue(ros("T again", "00010000 00").contains("nested"));
    assertTrue(ros("int32[] a", "00010000 ffffff7f").contains("shorter"));
    assertTrue(ros("uint8 a", "00010000 0102030405060708").contains("longer"));
    assertTrue(ros("wstring a", "00010000 00000000").contains("wstring"));
    assertTrue(ros("uint8 a", "00070000 00").contains("plain CDR"));
    assertTrue(ros("?", "00010000 00").contains("invalid line"));
    assertEquals("[[7]]", query("SELECT count(raw) FROM t"));
  }

  @Test
  @Tag("slow")
  void repeating_an_import_adds_only_missing_rows() throws IOException {
    Path file = json("/t", Collections.nCopies(10_100, "{\"a\":1}").toArray(String[]::new));
    int[] ticks = {0};
    assertThrows(
        CancellationException.class,
        () -> McapImport.run(database, file, _ -> ++ticks[0] < 10_050));
    assertEquals("[[false]]", query("SELECT finished FROM mcap_files"));
    assertTrue(load(file).added() < 10_100);
    assertEquals(
        "[[10100, true]]", query("SELECT sum(a), (SELECT finished FROM mcap_files) FROM t"));
  }

  @Test
  void a_dropped_table_is_reported_by_export_and_restored_by_import() throws IOException {
    Path file = json("/t", "{\"a\":1}");
    load(file);
    query("DROP TABLE t");
    OutputStream out = OutputStream.nullOutputStream();
    var exported = McapExport.run(database, McapExport.Selection.ALL, out, progress -> true);
    assertEquals(List.of("t"), exported.missingTables());
    load(file);
    assertEquals("[[1]]", query("SELECT a FROM t"));
  }

  @Test
  void a_table_with_messages_that_cannot_be_exported_stops_the_export() throws IOException {
    load(json("/t", "{\"a\":1}"));
    query("CREATE TABLE notes (a int)");
    query("CREATE TABLE old (ts timestamptz, topic text, a int) TIMESERIES(ts)");
    query("CREATE TABLE renamed (file_id int, ordinal int, channel_id int, raw bytea)");
    query("INSERT INTO old VALUES (now(), '/old', 1)");
    query("INSERT INTO renamed VALUES (1, 1, 1, 'x')");
    var out = new ByteArrayOutputStream();
    String error =
        assertThrows(
                UsageException.class,
                () -> McapExport.run(database, McapExport.Selection.ALL, out, _ -> true))
            .getMessage();
    assertTrue(error.matches(".*table old.*table renamed.*--partial.*"), error);
    assertEquals(0, out.size());
    var report =
        McapExport.run(database, McapExport.Selection.ALL.withPartial(true), out, _ -> true);
    assertEquals(Set.of("old", "renamed"), report.omitted().keySet());
    assertEquals(List.of("notes"), report.otherTables());
    var topic = McapExport.Selection.of(Instant.MIN, Instant.MAX, Set.of("/t"));
    assertEquals(1, McapExport.run(database, topic, out, _ -> true).messages());
  }

  @Test
  void a_lost_channel_definition_is_taken_from_the_summary() throws IOException {
    Path file = json("/t", "1", "2");
    byte[] bytes = Files.readAllBytes(file);
    bytes[8 + RecordKind.HEADER.encode("ros2", "varve").length] = 0x7F;
    assertEquals(1, load(Files.write(file, bytes)).problems().size());
    assertEquals("[[1], [2]]", query("SELECT value FROM t"));
  }

  @Test
  void exports_a_half_open_range_in_time_order() throws IOException {
    Path file =
        file(w -> {
          w.channel(0, "/a", "protobuf", Map.of("k\"", "v"));
          w.channel(0, "/b", "cdr", Map.of());
          for (int i = 0; i < 100; i++) {
            w.message(1 + i % 2, i, 9900 - i * 100L, -1, new byte[] {(byte) i});
          }
          w.attachment(2000, 1, "inside", "text/plain", new byte[] {1});
          w.attachment(9000, 1, "outside", "text/plain", new byte[] {2});
          w.metadata("robot", Map.of("serial", "7"));
        });
    load(file);
    var range =
        McapExport.Selection.of(
            Instant.ofEpochSecond(0, 1500), Instant.ofEpochSecond(0, 4200), Set.of());
    Path copy = Recordings.export(database, range, temporary.resolve("out.mcap"));
    assertEquals(Recordings.messages(file).reversed().subList(15, 42), Recordings.messages(copy));
    assertEquals(
        List.of("robot", "inside"),
        Recordings.read(copy).stream()
            .filter(r -> r.kind() == RecordKind.METADATA || r.kind() == RecordKind.ATTACHMENT)
            .map(r -> r.text("name"))
            .toList());
  }
}
