package dev.varve.cli.quickstart;

import dev.varve.cli.console.Console;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Point;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;

/// A simulated robot that patrols four rooms and records its sensors and what it sees, until it is
/// killed.
final class SimulatedRobot {
  static final List<String> THINGS = List.of("red mug", "blue chair", "door", "toolbox", "plant");
  private static final List<String> PLACES = List.of("by the wall", "near a desk", "in a corner");
  private static final int DIMENSIONS = 16;

  /// The first commit holds two hours of history, so that the time condition excludes some rows.
  private static final int HISTORY_ROWS = 600;

  private static final int HISTORY_STEP_SECONDS = 12;
  private static final int COMMIT_ROWS = 20;

  /// The history has one reading a second.
  static final int READINGS = HISTORY_ROWS * HISTORY_STEP_SECONDS;

  /// What the robot runs over. From then on its motor draws more current, and heats up.
  static final String OBSTACLE = "loose cable on the floor";

  private static final int OBSTACLE_ID = 361;

  /// An observation. It depends only on its id, so another process can check it.
  record Sighting(long id) {
    int thing() {
      return id == OBSTACLE_ID ? THINGS.size() : (int) (id % THINGS.size());
    }

    String note() {
      return id == OBSTACLE_ID
          ? OBSTACLE
          : THINGS.get(thing()) + " " + PLACES.get((int) (id % PLACES.size()));
    }

    Point position() {
      return positionAt(id * HISTORY_STEP_SECONDS);
    }

    /// Returns one axis per kind of thing, plus noise.
    float[] embedding() {
      Random noise = new Random(id);
      float[] vector = new float[DIMENSIONS];
      for (int i = 0; i < DIMENSIONS; i++) {
        vector[i] = (float) noise.nextGaussian(i == thing() ? 1 : 0, 0.1);
      }
      return vector;
    }
  }

  private SimulatedRobot() {}

  /// Records into the new tables `telemetry` and `seen`, and prints each id of `seen` once its row
  /// is durable.
  public static void run(Store store, Console console) {
    try (Database database = Database.on(store);
        Session session = database.session()) {
      createTables(session);
      session.autoCommit(false);
      Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(READINGS);
      recordTelemetry(session, start);
      long acknowledged = 0;
      for (long id = 1; !console.interruption().isAsked() && !console.isOutputGone(); id++) {
        Sighting seen = new Sighting(id);
        Instant time =
            id > HISTORY_ROWS ? Instant.now() : start.plusSeconds(id * HISTORY_STEP_SECONDS);
        session
            .execute(
                "INSERT INTO seen VALUES (?, ?, ?, ?, ?)",
                id,
                time,
                seen.position(),
                seen.note(),
                seen.embedding())
            .close();
        if (id >= HISTORY_ROWS && id % COMMIT_ROWS == 0) {
          session.commit();
          while (acknowledged < id) {
            console.line("0 " + ++acknowledged);
          }
          console.flush();
        }
      }
    }
  }

  /// The route is a figure of eight whose size drifts.
  private static Point positionAt(long second) {
    double angle = second / 120.0;
    double size = 1 + 0.1 * StrictMath.sin(second / 1100.0);
    return new Point(
        rounded(6 * size * StrictMath.cos(angle)),
        rounded(3 * size * StrictMath.sin(2 * angle)),
        1);
  }

  private static double rounded(double value) {
    return Math.round(value * 100) / 100.0;
  }

  private static void recordTelemetry(Session session, Instant start) {
    Random noise = new Random(1);
    double heat = 22;
    double battery = 100;
    for (int second = 1; second <= READINGS; second++) {
      Point at = positionAt(second);
      String room = at.x() < -3 ? "lounge" : at.x() < 0 ? "hall" : at.x() < 4 ? "office" : "lab";
      double carpet = room.equals("lounge") ? 0.7 : 0;
      double drag = second >= OBSTACLE_ID * HISTORY_STEP_SECONDS ? 2.4 : 0;
      double amps = 1.2 + carpet + drag + noise.nextDouble(-0.2, 0.2);
      heat += (22 + 16 * amps - heat) / 500;
      battery -= amps / 200;
      session
          .execute(
              "INSERT INTO telemetry VALUES (?, ?, ?, ?, ?, ?)",
              start.plusSeconds(second),
              room,
              rounded(heat),
              rounded(battery),
              rounded(amps),
              at)
          .close();
    }
  }

  private static void createTables(Session session) {
    List.of(
            "CREATE TABLE telemetry (ts TIMESTAMPTZ, room TEXT, motor_c FLOAT8, battery FLOAT8,"
                + " amps FLOAT8, pos POINT) TIMESERIES(ts)",
            "CREATE TABLE seen (id BIGINT PRIMARY KEY, ts TIMESTAMPTZ, pos POINT, note TEXT, emb"
                + " VECTOR("
                + DIMENSIONS
                + "))",
            "CREATE INDEX seen_ts ON seen (ts)",
            "CREATE SPATIAL INDEX seen_pos ON seen (pos)",
            "CREATE TEXT INDEX seen_note ON seen (note)",
            "CREATE VECTOR INDEX seen_emb ON seen (emb) WITH (metric = 'cosine')")
        .forEach(statement -> session.execute(statement).close());
  }
}
