package dev.varve.server.sql;

import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.stream.StreamSupport;

/// Appends readings to time series with a user's privileges.
///
/// @threads one at a time, except for [#abort] and [#close]; methods block
public final class SeriesClient implements AutoCloseable {
  private final Principal principal;
  private final SqlClient client;

  /// Counts toward `max-sql-clients` until it is closed.
  public SeriesClient(SqlService service, Principal principal) {
    this.principal = principal;
    client = service.connect(principal);
  }

  /// Runs [SeriesWriter#write], and returns when the rows are durable.
  ///
  /// @param database if there is none of this name, the main database is used, and the name becomes
  ///   a tag
  /// @param policy the retention policy, which becomes a tag, or the empty string
  public SeriesWriter.Outcome write(
      String database,
      String policy,
      long maxSize,
      boolean allOrNothing,
      Iterable<Reading> readings) {
    try {
      open(database);
      Iterable<Reading> inBucket =
          texts("SELECT current_database()").contains(database)
              ? readings
              : tagged(readings, Reading.BUCKET, database);
      SeriesWriter.Outcome outcome =
          new SeriesWriter(client.current(), maxSize, client::start)
              .onSchemaChange(sql -> principal.audit("admin", sql, "ok"))
              .allOrNothing(allOrNothing)
              .write(policy.isEmpty() ? inBucket : tagged(inBucket, Reading.POLICY, policy));
      client.confirmReads();
      return outcome;
    } catch (SqlException e) {
      if (e.state() == SqlState.INSUFFICIENT_PRIVILEGE) {
        principal.audit("denied", e.reason(), "table");
      }
      throw e;
    }
  }

  private static Iterable<Reading> tagged(Iterable<Reading> readings, String tag, String value) {
    return () ->
        StreamSupport.stream(readings.spliterator(), false)
            .map(each -> each.withTag(tag, value))
            .iterator();
  }

  /// Returns the names of the databases.
  public List<String> databases() {
    open(Parser.DATABASE);
    return texts("SELECT datname FROM pg_catalog.pg_database WHERE NOT datistemplate ORDER BY 1");
  }

  /// Creates a database, unless its lines may have gone to the main one so far or the user lacks
  /// the right. A tag then keeps them apart, and a writer that repeats this at each start does not
  /// leave its history behind.
  public void create(String database) {
    if (databases().contains(database)
        || client.current().schema().tables().stream().anyMatch(table -> table.series() != null)) {
      return;
    }
    String sql = "CREATE DATABASE " + Names.quote(database);
    try {
      client.current().execute(sql).close();
      client.confirmReads();
      principal.audit("admin", sql, "ok");
    } catch (SqlException e) {
      if (e.state() != SqlState.INSUFFICIENT_PRIVILEGE
          && e.state() != SqlState.DUPLICATE_DATABASE) {
        throw e;
      }
    }
  }

  private List<String> texts(String query) {
    try (SqlResult rows = client.current().execute(query)) {
      return rows.toList().stream().map(row -> String.valueOf(row.getFirst())).toList();
    }
  }

  private void open(String database) {
    try {
      client.open(database);
    } catch (SqlException e) {
      if (e.state() != SqlState.INVALID_CATALOG_NAME) {
        throw e;
      }
      client.open(Parser.DATABASE);
    }
  }

  /// Makes the running write fail.
  public void abort() {
    client.abort();
  }

  @Override
  public void close() {
    client.close();
  }
}
