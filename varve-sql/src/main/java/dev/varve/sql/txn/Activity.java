package dev.varve.sql.txn;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.monitor.TempFiles;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.StatementShape;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of one session, as other sessions see it.
///
/// The session writes the fields without synchronization, to keep statements cheap. A reader may
/// therefore see a mix of two successive states.
///
/// @threads safe
public final class Activity {
  /// The most characters of a statement that are kept. Process ids from here on are never assigned,
  /// so a caller may choose them.
  public static final int FIRST_CHOSEN_PID = 1 << 30;

  private static final int QUERY_LENGTH_MAX = 1024;

  /// After two statements in one millisecond, this many do not read the clock.
  private static final int BURST_STATEMENTS = 31;

  private static final AtomicInteger LAST_PID = new AtomicInteger(1000);

  /// A statement that the wire protocol has prepared under a name.
  public record Prepared(
      String name,
      String sql,
      Instant time,
      List<SqlType> parameters,
      @Nullable List<SqlType> results,
      boolean fromSql) {}

  /// An open cursor.
  public record Cursor(
      String name, String sql, Instant time, boolean holds, boolean binary, boolean scrolls) {}

  private final int pid;
  private final Instant opened = Instant.now().truncatedTo(ChronoUnit.MICROS);
  private final Settings settings;
  private final List<Supplier<List<Prepared>>> prepared = new ArrayList<>();
  private Function<String, @Nullable Prepared> parsed = _ -> null;
  private Consumer<String> forgetsParsed = _ -> {};
  private Supplier<List<Cursor>> cursors = List::of;
  private Predicate<List<Notice>> noticeSink = _ -> false;
  private volatile int database = DatabaseSettings.ID;
  private volatile String user = Role.DEFAULT;
  private volatile @Nullable InetSocketAddress client;
  private volatile @Nullable InetSocketAddress server;
  private volatile @Nullable String cipher;
  private volatile Runnable canceller = () -> {};
  private volatile @Nullable Runnable closer;
  private volatile @Nullable SqlException termination;
  private volatile @Nullable CopyProgress copy;

  private String query = "";
  private long queryMillis;
  private boolean timed = true;
  private int untimedLeft;
  private long changeMillis = opened.toEpochMilli();
  private @Nullable Instant transactionStart;
  private boolean inRequest;
  private boolean inCall;
  private boolean aborted;
  private long transactionId;
  long commits;
  long rollbacks;
  long deadlocks;

  /// Null for internal work, which is not listed.
  volatile @Nullable Activities all;

  volatile @Nullable Instant waitingSince;

  /// Whether the session's statement is queued for its minimum of memory.
  public volatile boolean waitsForMemory;

  private volatile @Nullable Task task;
  private volatile @Nullable X509Certificate certificate;
  private final TempFiles tempFiles;

  /// Creates the state of an idle session with a new process id.
  public Activity(Settings settings) {
    this(settings, LAST_PID.updateAndGet(last -> last == FIRST_CHOSEN_PID - 1 ? 1 : last + 1));
  }

  /// Creates the activity of a session whose process id the caller has chosen.
  public Activity(Settings settings, int pid) {
    this.settings = settings;
    this.pid = pid;
    tempFiles =
        new TempFiles(
            settings,
            (kind, text) -> report(kind, text == null ? null : () -> text + "; " + describe()));
  }

  Settings settings() {
    return settings;
  }

  /// Counts an incident, and logs it unless the message is null.
  public void report(Incident kind, @Nullable Supplier<String> message) {
    Activities listed = all;
    if (listed != null) {
      listed.incidents().report(kind, message);
    }
  }

  /// Identifies the session in a log.
  public String label() {
    InetSocketAddress from = client;
    return "process "
        + pid
        + " ("
        + user
        + (from == null ? "" : "@" + from.getHostString())
        + (application().isEmpty() ? "" : ", " + application())
        + ")";
  }

