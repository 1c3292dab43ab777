package dev.varve.cli.quickstart;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The quick start's steps that chart the robot's telemetry and experiment on a clone.
record Diagnosis(Narrator narrator, Database database, Session session) {
  private static final String CHART =
      """
      SELECT to_char(time_bucket('15 minutes', ts), 'HH24:MI'), avg(motor_c)::int
      FROM telemetry GROUP BY 1 ORDER BY min(ts)
      """;
  private static final String CAUSE =
      """
      SELECT note FROM telemetry t ASOF JOIN seen s ON s.ts <= t.ts
      WHERE amps > 3 ORDER BY t.ts LIMIT 1
      """;
  private static final String COUNT = "SELECT count(*) FROM telemetry";
  private static final int DEGREES_PER_MARK = 2;

  void chart() {
    narrator.chapter("Find out why its motor overheated, in PostgreSQL's SQL");
    narrator.query(CHART);
    Table bars = new Table("     ", "lrl").row("from", "deg C", "");
    for (List<@Nullable Object> row : session.execute(CHART).toList()) {
      int degrees = ((Number) requireNonNull(row.get(1))).intValue();
      bars.row("" + row.get(0), "" + degrees, "#".repeat(degrees / DEGREES_PER_MARK));
    }
    narrator.table(bars);
    narrator.tell("what did it see last before the motor's current jumped?");
    narrator.query(CAUSE);
    Object cause = value(session, CAUSE);
    narrator.claim(cause.equals(SimulatedRobot.OBSTACLE), "it saw: " + cause);
  }

  void experiment() {
    narrator.chapter("Clone the database, as the JUnit extension does for each test");
    long begun = System.nanoTime();
    try (Database clone = database.openClone();
        Session scratch = clone.session()) {
      Duration elapsed = Duration.ofNanos(System.nanoTime() - begun);
      narrator.tell("the clone shares the store's files, and opened in " + Amounts.time(elapsed));
      scratch.execute("DELETE FROM telemetry WHERE amps > 3").close();
      long left = (Long) value(scratch, COUNT);
      long kept = (Long) value(session, COUNT);
      narrator.claim(
          left > 0 && left < kept && kept == SimulatedRobot.READINGS,
          "a DELETE left "
              + Amounts.count(left, "reading")
              + " in the clone; the original has "
              + Amounts.count(kept));
    }
  }

  private static Object value(Session session, String query) {
    return requireNonNull(session.execute(query).toList().getFirst().getFirst());
  }
}
