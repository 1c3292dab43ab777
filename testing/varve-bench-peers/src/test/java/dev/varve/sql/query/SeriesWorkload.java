package dev.varve.sql.query;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Readings of twenty sensors, one of each per second, inserted in batches through JDBC. SQLite
/// keeps the time as seconds, with an index.
record SeriesWorkload(long rows) implements Workload {
  private static final int BATCH = 10_000;
  private static final List<String> SENSORS =
      IntStream.range(10, 30).mapToObj(i -> "joint-" + i).toList();
  private static final long START =
      LocalDateTime.of(2025, 6, 1, 0, 0).toEpochSecond(ZoneOffset.UTC);

  @Override
  public String peer() {
    return "sqlite";
  }

  @Override
  public void generate(Path files) {
    // The rows are computed while they are inserted.
  }

  @Override
  public void load(Connection db, boolean varve, String options, Path files) throws SQLException {
    String values = "sensor TEXT, angle DOUBLE PRECISION, heat DOUBLE PRECISION, state INTEGER";
    if (varve) {
      Tpch.rows(db, "CREATE TABLE readings (ts TIMESTAMP, " + values + ") TIMESERIES(ts)");
    } else {
      Tpch.rows(db, "CREATE TABLE readings (ts INTEGER, " + values + ")");
      Tpch.rows(db, "CREATE INDEX by_time ON readings (ts)");
    }
    SplittableRandom random = new SplittableRandom(1);
    long[] angles = new long[SENSORS.size()];
    db.setAutoCommit(false);
    try (PreparedStatement insert =
        db.prepareStatement("INSERT INTO readings VALUES (?, ?, ?, ?, ?)")) {
      for (long row = 0; row < rows; row++) {
        int sensor = (int) (row % angles.length);
        long second = START + row / angles.length;
        angles[sensor] += random.nextInt(-50, 51);
        insert.setObject(1, varve ? time(second) : second);
        insert.setString(2, SENSORS.get(sensor));
        insert.setDouble(3, angles[sensor] / 1000.0);
        insert.setDouble(4, (400 + sensor * 10 + random.nextInt(30)) / 10.0);
        insert.setInt(5, random.nextInt(100) == 0 ? 1 : 0);
        insert.addBatch();
        if ((row + 1) % BATCH == 0 || row + 1 == rows) {
          insert.executeBatch();
          db.commit();
        }
      }
    }
    db.setAutoCommit(true);
  }

  private static LocalDateTime time(long second) {
    return LocalDateTime.ofEpochSecond(second, 0, ZoneOffset.UTC);
  }

  @Override
  public List<Query> queries(boolean varve) {
    long recent = START + rows / SENSORS.size() * 3 / 4;
    return List.of(
        new Query(
            "by minute",
            "SELECT count(*), avg(angle), min(angle), max(angle) FROM readings"
                + grouped(varve, 60, "")),
        new Query(
            "by hour and sensor",
            "SELECT sensor, avg(heat), max(heat), sum(state) FROM readings"
                + grouped(varve, 3600, ", sensor")),
        new Query(
            "one sensor's last quarter by five minutes",
            "SELECT count(*), avg(heat) FROM readings WHERE sensor = 'joint-12' AND ts >= "
                + (varve ? "TIMESTAMP '" + time(recent) + "'" : recent)
                + grouped(varve, 300, "")));
  }

  private static String grouped(boolean varve, int seconds, String more) {
    String keys = (varve ? "time_bucket('" + seconds + "s', ts)" : "ts / " + seconds) + more;
    return " GROUP BY " + keys + " ORDER BY " + keys;
  }
}
