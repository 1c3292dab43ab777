package dev.varve.server.sql;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.server.config.Setting;
import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.DeputySession;
import dev.varve.sql.session.Description;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SettingStatements;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.Supervision;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.SettingTable.FollowerReads;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.wire.Client;
import dev.varve.sql.wire.Tags;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The SQL session of a server's client. It checks the server's users, and follows the node's role
/// in a cluster.
public final class SqlClient extends Client {
  private static final Object[] NO_VALUES = {};

  private final SqlService service;
  private final Principal principal;
  private final Runnable onClose;

  private final AtomicBoolean closed = new AtomicBoolean();
  private Consumer<@Nullable Object[]> returnedRowCheck = _ -> {};

  /// Null until the login or the first statement that needs tables.
  private SqlService.@Nullable Tables tables;

  private boolean administrator;
  private String database = Parser.DATABASE;

  /// Whether a statement has read since the leadership was last confirmed.
  private boolean unconfirmed;

  private @Nullable BooleanSupplier shardQuery;

  /// Whether the last statement changed rows, so that a commit now has something to replicate.
  private boolean changed;

  /// Whether the session has moved here from the node to which its client is connected.
  private boolean forwarded;

  /// On a follower, whether the session has a transaction or other state that cannot move.
  private volatile boolean pinned;

  private boolean keepsObjects;

  /// Whether the client's protocol can move an open transaction, as a deputy must.
  private boolean movesTransactions;

  /// On a follower, whether the copy has caught up since the current request arrived.
  private volatile boolean caughtUp;

  /// @param pid the session's process id, or 0 for the next one
  SqlClient(SqlService service, Principal principal, int pid, Runnable onClose) {
    super(pid);
    this.onClose = onClose;
    this.service = service;
    this.principal = principal;

    principal.describeTo(activity);
    settings.derive(SettingTable.IN_HOT_STANDBY, () -> forwarded || !isLeader());
    settings.derive(
        SettingTable.MAX_CONNECTIONS,
        () -> (int) service.admin.config().number(Setting.MAX_SQL_CLIENTS));
    settings.derive(
        SettingTable.RESERVED_CONNECTIONS,
        () -> (int) service.admin.config().number(Setting.RESERVED_CLIENTS));
    settings.derive(
        SettingTable.ARCHIVE_MODE,
        () -> service.admin.config().number(Setting.ARCHIVE_INTERVAL) > 0);
    settings.derive(
        SettingTable.PORT,
        () -> Optional.ofNullable(activity.server()).map(InetSocketAddress::getPort).orElse(0));
    settings.derive(SettingTable.SSL, () -> activity.cipher() != null);
    settings.derive(SettingTable.SCRAM_ITERATIONS, accounts()::scramIterations);
    settings.derive(SettingTable.SESSION_AUTHORIZATION, principal::name);
    settings.derive(
        SettingTable.IS_SUPERUSER, () -> principal.role() == Principal.Role.ADMINISTRATOR);
  }

  /// Selects a database and opens the session, so that a login fails if the user may not connect.
  public void open(String name) {
    database = name;
    if (principal.role() != Principal.Role.NONE) {
      var _ = session();
    }
  }

  void resume(SessionState state) {
    forwarded = true;
    activity.cipher(state.cipher().isEmpty() ? null : state.cipher());
    state.settings().start(settings);
    open(state.database());
    state.settings().resume(settings);
  }

  @Override
  public boolean mayMove() {
    return tables == null ? !isLeader() : tables.copy() != null;
  }

  /// Returns whether a statement that has failed with this error should run on the leader instead.
  public boolean needsLeader(SqlException error) {
    return error.state() == SqlState.READ_ONLY_SQL_TRANSACTION
        && mayMove()
        && isMovable()
        && !isBroken()
        && (service.forwards() || isLeader());
  }

  /// Returns what the leader needs to continue the session, or null if it cannot move now.
  public @Nullable SessionState state() {
    if (!mayMove() || !isMovable()) {
      return null;
    }
    return new SessionState(
        user(),
        principal.roleId(),
        activity.pid(),
        requireNonNull(activity.client()),
        requireNonNull(activity.server()),
        requireNonNullElse(activity.cipher(), ""),
        database,
        settings.image());
  }

  private boolean isMovable() {
    return !pinned || (isDeputy() && deputy().canMove());
  }

  /// Returns the transaction that moves along with the [#state], or no bytes. Throws if it was
  /// lost.
  public byte[] transactionToMove() {
    return pinned ? deputy().describe() : new byte[0];
  }

