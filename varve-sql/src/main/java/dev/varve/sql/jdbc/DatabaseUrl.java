package dev.varve.sql.jdbc;

import dev.varve.sql.session.Database;
import java.util.concurrent.atomic.AtomicLong;

/// Gives an open [Database], such as a clone, a JDBC URL that works in this JVM.
///
/// @threads safe
/// @lifetime until [#close], which leaves the database and its connections open
public final class DatabaseUrl implements AutoCloseable {
  /// The start of these locations. The driver never creates a database at one.
  static final String PREFIX = "mem:varve-open-";

  private static final AtomicLong LAST = new AtomicLong();

  private final String location = PREFIX + LAST.incrementAndGet();

  /// Makes the database reachable.
  public DatabaseUrl(Database database) {
    OpenDatabases.lend(location, database);
  }

  /// Returns the URL, to which options for a connection can be added.
  public String url() {
    return VarveDriver.PREFIX + location;
  }

  /// Like [#throughPgJdbc], but a new database does not become strict.
  public String asPostgreSql() {
    return PgJdbc.LENIENT_PREFIX + location;
  }

  /// Returns the URL whose connections are those of pgJDBC.
  public String throughPgJdbc() {
    return PgJdbc.PREFIX + location;
  }

  @Override
  public void close() {
    OpenDatabases.withdraw(location);
  }
}
