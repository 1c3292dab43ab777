package dev.varve.server.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.reply.Reply;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The SQL session of a Redis connection. A failed statement leaves the transaction open, as it
/// does in an embedded session.
///
/// A reply is an array: the columns as pairs of name and type, up to 1,000 rows of text, the number
/// of changed rows, whether more rows follow, and whether a transaction is open. An error is
/// `SQLERR state position transaction message`.
///
/// @threads safe; [#run] and [#next] block
public final class ScriptSession implements AutoCloseable {
  /// The settings that a page lists unless they have their defaults, for showing its values.
  private static final List<Setting<?>> FORMATS =
      List.of(
          SettingTable.TIME_ZONE,
          SettingTable.DATE_STYLE,
          SettingTable.INTERVAL_STYLE,
          SettingTable.EXTRA_FLOAT_DIGITS);

  private static final int PAGE_ROWS = 1000;
  private static final int PAGE_BYTES = 128 << 10;

  /// The framing of a value, and the text of one that [TextSize] does not measure.
  private static final int CELL_BYTES = 96;

  private final SqlService service;
  private final Principal principal;
  private final FileTransfer files;
  private volatile @Nullable SqlClient client;
  private volatile boolean closed;
  private @Nullable SqlResult result;
  private int offset;

  /// Whether the result belongs to a change, whose rows were checked before it took effect.
  private boolean checked;

  /// What the client's buffers are charged for the largest row of the coming reply.
  private long charged;

  public ScriptSession(SqlService service, Principal principal) {
    this.service = service;
    this.principal = principal;
    files = new FileTransfer(service, principal, this);
  }

  /// Returns the session's uploads and downloads.
  public FileTransfer files() {
    return files;
  }

  /// Runs an action in place of a statement, and turns its failure into a reply.
  synchronized Reply withClient(Function<SqlClient, Reply> action) {
    closeResult();
    offset = 0;
    return reply(
        open -> {
          open.checkReturnedRows(_ -> {});
          return action.apply(open);
        });
  }

  public String user() {
    return principal.name();
  }

  /// Runs statements until one fails, and returns the first page of the last result.
  public synchronized Reply run(byte[] script) {
    return reply(
        open -> {
          closeResult();
          String text = open.standard(Utf8.decode(script, 0, script.length));
          offset = 0;
          if (Splitter.isSingle(text)) {
            execute(open, text, true);
          } else {
            for (Splitter statements = new Splitter(text); statements.hasNext(); ) {
              String statement = statements.next();
              offset = statements.offset();
              execute(open, statement, !statements.hasNext());
            }
          }
          return page(open);
        });
  }

  private void execute(SqlClient open, String sql, boolean last) {
    closeResult();
    Command command = open.prepare(sql);
    checked = command.target().statement().changesRows();
    open.checkReturnedRows(last ? this::admit : _ -> {});
    open.start();
    result = open.execute(command, new Object[0]);
  }

  /// Throws unless a row can be sent.
  private void admit(@Nullable Object[] row) {
    long bytes = 0;
    for (Object value : row) {
      bytes += CELL_BYTES + TextSize.of(value);
    }
    if (bytes > service.rowBytesMax()) {
      throw TextSize.rowTooLarge(service.rowBytesMax());
    }
    if (bytes > charged) {
      principal.charge(bytes - charged);
      charged = bytes;
    }
  }

  /// Returns the next page.
  public synchronized Reply next() {
    return reply(this::page);
  }

  private Reply reply(Function<SqlClient, Reply> action) {
    SqlClient open = client;
    try {
      if (open == null) {
        open = service.connect(principal);
        client = open;
      }
      if (closed) {
        open.close();
      }
      try {
        return action.apply(open);
      } finally {
        try {
          open.confirm();
        } finally {
          principal.charge(-charged);
          charged = 0;
        }
      }
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      closeResult();
      SqlException error = Failures.translate(e);
      // A broken session stays, so that the rest of its transaction fails too.
      return Reply.error(
          "SQLERR "
              + error.code()
              + " "
              + (error.position() < 0 ? -1 : offset + error.position())
              + " "
              + (open != null && open.inTransaction() ? 1 : 0)
              + " "
              + new String(error.reasonAndDetail().getBytes(UTF_8), ISO_8859_1));
    }
  }

  private Reply page(SqlClient open) {
    SqlResult current = result == null ? SqlResult.of(List.of(), List.of()) : result;
    List<ResultColumn> columns = current.columns();
    List<Reply> rows = new ArrayList<>();
    boolean more = true;
    long pageBytes = Math.min(PAGE_BYTES, service.rowBytesMax() / 8);
    for (long bytes = 0; more && rows.size() < PAGE_ROWS && bytes < pageBytes; ) {
      Object[] row = current.next();
      more = row != null;
      if (row != null) {
        if (!checked) {
          admit(row);
        }
        List<Reply> cells = new ArrayList<>();
        for (int i = 0; i < row.length; i++) {
          byte[] text =
              row[i] == null ? null : text(row[i], columns.get(i).type(), open).getBytes(UTF_8);
          bytes += 16 + (text == null ? 0 : text.length);
          cells.add(Reply.bulk(text));
        }
        rows.add(Reply.array(cells));
      }
    }
    List<Reply> page =
        new ArrayList<>(
            List.of(
                Reply.array(
                    columns.stream()
                        .map(
                            column ->
                                Reply.array(
                                    Reply.bulk(column.name().getBytes(UTF_8)),
                                    Reply.bulk(releasedKind(column.type()).name())))
                        .toList()),
                Reply.array(rows),
                Reply.of(current.updateCount()),
                Reply.of(more),
                Reply.of(open.inTransaction())));
    Settings settings = open.settings();
    Settings defaults = new Settings();
    List<Reply> formats = new ArrayList<>();
    for (Setting<?> setting : FORMATS) {
      if (!settings.get(setting).equals(defaults.get(setting))) {
        formats.add(Reply.bulk(setting.name().getBytes(UTF_8)));
        formats.add(Reply.bulk(settings.show(setting).getBytes(UTF_8)));
      }
    }
    if (!formats.isEmpty()) {
      page.add(Reply.array(formats));
    }
    return Reply.array(page);
  }

  /// The client reads values of a released kind back, so only the others are written as it shows
  /// them.
  private static String text(Object value, SqlType type, SqlClient open) {
    return Values.toText(
        value, type, releasedKind(type) == type.kind() ? TypeContext.DEFAULT : open.settings());
  }

  private void closeResult() {
    if (result != null) {
      result.close();
      result = null;
    }
  }

  /// Cancels the running statement.
  public void cancel() {
    files.cancel();
    SqlClient open = client;
    if (open != null) {
      open.cancel();
    }
  }

  /// Cancels the running statement, and rolls back in the background.
  @Override
  public void close() {
    closed = true;
    files.close();
    SqlClient open = client;
    if (open != null) {
      open.abort();
      try {
        service
            .workers()
            .execute(
                () -> {
                  synchronized (this) {
                    open.close();
                  }
                });
      } catch (RejectedExecutionException _) {
        // The server is stopping, and has closed all sessions.
      }
    }
  }

  /// Returns the kind that a client of any release reads the type's text as.
  private static SqlType.Kind releasedKind(SqlType type) {
    return type.isJson() ? SqlType.Kind.JSON : SqlType.of(type.kind()).kind();
  }
}
