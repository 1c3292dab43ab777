package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.column.ByteInput;
import dev.varve.sql.storage.column.ByteOutput;
import dev.varve.sql.storage.column.ColumnChunk;
import dev.varve.sql.storage.column.IntegerList;
import dev.varve.sql.storage.column.IntegerListWriter;
import dev.varve.sql.storage.column.RowSelection;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SegmentEncoder;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SegmentHeader;
import dev.varve.sql.storage.column.SegmentLimits;
import dev.varve.sql.storage.column.SegmentWriter;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.column.WordBuffer;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.upgrade.Upgrade;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Segments return every bit that they were given, and reject corrupt bytes.
class SegmentFormatTest {
  private static final long[] EDGES = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE, 1, 1L << 56};

  @Test
  void any_range_of_an_integer_list_round_trips() {
    Random random = new Random(1);
    for (int round = 0; round < Samples.size(3000, 100_000); round++) {
      long[] values = new long[random.nextInt(1, round % 7 == 0 ? 5 : 600)];
      int shift = random.nextInt(64);
      int repeats = random.nextBoolean() ? 1 : random.nextInt(1, 40);
      long factor = random.nextInt(1, 1000);
      for (int i = 0; i < values.length; i++) {
        values[i] =
            i > 0 && random.nextInt(repeats) > 0
                ? values[i - 1]
                : switch (round % 5) {
                  case 0 -> EDGES[random.nextInt(EDGES.length)];
                  case 1 -> random.nextLong() >> shift;
                  case 2 -> (7L * i + random.nextInt(3)) << shift;
                  case 3 -> factor * (random.nextLong() >>> shift) + 5;
                  default -> (factor * i) << shift;
                };
      }
      ByteOutput out = new ByteOutput();
      new IntegerListWriter(out).write(values, values.length);
      IntegerList.Reader list =
          new IntegerList(new ByteInput(out.padded()), values.length).reader();
      int from = random.nextInt(values.length);
      long[] part = new long[random.nextInt(values.length - from + 1)];
      list.read(from, part.length, part);
      assertArrayEquals(Arrays.copyOfRange(values, from, from + part.length), part);
      long[] single = new long[values.length];
      Arrays.setAll(single, list::get);
      assertArrayEquals(values, single);
    }
  }

  private static Keyspace rows(Database database) {
    return database.store().findLayerKeyspace(Storage.LAYER, "btree").orElseThrow();
  }

  @Test
  void doubles_keep_their_bits() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE plain AS SELECT g, g / 100.0::double a, sin(g) b, sin(g)::real::double c,"
              + " (ARRAY['NaN', '-0', 'Infinity', '-Infinity', '1e300', '5e-324', '0.1', NULL])"
              + "[1 + g % 8]::double d, g * 0.1::double e FROM generate_series(1, 700) g");
      run(session, "CREATE TABLE t WITH (engine = columnar) AS SELECT * FROM plain");
      assertEquals(run(session, "SELECT * FROM plain"), run(session, "SELECT * FROM t"));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void segments_that_come_from_one_do_not_share_a_large_value() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (s TEXT) WITH (engine = columnar)");
      Table table = session.schema().table("t");
      SeriesView view = new SeriesView(null, table.space(), rows(database), true);
      SegmentLimits limits = new SegmentLimits(100, 1 << 20);
      ColumnVector repeated = new ColumnVector(table.columns().getFirst().type(), 2);
      repeated.encode(Dictionary.of(new Object[] {"x".repeat(WordBuffer.LARGE_BYTES)}));
      SegmentWriter writer = new SegmentWriter(table, limits);
      writer.add(new ColumnVector[] {repeated}, 0, 2, 1);
      Encoded whole = SegmentEncoder.encode(writer, view, 1);
      whole.outside().forEach(entry -> rows(database).put(entry.getKey(), entry.getValue()));
      Segment source = new Segment(whole.last(), whole.header(), view);
      Set<ColumnChunk.LargeValue> owned = new HashSet<>();
      for (int row = 0; row < 2; row++) {
        writer = new SegmentWriter(table, limits);
        writer.add(source, row, 1);
        Encoded half = SegmentEncoder.encode(writer, view, 2 + row, owned);
        assertEquals(1 - row, half.carried().size());
        half.outside().forEach(entry -> rows(database).put(entry.getKey(), entry.getValue()));
        assertArrayEquals(source.row(row), new Segment(half.last(), half.header(), view).row(0));
      }
    }
  }

  @Test
  void a_corrupt_segment_of_either_format_yields_values_or_an_error() throws IOException {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE t TIMESERIES(ts) AS SELECT timestamp_secs(g * g) ts, nullif(g / 50, 2) n,"
              + " g * 0.1::double v, nullif('word ' || g % 90, 'word 3') s FROM"
              + " generate_series(1, 300) g");
      Table table = session.schema().table("t");
      Entry stored = rows(database).entries(KeyRange.prefix(new byte[] {1, 3}), 1).getFirst();
      Segment valid = new Segment(SeriesKey.of(stored.key()), stored.value(), new Missing());
      List<byte[]> formats = List.of(stored.value(), firstFormat());
      Random random = new Random(2);
      int rejected = 0;
      for (int round = 0; round < Samples.size(2000, 300_000); round++) {
        byte[] bytes = formats.get(round % 2).clone();
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          bytes[random.nextInt(random.nextBoolean() ? Math.min(60, bytes.length) : bytes.length)] =
              (byte) random.nextInt();
        }
        try {
          int length = round % 9 == 0 ? random.nextInt(bytes.length) : bytes.length;
          readAll(table, new Segment(valid.last, Arrays.copyOf(bytes, length), new Missing()));
        } catch (SqlException e) {
          assertEquals("XX001", e.state().code());
          rejected++;
        }
      }
      assertTrue(rejected > 100);
    }
  }

  /// Returns the segment in the example of format 1.
  private static byte[] firstFormat() throws IOException {
    return Stream.of(example("sql-space-time.md").substring(3).split("key", -1))
        .filter(entry -> entry.startsWith("0103"))
        .map(entry -> HexFormat.of().parseHex(entry.split("value", -1)[1]))
        .findFirst()
        .orElseThrow();
  }

  private static final class Missing implements Segment.Source {
    @Override
    public byte[] convert(byte[] header) {
      return new Upgrade(null, null).segment(header);
    }

    @Override
    public ColumnChunk chunk(SegmentHeader header, int part) {
      throw ByteInput.corrupt();
    }

    @Override
    public byte[] largeValue(ColumnChunk.LargeValue value) {
      throw ByteInput.corrupt();
    }
  }

  private static void readAll(Table table, Segment segment) {
    var _ = segment.row(segment.rows - 1);
    var _ = segment.find(new SeriesKey(25_000_000, 5));
    for (Column column : table.columns()) {
      ColumnVector vector = new ColumnVector(column.type(), segment.rows);
      segment.read(column, new RowSelection().set(0, null, segment.rows), vector, false);
    }
  }

  /// Returns the keys and values of a page's example, in hexadecimal.
  private static String example(String page) throws IOException {
    String text = Files.readString(Path.of("../docs/format", page));
    return text.split("```text\n", -1)[1].split("```", -1)[0].replaceAll("(?m)#.*$|\\s", "");
  }

  @Test
  void the_format_page_shows_the_stored_bytes() throws IOException {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (ts TIMESTAMP, n INT, s TEXT) TIMESERIES(ts)");
      run(
          session,
          "INSERT INTO t SELECT timestamp_secs(g), g / 200, 'on' FROM generate_series(1, 256) g");
      run(session, "INSERT INTO t VALUES (timestamp_secs(300), 9, NULL)");
      StringBuilder stored = new StringBuilder();
      for (Entry entry : rows(database).entries(KeyRange.all(), 100)) {
        stored.append("key").append(HexFormat.of().formatHex(entry.key()));
        stored.append("value").append(HexFormat.of().formatHex(entry.value()));
      }
      assertEquals(example("sql-columns.md"), stored.toString());
    }
  }

  private static void upgradeSegments(Database database) {
    WriteBatch batch = new WriteBatch();
    CatalogRecords.of(database.store()).orElseThrow().putUpgrades(batch, 2);
    database.store().write(batch);
    Upgrade upgrade = new Upgrade(database::store, database.functions());
    SqlStore tables = new SqlStore(database::store, upgrade, _ -> null);
    upgrade.runSteps(tables);
    tables.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_example_of_format_1_is_read_and_rewritten(boolean upgraded) throws IOException {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (ts TIMESTAMP, n INT) TIMESERIES(ts)");
      run(session, "INSERT INTO t SELECT timestamp_secs(g), 0 FROM generate_series(1, 257) g");
      rows(database).deleteRange(KeyRange.prefix(new byte[] {1}));
      for (String entry : example("sql-space-time.md").substring(3).split("key", -1)) {
        String[] parts = entry.split("value", -1);
        rows(database).put(HexFormat.of().parseHex(parts[0]), HexFormat.of().parseHex(parts[1]));
      }
      assertEquals("257,1801", run(session, "SELECT count(*), sum(n) FROM t"));
      assertEquals(List.of(), database.verify().problems());
      if (upgraded) {
        upgradeSegments(database);
        assertEquals(
            2, rows(database).entries(KeyRange.prefix(new byte[] {1, 3}), 1).getFirst().value()[0]);
        assertEquals("257,1801", run(session, "SELECT count(*), sum(n) FROM t"));
        assertEquals(List.of(), database.verify().problems());
      }
      run(session, "UPDATE t SET n = 0 WHERE ts <= timestamp_secs(100)");
      assertEquals("257,1101", run(session, "SELECT count(*), sum(n) FROM t"));
      assertEquals(List.of(), database.verify().problems());
    }
  }
}
