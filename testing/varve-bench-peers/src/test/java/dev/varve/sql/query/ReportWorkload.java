package dev.varve.sql.query;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// The page views of an [EventWorkload] with a decimal column, and queries that compute their keys
/// and values: text and time functions, decimals, percentiles and windows.
record ReportWorkload(EventWorkload events) implements Workload {
  /// A label and a query on each line.
  private static final String QUERIES =
      """
      by hour of the day: SELECT extract(hour FROM ts), count(*), sum(amount) FROM events \
      GROUP BY 1 ORDER BY 1
      by weekday and device: SELECT date_part('dow', ts), upper(device), avg(millis) FROM events \
      GROUP BY 1, 2 ORDER BY 1, 2
      by month: SELECT date_trunc('month', ts), min(amount), max(amount * 1.19) FROM events \
      GROUP BY 1 ORDER BY 1
      daily visitors: SELECT ts::date, count(DISTINCT visitor) FROM events GROUP BY 1 ORDER BY 1
      top hosts: SELECT split_part(url, '/', 3), count(*) FROM events GROUP BY 1 \
      ORDER BY 2 DESC, 1 LIMIT 10
      prefixes: SELECT lower(substr(url, 9, 4)), count(*) FROM events \
      WHERE strpos(url, 'hotel') > 0 GROUP BY 1 ORDER BY 1
      joined labels: SELECT device || '/' || region, count(*) FROM events GROUP BY 1 \
      ORDER BY 2 DESC, 1 LIMIT 10
      classes: SELECT CASE WHEN millis < 100 THEN 'fast' WHEN millis < 5000 THEN 'fair' \
      ELSE 'slow' END, count(*) FROM events GROUP BY 1 ORDER BY 1
      pivot: SELECT region, sum(CASE device WHEN 'phone' THEN amount ELSE 0 END), \
      count(*) FILTER (WHERE reload), avg((millis > 1000)::int) FROM events GROUP BY 1 ORDER BY 1
      money: SELECT device, sum(round(coalesce(amount, 0) * 1.19, 2)), sum(abs(amount - 100)), \
      sum(-amount), avg(nullif(campaign, 0)) FROM events GROUP BY 1 ORDER BY 1
      histogram: SELECT floor(price / 10), least(millis / 1000, 30), count(*) FROM events \
      WHERE price > 0 GROUP BY 1, 2 ORDER BY 1, 2
      percentiles: SELECT device, percentile_cont(0.5) WITHIN GROUP (ORDER BY millis), \
      percentile_cont(0.95) WITHIN GROUP (ORDER BY millis) FROM events GROUP BY 1 ORDER BY 1
      deviation: SELECT region, stddev(millis), corr(millis, width) FROM events GROUP BY 1 ORDER BY 1
      sessions: SELECT count(*) FROM (SELECT ts, lag(ts) OVER (PARTITION BY visitor ORDER BY ts) \
      AS earlier FROM events) e WHERE earlier IS NULL OR ts - earlier > INTERVAL '30 minutes'
      top three of each site: SELECT count(*), sum(millis) FROM (SELECT millis, row_number() \
      OVER (PARTITION BY site ORDER BY millis DESC) AS n FROM events) e WHERE n <= 3
      running total: SELECT max(total) FROM (SELECT sum(amount) \
      OVER (PARTITION BY region ORDER BY id) AS total FROM events) e
      moving average: SELECT max(mean) FROM (SELECT avg(price) OVER (PARTITION BY device \
      ORDER BY id ROWS 99 PRECEDING) AS mean FROM events) e
      subtotals: SELECT device, region, count(*), sum(amount) FROM events \
      GROUP BY CUBE (device, region) ORDER BY 1, 2
      retention: WITH firsts AS (SELECT visitor, min(ts::date) AS d FROM events GROUP BY 1) \
      SELECT ts::date - d, count(*) FROM events JOIN firsts USING (visitor) GROUP BY 1 ORDER BY 1
      above average: WITH spent AS (SELECT visitor, sum(amount) AS total FROM events GROUP BY 1) \
      SELECT count(*) FROM spent WHERE total > (SELECT avg(total) FROM spent)
      """;

  @Override
  public String peer() {
    return events.peer();
  }

  @Override
  public void generate(Path files) throws SQLException {
    events.generate(files);
  }

  @Override
  public void load(Connection db, boolean varve, String options, Path files) throws SQLException {
    Tpch.rows(
        db, "CREATE TABLE events (" + EventWorkload.COLUMNS + ", amount DECIMAL(12,2))" + options);
    Tpch.rows(
        db,
        "INSERT INTO events SELECT *, price FROM read_parquet(" + EventWorkload.file(files) + ")");
  }

  @Override
  public List<Query> queries(boolean varve) {
    return Workload.labelled(QUERIES);
  }
}
