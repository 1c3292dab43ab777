package dev.varve.sync;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.type.SqlException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends tables of a device's database to a base, which is a Varve server or cluster, and receives
/// the tables that the base publishes.
///
/// ```java
/// try (Sync sync = Sync.to("postgresql://r1@base:5432/varve").as("r1").table("imu").open(db)) {
///   sync.start();
///   record();
/// }
/// ```
///
/// From the first [Builder#open] on, a table notes its changes, also while no sync is running.
///
/// @threads safe
/// @lifetime until [#close], which should precede that of the database
public final class Sync implements AutoCloseable {
  private static final long LOSS_REPORT_NANOS = 60_000_000_000L;

  private final Link link;
  private final Sender sender;
  private final Duration timeout;

  /// Guards the sender. It is fair, so that [#once] gets its turn.
  private final ReentrantLock lock = new ReentrantLock(true);

  private final CountDownLatch closing = new CountDownLatch(1);
  private @Nullable Thread thread;

  private Sync(Link link, Sender sender, Duration timeout) {
    this.link = link;
    this.sender = sender;
    this.timeout = timeout;
  }

  /// Starts to describe a sync.
  ///
  /// @param url `postgresql://USER@HOST:PORT/varve`, with every node of a cluster as
  ///   `HOST:PORT,HOST:PORT`
  public static Builder to(String url) {
    return new Builder(new BaseAddress(url));
  }

  /// Stops noting a table's changes, and forgets what has been sent. The base keeps its rows.
  public static void forget(Database database, String table) {
    database.stopOutbox(table);
  }

  /// Sends changes on a background thread until [#close]. Failures are logged, shown by [#status]
  /// and retried.
  public synchronized void start() {
    requireOpen();
    if (thread == null) {
      thread = Thread.ofPlatform().daemon().name("varve-sync").start(this::run);
    }
  }

  private void run() {
    Map<String, TableStatus> earlier = new LinkedHashMap<>();
    long checked = System.nanoTime() - LOSS_REPORT_NANOS;
    try {
      for (long wait = 0; !closing.await(wait, TimeUnit.NANOSECONDS); ) {
        try {
          wait = locked(true, sender::step);
          if (System.nanoTime() - checked >= LOSS_REPORT_NANOS) {
            checked = System.nanoTime();
            status().forEach(table -> report(table, earlier.put(table.table(), table)));
          }
        } catch (OutOfMemoryError _) {
          wait = TimeUnit.SECONDS.toNanos(1); // The heap is usually full only for a moment.
        }
      }
    } catch (InterruptedException | StoreClosedException _) {
      // Nothing is left to send from.
    }
  }

  private static void report(TableStatus table, @Nullable TableStatus before) {
    System.Logger log = System.getLogger(Sync.class.getName());
    if (table.lost() > (before == null ? 0 : before.lost())) {
      log.log(
          System.Logger.Level.WARNING,
          "retention has removed %d rows of %s before they were sent"
              .formatted(table.lost(), table.table()));
    }
    if (table.rejected() > (before == null ? 0 : before.rejected())) {
      log.log(
          System.Logger.Level.WARNING,
          "the %s has rejected %d rows of %s: %s"
              .formatted(
                  table.incoming() ? "device" : "base",
                  table.rejected(),
                  table.table(),
                  table.rejection()));
    }
  }

