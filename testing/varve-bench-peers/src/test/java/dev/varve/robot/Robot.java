package dev.varve.robot;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.SplittableRandom;

/// The robot's tables, rows and query. Time is counted in ticks of 10 ms.
final class Robot {
  static final int TICKS_PER_SECOND = 100;

  private static final LocalDateTime START =
      LocalDateTime.ofEpochSecond(1L << 30, 0, ZoneOffset.UTC);
  private static final int DIMENSIONS = 384;
  private static final int LATENT = 16;
  private static final int IMAGE_BYTES = 200_000;
  private static final String[] COLOURS = "red green blue black white grey".split(" ", -1);
  private static final String[] THINGS =
      "mug box chair cable bottle book door plant lamp bag cart tool".split(" ", -1);

  private final Connection db;
  private final SplittableRandom random;
  private final float[] projection = new float[DIMENSIONS * LATENT];
  private PreparedStatement imu;
  private PreparedStatement pose;
  private PreparedStatement seen;
  private PreparedStatement frame;
  private PreparedStatement search;

  final Latencies commits = new Latencies();
  final Latencies queries = new Latencies();

  /// The bytes of the values recorded: 8 for a time or coordinate, 4 for a float, and text as is.
  long payload;

  Robot(Connection db, long seed) {
    this.db = db;
    SplittableRandom fixed = new SplittableRandom(0);
    for (int i = 0; i < projection.length; i++) {
      projection[i] = fixed.nextFloat() - 0.5f;
    }
    random = new SplittableRandom(seed);
  }

  /// Creates tables whose caps hold a little less than `minutes` of data.
  static void create(Connection db, int minutes) throws SQLException {
    try (Statement ddl = db.createStatement()) {
      ddl.execute(
          "CREATE TABLE imu (ts TIMESTAMP, ax REAL, ay REAL, az REAL, gx REAL, gy REAL, gz REAL)"
              + capped(minutes, 100 * 20));
      ddl.execute("CREATE TABLE pose (ts TIMESTAMP, pos POINT, yaw REAL)" + capped(minutes, 200));
      ddl.execute(
          "CREATE TABLE seen (ts TIMESTAMP, pos POINT, note TEXT, emb VECTOR(384))"
              + capped(minutes, 5 * 1400));
      ddl.execute("CREATE TABLE frame (ts TIMESTAMP, jpeg BYTEA)" + capped(minutes, 19_000));
      ddl.execute("CREATE SPATIAL INDEX ON seen (pos)");
      ddl.execute("CREATE TEXT INDEX ON seen (note)");
      ddl.execute("CREATE VECTOR INDEX ON seen (emb) WITH (metric = 'cosine')");
    }
  }

  private static String capped(int minutes, long bytesPerSecond) {
    long kibibytes = Math.max(1024, minutes * 60L * bytesPerSecond / 1024);
    return " TIMESERIES(ts) WITH (max_size = '" + kibibytes + "KiB')";
  }

  /// Returns the tick after the last recorded one.
  long nextTick() throws SQLException {
    try (Statement statement = db.createStatement();
        ResultSet last = statement.executeQuery("SELECT ts FROM imu ORDER BY ts DESC LIMIT 1")) {
      return last.next()
          ? ChronoUnit.MILLIS.between(START, last.getObject(1, LocalDateTime.class)) / 10 + 1
          : 0;
    }
  }

  private static LocalDateTime time(long tick) {
    return START.plusNanos(tick * 10_000_000);
  }

  /// Inserts the rows that are due at a tick, each with its own statement.
  void record(long tick, boolean inertialOnly) throws SQLException {
    if (imu == null) {
      imu = db.prepareStatement("INSERT INTO imu VALUES (?, ?, ?, ?, ?, ?, ?)");
      pose = db.prepareStatement("INSERT INTO pose VALUES (?, point(?, ?, ?), ?)");
      seen = db.prepareStatement("INSERT INTO seen VALUES (?, point(?, ?, ?), ?, ?)");
      frame = db.prepareStatement("INSERT INTO frame VALUES (?, ?)");
    }
    for (int axis = 0; axis < 6; axis++) {
      imu.setFloat(2 + axis, random.nextFloat());
    }
    insert(imu, tick, 32);
    if (inertialOnly) {
      return;
    }
    if (tick % 10 == 0) {
      place(pose, 2, tick);
      pose.setFloat(5, random.nextFloat());
      insert(pose, tick, 36);
    }
    if (tick % 20 == 0) {
      String note = "a " + subject() + " on shelf " + random.nextInt(500);
      place(seen, 2, tick);
      seen.setString(5, note);
      seen.setObject(6, embedding());
      insert(seen, tick, 32 + note.length() + 4 * DIMENSIONS);
    }
    if (tick % 1000 == 0) {
      byte[] jpeg = new byte[IMAGE_BYTES];
      random.nextBytes(jpeg);
      frame.setBytes(2, jpeg);
      insert(frame, tick, 8 + IMAGE_BYTES);
    }
  }

  private void insert(PreparedStatement statement, long tick, int bytes) throws SQLException {
    statement.setObject(1, time(tick));
    long start = System.nanoTime();
    statement.executeUpdate();
    commits.add(System.nanoTime() - start);
    payload += bytes;
  }

  /// Runs the combined query around the robot's place at a tick, and checks that it finds rows.
  void search(long tick) throws SQLException {
    long start = System.nanoTime();
    if (search == null) {
      search =
          db.prepareStatement(
              "SELECT ts, note FROM seen WHERE ST_RADIUS_3D(pos, ?, ?, ?, 5) AND ts > ?"
                  + " AND MATCH(note) AGAINST(?) ORDER BY emb <=> ? LIMIT 10");
    }
    place(search, 1, tick);
    search.setObject(4, time(tick).minusHours(1));
    search.setString(5, subject());
    search.setObject(6, embedding());
    int rows = 0;
    try (ResultSet found = search.executeQuery()) {
      while (found.next()) {
        rows++;
      }
    }
    queries.add(System.nanoTime() - start);
    if (rows == 0) {
      throw new SQLException("the combined query found nothing at tick " + tick);
    }
  }

  /// The robot crosses a hall of 50 by 50 m at about half a metre a second.
  private static void place(PreparedStatement statement, int first, long tick) throws SQLException {
    statement.setDouble(first, 25 * Math.sin(tick / 5300.0));
    statement.setDouble(first + 1, 25 * Math.sin(tick / 7900.0));
    statement.setDouble(first + 2, 0.8);
  }

  private String subject() {
    return COLOURS[random.nextInt(COLOURS.length)] + " " + THINGS[random.nextInt(THINGS.length)];
  }

  /// Like real embeddings, these lie near a space of fewer dimensions.
  private float[] embedding() {
    float[] vector = new float[DIMENSIONS];
    for (int i = 0; i < LATENT; i++) {
      float weight = random.nextFloat() - 0.5f;
      for (int d = 0; d < DIMENSIONS; d++) {
        vector[d] += weight * projection[i * DIMENSIONS + d];
      }
    }
    for (int d = 0; d < DIMENSIONS; d++) {
      vector[d] += (random.nextFloat() - 0.5f) / 10;
    }
    return vector;
  }
}