  /// Returns the label with the running or last statement. That has no constants, because lines
  /// with it are logged by default.
  public String describe() {
    return label() + (isActive() ? "" : ", " + state()) + ": " + StatementShape.of(query).text();
  }

  /// Returns the session's temporary files.
  public TempFiles tempFiles() {
    return tempFiles;
  }

  /// Returns since when the session waits for a lock, or null.
  public @Nullable Instant waitingSince() {
    return waitingSince;
  }

  /// Notes a phase of long work, or with null its end.
  public void task(@Nullable Task value) {
    task = value;
  }

  /// Returns the running phase of long work, or null.
  public @Nullable Task task() {
    return task;
  }

  /// Notes the certificate that the client has presented.
  public void certificate(@Nullable X509Certificate value) {
    certificate = value;
  }

  /// Returns the client's certificate, or null.
  public @Nullable X509Certificate certificate() {
    return certificate;
  }

  /// Returns about when the running statement began, without reading the clock.
  public long recentMillis() {
    return queryMillis;
  }

  /// Notes the two ends of a client's connection, and how to close it without blocking.
  public void connected(InetSocketAddress remote, InetSocketAddress local, Runnable close) {
    client = remote;
    server = local;
    closer = close;
  }

  /// Notes how to close a connection that has no addresses, without blocking.
  public void closeWith(Runnable close) {
    closer = close;
  }

  /// Notes the connection's TLS cipher suite.
  public void cipher(@Nullable String name) {
    cipher = name;
  }

  /// Returns the TLS cipher suite, or null.
  public @Nullable String cipher() {
    return cipher;
  }

  /// Notes how to cancel the session's statement, and how to close a session that has no
  /// connection. Neither may block.
  public void attach(Runnable cancel, Runnable close, Supplier<List<Cursor>> openCursors) {
    canceller = cancel;
    closer = closer != null ? closer : close;
    cursors = openCursors;
  }

  /// Sets what [#sendNotices] calls.
  public void onNotices(Predicate<List<Notice>> sink) {
    noticeSink = sink;
  }

  /// Sends notices to the client while their statement runs, or returns false if they must wait for
  /// its end. Only the session's own thread may call this.
  public boolean sendNotices(List<Notice> notices) {
    return noticeSink.test(notices);
  }

  /// Adds a source of [#prepared].
  public void listPrepared(Supplier<List<Prepared>> source) {
    prepared.add(source);
  }

  /// Sets what [#findParsed] and [#forgetParsed] call.
  public void shareParsed(Function<String, @Nullable Prepared> find, Consumer<String> forget) {
    parsed = find;
    forgetsParsed = forget;
  }

  /// Closes a statement of the wire protocol. Only the session's own thread may call this.
  public void forgetParsed(String name) {
    forgetsParsed.accept(name);
  }

  /// Returns the statement that the wire protocol has prepared under this name, or null. Only the
  /// session's own thread may ask.
  public @Nullable Prepared findParsed(String name) {
    return parsed.apply(name);
  }

  /// Notes the id of the session's database.
  public void database(int id) {
    database = id;
  }

  /// Returns the id of the session's database.
  public int database() {
    return database;
  }

  /// Notes the user that logged in.
  public void user(String name) {
    user = name;
  }

  /// Notes a client's request, which lasts until [#endRequest] and hides its statements.
  public void startRequest(String sql) {
    inRequest = false;
    untimedLeft = 0;
    startStatement(sql);
    inRequest = true;
  }

  /// Notes that the session waits for its client.
  public void endRequest() {
    inRequest = false;
    changeMillis = System.currentTimeMillis();
  }

  /// Notes a statement. Reading the clock is a noticeable part of an embedded lookup, so its end is
  /// not timed, and in a burst of statements most starts are left to [#noteProgress].
  public void startStatement(String sql) {
    if (!inRequest) {
      query = sql.length() > QUERY_LENGTH_MAX ? sql.substring(0, QUERY_LENGTH_MAX) : sql;
      timed = --untimedLeft < 0;
      if (timed) {
        long now = System.currentTimeMillis();
        untimedLeft = now == queryMillis ? BURST_STATEMENTS : 0;
        changeMillis = queryMillis = now;
      }
    }
  }

