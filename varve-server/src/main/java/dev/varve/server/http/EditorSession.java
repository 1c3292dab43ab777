package dev.varve.server.http;

import dev.varve.server.login.Identity;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.service.Service;
import dev.varve.server.sql.PagedSession;
import dev.varve.server.sql.SqlClient;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import dev.varve.sql.wire.Tags;
import dev.varve.sql.wire.TextSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The SQL session of a browser tab, which gets its pages as [SqlPage].
///
/// @threads safe; [#run] and [#next] block
final class EditorSession implements Leases.Resource {
  private static final int PAGE_ROWS = 5000;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int ROW_BYTES_MAX = 16 << 20;
  private static final int CELL_BYTES = 16;
  private static final int LARGE_BYTES = 32 << 10;
  private static final int MESSAGES_MAX = 200;

  private final BrowserClient<PagedSession> client;
  private final SqlConnection connection;
  private final PagedSession pages;
  private final SqlClient sql;
  private final boolean recorded;
  private volatile boolean inTransaction;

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
              principal -> new PagedSession(service.sql(), service.sql().connect(principal)),
              session -> session.client().abort(),
              this::release);
    } catch (SqlException refusal) {
      throw new Rejection(503, refusal.reason());
    }
    connection = client.connection();
    pages = client.get();
    sql = pages.client();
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
    return reply(page -> pages.run(() -> script, page));
  }

  synchronized SqlPage next() {
    if (!pages.hasMore()) {
      throw new Rejection(410, "the result is closed; run the statement again");
    }
    return reply(pages::next);
  }

  private SqlPage reply(Function<PageBuilder, PagedSession.@Nullable Failure> work) {
    if (client.isClosed()) {
      throw new Rejection(410, "the SQL session has ended");
    }
    PageBuilder page = new PageBuilder();
    PagedSession.Failure failure = work.apply(page);
    page.release();
    inTransaction = sql.inTransaction();
    return (failure != null && failure.unconfirmed() ? new PageBuilder() : page).build(failure);
  }

  /// Collects one reply.
  private final class PageBuilder implements PagedSession.Page {
    final long began = System.nanoTime();
    final List<SqlPage.Done> statements = new ArrayList<>();
    final List<String> notices = new ArrayList<>();
    final List<List<@Nullable Object>> rows = new ArrayList<>();
    @Nullable List<SqlPage.Column> columns;
    int ran;
    boolean cut;
    long bytes;
    long charged;

    @Override
    public void begin(List<ResultColumn> described) {
      release();
      rows.clear();
      bytes = 0;
      cut = false;
      columns = described.stream().map(EditorSession::describe).toList();
    }

    @Override
    public boolean add(@Nullable Object[] row, List<ResultColumn> described) {
      List<@Nullable Object> cells = new ArrayList<>(row.length);
      for (int i = 0; i < row.length; i++) {
        long size = TextSize.of(row[i]);
        boolean fits = size <= LARGE_BYTES || reserve(size, bytes);
        cells.add(
            row[i] == null
                ? null
                : fits
                    ? Values.toText(row[i], described.get(i).type(), sql.settings())
                    : new SqlPage.Omitted(size));
        bytes += CELL_BYTES + (fits ? size : 0);
      }
      rows.add(cells);
      return rows.size() < PAGE_ROWS && bytes < PAGE_BYTES;
    }

    @Override
    public void ended(PagedSession.Ran statement, List<Notice> raised) {
      raised.stream()
          .limit(MESSAGES_MAX - notices.size())
          .forEach(notice -> notices.add(notice.level() + ": " + notice.message()));
      Command command = statement.command();
      if (recorded) {
        connection.record(statement.text(), statement.beganNanos(), command == null);
      }
      if (command == null) {
        return;
      }
      cut |= statement.cut();
      if (++ran > MESSAGES_MAX) {
        statements.removeFirst();
      }
      statements.add(
          new SqlPage.Done(
              Tags.of(command.statement()).replace("INSERT 0", "INSERT"),
              statement.changed(),
              statement.start(),
              statement.start() + statement.text().length(),
              millisSince(statement.beganNanos())));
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

    SqlPage build(PagedSession.@Nullable Failure failure) {
      return new SqlPage(
          statements,
          ran,
          failure == null ? columns : null,
          failure == null ? rows : List.of(),
          pages.hasMore(),
          cut,
          notices,
          failure == null ? null : describe(failure),
          inTransaction,
          sql.database(),
          sql.settings().show("timezone"),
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

  private static SqlPage.Failure describe(PagedSession.Failure failure) {
    SqlException e = failure.error();
    return new SqlPage.Failure(
        e.state().code(), e.reason(), e.detail(), e.hint(), failure.position(), failure.start());
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  /// Cancels the running statement and the rest of its script.
  void cancel() {
    pages.cancel();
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

  private synchronized void release(PagedSession ended) {
    ended.close();
  }
}
