package dev.varve.server.sql;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.SettingTable.FollowerReads;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;

/// Decides which statements a follower runs itself. Only a deputy's transaction can move to the
/// leader, so any other of several statements starts here only if it is read-only.
final class FollowerRules {
  private FollowerRules() {}

  /// Returns whether a statement outside a transaction concerns only its session.
  static boolean isAboutSession(Statement statement) {
    return switch (statement) {
      case Statement.SetOption set -> !set.local();
      case Statement.SetTransaction set -> set.session();
      case Statement.Reset _,
          Statement.Show _,
          Statement.Discard _,
          Statement.Use _,
          Statement.Unlisten _,
          Statement.Deallocate _,
          Statement.CloseCursor _,
          Statement.Commit _,
          Statement.Rollback _ ->
          true;
      default -> false;
    };
  }

  /// Returns whether a statement's result depends on the tables or the catalog.
  static boolean readsData(Statement statement) {
    return switch (statement) {
      case Statement.SetOption set ->
          set.name().text().equals(SettingTable.ROLE.name())
              || set.name().text().equals(SettingTable.SESSION_AUTHORIZATION.name());
      case Statement.Show _, Statement.Use _ -> true;
      case Statement.Begin _, Statement.Fetch _, Statement.Savepoint _, Statement.Release _ ->
          false;
      default -> !isAboutSession(statement);
    };
  }

  /// Returns whether a statement outside a transaction must run on the leader.
  static boolean needsLeader(Statement statement, Settings settings) {
    if (isAboutSession(statement)) {
      return false;
    }
    return settings.get(SettingTable.FOLLOWER_READS) == FollowerReads.OFF
        || switch (statement) {
          case Statement.Begin begin -> !isReadOnly(begin, settings);
          case Statement.Explain explain -> needsLeader(explain.statement(), settings);
          case Query query -> query.changesRows();
          default -> true;
        };
  }

  /// Returns whether a transaction in the session's default modes must run on the leader.
  static boolean transactionNeedsLeader(Settings settings) {
    return settings.get(SettingTable.FOLLOWER_READS) == FollowerReads.OFF
        || !settings.get(SettingTable.TRANSACTION_READ_ONLY);
  }

  private static boolean isReadOnly(Statement.Begin begin, Settings settings) {
    return begin.modes().stream()
        .filter(mode -> mode.setting().equals(SettingTable.TRANSACTION_READ_ONLY.name()))
        .map(mode -> mode.value().equals("on"))
        .reduce(settings.get(SettingTable.TRANSACTION_READ_ONLY), (_, later) -> later);
  }

  /// Returns whether a session's next transaction may start as a deputy's.
  static boolean allowsDeputy(Settings settings) {
    return settings.get(SettingTable.FOLLOWER_COORDINATION)
        && settings.get(SettingTable.FOLLOWER_READS) == FollowerReads.OFF
        && settings.get(SettingTable.TRANSACTION_ISOLATION) == Isolation.READ_COMMITTED;
  }

  /// Returns whether a statement leaves nothing in a deputy's transaction that could not move.
  static boolean suitsDeputy(Statement statement, Settings settings) {
    return switch (statement) {
      case Statement.Begin begin ->
          begin.modes().stream()
              .allMatch(mode -> mode.value().equalsIgnoreCase(settings.show(mode.setting())));
      case Query _, Statement.Dml _, Statement.Commit _, Statement.Rollback _ -> true;
      default -> false;
    };
  }

  /// Returns whether a statement leaves something that cannot move to another node.
  static boolean pinsSession(Statement statement) {
    return statement instanceof Statement.Prepare
        || (statement instanceof Statement.Declare declare && declare.hold());
  }
}
