package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.type.time.DateTimes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/// Compares spatial indexes and time series with SQLite through JDBC.
/// `docs/internals/benchmarks.md` describes the method.
public final class SpaceTimeBenchmark {
  private static final Path DATA = Path.of(System.getProperty("varve.shared", "../shared"), "data");
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final int BATCH = 10_000;
  private static final String RTREE_BOX =
      " FROM t WHERE x1 >= ?1 - ?4 AND x0 <= ?1 + ?4 AND y1 >= ?2 - ?4 AND y0 <= ?2 + ?4 AND z1 >="
          + " ?3 - ?4 AND z0 <= ?3 + ?4";
  private static final String BOX =
      " FROM t WHERE st_within_3d(p, ?1 - ?4, ?2 - ?4, ?3 - ?4, ?1 + ?4, ?2 + ?4, ?3 + ?4)";
  private static final String SQUARE =
      "(x0 - ?1) * (x0 - ?1) + (y0 - ?2) * (y0 - ?2) + (z0 - ?3) * (z0 - ?3)";

  private interface Workload {
    void run(Connection db) throws SQLException;
  }

  private record Samples(List<Double> varve, List<Double> sqlite, double checksum) {}

  private final Map<String, Samples> results = new LinkedHashMap<>();
  private boolean varve;
  private String data = "";

