package dev.varve.sql.query;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/// Thirty days of generated page views, with skewed values, and the queries of a dashboard.
record EventWorkload(long rows) implements Workload {
  static final String COLUMNS =
      """
      id BIGINT NOT NULL, ts TIMESTAMP NOT NULL, site INTEGER NOT NULL, visitor BIGINT NOT NULL,
      address INTEGER NOT NULL, region SMALLINT NOT NULL, device TEXT NOT NULL,
      campaign SMALLINT NOT NULL, width SMALLINT NOT NULL, url TEXT NOT NULL, phrase TEXT NOT NULL,
      millis INTEGER NOT NULL, price DOUBLE PRECISION, reload BOOLEAN NOT NULL\
      """;

  /// `u` is uniform in [0, 1), and a power of it favours low numbers.
  private static final String GENERATOR =
      """
      CREATE MACRO u(x, salt) AS (hash(hash(x) // 2 + salt) >> 11) / 9007199254740992.0;
      CREATE MACRO pick(x, salt, n, skew) AS floor(pow(u(x, salt), skew) * n)::BIGINT;
      CREATE MACRO word(x, salt) AS ['robot', 'garden', 'winter', 'cheap', 'camera', 'train',
        'recipe', 'music', 'hotel', 'bicycle', 'weather', 'review', 'laptop', 'map', 'school',
        'shoes', 'river', 'ticket', 'repair', 'coffee'][1 + pick(x, salt, 20, 1)];
      CREATE VIEW generated AS SELECT
        i AS id,
        TIMESTAMP '2025-06-01' + to_seconds(i * 2592000 // :rows + pick(i, 1, 30, 1)) AS ts,
        pick(page, 2, 5000, 4)::INTEGER AS site,
        (hash(person) >> 1)::BIGINT AS visitor,
        (hash(person + pick(i, 3, 2, 8) * :rows) >> 33)::INTEGER AS address,
        pick(person, 4, 230, 3)::SMALLINT AS region,
        ['phone', 'desktop', 'tablet', 'tv', 'watch', 'car'][1 + pick(person, 5, 6, 3)] AS device,
        (CASE WHEN u(i, 6) < 0.97 THEN 0 ELSE 1 + pick(i, 7, 18, 2) END)::SMALLINT AS campaign,
        (320 + 16 * pick(person, 8, 140, 2))::SMALLINT AS width,
        'https://' || word(site, 9) || site || '.example/' || word(page, 10) || '/'
          || word(page, 11) || '-' || word(page, 12) || '?item=' || page AS url,
        CASE WHEN u(i, 13) < 0.87 THEN ''
          ELSE word(search, 14) || ' ' || word(search, 15) || ' ' || search END AS phrase,
        pick(i, 16, 60000, 3)::INTEGER AS millis,
        CASE WHEN u(i, 17) < 0.2 THEN (pick(i, 18, 50000, 2) / 100)::DOUBLE END AS price,
        u(i, 19) < 0.07 AS reload
      FROM (SELECT i, pick(i, 20, :rows // 5, 2) AS person, pick(i, 21, :rows // 4, 4) AS page,
        pick(i, 22, :rows // 8, 3) AS search FROM range(:rows) t(i))\
      """;

  /// A label and a query on each line.
  private static final String QUERIES =
      """
      count with a filter: SELECT count(*) FROM events WHERE campaign <> 0
      sums: SELECT sum(campaign), count(*), avg(width), sum(price) FROM events
      minimum and maximum: SELECT min(ts), max(ts), max(millis) FROM events
      distinct numbers: SELECT count(DISTINCT visitor) FROM events
      distinct texts: SELECT count(DISTINCT phrase) FROM events
      18 groups, filtered: SELECT campaign, count(*) FROM events WHERE campaign <> 0 \
      GROUP BY campaign ORDER BY 2 DESC, 1
      6 groups of text: SELECT device, count(*), avg(millis), max(price) FROM events \
      GROUP BY device ORDER BY 1
      distinct count by group: SELECT region, count(DISTINCT visitor) FROM events \
      GROUP BY region ORDER BY 2 DESC, 1 LIMIT 10
      top phrases: SELECT phrase, count(*) FROM events WHERE phrase <> '' \
      GROUP BY phrase ORDER BY 2 DESC, 1 LIMIT 10
      top visitors: SELECT visitor, count(*) FROM events GROUP BY visitor ORDER BY 2 DESC, 1 LIMIT 10
      top pairs: SELECT campaign, address, count(*), avg(width) FROM events WHERE phrase <> '' \
      GROUP BY campaign, address ORDER BY 3 DESC, 1, 2 LIMIT 10
      top URLs: SELECT url, count(*) FROM events GROUP BY url ORDER BY 2 DESC, 1 LIMIT 10
      one value: SELECT count(*), sum(millis) FROM events WHERE site = 4321
      `LIKE`: SELECT count(*) FROM events WHERE url LIKE '%camera-repair%'
      `LIKE` and groups: SELECT phrase, min(url), count(*) FROM events \
      WHERE url LIKE '%hotel/map%' AND phrase <> '' GROUP BY phrase ORDER BY 3 DESC, 1 LIMIT 10
      top rows by a number: SELECT id, url, price FROM events WHERE price IS NOT NULL \
      ORDER BY price DESC, id LIMIT 10
      top rows by a text: SELECT phrase FROM events WHERE phrase <> '' ORDER BY phrase LIMIT 10
      text lengths: SELECT site, avg(length(url)), count(*) FROM events GROUP BY site \
      HAVING count(*) > 100 ORDER BY 3 DESC, 1 LIMIT 25
      one day by minute: SELECT date_trunc('minute', ts), count(*) FROM events \
      WHERE ts >= TIMESTAMP '2025-06-14' AND ts < TIMESTAMP '2025-06-15' AND NOT reload \
      GROUP BY 1 ORDER BY 1
      one week of a site: SELECT url, count(*) FROM events WHERE site = 1 AND NOT reload \
      AND ts >= TIMESTAMP '2025-06-07' AND ts < TIMESTAMP '2025-06-14' \
      GROUP BY url ORDER BY 2 DESC, 1 LIMIT 10
      """;

  @Override
  public String peer() {
    return "duckdb";
  }

  @Override
  public void generate(Path files) throws SQLException {
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:")) {
      Tpch.rows(duckdb, GENERATOR.replace(":rows", Long.toString(rows)));
      Tpch.rows(duckdb, "COPY (FROM generated) TO " + file(files));
    }
  }

  @Override
  public void load(Connection db, boolean varve, String options, Path files) throws SQLException {
    Tpch.rows(db, "CREATE TABLE events (" + COLUMNS + ")" + options);
    Tpch.rows(db, "INSERT INTO events SELECT * FROM read_parquet(" + file(files) + ")");
  }

  static String file(Path files) {
    return Workload.literal(files.resolve("events.parquet"));
  }

  @Override
  public List<Query> queries(boolean varve) {
    return Workload.labelled(QUERIES);
  }
}
