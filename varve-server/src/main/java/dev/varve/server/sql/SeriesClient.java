package dev.varve.server.sql;

import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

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
  /// @param database if there is none of this name, the main database is used
  public SeriesWriter.Outcome write(String database, long maxSize, Iterable<Reading> readings) {
    try {
      open(database);
      SeriesWriter.Outcome outcome =
          new SeriesWriter(client.current(), maxSize, client::start)
              .onSchemaChange(sql -> principal.audit("admin", sql, "ok"))
              .write(readings);
      client.confirmReads();
      return outcome;
    } catch (SqlException e) {
      if (e.state() == SqlState.INSUFFICIENT_PRIVILEGE) {
        principal.audit("denied", e.reason(), "table");
      }
      throw e;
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
