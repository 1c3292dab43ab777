package dev.varve.server.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.server.forward.Tunnel;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Failures;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Utf8;
import dev.varve.sql.type.Values;
import dev.varve.sql.wire.TextSize;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The SQL session of a Redis connection. An error aborts the transaction.
///
/// A reply is an array: the columns as pairs of name and type, up to 1,000 rows of text, the number
/// of changed rows, whether more rows follow, and whether a transaction is open. The changed
/// formats and `1` follow if notices are waiting. An error is `SQLERR state position transaction
/// message`.
///
/// @threads safe; [#perform] blocks
public final class ScriptSession implements AutoCloseable {
  /// The settings that a page lists unless they have their defaults, for showing its values.
  private static final List<Setting<?>> FORMATS =
      List.of(
          SettingTable.TIME_ZONE,
          SettingTable.DATE_STYLE,
          SettingTable.INTERVAL_STYLE,
          SettingTable.EXTRA_FLOAT_DIGITS);

  private static final int NOTICES_MAX = 1000;
  private static final int PAGE_ROWS = 1000;
  private static final int PAGE_BYTES = 128 << 10;

  /// The framing of a value, and the text of one that [TextSize] does not measure.
  private static final int CELL_BYTES = 96;

  private final SqlService service;
  private final Principal principal;
  private final FileTransfer files;
  private volatile @Nullable PagedSession pages;
  private volatile boolean closed;

  /// Set once the session has moved to the leader.
  private volatile @Nullable Tunnel tunnel;

  private volatile boolean lost;

  /// Whether the last reply is an error that the leader would not have.
  private volatile boolean needsLeader;

  /// The columns of the last statement, and the number of rows that it changed.
  private List<ResultColumn> columns = List.of();

  private long changed;

  /// The notices of the last script that the client has not fetched.
  private final List<Notice> notices = new ArrayList<>();

  /// Whether the result belongs to a change, whose rows were checked before it took effect.
  private boolean checked;

  /// What the client's buffers are charged for the largest row of the coming reply.
  private long charged;

  public ScriptSession(SqlService service, Principal principal) {
    this.service = service;
    this.principal = principal;
    files = new FileTransfer(service, principal, this);
  }

  /// Continues a session that has moved here from another node. Throws if it cannot be opened.
  public static ScriptSession resume(SqlService service, Principal principal, SessionState state) {
    ScriptSession script = new ScriptSession(service, principal);
    script.pages = new PagedSession(service, service.resume(principal, state));
    return script;
  }

  /// Runs a subcommand of `SQL`, given as its name and valid arguments.
  ///
  /// A follower tries a script itself. If it needs the leader, only reads have run, so the leader
  /// runs all of it with the settings from before. Files always go to the leader.
  public Reply perform(List<byte[]> words) {
    if (tunnel != null) {
      return forward(words);
    }
    String name = text(words.getFirst()).toLowerCase(Locale.ROOT);
    SessionState state = name.matches("next|notices|poll") || !service.forwards() ? null : state();
    if (state != null && !name.equals("run") && move(state)) {
      return forward(words);
    }
    Reply reply = performHere(name, words);
    return state != null && needsLeader && name.equals("run") && move(state)
        ? forward(words)
        : reply;
  }

