package dev.varve.robot;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.sql.Timestamp;
import java.util.SplittableRandom;

/// Commits 32-byte rows one by one at 200 Hz, in real time, to a new Varve or SQLite database.
final class SensorProcess {
  private static final long PERIOD_NANOS = 5_000_000;

  private SensorProcess() {}

  /// Takes a directory on the database's volume, the JDBC URL and the seconds to run.
  static void main(String[] args) throws Exception {
    Path volume = Path.of(args[0]);
    int rows = 200 * Integer.parseInt(args[2]);
    SplittableRandom random = new SplittableRandom(1);
    long before;
    try (Connection db = DriverManager.getConnection(args[1]);
        Statement ddl = db.createStatement()) {
      ddl.execute(
          "CREATE TABLE imu (ts TIMESTAMP, a REAL, b REAL, c REAL, d REAL, e REAL, f REAL)"
              + (args[1].startsWith("jdbc:varve:") ? " TIMESERIES(ts)" : ""));
      PreparedStatement insert =
          db.prepareStatement("INSERT INTO imu VALUES (?, ?, ?, ?, ?, ?, ?)");
      before = Meters.deviceBytes(volume);
      long start = System.nanoTime();
      for (int i = 0; i < rows; i++) {
        Meters.sleepUntil(start + i * PERIOD_NANOS);
        insert.setTimestamp(1, new Timestamp(System.currentTimeMillis()));
        for (int axis = 0; axis < 6; axis++) {
          insert.setFloat(2 + axis, random.nextFloat());
        }
        insert.executeUpdate();
      }
      Meters.report("memory.peak", Meters.megabytes("VmHWM"));
    }
    // This includes what the product put off until it closed.
    Meters.report("bytes", (double) (Meters.deviceBytes(volume) - before) / rows);
  }
}
