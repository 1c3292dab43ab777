package dev.varve.cli;

import dev.varve.cli.console.TemporaryDirectory;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Runs a device's statements while the JVM records the start-up cache of `--small serve`. A second
/// server opens the store of the first.
@NullMarked
final class DeviceTraining {
  private static final String SCHEMA =
      """
      CREATE TABLE seen (ts TIMESTAMPTZ, pos POINT, note TEXT, emb VECTOR(3), speed REAL, image BYTEA)
        TIMESERIES(ts) TTL 7d WITH (max_size = '64MiB');
      CREATE TABLE places (id BIGSERIAL PRIMARY KEY, ts TIMESTAMPTZ DEFAULT now(), name TEXT UNIQUE);
      CREATE SPATIAL INDEX ON seen (pos);
      CREATE TEXT INDEX ON seen (note);
      CREATE VECTOR INDEX ON seen (emb) WITH (metric = 'cosine')
      """;
  private static final String WRITES =
      """
      INSERT INTO seen SELECT now() - g * INTERVAL '1 s', point(g % 50, g / 50), 'part ' || g % 9,
        ARRAY[g, g % 7, 1]::vector, g, 'x' FROM generate_series(1, 3000) g;
      INSERT INTO seen (ts, pos, note, emb) VALUES (now(), point(1, 2), 'part', [1, 2, 3]);
      INSERT INTO places (name) VALUES ('dock') ON CONFLICT (name) DO UPDATE SET ts = now()
      """;
  private static final String QUERIES =
      """
      SELECT * FROM seen WHERE within_radius(pos, point(0, 0), 5) AND ts > now() - INTERVAL '1 hour'
        AND MATCH(note) AGAINST('part 3') ORDER BY emb <=> [1, 0, 0] LIMIT 10;
      SELECT note FROM seen ORDER BY emb <=> '[1, 0, 0]' LIMIT 10;
      SELECT ts FROM seen WHERE MATCH(note) AGAINST('3') ORDER BY ts DESC LIMIT 10;
      SELECT time_bucket('1m', ts), count(*), avg(speed) FROM seen GROUP BY 1 ORDER BY 1;
      SELECT name, note FROM places p ASOF JOIN seen s ON p.ts >= s.ts WHERE id = 1
      """;

  private DeviceTraining() {}

  static void main() throws IOException, SQLException {
    train();
    Main.main(new String[] {"version"});
  }

  /// Throws if any statement fails.
  static void train() throws IOException, SQLException {
    try (TemporaryDirectory scratch = TemporaryDirectory.make("varve-training")) {
      for (String script : List.of(SCHEMA + ";" + WRITES, QUERIES + ";" + WRITES)) {
        try (TrainingServer server =
            new TrainingServer(
                scratch.path().resolve("store"),
                "--pg-port=0",
                "--pg-socket-dir=" + scratch.path())) {
          run(server, script);
        }
      }
    }
  }

  /// Runs the statements on a new server.
  static void runOnce(TrainingServer server) throws IOException, SQLException {
    run(server, SCHEMA + ";" + WRITES);
  }

  private static void run(TrainingServer server, String script) throws IOException, SQLException {
    try (Connection connection = server.connect("");
        Statement statement = connection.createStatement()) {
      for (String sql : (script + ";" + QUERIES).split(";", -1)) {
        statement.execute(sql);
      }
    }
  }
}
