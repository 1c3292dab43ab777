package dev.varve.server.http;

import dev.varve.server.login.Identity;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.service.Service;
import dev.varve.server.sql.SqlClient;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import dev.varve.sql.wire.Tags;
import dev.varve.sql.wire.TextSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The SQL session of a browser tab. Each statement outside a transaction commits on its own, and
/// an error aborts the transaction.
///
/// @threads safe; [#run] and [#next] block
final class EditorSession implements Leases.Resource {
  private static final System.Logger LOG = System.getLogger(EditorSession.class.getName());
  private static final int PAGE_ROWS = 5000;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int ROW_BYTES_MAX = 16 << 20;
  private static final int CELL_BYTES = 16;
  private static final int LARGE_BYTES = 32 << 10;
  private static final int MESSAGES_MAX = 200;

  private final BrowserClient<SqlClient> client;
  private final SqlConnection connection;
  private final SqlClient sql;
  private final boolean recorded;
  private volatile boolean cancelled;
  private volatile boolean inTransaction;

  /// The result whose rows the browser has not read to the end, and its statement's cancellation.
  private @Nullable SqlResult result;

  private Cancellation cancellation = new Cancellation(0);
  private String statement = "";

  /// @param recorded whether statements count in the statistics and the slow log
  EditorSession(Service service, Identity user, Peer peer, String database, boolean recorded) {
    this.recorded = recorded;
    try {
      client =
          new BrowserClient<>(
              service,
              user,
              peer,
              "workbench",
              service.sql()::connect,
              SqlClient::abort,
              this::release);
    } catch (SqlException refusal) {
      throw new Rejection(503, refusal.reason());
    }
    connection = client.connection();
    sql = client.get();
    sql.settings().start("application_name", "Varve workbench");
    try {
      sql.open(database);
    } catch (SqlException refusal) {
      client.close();
      throw new Rejection(refusal.state().code().equals("3D000") ? 404 : 403, refusal.reason());
    }
  }

  /// Runs statements until one fails, and returns the first rows of the last result set.
  synchronized SqlPage run(String script) {
    closeResult();
    return reply(page -> {
      if (Splitter.isSingle(script)) {
        page.execute(script, 0, true);
        return;
      }
      for (Splitter statements = new Splitter(script); statements.hasNext(); ) {
        page.start = 0; // The splitter's errors count from the start of the script.
        String text = statements.next();
        page.execute(text, statements.offset(), !statements.hasNext());
      }
    });
  }

  synchronized SqlPage next() {
    SqlResult open = result;
    if (open == null) {
      throw new Rejection(410, "the result is closed; run the statement again");
    }
    return reply(page -> {
      sql.resume(cancellation);
      sql.activity().startRequest(statement);
      page.read(open);
    });
  }

  private SqlPage reply(Consumer<PageBuilder> work) {
    if (client.isClosed()) {
      throw new Rejection(410, "the SQL session has ended");
    }
    cancelled = false;
    sql.received();
    PageBuilder page = new PageBuilder();
    try {
      work.accept(page);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      page.fail(e);
    }
    try {
      sql.pause();
      sql.confirm();
    } catch (RuntimeException e) {
      page.release();
      page = new PageBuilder();
      page.fail(e);
    }
    page.release();
    sql.activity().endRequest();
    inTransaction = sql.inTransaction();
    return page.build();
  }

  /// Collects one reply.
  private final class PageBuilder {
    final long began = System.nanoTime();
    final List<SqlPage.Done> statements = new ArrayList<>();
    final List<String> notices = new ArrayList<>();
    final List<List<@Nullable Object>> rows = new ArrayList<>();
    @Nullable List<SqlPage.Column> columns;
    SqlPage.@Nullable Failure error;
    int ran;
    int start;
    boolean cut;
    long charged;

