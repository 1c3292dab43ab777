package dev.varve.sql.txn;

import dev.varve.sql.monitor.IncidentLog;
import dev.varve.sql.monitor.Supervisor;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The open sessions of a store, and its counts of transactions.
///
/// @threads safe
public final class Activities {

  /// Counts since the store's tables were opened.
  public record Totals(
      long sessions,
      long commits,
      long rollbacks,
      long deadlocks,
      long tempFiles,
      long tempBytes) {}

  /// The default settings of all sessions, as of the last reload.
  public record Defaults(Map<String, String> values, Instant loaded) {}

  private static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0);

  private final Map<Integer, LockOwner> open = new ConcurrentSkipListMap<>();
  private final LockWaits waits;
  private final Instant started = Instant.now().truncatedTo(ChronoUnit.MICROS);

  private final Map<Integer, Totals> closed = new HashMap<>();
  private Instant lastClosed = Instant.EPOCH;
  private final Map<Integer, RowCounts> changes = new ConcurrentHashMap<>();
  private final StatementTotals statements = new StatementTotals();
  private final Map<Integer, Instant> resets = new HashMap<>();
  private volatile IncidentLog incidents = new IncidentLog(System::nanoTime);
  private volatile @Nullable Supervisor supervisor;
  private volatile Defaults defaults = new Defaults(Map.of(), started);

  /// Creates an empty list.
  public Activities(LockWaits waits) {
    this.waits = waits;
  }

  /// Puts the sessions under a server, or with null ends that.
  public void supervisor(@Nullable Supervisor server) {
    supervisor = server;
    incidents = server == null ? incidents : server.incidents();
  }

  /// Returns the server, or null.
  public @Nullable Supervisor supervisor() {
    return supervisor;
  }

  /// Returns the log of incidents.
  public IncidentLog incidents() {
    return incidents;
  }

  /// Replaces the default settings. Each session adopts them before its next transaction.
  ///
  /// @param altered the values of `ALTER SYSTEM`, which override the server's
  public void reload(Map<String, String> altered) {
    Supervisor server = supervisor;
    Map<String, String> values = new TreeMap<>(server == null ? Map.of() : server.defaults());
    values.putAll(altered);
    defaults = new Defaults(values, Instant.now().truncatedTo(ChronoUnit.MICROS));
  }

  /// Returns the default settings.
  public Defaults defaults() {
    return defaults;
  }

  /// Starts the counts of a database again from zero.
  public synchronized void reset(int database) {
    closed.remove(database);
    changes.remove(database);
    Totals live = totals(database);
    closed.put(
        database,
        new Totals(
            -live.sessions,
            -live.commits,
            -live.rollbacks,
            -live.deadlocks,
            -live.tempFiles,
            -live.tempBytes));
    resets.put(database, Instant.now().truncatedTo(ChronoUnit.MICROS));
  }

  /// Returns since when a database's events are counted.
  public synchronized Instant countedSince(int database) {
    return resets.getOrDefault(database, started);
  }

  /// Adds a session.
  public void add(LockOwner session) {
    session.activity().all = this;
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
        sum.deadlocks + each.deadlocks,
        sum.tempFiles + each.tempFiles().files(),
        sum.tempBytes + each.tempFiles().bytes());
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
            .noneMatch(each ->
                each.isActive() || each.inTransaction() || !each.stateChange().isBefore(time));
  }

  /// Returns when the store's tables were opened.
  public Instant started() {
    return started;
  }

  /// Returns whether more than `count` sessions have begun a statement since a time.
  public boolean areBusy(int count, long sinceMillis) {
    int busy = 0;
    for (LockOwner session : open.values()) {
      if (session.activity().recentMillis() >= sinceMillis && ++busy > count) {
        return true;
      }
    }
    return false;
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
