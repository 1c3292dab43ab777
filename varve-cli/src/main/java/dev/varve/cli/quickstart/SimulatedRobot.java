package dev.varve.cli.quickstart;

import dev.varve.cli.console.Console;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Point;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/// A simulated robot that drives in circles and records what it sees, until it is killed.
final class SimulatedRobot {
  static final List<String> THINGS = List.of("red mug", "blue chair", "door", "toolbox", "plant");
  private static final List<String> PLACES = List.of("by the wall", "near a desk", "in a corner");
  private static final int DIMENSIONS = 16;

  /// The first commit holds two hours of history, so that the time condition excludes some rows.
  private static final int HISTORY_ROWS = 600;

  private static final int HISTORY_STEP_SECONDS = 12;
  private static final int COMMIT_ROWS = 20;

  /// An observation. It depends only on its id, so another process can check it.
  record Sighting(long id) {
    int thing() {
      return (int) (id % THINGS.size());
    }

    String note() {
      return THINGS.get(thing()) + " " + PLACES.get((int) (id % PLACES.size()));
    }

    Point position() {
      return new Point(6 * StrictMath.cos(id / 20.0), 6 * StrictMath.sin(id / 20.0), 1);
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

  /// Records into a new table `seen`, and prints each id once its row is durable.
  public static void run(Store store, Console console) {
    try (Database database = Database.on(store);
        Session session = database.session()) {
      createTable(session);
      session.autoCommit(false);
      long acknowledged = 0;
      for (long id = 1; !console.interruption().isAsked() && !console.isOutputGone(); id++) {
        Sighting seen = new Sighting(id);
        Instant time =
            Instant.now().minusSeconds(Math.max(0, HISTORY_ROWS - id) * HISTORY_STEP_SECONDS);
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

  private static void createTable(Session session) {
    List.of(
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
