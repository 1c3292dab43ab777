package dev.varve.sync.subscription;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Subscription.Option;
import dev.varve.sql.session.Failures;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.postgresql.copy.PGCopyInputStream;

/// A replication connection to a subscription's publisher.
///
/// @threads one at a time, except for [#abort]
final class Publisher implements AutoCloseable {
  /// A publisher that is streaming speaks at least every 30 seconds.
  private static final int SILENCE_MILLIS = 90_000;

  /// A published table, with the columns and rows that the subscription receives.
  record Source(Name name, boolean partitioned, List<String> columns, String filter) {}

  private final Subscription subscription;
  private volatile @Nullable Connection connection;
  private volatile boolean aborted;

  Publisher(Subscription subscription) {
    this.subscription = subscription;
  }

  /// Connects and runs `work` on another thread, so that `check` can end the wait by throwing.
  <T> T open(Runnable check, Callable<T> work) throws SQLException {
    FutureTask<T> task =
        new FutureTask<>(
            () -> {
              connect();
              return work.call();
            });
    Thread.ofPlatform().daemon().name("varve-subscription-connect").start(task);
    try {
      while (true) {
        try {
          return task.get(20, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          check.run();
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SQLException failure) {
        throw failure;
      }
      throw Failures.translate(requireNonNull(e.getCause()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement's thread was interrupted", e);
    } finally {
      if (!task.isDone()) {
        abort();
      }
    }
  }

  private void connect() throws SQLException {
    ConnectionString address = new ConnectionString(subscription.get(Option.CONNECTION));
    Properties properties = new Properties();
    properties.setProperty("ApplicationName", subscription.name());
    properties.setProperty("replication", "database");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "12");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("tcpKeepAlive", "true");
    properties.setProperty("socketTimeout", Integer.toString(SILENCE_MILLIS / 1000));
    properties.setProperty("sslResponseTimeout", Integer.toString(SILENCE_MILLIS));
    address.configure(properties);
    connection = new Driver().connect(address.url(), properties);
    if (aborted) {
      abort();
    }
    execute(
        """
        SET search_path = pg_catalog; SET IntervalStyle = postgres; SET extra_float_digits = 3;
        SET TimeZone = 'UTC'; SET standard_conforming_strings = on; SET statement_timeout = 0;
        SET idle_in_transaction_session_timeout = 0; SET wal_sender_timeout = '60s'\
        """);
    // A new slot waits for the publisher's open transactions, however long they take.
    connection().setNetworkTimeout(Runnable::run, 0);
  }

  private Connection connection() {
    return requireNonNull(connection);
  }

  private int version() throws SQLException {
    return connection().getMetaData().getDatabaseMajorVersion();
  }

  /// Returns the rows, in which null is empty text.
  private List<List<String>> execute(String sql) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = connection().createStatement()) {
      statement.setEscapeProcessing(false);
      ResultSet result = statement.execute(sql) ? statement.getResultSet() : null;
      while (result != null && result.next()) {
        rows.add(new ArrayList<>());
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          rows.getLast().add(requireNonNullElse(result.getString(i), ""));
        }
      }
    }
    return rows;
  }