  private SpaceTimeBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    SpaceTimeBenchmark bench = new SpaceTimeBenchmark();
    for (String name : System.getProperty("sets", "nab,imu,lidar").split(",", -1)) {
      List<Object[]> rows = name.equals("nab") ? nab() : name.equals("imu") ? imu() : lidar();
      bench.data = name;
      for (int round = 0; round < 2 * (name.equals("lidar") ? 1 : ROUNDS); round++) {
        bench.varve = round % 2 == 0;
        bench.inNewDatabase(
            switch (name) {
              case "nab" -> db -> bench.time(db, "series TEXT, v DOUBLE", 86_400, rows);
              case "imu" ->
                  db ->
                      bench.time(
                          db,
                          "v,gy,gz,ax,ay,az,mx,my,mz DOUBLE".replace(",", " DOUBLE, "),
                          1,
                          rows);
              default -> db -> bench.space(db, rows);
            });
      }
    }
    System.out.println("| | Varve, first | Varve | SQLite | ratio |");
    bench.results.forEach(
        (name, s) ->
            System.out.printf(
                Locale.ROOT,
                "| %s | %,.1f | %,.1f | %,.1f | %.2f |%n",
                name,
                s.varve.getFirst(),
                median(s.varve),
                median(s.sqlite),
                median(s.sqlite) / median(s.varve)));
  }

  private static double median(List<Double> samples) {
    return samples.stream().sorted().toList().get(samples.size() / 2);
  }

  private void record(String name, double value, double checksum) {
    Samples samples =
        results.computeIfAbsent(
            data + ": " + name, _ -> new Samples(new ArrayList<>(), new ArrayList<>(), checksum));
    assertEquals(samples.checksum, checksum, Math.abs(checksum) * 1e-11, name);
    (varve ? samples.varve : samples.sqlite).add(value);
  }

  private void inNewDatabase(Workload workload) throws IOException, SQLException {
    Path directory = Files.createTempDirectory("space-time-benchmark");
    try (Connection db =
        DriverManager.getConnection(
            varve
                ? "jdbc:varve:" + directory + "?memory=256MiB"
                : "jdbc:sqlite:"
                    + directory
                    + "/db?journal_mode=WAL&synchronous=FULL&cache_size=-262144&jdbc.get_generated_keys=false")) {
      db.setAutoCommit(false);
      workload.run(db);
    }
    long bytes = 0;
    for (Path file : files(directory).reversed()) {
      bytes += Files.isRegularFile(file) ? Files.size(file) : 0;
      Files.delete(file);
    }
    record("directory, KiB", bytes / 1024.0, 0);
  }

  private void time(Connection db, String columns, long seconds, List<Object[]> rows)
      throws SQLException {
    load(
        db,
        varve
            ? "CREATE TABLE t (ts TIMESTAMP, " + columns + ") TIMESERIES(ts)"
            : "CREATE TABLE t (ts INTEGER, " + columns + "); CREATE INDEX i ON t (ts)",
        "?" + ", ?".repeat(rows.getFirst().length - 1),
        rows);
    String bucket = varve ? "time_bucket('" + seconds + "s', ts)" : "ts / " + seconds * 1_000_000;
    try (PreparedStatement query =
        db.prepareStatement(
            "SELECT avg(v) + min(v) + max(v) + count(*) FROM t GROUP BY " + bucket)) {
      for (int pass = 0; pass < 10; pass++) {
        long start = System.nanoTime();
        double sum = sum(query);
        record(
            "bucketed aggregate, ns per row",
            (System.nanoTime() - start) / (double) rows.size(),
            sum);
      }
    }
  }

  private void space(Connection db, List<Object[]> rows) throws SQLException {
    load(
        db,
        varve
            ? "CREATE TABLE t (id INT PRIMARY KEY, p POINT, intensity DOUBLE); CREATE SPATIAL INDEX"
                + " i ON t (p)"
            : "CREATE VIRTUAL TABLE t USING rtree(id, x0, x1, y0, y1, z0, z1, +intensity)",
        varve ? "?1, point(?2, ?3, ?4), ?5" : "?1, ?2, ?2, ?3, ?3, ?4, ?4, ?5",
        rows);
    String box = varve ? BOX : RTREE_BOX;
    for (int round = 0; round < ROUNDS; round++) {
      List<Object[]> centres = new Random(1).ints(500, 0, rows.size()).mapToObj(rows::get).toList();
      List<Object[]> apart =
          new Random(2)
              .ints(3000, 0, rows.size())
              .mapToObj(rows::get)
              .filter(row -> (double) row[1] != 0)
              .toList();
      search(db, "1 m box", "SELECT sum(id)" + box, centres, 0.5);
      search(db, "10 cm box, off the origin", "SELECT sum(id)" + box, apart, 0.05);
      search(
          db,
          "1 m box, another column",
          "SELECT sum(intensity)" + box,
          centres.subList(0, 100),
          0.5);
      search(
          db,
          "0.5 m radius",
          "SELECT sum(id)"
              + (varve
                  ? " FROM t WHERE st_radius_3d(p, ?1, ?2, ?3, ?4)"
                  : box + " AND " + SQUARE + " <= ?4 * ?4"),
          centres,
          0.5);
      nearest(db, centres);
    }
  }

  private void search(Connection db, String name, String sql, List<Object[]> centres, double reach)
      throws SQLException {
    try (PreparedStatement query = db.prepareStatement(sql)) {
      long start = System.nanoTime();
      double sum = 0;
      for (Object[] at : centres) {
        sum += sum(query, at[1], at[2], at[3], reach);
      }
      record(name + ", µs", (System.nanoTime() - start) / 1e3 / centres.size(), sum);
    }
  }

  /// SQLite has no nearest-neighbour search in SQL, so its radius doubles until ten points match.
  private void nearest(Connection db, List<Object[]> centres) throws SQLException {
    String source =
        varve
            ? " FROM t ORDER BY st_distance(p, ?1, ?2, ?3)"
            : RTREE_BOX + " AND " + SQUARE + " <= ?4 * ?4 ORDER BY " + SQUARE;
    try (PreparedStatement query =
        db.prepareStatement(
            "SELECT sum(id) * (count(*) / 10) FROM (SELECT id" + source + ", id LIMIT 10) n")) {
      long start = System.nanoTime();
      double sum = 0;
      for (Object[] at : centres) {
        double found = varve ? sum(query, at[1], at[2], at[3]) : 0;
        for (double reach = 0.05; found == 0; reach *= 2) {
          found = sum(query, at[1], at[2], at[3], reach);
        }
        sum += found;
      }
      record("10 nearest, µs", (System.nanoTime() - start) / 1e3 / centres.size(), sum);
    }
  }

  private void load(Connection db, String schema, String values, List<Object[]> rows)
      throws SQLException {
    for (String sql : schema.split(";", -1)) {
      try (PreparedStatement create = db.prepareStatement(sql)) {
        create.execute();
      }
    }
    db.commit();
    try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (" + values + ")")) {
      long start = System.nanoTime();
      for (int i = 1; i <= rows.size(); i++) {
        bind(insert, rows.get(i - 1)).addBatch();
        if (i % BATCH == 0 || i == rows.size()) {
          insert.executeBatch();
          db.commit();
        }
      }
      record("ingest, ns per row", (System.nanoTime() - start) / (double) rows.size(), 0);
    }
  }

  private static PreparedStatement bind(PreparedStatement statement, Object[] values)
      throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  private static double sum(PreparedStatement query, Object... values) throws SQLException {
    double sum = 0;
    try (ResultSet rows = bind(query, values).executeQuery()) {
      while (rows.next()) {
        sum += rows.getDouble(1);
      }
    }
    return sum;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }

  private static List<String[]> csv(Path file) throws IOException {
    return Files.readAllLines(file).stream().skip(1).map(line -> line.split(",", -1)).toList();
  }

  private static List<Object[]> nab() throws IOException {
    List<Object[]> rows = new ArrayList<>();
    for (Path file :
        files(DATA.resolve("nab")).stream().filter(f -> f.toString().endsWith(".csv")).toList()) {
      String series = file.getFileName().toString().replace(".csv", "");
      for (String[] line : csv(file)) {
        rows.add(
            new Object[] {
              DateTimes.micros(LocalDateTime.parse(line[0].replace(' ', 'T'))),
              series,
              Double.valueOf(line[1])
            });
      }
    }
    return rows;
  }

  private static List<Object[]> imu() throws IOException {
    List<Object[]> rows = new ArrayList<>();
    for (String[] line : csv(DATA.resolve("imu/sensor_data.csv"))) {
      Object[] row = Arrays.stream(line).map(Double::valueOf).toArray();
      row[0] = 1_767_225_600_000_000L + Math.round((double) row[0] * 1e6);
      rows.add(row);
    }
    return rows;
  }

  private static List<Object[]> lidar() throws IOException {
    List<Object[]> rows = new ArrayList<>();
    for (String name : List.of("source.ply", "target.ply")) {
      byte[] bytes = Files.readAllBytes(DATA.resolve("lidar-scans").resolve(name));
      String mark = "end_header\n";
      ByteBuffer in =
          ByteBuffer.wrap(bytes)
              .order(ByteOrder.LITTLE_ENDIAN)
              .position(new String(bytes, ISO_8859_1).indexOf(mark) + mark.length());
      while (in.hasRemaining()) {
        rows.add(
            new Object[] {
              rows.size() + 1L,
              (double) in.getFloat(),
              (double) in.getFloat(),
              (double) in.getFloat(),
              (double) in.getFloat()
            });
      }
    }
    return rows;
  }
}
