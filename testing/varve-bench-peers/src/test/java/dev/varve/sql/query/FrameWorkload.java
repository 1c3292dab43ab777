package dev.varve.sql.query;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/// The work of a data frame library: groupings and joins on uniform keys, JSON fields, Parquet
/// files, and the alignment of two sensors.
final class FrameWorkload implements Workload {
  private static final String GENERATOR =
      """
      CREATE MACRO pick(x, salt, n) AS (hash(hash(x) // 2 + salt) % n)::INTEGER;
      CREATE MACRO moment(ms) AS TIMESTAMP '2025-06-01' + to_milliseconds(ms);
      CREATE VIEW facts AS SELECT i AS id, printf('id%03d', pick(i, 1, 100)) AS a, printf('id%03d', pick(i, 2, 100)) AS b,
        printf('id%010d', pick(i, 3, :rows // 100)) AS c, pick(i, 4, 100) AS d, pick(i, 5, 100) AS e,
        pick(i, 6, :rows // 100) AS f, pick(i, 7, 5) AS u, pick(i, 8, 15) AS v, pick(i, 9, 100000000) / 1e6 AS w
        FROM range(:rows) r (i);
      CREATE VIEW labels AS SELECT i::INTEGER AS f, printf('id%010d', i) AS c, pick(i, 1, 1000) / 1e1 AS weight
        FROM range(:rows // 110) r (i);
      CREATE VIEW twins AS SELECT i * 7919 % :rows AS id, pick(i, 1, 1000) / 1e1 AS weight FROM range(:rows) r (i);
      CREATE VIEW documents AS SELECT printf(
        '{"id":%d,"kind":"k%d","tags":["t%d","x"],"device":{"model":"m%d","battery":{"level":%d,"cycles":%d}},"note":"%s"}',
        i, pick(i, 1, 8), pick(i, 2, 50), pick(i, 3, 200), pick(i, 4, 100), pick(i, 5, 900), md5(i::TEXT)) AS body
        FROM range(:rows // 5) r (i);
      CREATE VIEW imu AS SELECT moment(10 * i) AS ts, pick(i, 1, 20) AS robot, pick(i, 2, 1000) AS x FROM range(:rows // 5) r (i);
      CREATE VIEW gps AS SELECT moment(17 * i) AS ts, pick(i, 3, 20) AS robot, pick(i, 4, 1000) AS x FROM range(:rows // 8) r (i)
      """;

  private static final List<String> TABLES =
      List.of("facts", "labels", "twins", "documents", "imu", "gps");

  private static final String QUERIES =
      """
      a short text: SELECT a, sum(u) FROM facts GROUP BY a ORDER BY 1
      two short texts: SELECT count(*), max(s) FROM (SELECT a, b, sum(u) s FROM facts GROUP BY a, b) g
      many texts: SELECT count(*), max(s), max(m) FROM (SELECT c, sum(u) s, avg(w) m FROM facts GROUP BY c) g
      a small number: SELECT d, avg(u), avg(v), avg(w) FROM facts GROUP BY d ORDER BY 1
      many numbers: SELECT max(s), max(t), max(m) FROM (SELECT f, sum(u) s, sum(v) t, sum(w) m FROM facts GROUP BY f) g
      median and deviation: SELECT max(m), max(s) FROM (SELECT d, e, percentile_cont(0.5) WITHIN GROUP (ORDER BY w) m, \
      stddev(w) s FROM facts GROUP BY d, e) g
      top two of each group: SELECT count(*), sum(w) FROM \
      (SELECT w, row_number() OVER (PARTITION BY f ORDER BY w DESC) n FROM facts) g WHERE n <= 2
      correlation: SELECT max(r) FROM (SELECT b, d, power(corr(u, v), 2) r FROM facts GROUP BY b, d) g
      six keys: SELECT count(*), max(s), max(n) FROM (SELECT sum(w) s, count(*) n FROM facts GROUP BY a, b, c, d, e, f) g
      join on a number: SELECT count(*), sum(w), sum(weight) FROM facts JOIN labels USING (f)
      outer join: SELECT count(*), sum(w), sum(weight) FROM facts LEFT JOIN labels USING (f)
      join on a text: SELECT count(*), sum(w), sum(weight) FROM facts JOIN labels USING (c)
      large join: SELECT count(*), sum(w), sum(weight) FROM facts JOIN twins USING (id)
      a JSON field: SELECT body ->> 'kind', count(*) FROM documents GROUP BY 1 ORDER BY 1
      nested JSON fields: SELECT body -> 'device' ->> 'model', avg((body -> 'device' -> 'battery' ->> 'level')::int) \
      FROM documents GROUP BY 1 ORDER BY 1
      nested fields of `json`: SELECT count(*), sum((body -> 'device' -> 'battery' ->> 'cycles')::int) FROM texts \
      WHERE (body -> 'tags' ->> 0) < 't3'
      Parquet, groups: SELECT a, sum(u), avg(w) FROM :file GROUP BY a ORDER BY 1
      Parquet, a filter: SELECT count(*), sum(w), max(c) FROM :file WHERE d = 7 AND b = 'id042'
      Parquet, a narrow range: SELECT count(*), sum(w) FROM :file WHERE id BETWEEN 400000 AND 401000
      Parquet, a count: SELECT count(*) FROM :file
      `ASOF JOIN`: SELECT count(*), sum(i.x - g.x) FROM imu i ASOF JOIN gps g ON i.robot = g.robot AND i.ts >= g.ts
      range join: SELECT count(*), sum(i.x - g.x) FROM imu i JOIN gps g ON i.ts BETWEEN g.ts AND g.ts + INTERVAL '20 ms'
      """;

  private final long rows;
  private final Path directory;

  /// @param directory has the generated files
  FrameWorkload(long rows, Path directory) {
    this.rows = rows;
    this.directory = directory;
  }

  @Override
  public String peer() {
    return "duckdb";
  }

  @Override
  public void generate(Path files) throws SQLException {
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:")) {
      Tpch.rows(duckdb, GENERATOR.replace(":rows", Long.toString(rows)));
      for (String table : TABLES) {
        Tpch.rows(
            duckdb,
            "COPY (FROM " + table + ") TO " + Workload.literal(files.resolve(table + ".parquet")));
      }
    }
  }

  @Override
  public void load(Connection db, boolean varve, String options, Path files) throws SQLException {
    String create = "CREATE TABLE %s" + options + " AS SELECT %s FROM %s";
    for (String table : TABLES) {
      String columns =
          !table.equals("documents") ? "*" : varve ? "body::jsonb AS body" : "body::json AS body";
      Tpch.rows(db, create.formatted(table, columns, read(table)));
    }
    Tpch.rows(db, create.formatted("texts", "body::json AS body", read("documents")));
  }

  private String read(String table) {
    return "read_parquet(" + Workload.literal(directory.resolve(table + ".parquet")) + ")";
  }

  @Override
  public List<Query> queries(boolean varve) {
    return Workload.labelled(QUERIES.replace(":file", read("facts")));
  }
}
