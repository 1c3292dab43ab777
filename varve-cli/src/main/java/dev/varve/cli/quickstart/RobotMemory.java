package dev.varve.cli.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.Table;
import dev.varve.cli.quickstart.SimulatedRobot.Sighting;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Point;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The quick start's step that kills a simulated robot and queries what it recorded.
final class RobotMemory {
  private static final List<String> TABLES = List.of("seen", "telemetry");
  private static final int LIMIT = 10;
  private static final int ROWS_SHOWN = 3;
  private static final float[] RED_MUG = new Sighting(0).embedding();
  private static final String QUERY =
      """
      SELECT id, note FROM seen
      WHERE ST_RADIUS_3D(pos, 2, -3, 1, 5) AND ts > now() - INTERVAL '1 hour'
        AND MATCH(note) AGAINST('red mug')
      ORDER BY emb <=> ? LIMIT 10
      """;

  private final Narrator narrator;
  private final Session session;

  private RobotMemory(Narrator narrator, Session session) {
    this.narrator = narrator;
    this.session = session;
  }

  /// Drops the tables of an earlier quick start, and rejects a user's table of the same name.
  static void prepare(Store store, Keyspace mark) {
    try (Database database = Database.on(store);
        Session session = database.session()) {
      for (String table : TABLES) {
        if (session.schema().findTable(table) != null && !mark.contains(markOf(table))) {
          throw new UsageException(
              "the table '" + table + "' holds other data; use another directory");
        }
      }
      for (String table : TABLES) {
        session.execute("DROP TABLE IF EXISTS " + table).close();
        mark.put(markOf(table), new byte[0]);
      }
    }
  }

  private static byte[] markOf(String table) {
    return ("table " + table).getBytes(UTF_8);
  }

  /// Runs the step on a closed store.
  static void run(Narrator narrator, Console console, Path directory) throws IOException {
    narrator.chapter("Kill a simulated robot while it records");
    KilledWriter robot = KilledWriter.run(directory, console.interruption(), "--robot");
    console.interruption().check();
    robot.complaints().forEach(narrator::tell);
    narrator.tell("it wrote sensor readings to 'telemetry' and sightings to 'seen' until SIGKILL");
    if (robot.total() == 0) {
      narrator.claim(false, "the simulated robot did not start");
      return;
    }
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      // One transaction gives the query and its check the same now().
      session.begin();
      RobotMemory memory = new RobotMemory(narrator, session);
      memory.checkRows(robot.total());
      List<String> problems = database.verify().problems();
      problems.forEach(narrator::tell);
      narrator.claim(
          problems.isEmpty(), "the time, spatial, text and vector indexes match the rows");
      memory.search();
      session.commit();
      Diagnosis diagnosis = new Diagnosis(narrator, database, session);
      diagnosis.chart();
      diagnosis.experiment();
    }
  }

  private void checkRows(long acknowledged) {
    long lost = acknowledged - sightings("SELECT id FROM seen WHERE id <= ?", acknowledged).size();
    narrator.claim(
        lost == 0,
        "acknowledged " + Amounts.count(acknowledged, "simulated sighting") + ", lost " + lost);
  }

  private void search() {
    narrator.chapter("Search its memory by place, time, words and embedding in one query");
    narrator.tell("where was something like this red mug, near here, in the last hour?");
    narrator.query(QUERY);
    List<List<@Nullable Object>> rows = session.execute(QUERY, (Object) RED_MUG).toList();
    Table shown = new Table("     ", "rl").row("id", "note");
    rows.stream()
        .limit(ROWS_SHOWN)
        .forEach(row -> shown.row(String.valueOf(row.get(0)), String.valueOf(row.get(1))));
    narrator.table(shown);
    // The conditions are written so that no index applies.
    List<List<Object>> expected =
        sightings(
                "SELECT id FROM seen WHERE ts + INTERVAL '1 hour' > now() ORDER BY 0 + (emb <=> ?)",
                RED_MUG)
            .stream()
            .filter(
                seen ->
                    seen.note().contains("red mug")
                        && seen.position().distance(new Point(2, -3, 1)) <= 5)
            .limit(LIMIT)
            .map(seen -> List.<Object>of(seen.id(), seen.note()))
            .toList();
    narrator.claim(
        rows.size() == LIMIT && rows.equals(expected),
        rows.size() + " rows (" + ROWS_SHOWN + " shown), the same as from a full scan");
  }

  private List<Sighting> sightings(String query, Object parameter) {
    return session.execute(query, parameter).toList().stream()
        .map(row -> new Sighting((Long) requireNonNull(row.getFirst())))
        .toList();
  }
}
