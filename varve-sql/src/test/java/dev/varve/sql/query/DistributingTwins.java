package dev.varve.sql.query;

import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs statements on one store and on shards. Each new table is distributed in both, by the first
/// column that allows it, or else replicated.
final class DistributingTwins implements AutoCloseable {
  private static final Pattern CREATE = Pattern.compile("(?is)CREATE\\s+TABLE\\s+([\\w.]+)\\s.*");

  /// Statements whose outcome depends on chance, time, the order of rows or the place of storage,
  /// and a call of a `STABLE` function, which reads a newer cut.
  private static final Pattern VARYING =
      Pattern.compile(
          "(?is)EXPLAIN.*|(FETCH|MOVE).*|.*(random|uuid|now\\b|_timestamp|current_time|localtime"
              + "|TABLESAMPLE|pg_stat|_size\\(|reltuples|relpages|pg_locks|pg_backend_pid"
              + "|regr_|seen_before).*");

  final List<String> differences = new ArrayList<>();
  final List<String> rejected = new ArrayList<>();
  private final TestShards cluster = new TestShards(3);
  private final TestDatabase sharded = new TestDatabase(cluster.coordinator());
  private final TestDatabase single = new TestDatabase();

  void run(String sql) {
    List<String> actual = outcome(sharded, sql);
    if (actual.toString().matches("(?s)\\[error 0A000, .*(distributed|shard).*")) {
      rejected.add(sql + "\n  " + actual + "\n");
      return;
    }
    List<String> expected = outcome(single, sql);
    if (!withoutMessage(expected).equals(withoutMessage(actual))
        && (!VARYING.matcher(sql).matches() || failed(expected) != failed(actual))) {
      differences.add(sql + "\n  one store: " + expected + "\n  shards:    " + actual + "\n");
    }
    Matcher create = CREATE.matcher(sql);
    if (create.matches() && !failed(actual) && !sql.contains("DISTRIBUTE")) {
      distribute(create.group(1));
    }
  }

  private void distribute(String table) {
    List<String> clauses = new ArrayList<>();
    outcome(
            single,
            "SELECT 2000 + attnum, quote_ident(attname) FROM pg_attribute WHERE attnum > 0 AND"
                + " attrelid = to_regclass('"
                + table
                + "')")
        .forEach(row -> clauses.add("(" + row.substring(row.indexOf(',') + 1) + ")"));
    clauses.add("REPLICATION");
    for (String clause : clauses) {
      String sql = "ALTER TABLE " + table + " DISTRIBUTE BY " + clause;
      List<String> actual = outcome(sharded, sql);
      if (failed(outcome(single, sql)) != failed(actual)) {
        differences.add(sql + "\n  shards:    " + actual + "\n");
      }
      if (!failed(actual)) {
        return;
      }
    }
  }

  private static boolean failed(List<String> outcome) {
    return !outcome.isEmpty() && outcome.getFirst().startsWith("error ");
  }

  private static List<String> withoutMessage(List<String> outcome) {
    return failed(outcome) ? outcome.subList(0, 1) : outcome;
  }

  private List<String> outcome(TestDatabase db, String sql) {
    try {
      return db.rows(sql).stream().sorted().toList();
    } catch (SqlException e) {
      if (e.state() == SqlState.INTERNAL_ERROR && db == sharded) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return List.of(
            "error XX000", e + " " + List.of(cause.getStackTrace()).stream().limit(6).toList());
      }
      return List.of("error " + e.state().code(), e.reason());
    }
  }

  @Override
  public void close() {
    single.close();
    cluster.close();
  }
}
