package dev.varve.server.redis.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.reply.Reply;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A SQL session on a server, through its `SQL` command.
///
/// @threads one at a time, except for [#cancel]
public final class RemoteSql implements AutoCloseable {
  private final Supplier<Requests> connector;
  private final Requests requests;
  private final long id;
  private boolean inTransaction;
  private boolean mayHaveNotices;
  private Settings formats = new Settings();

  /// Connects and logs in, as [RemoteStore#over] does. [#cancel] opens a second connection.
  public RemoteSql(Supplier<RespClient> connect, @Nullable String user, String password) {
    connector = () -> Requests.logIn(connect.get(), user, password);
    requests = connector.get();
    try {
      id = Requests.number(requests.call("SQL", "ID"));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Runs a statement, or throws [SqlException]. Its rows are fetched as they are read, until the
  /// next call.
  public SqlResult execute(String sql) {
    return new Pages(call("SQL", "RUN", sql));
  }

  Reply send(Object... words) {
    mayHaveNotices = true;
    return checked(requests.send(words));
  }

  /// Throws if the reply is an error.
  Reply checked(Reply reply) {
    if (reply instanceof Reply.Failure(String text) && text.startsWith("SQLERR ")) {
      String[] parts = new String(text.getBytes(ISO_8859_1), UTF_8).split(" ", 5);
      inTransaction = parts[3].equals("1");
      throw new SqlException(state(parts[1], SqlState.INTERNAL_ERROR), parts[4])
          .withCode(parts[1])
          .at(Integer.parseInt(parts[2]));
    }
    return Requests.succeeded(reply);
  }

  private static SqlState state(String code, SqlState otherwise) {
    return Stream.of(SqlState.values())
        .filter(each -> each.code().equals(code))
        .findFirst()
        .orElse(otherwise);
  }

  /// Removes and returns the notices of the last statement.
  public List<Notice> takeNotices() {
    if (!mayHaveNotices) {
      return List.of();
    }
    mayHaveNotices = false;
    // A session that has ended has none, and its statement has reported the reason.
    Reply reply = requests.send("SQL", "NOTICES");
    return reply instanceof Reply.Failure
        ? List.of()
        : Requests.items(reply).stream().map(RemoteSql::notice).toList();
  }

  private static Notice notice(Reply reply) {
    List<String> parts = Requests.items(reply).stream().map(Requests::text).toList();
    return new Notice(
        Notice.Level.valueOf(parts.get(0)),
        state(parts.get(1), SqlState.WARNING),
        parts.get(2),
        null,
        null,
        parts.get(1));
  }

  private List<Reply> call(Object... words) {
    boolean earlier = mayHaveNotices;
    List<Reply> page = Requests.items(send(words));
    mayHaveNotices = earlier || page.size() > 6;
    inTransaction = Requests.number(page.get(4)) == 1;
    formats = new Settings();
    List<Reply> changed = page.size() > 5 ? Requests.items(page.get(5)) : List.of();
    for (int i = 0; i < changed.size(); i += 2) {
      formats.start(Requests.text(changed.get(i)), Requests.text(changed.get(i + 1)));
    }
    return page;
  }

  /// Returns the session's time zone and styles, as of its last statement.
  public TypeContext formats() {
    return formats;
  }

  private final class Pages implements SqlResult {
    private final List<ResultColumn> columns = new ArrayList<>();
    private final Queue<Reply> rows = new ArrayDeque<>();
    private final long updateCount;
    private boolean more;

    Pages(List<Reply> first) {
      for (Reply column : Requests.items(first.get(0))) {
        List<Reply> pair = Requests.items(column);
        columns.add(
            new ResultColumn(
                Requests.text(pair.get(0)),
                SqlType.of(SqlType.Kind.valueOf(Requests.text(pair.get(1)))),
                "",
                true));
      }
      updateCount = Requests.number(first.get(2));
      add(first);
    }

    private void add(List<Reply> page) {
      rows.addAll(Requests.items(page.get(1)));
      more = Requests.number(page.get(3)) == 1;
    }

    @Override
    public List<ResultColumn> columns() {
      return columns;
    }

    @Override
    public long updateCount() {
      return updateCount;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
      if (rows.isEmpty() && more) {
        add(call("SQL", "NEXT"));
      }
      if (rows.isEmpty()) {
        return null;
      }
      List<Reply> cells = Requests.items(rows.remove());
      @Nullable Object[] row = new Object[cells.size()];
      for (int i = 0; i < row.length; i++) {
        row[i] =
            cells.get(i) instanceof Reply.Bulk text
                ? Casts.convert(Requests.text(text), columns.get(i).type())
                : null;
      }
      return row;
    }

    @Override
    public void close() {}
  }

  /// Returns whether a transaction is open.
  public boolean inTransaction() {
    return inTransaction;
  }

  /// Cancels the running statement.
  public void cancel() {
    Requests other = connector.get();
    try (RespClient _ = other.client()) {
      other.call("SQL", "CANCEL", id);
    }
  }

  /// Disconnects, which rolls back an open transaction.
  @Override
  public void close() {
    requests.client().close();
  }
}