  /// Sets whether the caller moves a transaction along with the [#state].
  public void movesTransactions(boolean value) {
    movesTransactions = value;
  }

  /// Returns the session's part as a deputy.
  public DeputySession deputy() {
    return new DeputySession(session != null ? session : session());
  }

  @Override
  public boolean isDeputy() {
    return session != null && deputy().isEnabled();
  }

  /// Decides, outside a transaction, whether a follower starts the next as a deputy.
  private boolean actsAsDeputy(Session open, boolean suits) {
    if (!open.inTransaction()) {
      deputy()
          .enable(
              suits
                  && movesTransactions
                  && !keepsObjects
                  && FollowerRules.allowsDeputy(settings)
                  && copy().allowsDeputies()
                  && requireNonNull(requireNonNull(tables).database().deputy()).hasWork());
    }
    return isDeputy();
  }

  private FollowerStorage copy() {
    return requireNonNull(requireNonNull(tables).copy());
  }

  @Override
  public void leaveDeputy() {
    Session open = session();
    if (mayMove() && actsAsDeputy(open, true) && isMovable()) {
      throw service.notLeader();
    }
  }

  /// Notes that input has arrived. A query in it must see every commit acknowledged before now.
  public void received() {
    caughtUp = false;
  }

  /// Returns the name of the session's database, which `USE` may have changed.
  @Override
  public String database() {
    return session == null || hasEnded() || isBroken()
        ? database
        : session.schema().database().name();
  }

  @Override
  public Accounts accounts() {
    return principal.accounts();
  }

  @Override
  public String user() {
    return principal.name();
  }

  @Override
  public boolean isAdministrator() {
    return administrator;
  }

  @Override
  public void checkReturned(@Nullable Object[] row) {
    returnedRowCheck.accept(row);
  }

  @Override
  public void routineDefined(Ddl statement, String sql, boolean succeeded) {
    DdlAudit.record(principal, statement, sql, succeeded ? "ok" : "error");
  }

  /// Sets what [#checkReturned] does.
  void checkReturnedRows(Consumer<@Nullable Object[]> check) {
    returnedRowCheck = check;
  }

  @Override
  public boolean isLeader() {
    return service.isLeader();
  }

  /// Returns whether the session ended because the node changed its role or is stopping.
  @Override
  public boolean isBroken() {
    return aborted || activity.termination() != null || (hasEnded() && (pinned || !mayMove()));
  }

  private boolean hasEnded() {
    return (session != null && session.isClosed()) || (tables != null && !tables.isCurrent());
  }

  /// A follower's session that could move also continues when its own node becomes the leader.
  @Override
  protected Session session() {
    if (isBroken()) {
      throw brokenReason();
    }
    if (session == null || hasEnded()) {
      Optional.ofNullable(session).ifPresent(Session::close);
      SqlService.Tables opened = forwarded ? service.tables() : service.tablesOrCopy();
      administrator = principal.role() == Principal.Role.ADMINISTRATOR;
      session = opened.database().session(settings, database, this, activity);
      tables = opened;
    }
    return session;
  }

  /// Returns the session for a statement. On a follower, throws if the statement needs the leader,
  /// and otherwise waits until the copy is new enough.
  private Session session(Statement statement) {
    Session open = session();
    if (mayMove()) {
      boolean suits = FollowerRules.suitsDeputy(statement, settings);
      if (actsAsDeputy(open, suits)) {
        if (!suits) {
          throw service.notLeader();
        }
        if (FollowerRules.readsData(statement)) {
          copy().catchUpIfStale();
        }
        return open;
      }
      if (FollowerRules.needsLeader(statement, settings)) {
        requireLeader(open);
      }
      if (FollowerRules.readsData(statement)) {
        catchUp();
      }
    }
    return open;
  }

  /// In a standby site, or in a transaction that has begun here, only the actual writes fail.
  private void requireLeader(Session open) {
    if (!open.inTransaction() && service.hasWritableLeader()) {
      throw service.notLeader();
    }
  }

  private void catchUp() {
    if (mayMove() && !caughtUp) {
      boolean stale = settings.get(SettingTable.FOLLOWER_READS) == FollowerReads.STALE;
      service.catchUp(stale);
      caughtUp = !stale;
    }
  }

