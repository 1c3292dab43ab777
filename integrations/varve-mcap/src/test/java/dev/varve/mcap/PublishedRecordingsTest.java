package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.table.Sql;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import dev.varve.testing.OutsideData;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Compares files from other writers with the values that other readers produce.
@Tag("acceptance")
class PublishedRecordingsTest {
  private static final JsonFactory FACTORY = new JsonFactory();
  @TempDir Path temporary;

  private static List<Path> recordings(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(".mcap")).sorted().toList();
    }
  }

  private static Path sibling(Path file, String suffix) {
    return file.resolveSibling(file.getFileName().toString().replace(".mcap", suffix));
  }

  private static Json member(Json object, String name) {
    return requireNonNull(object.member(name));
  }

  /// Returns the scalars of a document by path.
  private static Map<String, String> leaves(String prefix, Json json) {
    Map<String, String> leaves = new TreeMap<>();
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json.text())) {
      for (JsonToken token; (token = parser.nextValue()) != null; ) {
        if (token.isScalarValue()) {
          leaves.put(prefix + parser.streamReadContext().pathAsPointer(), parser.getString());
        }
      }
    }
    return leaves;
  }

  private static Map<String, String> leavesOfValue(String path, Object value) {
    Map<String, String> leaves = new TreeMap<>();
    switch (value) {
      case Json json -> leaves.putAll(leaves(path, json));
      case ArrayValue array ->
          leaves.putAll(leaves(path, (Json) Casts.convert(array, SqlType.JSON)));
      case byte[] bytes ->
          IntStream.range(0, bytes.length)
              .forEach(i -> leaves.put(path + "/" + i, "" + (bytes[i] & 0xFF)));
      case Map<?, ?> map -> map.forEach((k, v) -> leaves.put(path + "/" + k, v.toString()));
      default -> leaves.put(path, value.toString());
    }
    return leaves;
  }

  @Test
  void all_conformance_files_yield_their_records_and_import() throws IOException {
    try (FileSystem zip =
            FileSystems.newFileSystem(OutsideData.path("data/mcap-conformance/conformance.zip"));
        Database database = Database.inMemory()) {
      List<Path> files = recordings(zip.getPath("/"));
      assertEquals(416, files.size());
      for (Path entry : files) {
        Path file = Files.write(temporary.resolve("in.mcap"), Files.readAllBytes(entry));
        List<Json> expected =
            member(Json.parse(Files.readString(sibling(entry, ".json"))), "records").elements();
        List<McapRecord> actual = Recordings.read(file);
        assertEquals(expected.size(), actual.size(), entry.toString());
        for (int i = 0; i < actual.size(); i++) {
          assertRecord(expected.get(i), actual.get(i), entry.toString());
        }
        McapImport.Report report = McapImport.run(database, file, _ -> true);
        assertFalse(report.cutOff());
        assertExportMatches(database, file);
        report
            .topics()
            .forEach(topic -> Recordings.query(database, "DELETE FROM " + topic.table()));
      }
    }
  }

  private static void assertRecord(Json expected, McapRecord actual, String file) {
    assertTrue(
        actual.kind().name().replace("_", "").equalsIgnoreCase(member(expected, "type").unquoted()),
        file);
    for (Json field : member(expected, "fields").elements()) {
      String name = requireNonNull(field.elements().getFirst().unquoted());
      assertEquals(
          leaves(name, field.elements().getLast()), leavesOfValue(name, actual.get(name)), file);
    }
  }

  private void assertExportMatches(Database database, Path file) throws IOException {
    Path copy =
        Recordings.export(database, McapExport.Selection.ALL, temporary.resolve("out.mcap"));
    assertEquals(
        Recordings.messages(file).stream().sorted().toList(),
        Recordings.messages(copy).stream().sorted().toList());
  }

  @Test
  void ros2_recordings_give_their_expected_values_through_sql() throws IOException {
    long messages = 0;
    for (Path file : recordings(OutsideData.path("data/ros2-recordings"))) {
      try (Database database = Database.inMemory();
          Session session = database.session();
          InputStream in =
              new GZIPInputStream(Files.newInputStream(sibling(file, ".expected.jsonl.gz")))) {
        Map<String, List<Json>> expected =
            new String(in.readAllBytes(), UTF_8)
                .lines()
                .map(Json::parse)
                .collect(
                    Collectors.groupingBy(
                        line -> requireNonNull(member(line, "topic").unquoted())));
        McapImport.Report report = McapImport.run(database, file, _ -> true);
        for (McapImport.Topic topic : report.topics()) {
          assertEquals(0, topic.undecoded(), topic.toString());
          assertTopic(new Sql(session), topic, expected.getOrDefault(topic.name(), List.of()));
        }
        messages += report.added();
        assertExportMatches(database, file);
      }
    }
    assertEquals(188 + 20 + 6074 + 7 + 10, messages);
  }

  private static void assertTopic(Sql sql, McapImport.Topic topic, List<Json> expected) {
    List<Sql.Row> columns =
        sql.rows("SELECT column_name, path FROM mcap_columns WHERE topic = ?", topic.name());
    String names =
        columns.stream().map(column -> ", " + column.text(0)).collect(Collectors.joining());
    List<Sql.Row> rows =
        sql.rows("SELECT log_time" + names + " FROM " + topic.table() + " ORDER BY ordinal");
    assertEquals(expected.size(), rows.size(), topic.name());
    for (int i = 0; i < rows.size(); i++) {
      assertEquals(member(expected.get(i), "log_time").unquoted(), rows.get(i).get(0).toString());
      Map<String, String> actual = new TreeMap<>();
      for (int c = 0; c < columns.size(); c++) {
        actual.putAll(leavesOfValue(columns.get(c).text(1), rows.get(i).get(c + 1)));
      }
      Json message = member(expected.get(i), "message");
      if (message.unquoted() == null) {
        // The reference decoder rejects service events. Their stamp must be near their log time.
        assertEquals(
            rows.get(i).number(0) / 1e9,
            Double.parseDouble(requireNonNull(actual.get("/info/stamp/sec"))),
            2);
        continue;
      }
      Map<String, String> wanted = leaves("", message);
      assertEquals(wanted.keySet(), actual.keySet(), topic.name());
      wanted.forEach((path, value) ->
          assertTrue(
              same(value, requireNonNull(actual.get(path))),
              topic.name() + path + ": " + value + " != " + actual.get(path)));
    }
  }

  /// The reference prints 1.0 as 1, and a float32 with the digits of a float64.
  private static boolean same(String expected, String actual) {
    return expected.equals(actual)
        || (actual.contains(".")
            && (Double.parseDouble(expected) == Double.parseDouble(actual)
                || Double.parseDouble(expected) == Float.parseFloat(actual)));
  }

  @Test
  void real_recordings_are_rebuilt_from_their_columns_alone() throws IOException {
    for (String folder : List.of("data/ros2-recordings", "data/intel-lab")) {
      for (Path file : recordings(OutsideData.path(folder))) {
        try (Database database = Database.inMemory();
            Session session = database.session()) {
          for (McapImport.Topic topic :
              McapImport.runIn(session, file, "in", true, _ -> true).topics()) {
            assertEquals(
                "[[0]]", Recordings.query(database, "SELECT count(raw) FROM " + topic.table()));
          }
          assertExportMatches(database, file);
        }
      }
    }
  }

  @Test
  void zstd_and_lz4_recordings_agree_also_when_cut_off() throws IOException {
    List<Path> files = recordings(OutsideData.path("data/intel-lab"));
    List<String> all = Recordings.messages(files.getFirst());
    assertEquals(3002 + 1515, all.size());
    assertEquals(all, Recordings.messages(files.getLast()));
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      List<String> half =
          Recordings.messages(
              Files.write(temporary.resolve("half.mcap"), Arrays.copyOf(bytes, bytes.length / 2)));
      assertTrue(half.size() > 2000, "" + half.size());
      assertEquals(all.subList(0, half.size()), half);
    }
  }
}