  private <T> T locked(boolean logs, Supplier<T> action) {
    lock.lock();
    try {
      sender.logs = logs;
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /// Returns when each side has everything that was committed before the call.
  ///
  /// @throws SyncException if the base rejects the login, a table or a [row][TableStatus#rejected],
  ///   or if nothing has arrived for the [timeout][Builder#timeout]. The rest is sent first.
  public List<TableStatus> once() {
    return locked(
        false,
        () -> {
          sender.discover();
          catchUp(sender.tables);
          List<TableStatus> tables = status();
          sender.discovery.problems.forEach((table, problem) -> {
            throw new SyncException("cannot sync " + table + ": " + problem);
          });
          for (TableStatus table : tables) {
            if (table.rejected() > 0 && table.incoming()) {
              throw new SyncException(
                  "cannot receive all of %s: the device has rejected %d rows (%s)"
                      .formatted(table.table(), table.rejected(), table.rejection()));
            } else if (table.rejected() > 0) {
              throw new SyncException(
                  "cannot sync all of %s: the base has rejected %d rows (%s); see varve_sync.rejected there"
                      .formatted(table.table(), table.rejected(), table.rejection()));
            }
          }
          requireWhole();
          return tables;
        });
  }

  /// Throws if rows have been lost since the last call, or the base needs a repair.
  private void requireWhole() {
    List<String> lines = new ArrayList<>();
    for (Flow flow : sender.tables) {
      if (flow instanceof TableSender table) {
        long lost = table.takeLosses();
        if (lost > 0) {
          lines.add(
              "cannot sync all of %s: %d rows were deleted before they were sent, by max_size, drop_chunks or a full disk; the base has the others"
                  .formatted(table.name, lost));
        } else if (table.needsRepair()) {
          lines.add("cannot sync all of " + table.name + ": " + TableSender.NEEDS_REPAIR);
        }
      }
    }
    if (!lines.isEmpty()) {
      throw new SyncException(String.join("; ", lines));
    }
  }

  /// Sends what is waiting, as [#once] does, and compares each table with the base's by checksums.
  /// A row that changes during the call can count as a difference. A received table is compared as
  /// it is, without fetching what is waiting.
  ///
  /// @throws SyncException if the tables cannot be sent or compared
  public List<TableCheck> check() {
    return compare(Comparison.Mode.CHECK);
  }

  /// Like [#check], but also sends missing and changed rows again, and deletes the base's extra
  /// rows. Returns the differences from before the repair. A received table gets the rows of the
  /// base, even if it has rows of its own.
  public List<TableCheck> repair() {
    return compare(Comparison.Mode.REPAIR);
  }

  private List<TableCheck> compare(Comparison.Mode mode) {
    return locked(
        false,
        () -> {
          sender.discover();
          List<Flow> sent = sender.tables.stream().filter(TableSender.class::isInstance).toList();
          catchUp(sent);
          List<TableCheck> found = sender.forEach("check", (table, to) -> table.compare(to, mode));
          if (mode == Comparison.Mode.REPAIR) {
            catchUp(sender.tables);
          }
          return found;
        });
  }

  private void catchUp(List<Flow> tables) {
    try {
      sendThrough(tables, System.nanoTime());
      // A row may have been rejected for lack of one that another table has sent since.
      for (long before = Long.MAX_VALUE, left = rejected();
          left > 0 && left < before;
          left = rejected()) {
        before = left;
        var _ =
            sender.forEach(
                "sync",
                (table, to) -> {
                  if (tables.contains(table)) {
                    table.retryRejected(to);
                  }
                  return true;
                });
      }
    } finally {
      sender.tables.forEach(Flow::flush);
      sender.tellBase(true);
    }
  }

  private long rejected() {
    return sender.tables.stream().mapToLong(Flow::rejected).sum();
  }

  private void sendThrough(List<Flow> tables, long start) {
    sender.hurry();
    long advanced = System.nanoTime();
    while (true) {
      requireOpen();
      List<Flow> open = tables.stream().filter(table -> !table.isCompleteSince(start)).toList();
      if (open.isEmpty()) {
        return;
      }
      long left = timeout.toNanos() - (System.nanoTime() - advanced);
      if (left <= 0
          || isLasting(sender.linkFailure)
          || open.stream().allMatch(table -> isLasting(table.failure))) {
        throw new SyncException(problems(open));
      }
      long before = sender.advances;
      long wait = sender.step(tables);
      advanced = sender.advances > before ? System.nanoTime() : advanced;
      try {
        var _ = closing.await(Math.min(wait, left), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new SyncException("the sync was interrupted");
      }
    }
  }

  private static boolean isLasting(@Nullable Failure failure) {
    return failure != null && failure.lasting();
  }

  private String problems(List<Flow> open) {
    Failure ofLink = sender.linkFailure;
    if (ofLink != null) {
      return "cannot sync with the base: " + ofLink.message();
    }
    List<String> lines = new ArrayList<>();
    for (Flow table : open) {
      Failure failure = table.failure;
      lines.add(
          "cannot sync "
              + table.name
              + ": "
              + (failure != null
                  ? failure.message()
                  : "a transaction that writes to it stays open"));
    }
    return String.join("; ", lines);
  }

  private void requireOpen() {
    if (sender.closed) {
      throw new SyncException("the sync is closed");
    }
  }

  /// Returns the progress of each table, by falling priority. It needs no connection.
  public List<TableStatus> status() {
    return sender.tables.stream().map(table -> table.status(sender.linkFailure)).toList();
  }

  /// Stops at once. Call [#once] first to send what is waiting.
  @Override
  public synchronized void close() {
    if (sender.closed) {
      return;
    }
    sender.closed = true;
    closing.countDown();
    link.close();
    var _ =
        locked(
            false,
            () -> {
              link.disconnect();
              sender.tables.forEach(Flow::close);
              return true;
            });
  }

  /// The settings of a [Sync].
  public static final class Builder {
    private static final long BANDWIDTH_MIN = 256;

    private final BaseAddress base;
    private final List<String> tables = new ArrayList<>();
    private final Set<String> received = new LinkedHashSet<>();
    private final Map<String, String> filters = new LinkedHashMap<>();
    private final Map<String, Integer> priorities = new LinkedHashMap<>();
    private @Nullable String device;
    private @Nullable String password;
    private @Nullable Path trusted;
    private long bytesPerSecond;
    private int rangeRows = Reconciliation.RANGE_ROWS;
    private Duration interval = Duration.ofSeconds(1);
    private Duration timeout = Duration.ofSeconds(30);

    private Builder(BaseAddress base) {
      this.base = base;
    }

    /// Sets the device's name, which its rows have in the base's column `device`. Required.
    public Builder as(String name) {
      Shape.requireDeviceName(name);
      device = name;
      return this;
    }

    /// Sets the password, unless the URL has one.
    public Builder password(String value) {
      password = value;
      return this;
    }

    /// Trusts the certificates in a PEM file instead of the JVM's, and requires TLS.
    public Builder trust(Path certificates) {
      trusted = certificates;
      return this;
    }

    /// Adds tables, named as in SQL. A pattern such as `sensors_*` also adds those that are created
    /// later.
    public Builder table(String... names) {
      for (String name : names) {
        if (!tables.contains(name)) {
          tables.add(name);
        }
      }
      return this;
    }

    /// Adds tables that the base publishes to this device with `sync_publish`. Sync creates them,
    /// and keeps their rows equal to the published ones.
    public Builder receive(String... names) {
      received.addAll(List.of(names));
      return this;
    }

    /// Sets how many received rows share a checksum, so that tests can reach every case with few.
    Builder rangeRows(int value) {
      rangeRows = value;
      return this;
    }

    /// Sends only the rows of an added table that satisfy a SQL condition. Several conditions must
    /// all hold.
    public Builder where(String table, String condition) {
      if (received.contains(table)) {
        throw new UsageException(
            table + " is received, so its filter is set on the base with sync_publish");
      }
      filters.merge(added(table), condition, (a, b) -> "(" + a + "\n) AND (" + b + "\n)");
      return this;
    }

    /// Sets an added table's priority. A greater one goes first, and the default is 0.
    public Builder priority(String table, int priority) {
      priorities.put(added(table), priority);
      return this;
    }

    private String added(String table) {
      if (!tables.contains(table) && !received.contains(table)) {
        throw new UsageException(table + " is not among the tables to sync");
      }
      return table;
    }

    /// Limits what the device writes to the connection in a second, including TLS. With received
    /// tables, what it reads counts too.
    public Builder bandwidth(ByteSize perSecond) {
      if (perSecond.bytes() < BANDWIDTH_MIN) {
        throw new UsageException("the bandwidth must be at least 256 bytes per second");
      }
      bytesPerSecond = perSecond.bytes();
      return this;
    }

    /// Sets how long a table that has caught up waits before it sends again. The default is 1 s.
    public Builder interval(Duration value) {
      interval = checked("interval", value);
      return this;
    }

    /// Sets how long a silent connection is kept, and how long [Sync#once] tries without progress.
    /// The default is 30 s.
    public Builder timeout(Duration value) {
      timeout = checked("timeout", value);
      return this;
    }

    private static Duration checked(String name, Duration value) {
      if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
        throw new UsageException("the " + name + " must be from 1 ms to 1 day");
      }
      return value;
    }

    /// Checks the settings against the tables, without connecting. A table's first sync waits for
    /// its open transactions.
    public Sync open(Database database) {
      Properties login = base.properties(password, trusted);
      return open(
          database,
          () ->
              new PgLink(
                  base.jdbcUrl(),
                  login,
                  new PacedSockets.Pace(bytesPerSecond, !received.isEmpty()),
                  timeout));
    }

    Sync open(Database database, Supplier<Link> links) {
      if (device == null || (tables.isEmpty() && received.isEmpty())) {
        throw new UsageException("a sync needs the device's name and at least one table");
      }
      String name = device;
      List<String> patterns =
          tables.stream().filter(each -> TablePattern.parse(each) != null).toList();
      List<String> named = tables.stream().filter(each -> !patterns.contains(each)).toList();
      patterns.forEach(
          each -> Registry.requireOrdinary(requireNonNull(TablePattern.parse(each)).schema()));
      // An outbox stays, so none is opened unless every table can be synced.
      List<Table> sent =
          named.stream()
              .map(table -> naming(table, () -> database.checkOutbox(table, filter(table))))
              .toList();
      sent.forEach(Shape::requireSendable);
      List<Flow> senders = new ArrayList<>();
      try {
        for (String table : received) {
          TableFetcher fetcher = fetcher(database, device, table);
          senders.add(fetcher);
          if (sent.stream().anyMatch(fetcher::writesTo)) {
            throw new UsageException(table + " cannot be both sent and received");
          }
        }
        for (String table : named) {
          senders.add(naming(table, () -> sender(database, name, table, table)));
        }
      } catch (RuntimeException e) {
        senders.forEach(Flow::close);
        throw e;
      }
      Link link = links.get();
      Discovery discovery =
          new Discovery(
              database,
              patterns,
              senders.stream().map(Flow::baseName).collect(Collectors.toSet()),
              (table, pattern) -> {
                Shape.requireSendable(database.checkOutbox(table, filter(pattern)));
                return sender(database, name, table, pattern);
              });
      return new Sync(
          link, new Sender(link, name, senders, discovery, interval.toNanos()), timeout);
    }

    /// @param added the name or pattern that has the table's settings
    private TableSender sender(Database database, String name, String table, String added) {
      Outbox outbox = database.outbox(table, filter(added));
      return new TableSender(
          name,
          table,
          Shape.name(outbox.schemaName(), outbox.table().name()),
          priorities.getOrDefault(added, 0),
          outbox,
          bytesPerSecond);
    }

    private TableFetcher fetcher(Database database, String name, String table) {
      int priority = priorities.getOrDefault(table, 0);
      return naming(
          table,
          () -> new TableFetcher(database, name, table, priority, bytesPerSecond, rangeRows));
    }

    private String filter(String table) {
      return filters.getOrDefault(table, "");
    }

    /// Adds the table's name to an action's error.
    private static <T> T naming(String table, Supplier<T> action) {
      try {
        return action.get();
      } catch (SqlException e) {
        throw new SqlException(e.state(), "cannot sync " + table + ": " + e.reason(), e);
      }
    }
  }
}