  /// Records whether a follower's session can move. A session that was closed may have lost state.
  private void notePinned() {
    if (session != null && mayMove()) {
      pinned = keepsObjects || session.inTransaction() || (session.isClosed() && pinned);
    }
  }

  @Override
  public SqlException brokenReason() {
    SqlException reason = activity.termination();
    if (reason != null) {
      return reason;
    }
    return tables != null && !tables.isCurrent()
        ? tables.copy() == null
            ? ReplicatedStorage.deposed()
            : new SqlException(
                SqlState.ADMIN_SHUTDOWN,
                "this node has reopened its tables; any open transaction was rolled back")
        : new SqlException(SqlState.ADMIN_SHUTDOWN, "the server is closing this connection");
  }

  /// Returns the types of a statement's parameters and result.
  @Override
  public Description describe(Command command, List<SqlType> declared) {
    if (!command.returnsRows() && command.parameterCount() == 0) {
      return new Description(List.of(), List.of());
    }
    SqlResult shown = command.statement() instanceof Statement.Show show ? show(show) : null;
    if (shown != null) {
      return new Description(List.of(), shown.columns());
    }
    authorize();
    try {
      return session(command.statement()).describe(command, declared);
    } catch (SqlException e) {
      unconfirmed = true;
      throw e;
    }
  }

  /// Like [#describe], for a description that the client will get. A deputy first updates its
  /// catalog.
  @Override
  public Description describeForClient(Command command, List<SqlType> declared) {
    Description first = describe(command, declared);
    return (command.returnsRows() || command.parameterCount() > 0) && isDeputy() && updateDeputy()
        ? describe(command, declared)
        : first;
  }

  /// Returns false if the copy has already caught up since the request arrived.
  private boolean updateDeputy() {
    if (caughtUp) {
      return false;
    }
    copy().catchUp();
    caughtUp = true;
    return true;
  }

  /// Runs a statement under the last cancellation from [#start].
  @Override
  public SqlResult execute(Command command, @Nullable Object[] values) {
    Statement statement = command.statement();
    Ddl ddl = Tags.definition(statement);
    changed = false;
    authorize();
    try {
      SqlResult result =
          statement instanceof Statement.Control control && !runsPlan(control)
              ? control(control, command)
              : run(command, values);
      if (ddl != null) {
        DdlAudit.record(principal, ddl, command.sql(), "ok");
      }
      keepsObjects |= FollowerRules.pinsSession(statement);
      return result;
    } catch (SqlException e) {
      // Asking for the data has confirmed only the reads before it.
      unconfirmed |= statement instanceof Statement.Copy;
      if (e.state() == SqlState.READ_ONLY_SQL_TRANSACTION && mayMove()) {
        throw service.notLeader();
      }
      if (e.state() == SqlState.INSUFFICIENT_PRIVILEGE) {
        principal.audit("denied", e.reason(), "table");
      } else if (ddl != null) {
        DdlAudit.record(principal, ddl, command.sql(), "error");
      }
      throw e;
    } finally {
      notePinned();
    }
  }

  private static boolean runsPlan(Statement.Control control) {
    return control instanceof Statement.Do
        || control instanceof Statement.Call
        || control instanceof Statement.Copy
        || control instanceof Statement.Declare
        || control instanceof Statement.Execute;
  }

