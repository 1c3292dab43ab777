package dev.varve.sql.txn;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The open sessions of a store, and its counts of transactions.
///
/// @threads safe
public final class Activities {

  /// Counts since the store's tables were opened.
  public record Totals(long sessions, long commits, long rollbacks, long deadlocks) {}

  private static final Totals NONE = new Totals(0, 0, 0, 0);

  private final Map<Integer, LockOwner> open = new ConcurrentSkipListMap<>();
  private final LockWaits waits;
  private final Instant started = Instant.now().truncatedTo(ChronoUnit.MICROS);

  private final Map<Integer, Totals> closed = new HashMap<>();
  private Instant lastClosed = Instant.EPOCH;
  private final Map<Integer, RowCounts> changes = new ConcurrentHashMap<>();
  private final StatementTotals statements = new StatementTotals();

  /// Creates an empty list.
  public Activities(LockWaits waits) {
    this.waits = waits;
  }

  /// Adds a session.
  public void add(LockOwner session) {
    open.put(session.activity().pid(), session);
  }

  /// Removes a session.
  public synchronized void remove(LockOwner session) {
    if (open.remove(session.activity().pid()) != null) {
      lastClosed = Instant.now();
      int database = session.activity().database();
      closed.put(database, plus(closed.getOrDefault(database, NONE), session.activity()));
    }
  }

  private static Totals plus(Totals sum, Activity each) {
    return new Totals(
        sum.sessions + 1,
        sum.commits + each.commits,
        sum.rollbacks + each.rollbacks,
        sum.deadlocks + each.deadlocks);
  }

  /// Returns the counts of a database's sessions so far.
  public synchronized Totals totals(int database) {
    Totals sum = closed.getOrDefault(database, NONE);
    for (Activity each : all()) {
      sum = each.database() == database ? plus(sum, each) : sum;
    }
    return sum;
  }

  /// Returns the counts of the rows that were changed in a database.
  public RowCounts changes(int database) {
    RowCounts known = changes.get(database);
    return known != null ? known : changes.computeIfAbsent(database, _ -> new RowCounts());
  }

  /// Returns the totals of the statements that were tracked.
  public StatementTotals statements() {
    return statements;
  }

  /// Returns whether no session has worked or had a transaction open since a time.
  public synchronized boolean isIdleSince(Instant time) {
    return lastClosed.isBefore(time)
        && all().stream()
            .noneMatch(
                each ->
                    each.isActive() || each.inTransaction() || !each.stateChange().isBefore(time));
  }

  /// Returns when the store's tables were opened.
  public Instant started() {
    return started;
  }

  /// Returns the open sessions.
  public List<Activity> all() {
    return open.values().stream().map(LockOwner::activity).toList();
  }

  /// Returns the open session with a process id, or null.
  public @Nullable Activity find(long pid) {
    LockOwner session = pid == (int) pid ? open.get((int) pid) : null;
    return session == null ? null : session.activity();
  }

  /// Returns the sessions for whose locks one waits.
  public List<Activity> blockers(long pid) {
    LockOwner session = pid == (int) pid ? open.get((int) pid) : null;
    return session == null
        ? List.of()
        : waits.blockers(session).stream().map(LockOwner::activity).distinct().toList();
  }
}