  private String publications() {
    return subscription.publications().stream()
        .map(Quoting::literal)
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private String slot() {
    return subscription.get(Option.SLOT_NAME);
  }

  /// PostgreSQL 18 would skip a missing publication, and the changes would be lost.
  private void requirePublications() throws SQLException {
    List<List<String>> known = execute("SELECT pubname FROM pg_publication");
    for (String name : subscription.publications()) {
      if (!known.contains(List.of(name))) {
        throw new SqlException(
            SqlState.UNDEFINED_OBJECT,
            "publication " + Names.quote(name) + " does not exist on the publisher");
      }
    }
  }

  /// Returns the published tables, without the partitions that arrive as one of them.
  List<Name> tables() throws SQLException {
    requirePublications();
    return execute(
            """
            WITH t AS (
              SELECT DISTINCT n.nspname, c.relname, c.oid FROM pg_publication_tables p
              JOIN pg_namespace n ON n.nspname = p.schemaname
              JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = p.tablename
              WHERE p.pubname IN %s)
            SELECT nspname, relname FROM t WHERE NOT EXISTS (
              SELECT FROM pg_partition_ancestors(t.oid) a (id)
              WHERE a.id::oid <> t.oid AND a.id::oid IN (SELECT oid FROM t))\
            """
                .formatted(publications()))
        .stream()
        .map(row -> new Name(row.getFirst(), row.getLast(), -1))
        .toList();
  }

  Source describe(Name table) throws SQLException {
    String oid = Quoting.literal(Quoting.table(table)) + "::regclass";
    String from =
        " FROM pg_publication_tables WHERE pubname IN %s AND schemaname = %s AND tablename = %s"
            .formatted(
                publications(),
                Quoting.literal(requireNonNull(table.schema())),
                Quoting.literal(table.text()));
    boolean lists = version() >= 15;
    List<List<String>> ways =
        execute(
            (lists ? "SELECT coalesce(rowfilter, 'true'), attnames" : "SELECT 'true', ''") + from);
    if (ways.stream().map(List::getLast).distinct().count() != 1) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "table "
              + Names.quote(table.qualified())
              + " is no longer published, or with different column lists");
    }
    List<List<String>> columns =
        execute(
            "SELECT attname FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid = "
                + oid
                + (version() < 18 ? " AND attgenerated = ''" : "")
                + (lists ? " AND attname IN (SELECT unnest(attnames)" + from + ")" : ""));
    return new Source(
        table,
        !execute("SELECT 1 FROM pg_class WHERE relkind = 'p' AND oid = " + oid).isEmpty(),
        columns.stream().map(List::getFirst).toList(),
        ways.stream().map(List::getFirst).collect(Collectors.joining(") OR (", "(", ")")));
  }

  long createSlot() throws SQLException {
    return create(Quoting.name(slot()) + " LOGICAL pgoutput NOEXPORT_SNAPSHOT");
  }

  private long create(String definition) throws SQLException {
    return Lsn.parse(execute("CREATE_REPLICATION_SLOT " + definition).getFirst().get(1));
  }

  /// Returns whether the slot existed.
  boolean dropSlot() throws SQLException {
    boolean exists = confirmed() >= 0;
    if (exists) {
      execute("DROP_REPLICATION_SLOT " + Quoting.name(slot()) + " WAIT");
    }
    return exists;
  }

  /// Returns the slot's position, or -1 if it does not exist.
  long confirmed() throws SQLException {
    List<List<String>> rows =
        execute(
            "SELECT coalesce(confirmed_flush_lsn, '0/0') FROM pg_replication_slots WHERE slot_name"
                + " = "
                + Quoting.literal(slot()));
    return rows.isEmpty() ? -1 : Lsn.parse(rows.getFirst().getFirst());
  }

  /// Starts a transaction, and returns the position of the first commit that it does not see.
  long beginSnapshot() throws SQLException {
    String name = "varve_copy_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    execute("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
    long position = create(name + " TEMPORARY LOGICAL pgoutput USE_SNAPSHOT");
    execute("DROP_REPLICATION_SLOT " + name);
    return position;
  }

  /// Returns the end of the publisher's log.
  long end() throws SQLException {
    return Lsn.parse(execute("IDENTIFY_SYSTEM").getFirst().get(2));
  }

  /// Returns rows in the text format of `COPY`. The stream ends with them or with the connection.
  InputStream copy(Source source, List<String> columns) throws SQLException {
    return new PGCopyInputStream(
        connection().unwrap(PGConnection.class),
        "COPY (SELECT %s FROM %s%s WHERE %s) TO STDOUT"
            .formatted(
                Quoting.names(columns),
                source.partitioned ? "" : "ONLY ",
                Quoting.table(source.name),
                source.filter));
  }

  /// Starts to stream. The driver's own stream would confirm positions that are not stored here.
  CopyDual stream(long position) throws SQLException {
    requirePublications();
    connection().setNetworkTimeout(Runnable::run, SILENCE_MILLIS);
    return connection()
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyDual(
            "START_REPLICATION SLOT %s LOGICAL %s (proto_version '1', publication_names %s%s)"
                .formatted(
                    Quoting.name(slot()),
                    Lsn.text(position),
                    Quoting.literal(Quoting.names(subscription.publications())),
                    subscription.get(Option.ORIGIN).equals("none") ? ", origin 'none'" : ""));
  }

  static SqlException failure(SQLException cause) {
    return new SqlException(
        SqlState.CONNECTION_FAILURE, "cannot use the publisher: " + cause.getMessage());
  }

  /// Makes the running call and all later ones fail.
  void abort() {
    aborted = true;
    try {
      if (connection != null) {
        connection.abort(Runnable::run);
      }
    } catch (SQLException _) {
      // It is closed already.
    }
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException _) {
      abort();
    }
  }
}
