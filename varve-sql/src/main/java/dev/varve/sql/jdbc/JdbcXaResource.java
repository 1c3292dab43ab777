package dev.varve.sql.jdbc;

import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Objects;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/// Runs one branch of a global transaction at a time on a connection.
///
/// @threads safe
final class JdbcXaResource implements XAResource {
  private final JdbcConnection connection;
  private final Session session;

  /// The branch whose transaction is open, or null.
  private volatile @Nullable BranchId current;

  private boolean associated;
  private boolean failed;
  private boolean localAutoCommit;

  JdbcXaResource(JdbcConnection connection) {
    this.connection = connection;
    session = connection.session;
  }

  boolean hasBranch() {
    return current != null;
  }

  private static XAException error(int code, String message) {
    XAException error = new XAException(message);
    error.errorCode = code;
    return error;
  }

  private static XAException error(int code, RuntimeException cause) {
    return (XAException)
        error(code, String.valueOf(cause.getMessage())).initCause(Errors.of(cause));
  }

  private static void require(boolean condition, int code, String message) throws XAException {
    if (!condition) {
      throw error(code, message);
    }
  }

  private void requireCurrent(Xid xid) throws XAException {
    require(
        BranchId.of(xid).equals(current),
        XAException.XAER_NOTA,
        "the branch is not open on this connection");
  }

  @Override
  public synchronized void start(Xid xid, int flags) throws XAException {
    require(!connection.isClosed(), XAException.XAER_RMFAIL, "the connection is closed");
    require(!associated, XAException.XAER_PROTO, "the connection already works on a branch");
    if (flags == TMJOIN || flags == TMRESUME) {
      requireCurrent(xid);
    } else {
      require(flags == TMNOFLAGS, XAException.XAER_INVAL, "unknown flags");
      require(!BranchId.of(xid).equals(current), XAException.XAER_DUPID, "the branch exists");
      require(
          current == null,
          XAException.XAER_RMERR,
          "the connection's last branch must be prepared or finished first");
      require(
          !session.inTransaction(),
          XAException.XAER_OUTSIDE,
          "the connection has a local transaction");
      localAutoCommit = session.autoCommit();
      session.autoCommit(false);
      current = BranchId.of(xid);
      failed = false;
    }
    associated = true;
  }

  @Override
  public synchronized void end(Xid xid, int flags) throws XAException {
    require(
        flags == TMSUCCESS || flags == TMFAIL || flags == TMSUSPEND,
        XAException.XAER_INVAL,
        "unknown flags");
    requireCurrent(xid);
    associated = false;
    failed |= flags == TMFAIL;
  }

  @Override
  public synchronized int prepare(Xid xid) throws XAException {
    complete(xid, "PREPARE TRANSACTION '" + BranchId.of(xid) + "'");
    return XA_OK;
  }

  private void complete(Xid xid, String statement) throws XAException {
    requireCurrent(xid);
    require(!associated, XAException.XAER_PROTO, "the branch has not been ended");
    try {
      require(!failed && !session.isAborted(), XAException.XA_RBROLLBACK, "the branch has failed");
      session.execute(statement).close();
    } catch (SqlException e) {
      boolean unknown =
          e.state() == SqlState.IO_ERROR
              || e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN
              || e.state() == SqlState.INTERNAL_ERROR;
      throw error(
          unknown
              ? XAException.XAER_RMFAIL
              : e.code().startsWith("23") ? XAException.XA_RBINTEGRITY : XAException.XA_RBROLLBACK,
          e);
    } finally {
      leave();
    }
  }

  private void leave() {
    current = null;
    associated = false;
    if (!session.isClosed()) {
      session.rollback();

      session.autoCommit(localAutoCommit);
    }
  }

  @Override
  public synchronized void commit(Xid xid, boolean onePhase) throws XAException {
    if (onePhase) {
      complete(xid, "COMMIT");
    } else {
      require(
          !BranchId.of(xid).equals(current),
          XAException.XAER_PROTO,
          "the branch has not been prepared");
      var _ = runAside("COMMIT PREPARED '" + BranchId.of(xid) + "'");
    }
  }

  @Override
  public synchronized void rollback(Xid xid) throws XAException {
    if (BranchId.of(xid).equals(current)) {
      leave();
    } else {
      var _ = runAside("ROLLBACK PREPARED '" + BranchId.of(xid) + "'");
    }
  }

  /// Uses another session, because the connection may be working on its next branch. `XAER_RMFAIL`
  /// makes the transaction manager try again.
  private List<List<@Nullable Object>> runAside(String sql) throws XAException {
    try (Session other = connection.database.session()) {
      if (other.activity().database() != session.activity().database()) {
        other.execute("USE " + Parser.quote(session.schema().database().name())).close();
      }
      try (SqlResult result = other.execute(sql)) {
        return result.toList();
      }
    } catch (SqlException e) {
      throw error(
          e.state() == SqlState.UNDEFINED_OBJECT ? XAException.XAER_NOTA : XAException.XAER_RMFAIL,
          e);
    }
  }

  @Override
  public Xid[] recover(int flags) throws XAException {
    require((flags & ~(TMSTARTRSCAN | TMENDRSCAN)) == 0, XAException.XAER_INVAL, "unknown flags");
    return (flags & TMSTARTRSCAN) == 0
        ? new Xid[0]
        : runAside(
                "SELECT gid FROM pg_catalog.pg_prepared_xacts WHERE database = current_database()")
            .stream()
            .map(row -> BranchId.parse(String.valueOf(row.getFirst())))
            .filter(Objects::nonNull)
            .toArray(Xid[]::new);
  }

  @Override
  public void forget(Xid xid) throws XAException {
    throw error(XAException.XAER_NOTA, "Varve makes no heuristic decisions");
  }

  /// Two connections cannot join one branch.
  @Override
  public boolean isSameRM(XAResource other) {
    return other == this;
  }

  @Override
  public int getTransactionTimeout() {
    return 0;
  }

  @Override
  public boolean setTransactionTimeout(int seconds) {
    return false;
  }
}