  private Reply performHere(String name, List<byte[]> words) {
    return switch (name) {
      case "run" -> run(words.get(1));
      case "next" -> next();
      case "notices" -> takeNotices();
      case "upload" ->
          files.append(words.size() > 2 ? text(words.get(2)) : "", words.size() > 2, words.get(1));
      case "load" -> files.load(words.stream().skip(1).map(ScriptSession::text).toList());
      case "copy" -> files.copy(text(words.get(1)));
      case "parquet" ->
          files.parquet(text(words.get(1)).equalsIgnoreCase("table"), text(words.get(2)));
      case "mcap" -> files.mcap(words.stream().skip(1).map(ScriptSession::text).toList());
      case "poll" -> files.poll();
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static String text(byte[] word) {
    return new String(word, UTF_8);
  }

  /// Returns null if the session cannot move now. The next reply then has the reason.
  private @Nullable SessionState state() {
    try {
      return files.isRunning() ? null : pages().client().state();
    } catch (SqlException _) {
      return null;
    }
  }

  private boolean move(SessionState state) {
    Tunnel opened = service.forward(Tunnels.Kind.REDIS, state.write(new Packet()).toBytes());
    if (opened == null) {
      return false;
    }
    tunnel = opened;
    synchronized (this) {
      pages().close();
    }
    if (closed) {
      opened.close();
    }
    return true;
  }

  /// A session that has ended stays, so that the rest of its transaction fails too.
  private Reply forward(List<byte[]> words) {
    Tunnel open = requireNonNull(tunnel);
    if (lost) {
      return failure(
          new SqlException(
              SqlState.ADMIN_SHUTDOWN, "the session on the leader has ended; connect again"),
          -1,
          false);
    }
    try {
      Packet request = new Packet();
      return new Packet.Reader(open.exchange(request.list(words, request::bytes).toBytes()))
          .reply();
    } catch (IOException _) {
      lost = true;
      open.close();
      return failure(
          new SqlException(
              SqlState.STATEMENT_COMPLETION_UNKNOWN,
              "the session on the leader has ended, and the request may or may not have taken"
                  + " effect; connect again"),
          -1,
          false);
    }
  }

  /// Runs an action in place of a statement, and turns its failure into a reply.
  synchronized Reply withClient(Function<SqlClient, Reply> action) {
    notices.clear();
    List<Reply> replies = new ArrayList<>(1);
    return reply(
        open ->
            open.perform(() -> {
              open.client().checkReturnedRows(_ -> {});
              replies.add(action.apply(open.client()));
            }),
        _ -> replies.getFirst());
  }

  public String user() {
    return principal.name();
  }

  /// Runs statements until one fails, and returns the first page of the last result.
  private synchronized Reply run(byte[] script) {
    notices.clear();
    columns = List.of();
    changed = 0;
    Rows rows = new Rows();
    return reply(
        open -> open.run(() -> open.client().standard(Utf8.decode(script, 0, script.length)), rows),
        rows::toReply);
  }

  private void keep(List<Notice> raised) {
    raised.stream().limit(NOTICES_MAX - notices.size()).forEach(notices::add);
  }

  /// Returns the level, SQLSTATE and message of each notice.
  private synchronized Reply takeNotices() {
    List<Reply> taken =
        notices.stream()
            .map(each ->
                Reply.array(
                    Stream.of(each.level().name(), each.code(), each.message())
                        .map(text -> Reply.bulk(text.getBytes(UTF_8)))
                        .toList()))
            .toList();
    notices.clear();
    return Reply.array(taken);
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
  private synchronized Reply next() {
    Rows rows = new Rows();
    return reply(open -> open.next(rows), rows::toReply);
  }

  private synchronized PagedSession pages() {
    PagedSession open = pages;
    if (open == null) {
      open = new PagedSession(service, service.connect(principal, true));
      pages = open;
    }
    if (closed) {
      open.close();
    }
    return open;
  }

  private Reply reply(
      Function<PagedSession, PagedSession.@Nullable Failure> call,
      Function<PagedSession, Reply> success) {
    needsLeader = false;
    PagedSession open;
    try {
      open = pages();
    } catch (RuntimeException e) {
      return failure(Failures.translate(e), -1, false);
    }
    PagedSession.Failure failed = call.apply(open);
    principal.charge(-charged);
    charged = 0;
    keep(open.client().takeNotices());
    if (failed == null) {
      return success.apply(open);
    }
    needsLeader = failed.needsLeader();
    // A broken session stays, so that the rest of its transaction fails too.
    return failure(failed.error(), failed.position(), open.client().inTransaction());
  }

  /// Returns the reply for an error at a position of the script, or at -1.
  public static Reply failure(SqlException error, int position, boolean inTransaction) {
    return Reply.error(
        "SQLERR "
            + error.code()
            + " "
            + position
            + (inTransaction ? " 1 " : " 0 ")
            + new String(error.reasonAndDetail().getBytes(UTF_8), ISO_8859_1));
  }

  /// Collects the rows of the last statement as text.
  private final class Rows implements PagedSession.Page {
    private final List<Reply> rows = new ArrayList<>();
    private final long bytesMax = Math.min(PAGE_BYTES, service.rowBytesMax() / 8);
    private long bytes;
    private boolean shown = true;

    @Override
    public void starting(Command command, boolean last) {
      shown = last;
      checked = command.target().statement().changesRows();
      pages().client().checkReturnedRows(last ? ScriptSession.this::admit : _ -> {});
    }

    @Override
    public void begin(List<ResultColumn> described) {
      columns = shown ? described : List.of();
    }

    @Override
    public boolean add(@Nullable Object[] row, List<ResultColumn> described) {
      if (!shown) {
        return false;
      }
      if (!checked) {
        admit(row);
      }
      Settings settings = pages().client().settings();
      List<Reply> cells = new ArrayList<>();
      for (int i = 0; i < row.length; i++) {
        byte[] text =
            row[i] == null ? null : text(row[i], described.get(i).type(), settings).getBytes(UTF_8);
        bytes += 16 + (text == null ? 0 : text.length);
        cells.add(Reply.bulk(text));
      }
      rows.add(Reply.array(cells));
      return rows.size() < PAGE_ROWS && bytes < bytesMax;
    }

    @Override
    public void ended(PagedSession.Ran statement, List<Notice> raised) {
      changed = statement.changed();
      keep(raised);
    }

    Reply toReply(PagedSession open) {
      return page(open, rows);
    }
  }

  private Reply page(PagedSession open, List<Reply> rows) {
    List<Reply> page =
        new ArrayList<>(
            List.of(
                Reply.array(
                    columns.stream()
                        .map(column ->
                            Reply.array(
                                Reply.bulk(column.name().getBytes(UTF_8)),
                                Reply.bulk(sentKind(column.type()).name())))
                        .toList()),
                Reply.array(rows),
                Reply.of(changed),
                Reply.of(open.hasMore()),
                Reply.of(open.client().inTransaction())));
    Settings settings = open.client().settings();
    Settings defaults = new Settings();
    List<Reply> formats = new ArrayList<>();
    for (Setting<?> setting : FORMATS) {
      if (!settings.get(setting).equals(defaults.get(setting))) {
        formats.add(Reply.bulk(setting.name().getBytes(UTF_8)));
        formats.add(Reply.bulk(settings.show(setting).getBytes(UTF_8)));
      }
    }
    if (!formats.isEmpty() || !notices.isEmpty()) {
      page.add(Reply.array(formats));
    }
    if (!notices.isEmpty()) {
      page.add(Reply.ONE);
    }
    return Reply.array(page);
  }

  /// The client reads values that keep their kind back, so only the others are written as it shows
  /// them.
  private static String text(Object value, SqlType type, Settings settings) {
    return Values.toText(
        value, type, sentKind(type) == type.kind() ? TypeContext.DEFAULT : settings);
  }

  /// Cancels the running statement.
  public void cancel() {
    files.cancel();
    Optional.ofNullable(tunnel).ifPresent(Tunnel::cancel);
    PagedSession open = pages;
    if (open != null) {
      open.cancel();
    }
  }

  /// Cancels the running statement, and rolls back in the background.
  @Override
  public void close() {
    closed = true;
    files.close();
    Optional.ofNullable(tunnel).ifPresent(Tunnel::close);
    PagedSession open = pages;
    if (open != null) {
      open.client().abort();
      try {
        service
            .workers()
            .execute(() -> {
              synchronized (this) {
                open.close();
              }
            });
      } catch (RejectedExecutionException _) {
        // The server is stopping, and has closed all sessions.
      }
    }
  }

  /// Returns the kind that the client reads the type's text as.
  private static SqlType.Kind sentKind(SqlType type) {
    return type.isJson() ? SqlType.Kind.JSON : SqlType.of(type.kind()).kind();
  }
}