  /// Gives a start time to a running statement that has none, once it scans, waits or is watched.
  public void noteProgress() {
    if (!timed && isActive()) {
      timed = true;
      changeMillis = queryMillis = System.currentTimeMillis();
    }
  }

  /// Notes whether the session's thread is inside Varve.
  public void inCall(boolean value) {
    inCall = value;
  }

  /// Notes the start of an explicit transaction, or with null its end.
  public void inTransaction(@Nullable Instant since) {
    transactionStart = since;
    aborted = false;
  }

  /// Notes whether the open transaction awaits its rollback.
  public void aborted(boolean value) {
    aborted = value;
  }

  /// Notes the running `COPY`, or with null its end.
  public void copy(@Nullable CopyProgress progress) {
    copy = progress;
  }

  /// Returns the running `COPY`, or null.
  public @Nullable CopyProgress copy() {
    return copy;
  }

  /// Counts a transaction that has ended.
  public void ended(boolean committed) {
    if (committed) {
      commits++;
    } else {
      rollbacks++;
    }
  }

  /// Returns the id of the current transaction, or 0 if it has none.
  public long transactionId() {
    return transactionId;
  }

  /// Sets [#transactionId()].
  public void transactionId(long value) {
    transactionId = value;
  }

  /// Returns the number by which other sessions know this one.
  public int pid() {
    return pid;
  }

  /// Returns the user that logged in.
  public String user() {
    return user;
  }

  /// Returns the setting `application_name`.
  public String application() {
    return settings.get(SettingTable.APPLICATION_NAME);
  }

  /// Returns the client's address, or null without a connection.
  public @Nullable InetSocketAddress client() {
    return client;
  }

  /// Returns the server's address, or null without a connection.
  public @Nullable InetSocketAddress server() {
    return server;
  }

  /// Returns when the session began.
  public Instant opened() {
    return opened;
  }

  /// Returns the start of the running or last statement, without a role's password.
  public String query() {
    return Parser.redact(query);
  }

  /// Returns when that statement began, or null if there was none.
  public @Nullable Instant queryStart() {
    noteProgress();
    return queryMillis == 0 ? null : Instant.ofEpochMilli(queryMillis);
  }

  /// Returns when [#state] last changed.
  public Instant stateChange() {
    noteProgress();
    return Instant.ofEpochMilli(changeMillis);
  }

  /// Returns when the open transaction began, or null.
  public @Nullable Instant transactionStart() {
    Instant explicit = transactionStart;
    return explicit == null && isActive() ? queryStart() : explicit;
  }

  /// Returns whether a transaction is open beyond one statement.
  public boolean inTransaction() {
    return transactionStart != null;
  }

  /// Returns whether a statement is running.
  public boolean isActive() {
    return inRequest || inCall;
  }

  /// Returns the state in PostgreSQL's words.
  public String state() {
    if (isActive()) {
      return "active";
    }
    return transactionStart == null
        ? "idle"
        : "idle in transaction" + (aborted ? " (aborted)" : "");
  }

  /// Returns the session's named statements. Only its own thread may ask.
  public List<Prepared> prepared() {
    return prepared.stream().flatMap(source -> source.get().stream()).toList();
  }

  /// Returns the session's cursors. Only its own thread may ask.
  public List<Cursor> cursors() {
    return cursors.get();
  }

  /// Cancels the running statement, if there is one.
  public void cancel() {
    if (isActive()) {
      canceller.run();
    }
  }

  /// Ends the session, without waiting for that.
  public void terminate(SqlException reason) {
    termination = reason;
    canceller.run();
    Optional.ofNullable(closer).ifPresent(Runnable::run);
  }

  /// Returns why the session was terminated, or null.
  public @Nullable SqlException termination() {
    return termination;
  }
}