  @Override
  public void authorize() {
    Principal.Role role = principal.role();
    if (role == Principal.Role.NONE) {
      principal.audit("denied", "sql", "command");
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "user " + Names.quote(user()) + " may not use SQL; the ACL rule +sql allows it");
    }
    administrator = role == Principal.Role.ADMINISTRATOR;
    if (principal.roleId() != 0) {
      var _ = session();
      Role current = requireNonNull(tables).database().findRole(user());
      if (current == null || current.id() != principal.roleId()) {
        aborted = true;
        throw brokenReason();
      }
    }
  }

  private SqlResult run(Command command, @Nullable Object[] values) {
    Session open = session(command.statement());
    boolean earlier = unconfirmed || shardQuery != null;
    unconfirmed = true;
    var _ = open.takeShardQuery();
    SqlResult result =
        isDeputy()
            ? runAsDeputy(open, command, values)
            : open.execute(command, values, cancellation, null);
    // A commit through Raft confirms the reads before it, and a change without rows can wait for
    // it.
    unconfirmed =
        result.updateCount() == 0 || (open.inTransaction() && (earlier || command.returnsRows()));
    // A data shard confirms its own reads, and rejects a coordinator whose catalog is outdated.
    shardQuery = earlier ? null : open.takeShardQuery();
    unconfirmed &= shardQuery == null;
    changed = open.inTransaction() && result.updateCount() > 0;
    return result;
  }

  /// Leaves a statement that has had no effect to the leader, if its error may be this node's
  /// alone.
  private SqlResult runAsDeputy(Session open, Command command, @Nullable Object[] values) {
    Catalog catalog = open.schema().catalog();
    try {
      return open.execute(command, values, cancellation, null);
    } catch (SqlException e) {
      boolean outdated =
          e.code().matches("(2[1-3]|42|44|0A|55)...")
              && updateDeputy()
              && open.schema().catalog() != catalog;
      throw outdated || (e.state() == SqlState.QUERY_CANCELED && hasEnded())
          ? service.notLeader()
          : e;
    }
  }

  private SqlResult control(Statement.Control control, Command command) {
    SqlResult shown = control instanceof Statement.Show show ? show(show) : null;
    if (shown != null) {
      return shown;
    }
    unconfirmed |=
        command.returnsRows()
            || control instanceof Statement.Fetch
            || control instanceof Statement.LockTable;
    Session open = session(control);
    pinned |= control instanceof Statement.Begin && mayMove();
    SqlResult result = open.execute(command, NO_VALUES, cancellation, null);
    if (control instanceof Statement.Use) {
      database = open.schema().database().name();
    }
    return result;
  }

  /// Returns null if the subject is not a setting.
  private @Nullable SqlResult show(Statement.Show show) {
    if (session != null) {
      Supervision.followReload(session);
    }
    Settings shown = settings;
    if (show.subject().text().equals("transaction_read_only")
        && !isLeader()
        && !(isDeputy() && inTransaction())) {
      shown = new Settings();
      shown.set(SettingTable.TRANSACTION_READ_ONLY, true, true);
    }
    return new SettingStatements(shown).execute(show);
  }

  @Override
  public void beginImplicit() {
    Session open = session();
    if (mayMove() && !actsAsDeputy(open, true) && FollowerRules.transactionNeedsLeader(settings)) {
      requireLeader(open);
    }
    pinned |= mayMove();
    open.beginImplicit();
  }

  /// Returns whether a statement starts no implicit transaction, which on a follower would make the
  /// session move to the leader.
  @Override
  public boolean standsAlone(Statement statement) {
    return super.standsAlone(statement)
        || (mayMove()
            && !isLeader()
            && (FollowerRules.isAboutSession(statement)
                || statement instanceof Statement.Begin
                || (statement instanceof Statement.Copy copy && !copy.in())));
  }

  @Override
  public void commitImplicit() {
    if (inTransaction()) {
      try {
        session().endImplicit(true);
        unconfirmed &= !changed || inTransaction();
      } finally {
        changed = false;
        notePinned();
      }
    }
  }

  @Override
  public void fail() {
    changed = false;
    super.fail();
    notePinned();
  }

  /// Returns a table or view.
  @Override
  public Entry relation(Name name) {
    authorize();
    unconfirmed = true;
    catchUp();
    return session().schema().relation(name);
  }

  @Override
  public Session current() {
    authorize();
    Session open = session();
    catchUp();
    return open;
  }

  @Override
  protected @Nullable Channels channels() {
    return tables == null ? null : tables.database().channels();
  }

  @Override
  protected void noteReads() {
    unconfirmed = true;
  }

  /// Waits until the results and errors so far may be revealed: no crash can undo what they show,
  /// and in a cluster no other leader had replaced this one. If it throws, they must be discarded.
  @Override
  public void confirm() {
    if (session != null && tables != null) {
      session.awaitDurable();
      unconfirmed |= shardQuery != null && shardQuery.getAsBoolean();
      shardQuery = null;
      if (unconfirmed && tables.replication() != null) {
        tables.replication().confirmReads();
      }
      unconfirmed = false;
    }
  }

  /// Like [#confirm], after reads that bypassed [#execute].
  void confirmReads() {
    unconfirmed = true;
    confirm();
  }

  /// Returns the session for a load, whose statements bypass [#execute].
  FileLoader.Destination destination() {
    Session open = current();
    SqlService.Tables opened = requireNonNull(tables);
    return new FileLoader.Destination(
        opened.database().store(), open, opened.replication() != null);
  }

  /// Rolls back and releases the session.
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      aborted = true;
      onClose.run();
      if (session != null) {
        session.close();
      }
    }
  }
}
