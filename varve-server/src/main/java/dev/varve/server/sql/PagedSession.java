package dev.varve.server.sql;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the scripts of the command line and the workbench, and reads the last result in pages.
///
/// Each statement outside a transaction commits on its own. An error ends the script and aborts the
/// transaction. A call returns only once its page or error may be shown.
///
/// @threads one at a time, except for [#cancel]
public final class PagedSession {
  private static final System.Logger LOG = System.getLogger(PagedSession.class.getName());

  /// Collects one reply in the form of a client's protocol. It is void if the call fails.
  public interface Page {
    /// Precedes a statement.
    default void starting(Command command, boolean last) {}

    /// Starts the rows of a result. They replace those of an earlier statement.
    void begin(List<ResultColumn> columns);

    /// Adds a row, and returns whether another may follow.
    boolean add(@Nullable Object[] row, List<ResultColumn> columns);

    /// Follows each statement, also one that has failed.
    void ended(Ran statement, List<Notice> notices);
  }

  /// A statement of a script.
  ///
  /// @param start its offset in the script
  /// @param beganNanos when it began, as a [System#nanoTime]
  /// @param command null if it has failed
  /// @param changed the number of rows that it changed
  /// @param cut whether rows were dropped because another statement followed
  public record Ran(
      String text,
      int start,
      long beganNanos,
      @Nullable Command command,
      long changed,
      boolean cut) {}

  /// The error that ended a call.
  ///
  /// @param start the offset of the failed statement in the script
  /// @param needsLeader whether the leader would not have this error
  /// @param unconfirmed whether the statements before it must not be reported as done
  public record Failure(SqlException error, int start, boolean needsLeader, boolean unconfirmed) {
    /// Returns the error's offset in the script, or -1.
    public int position() {
      return error.position() < 0 ? -1 : start + error.position();
    }
  }

  private final SqlService service;
  private final SqlClient client;
  private volatile boolean cancelled;

  /// The result whose rows the client has not read to the end.
  private @Nullable SqlResult result;

  private Cancellation cancellation = new Cancellation(0);
  private String statement = "";
  private int start;

  public PagedSession(SqlService service, SqlClient client) {
    this.service = service;
    this.client = client;
  }

  public SqlClient client() {
    return client;
  }

  /// Runs statements until one fails, and reads the first page of each result.
  ///
  /// @param script may throw the error of a text that cannot be decoded
  public @Nullable Failure run(Supplier<String> script, Page page) {
    return perform(() -> {
      String text = script.get();
      if (Splitter.isSingle(text)) {
        execute(text, true, page);
        return;
      }
      for (Splitter statements = new Splitter(text); statements.hasNext(); ) {
        start = 0; // The splitter's errors count from the start of the script.
        String next = statements.next();
        start = statements.offset();
        execute(next, !statements.hasNext(), page);
      }
    });
  }

  /// Returns whether [#next] may find further rows.
  public boolean hasMore() {
    return result != null;
  }

  /// Reads the next page of the last result, if it is still open.
  public @Nullable Failure next(Page page) {
    return answer(() -> {
      if (result != null) {
        client.resume(cancellation);
        client.activity().startRequest(statement);
        read(result, page);
      }
    });
  }

  /// Closes the last result, and runs other work in place of a script.
  @Nullable Failure perform(Runnable work) {
    closeResult();
    start = 0;
    return answer(work);
  }

  private @Nullable Failure answer(Runnable work) {
    cancelled = false;
    client.received();
    Failure failure = null;
    try {
      work.run();
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      failure = fail(e, false);
    }
    try {
      client.pause();
      client.confirm();
    } catch (RuntimeException e) {
      failure = fail(e, true);
    }
    client.activity().endRequest();
    return failure;
  }

  private void execute(String text, boolean last, Page page) {
    long began = System.nanoTime();
    Ran ran = new Ran(text, start, began, null, 0, false);
    statement = text;
    client.activity().startRequest(text);
    try {
      Command command = client.prepare(text);
      page.starting(command, last);
      cancellation = client.start();
      if (cancelled) {
        throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
      }
      SqlResult current = client.execute(command, new Object[0]);
      result = current;
      boolean cut = false;
      if (current.returnsRows()) {
        page.begin(current.columns());
        read(current, page);
        // A query can have effects, so it runs to its end.
        while (!last && result != null && current.next() != null) {
          cut = true;
        }
      }
      if (!last || !current.returnsRows()) {
        closeResult();
      }
      ran = new Ran(text, start, began, command, current.updateCount(), cut);
    } finally {
      page.ended(ran, client.takeNotices());
    }
  }

  private void read(SqlResult from, Page page) {
    for (Object[] row; (row = from.next()) != null; ) {
      if (!page.add(row, from.columns())) {
        return;
      }
    }
    closeResult();
  }

  private Failure fail(Throwable cause, boolean unconfirmed) {
    closeResult();
    SqlException error = Failures.translate(cause);
    if (error.state() == SqlState.INTERNAL_ERROR) {
      LOG.log(System.Logger.Level.ERROR, "A statement failed unexpectedly", error);
    }
    boolean needsLeader = client.needsLeader(error);
    // A session that moves to the leader continues there as it was.
    if (!needsLeader || !service.forwards()) {
      client.fail();
    }
    return new Failure(error, start, needsLeader, unconfirmed);
  }

  private void closeResult() {
    SqlResult open = result;
    result = null;
    if (open != null) {
      open.close();
    }
  }

  /// Cancels the running statement and the rest of its script.
  public void cancel() {
    cancelled = true;
    client.cancel();
  }

  /// Rolls back, and releases the result and the client.
  public void close() {
    try (SqlClient _ = client) {
      closeResult();
    }
  }
}
