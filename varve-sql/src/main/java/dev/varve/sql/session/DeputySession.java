package dev.varve.sql.session;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.remote.DeputyBranches;
import dev.varve.sql.storage.remote.LeaderBranches;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Lets a server run a follower's session as a deputy, and move its open transaction to the leader.
public record DeputySession(Session session) {
  /// Outside a transaction, sets whether the next ones are a deputy's.
  public void enable(boolean value) {
    session.interrupts.deputy = value;
  }

  /// Returns whether the open transaction, or else the last one, is a deputy's.
  public boolean isEnabled() {
    return session.interrupts.deputy;
  }

  private @Nullable DeputyBranches branches() {
    synchronized (session) {
      SqlTransaction open = session.transactions.open();
      return open == null ? null : DeputyBranches.holding(open);
    }
  }

  /// Returns whether other transactions could be waiting for this one.
  public boolean holdsLocks() {
    return branches() != null;
  }

  /// Returns whether a deputy's transaction is open and has not failed.
  public boolean canMove() {
    synchronized (session) {
      SqlTransaction open = session.transactions.open();
      return open != null && open.isOnDeputy() && !open.isEnded();
    }
  }

  /// Returns what [#resume] needs of a transaction that [can move][#canMove]. It must have no
  /// savepoint, open result or changed setting.
  public byte[] describe() {
    synchronized (session) {
      session.requireOpen();
      SqlTransaction open = session.transactions.require();
      MessageWriter out =
          new MessageWriter()
              .flag(session.transactions.implicit)
              .time(open.now())
              .flag(open.isStarted());
      Optional.ofNullable(branches()).ifPresent(branches -> branches.describe(out));
      return out.toBytes();
    }
  }

  /// Notes that the leader has the description. The caller closes this session next.
  public void moved() {
    Optional.ofNullable(branches()).ifPresent(DeputyBranches::giveUp);
  }

  /// On the leader, continues a deputy's transaction in a new session.
  public void resume(byte[] description) {
    MessageReader in = new MessageReader(description);

    synchronized (session) {
      session.begin();
      // The stored defaults may have changed since the session logged in.
      session.settings().set(SettingTable.TRANSACTION_ISOLATION, Isolation.READ_COMMITTED, true);
      SqlTransaction open = session.transactions.require();
      session.transactions.implicit = in.flag();
      open.now(in.time());
      session.activity().inTransaction(open.now());
      if (in.flag()) {
        session.runStatement(_ -> true);
      }
      if (in.hasMore()) {
        LeaderBranches.of(open).adopt(in);
      }
    }
  }
}
