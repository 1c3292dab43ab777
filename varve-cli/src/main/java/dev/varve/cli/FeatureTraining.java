package dev.varve.cli;

import dev.varve.cli.console.TemporaryDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Uses routines, JSON, text search, time series and `load` on a server that records its start-up
/// cache.
@NullMarked
final class FeatureTraining {
  private static final List<String> TABLES =
      List.of(
          """
          CREATE TABLE ticket AS SELECT g AS id, g % 7 AS level, ARRAY[g % 5, g % 11] AS teams,
            jsonb_build_object('state', 's' || g % 9, 'parts', jsonb_build_array(g, 1.5)) AS facts,
            'The ' || (ARRAY['pumps', 'valve', 'belts'])[g % 3 + 1] || ' of unit u' || g % 61
              || ' stopped while heating' AS report
            FROM generate_series(1, 3000) g
          """,
          "ALTER TABLE ticket ADD PRIMARY KEY (id), ADD terms tsvector",
          "UPDATE ticket SET terms = to_tsvector('english', report)",
          "CREATE INDEX ON ticket USING gin (terms)",
          "CREATE INDEX ON ticket USING gin (facts)",
          "CREATE TABLE ticket_history (id int, was jsonb)",
          """
          CREATE FUNCTION keep_ticket() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            IF NEW.level <> OLD.level THEN
              INSERT INTO ticket_history VALUES (OLD.id, to_jsonb(OLD));
            END IF;
            RETURN NEW;
          END $$
          """,
          "CREATE TRIGGER kept AFTER UPDATE ON ticket FOR EACH ROW EXECUTE FUNCTION keep_ticket()",
          "CREATE TABLE flow (at timestamptz NOT NULL, pipe int, litres real) TIMESERIES (at)",
          """
          INSERT INTO flow SELECT to_timestamp(1700000000 + 20 * g), g % 8, g % 101
            FROM generate_series(1, 10000) g
          """,
          """
          CREATE MATERIALIZED VIEW flow_summary WITH (continuous) AS
            SELECT time_bucket('30 minutes', at) AS bucket, pipe, avg(litres), min(litres), count(*)
            FROM flow GROUP BY 1, 2
          """,
          "REFRESH MATERIALIZED VIEW flow_summary");

  private static final List<String> STATEMENTS =
      List.of(
          """
          DO $$ DECLARE t record; ids int[]; total bigint := 0; state text; BEGIN
            FOR t IN SELECT id, level FROM ticket LOOP
              ids := ids || t.id;
              total := total + t.level * 3 % 5;
            END LOOP;
            FOR i IN 1..cardinality(ids) LOOP
              ids[i] := ids[i] - 1;
              IF i % 4 = 0 THEN
                SELECT facts ->> 'state' INTO state FROM ticket WHERE id = i;
              END IF;
            END LOOP;
          END $$
          """,
          """
          UPDATE ticket SET level = level + 1, facts = facts || '{"seen": true}' WHERE id <= 300
          """,
          """
          SELECT facts ->> 'state', sum(part::numeric) FROM ticket,
            jsonb_array_elements_text(facts::text::jsonb -> 'parts') part GROUP BY 1
          """,
          "SELECT count(*) FROM ticket WHERE facts @> '{\"state\": \"s3\"}' AND 2 = ANY (teams)",
          """
          SELECT ts_headline('english', report, wanted), ts_rank(terms, wanted)
            FROM ticket, websearch_to_tsquery('english', 'heat u7 or u9 or u11 pump') wanted
            WHERE terms @@ wanted ORDER BY 2 DESC
          """,
          "SELECT pipe, max(avg), sum(count) FROM flow_summary GROUP BY pipe",
          "SELECT * FROM flow LATEST BY pipe",
          "SELECT sum(b.litres) FROM flow a ASOF JOIN flow b ON b.pipe = a.pipe AND b.at < a.at");

  private FeatureTraining() {}

  static void createTables(TrainingServer server) throws IOException, SQLException {
    run(server, TABLES, 1);
  }

  /// Throws if any statement fails.
  static void runPass(TrainingServer server, int rounds) throws IOException, SQLException {
    run(server, STATEMENTS, rounds);
    try (TemporaryDirectory scratch = TemporaryDirectory.make("varve-training")) {
      load(server, scratch.path().resolve("visit.csv"), "--csv");
      load(server, scratch.path().resolve("visit.jsonl"), "--json");
    }
  }

  /// Loads a table of [AnalyticsTraining] into a copy, which the first call creates.
  private static void load(TrainingServer server, Path file, String format) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      server.command(out, "sql", format, "SELECT * FROM visit WHERE id <= 10000");
    }
    server.command(
        OutputStream.nullOutputStream(), "load", file.toString(), "--table", "visit_copy");
  }

  private static void run(TrainingServer server, List<String> statements, int rounds)
      throws IOException, SQLException {
    try (Connection connection = server.connect("");
        Statement statement = connection.createStatement()) {
      for (int round = 0; round < rounds; round++) {
        for (String sql : statements) {
          statement.execute(sql);
        }
      }
    }
  }
}
