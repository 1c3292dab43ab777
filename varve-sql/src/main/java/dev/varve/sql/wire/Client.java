package dev.varve.sql.wire;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Description;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.txn.Notification;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One client's SQL session, with its user and settings. Every failure is a [SqlException]. A
/// server overrides methods to add its users and its cluster.
///
/// Nothing that it returns or throws may reach the client before the next [#confirm].
///
/// @threads one at a time, except for [#cancel] and [#abort]
public abstract class Client implements Caller, SqlCalls, AutoCloseable {
  protected final Settings settings = Settings.ofServer();
  protected final Activity activity;

  /// Null until the login or the first statement that needs tables.
  protected @Nullable Session session;

  protected volatile Cancellation cancellation = new Cancellation(0);
  protected volatile boolean aborted;

  /// Creates a client with a process id, or for 0 with the next one.
  protected Client(int pid) {
    activity = pid == 0 ? new Activity(settings) : new Activity(settings, pid);
  }

  /// Returns the session, or throws if it [is broken][#isBroken].
  protected abstract Session session();

  /// Returns the channels of `LISTEN`, or null before the session has opened.
  protected abstract @Nullable Channels channels();

  /// Returns whether the session has ended without the client asking for that.
  public abstract boolean isBroken();

  /// Returns the error that explains [#isBroken].
  public abstract SqlException brokenReason();

  /// Waits until no crash can undo what the results and errors so far show. If it throws, they must
  /// be discarded.
  public abstract void confirm();

  /// Rolls back and releases the session.
  @Override
  public abstract void close();

  /// Throws if the user may no longer use SQL.
  public void authorize() {}

  /// Returns the session, once its catalog is as new as a statement would see it.
  public Session current() {
    return session();
  }

  /// Makes the next [#confirm] cover reads that bypassed [#execute].
  protected void noteReads() {}

  /// Returns the name of the session's database.
  public String database() {
    return session().schema().database().name();
  }

  /// Returns whether this node can write, which in a cluster only the leader can.
  public boolean isLeader() {
    return true;
  }

  /// Returns whether the session is on a follower, so that it may yet move to the leader.
  public boolean mayMove() {
    return false;
  }

  /// Returns whether the open transaction, or else the last statement, is a deputy's.
  public boolean isDeputy() {
    return false;
  }

  /// Precedes something that a deputy could not take along later, and makes it move now.
  public void leaveDeputy() {}

  /// Like [#describe], for a description that the client will get.
  public Description describeForClient(Command command, List<SqlType> declared) {
    return describe(command, declared);
  }

  /// Returns whether a statement starts no implicit transaction.
  public boolean standsAlone(Statement statement) {
    return statement instanceof Statement.Discard;
  }

  /// Starts a transaction for the statements of one request, unless one is open.
  public void beginImplicit() {
    session().beginImplicit();
  }

  /// Commits the transaction of [#beginImplicit], if it is still open. It ends even if this fails.
  public void commitImplicit() {
    if (inTransaction()) {
      session().endImplicit(true);
    }
  }

  /// After an error, rolls back an implicit transaction and aborts an explicit one.
  public void fail() {
    if (session != null) {
      session.endImplicit(false);
      session.abort();
    }
  }

  /// Returns whether notifications may arrive.
  public boolean hasListened() {
    Channels channels = channels();
    return channels != null && channels.hasListened(activity);
  }

  /// Sets what runs when a notification arrives. It must not block.
  void onNotification(Runnable wake) {
    requireNonNull(channels()).onArrival(activity, wake);
  }

  /// Runs [#confirm] as a [MessageWriter.Barrier].
  public void passBarrier() throws FatalException {
    try {
      confirm();
    } catch (RuntimeException e) {
      throw new FatalException(Failures.translate(e), true);
    }
  }

  /// Returns the settings, for changing and reporting them.
  @Override
  public Settings settings() {
    return settings;
  }

  /// Parses one statement, or finds it among those used recently.
  @Override
  public Command prepare(String sql) {
    return session().prepare(sql);
  }

  /// Rewrites a client's text so that its strings mean what `standard_conforming_strings` says.
  public String standard(String sql) {
    if (!settings().get(SettingTable.STANDARD_STRINGS)
        && settings().isStrict()
        && Spelling.hasUnicodeString(sql)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "unsafe use of string constant with Unicode escapes");
    }
    return settings().get(SettingTable.STANDARD_STRINGS) ? sql : Spelling.withEscapeStrings(sql);
  }

  /// Returns the cancellation of a new statement, and makes [#cancel] apply to it.
  public Cancellation start() {
    return resume(new Cancellation(0));
  }

  /// Makes [#cancel] apply to an earlier statement again, while more of its rows are read.
  public Cancellation resume(Cancellation statement) {
    cancellation = statement;
    return statement;
  }

  @Nullable Session sessionIfOpen() {
    return session;
  }

  /// Returns what other sessions see of this one.
  @Override
  public Activity activity() {
    return activity;
  }

  /// Charges a request's values to the memory of SQL, or releases them if the number is negative.
  public void hold(long bytes) {
    (bytes > 0 ? session() : requireNonNull(session)).hold(bytes);
  }

  /// Removes and returns some of the notifications that have arrived.
  public List<Notification> takeNotifications(int limit) {
    return session().takeNotifications(limit, Duration.ZERO);
  }

  /// Removes and returns the notices of the last statement.
  public List<Notice> takeNotices() {
    return session == null ? List.of() : session.takeNotices();
  }

  /// Returns whether a transaction is open.
  @Override
  public boolean inTransaction() {
    return session != null && session.inTransaction();
  }

  /// Keeps [#cancel] from affecting a statement whose rows the client is not reading now.
  public void pause() {
    cancellation = new Cancellation(0);
  }

  /// Cancels the current request.
  public void cancel() {
    cancellation.cancel();
  }

  /// Cancels the current request and makes all later ones fail.
  public void abort() {
    aborted = true;
    cancel();
  }
}