    void execute(String text, int offset, boolean last) {
      start = offset;
      long startedAt = System.nanoTime();
      boolean failed = true;
      statement = text;
      sql.activity().startRequest(text);
      try {
        Command command = sql.prepare(text);
        cancellation = sql.start();
        if (cancelled) {
          throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
        }
        SqlResult current = sql.execute(command, new Object[0]);
        result = current;
        if (current.returnsRows()) {
          release();
          rows.clear();
          columns = current.columns().stream().map(EditorSession::describe).toList();
          read(current);
          cut = false;
          // A query can have effects, so it runs to its end.
          while (!last && result != null && current.next() != null) {
            cut = true;
          }
        }
        if (!last || !current.returnsRows()) {
          closeResult();
        }
        failed = false;
        if (++ran > MESSAGES_MAX) {
          statements.removeFirst();
        }
        statements.add(
            new SqlPage.Done(
                Tags.of(command.statement()).replace("INSERT 0", "INSERT"),
                current.updateCount(),
                offset,
                offset + text.length(),
                millisSince(startedAt)));
      } finally {
        takeNotices();
        if (recorded) {
          connection.record(text, startedAt, failed);
        }
      }
    }

    void read(SqlResult from) {
      for (long bytes = 0; rows.size() < PAGE_ROWS && bytes < PAGE_BYTES; ) {
        Object[] row = from.next();
        if (row == null) {
          closeResult();
          return;
        }
        List<@Nullable Object> cells = new ArrayList<>(row.length);
        for (int i = 0; i < row.length; i++) {
          long size = TextSize.of(row[i]);
          boolean fits = size <= LARGE_BYTES || reserve(size, bytes);
          cells.add(
              row[i] == null
                  ? null
                  : fits
                      ? Values.toText(row[i], from.columns().get(i).type(), sql.settings())
                      : new SqlPage.Omitted(size));
          bytes += CELL_BYTES + (fits ? size : 0);
        }
        rows.add(cells);
      }
    }

    /// Charges a large value to the clients' buffers. One that does not fit is omitted, because an
    /// error would hide that its statement has taken effect.
    private boolean reserve(long size, long pageBytes) {
      if (pageBytes + size > PAGE_BYTES + ROW_BYTES_MAX) {
        return false;
      }
      try {
        connection.charge(size);
        charged += size;
        return true;
      } catch (SqlException full) {
        return false;
      }
    }

    void release() {
      connection.charge(-charged);
      charged = 0;
    }

    private void takeNotices() {
      sql.takeNotices().stream()
          .limit(MESSAGES_MAX - notices.size())
          .forEach(notice -> notices.add(notice.level() + ": " + notice.message()));
    }

    void fail(Throwable cause) {
      closeResult();
      sql.fail();
      SqlException e = Failures.translate(cause);
      if (e.state() == SqlState.INTERNAL_ERROR) {
        LOG.log(System.Logger.Level.ERROR, "A statement failed unexpectedly", e);
      }
      columns = null;
      rows.clear();
      error =
          new SqlPage.Failure(
              e.state().code(),
              e.reason(),
              e.detail(),
              e.hint(),
              e.position() < 0 ? -1 : start + e.position(),
              start);
    }

    SqlPage build() {
      return new SqlPage(
          statements,
          ran,
          columns,
          rows,
          result != null,
          cut,
          notices,
          error,
          inTransaction,
          sql.database(),
          millisSince(began));
    }
  }

  private static SqlPage.Column describe(ResultColumn column) {
    return new SqlPage.Column(
        column.name(),
        column.type().toString(),
        column.type().kind().name(),
        column.tableId() == 0 ? 0 : Oids.of(column.tableId()));
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  private void closeResult() {
    SqlResult open = result;
    result = null;
    if (open != null) {
      open.close();
    }
  }

  /// Cancels the running statement and the rest of its script.
  void cancel() {
    cancelled = true;
    sql.cancel();
  }

  /// Returns whether the session was killed, or its node lost the leadership.
  boolean hasEnded() {
    return client.isClosed() || sql.isBroken();
  }

  @Override
  public boolean isExpendable() {
    return !inTransaction;
  }

  /// Cancels the running statement, and rolls back in the background.
  @Override
  public void close() {
    client.close();
  }

  private synchronized void release(SqlClient ended) {
    try (SqlClient _ = ended) {
      closeResult();
    }
  }
}
