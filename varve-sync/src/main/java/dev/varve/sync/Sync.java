package dev.varve.sync;

import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import dev.varve.sync.device.BaseAddress;
import dev.varve.sync.device.DeviceSync;
import dev.varve.sync.device.IncompleteException;
import dev.varve.sync.device.Link;
import dev.varve.sync.device.SyncPlan;
import dev.varve.sync.protocol.Shape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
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
  private final DeviceSync device;

  private Sync(DeviceSync device) {
    this.device = device;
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
  public void start() {
    try {
      device.start();
    } catch (IncompleteException e) {
      throw new SyncException(e);
    }
  }

  /// Returns when each side has everything that was committed before the call.
  ///
  /// @throws SyncException if the base rejects the login, a table or a [row][TableStatus#rejected],
  ///   or if nothing has arrived for the [timeout][Builder#timeout]. The rest is sent first.
  public List<TableStatus> once() {
    return completed(device::once).stream().map(TableStatus::of).toList();
  }

  /// Sends what is waiting, as [#once] does, and compares each table with the base's by checksums.
  /// A row that changes during the call can count as a difference. A received table is compared as
  /// it is, without fetching what is waiting.
  ///
  /// @throws SyncException if the tables cannot be sent or compared
  public List<TableCheck> check() {
    return completed(device::check).stream().map(TableCheck::of).toList();
  }

  /// Like [#check], but also sends missing and changed rows again, and deletes the base's extra
  /// rows. Returns the differences from before the repair. A received table gets the rows of the
  /// base, even if it has rows of its own.
  public List<TableCheck> repair() {
    return completed(device::repair).stream().map(TableCheck::of).toList();
  }

  private static <T> T completed(Supplier<T> call) {
    try {
      return call.get();
    } catch (IncompleteException e) {
      throw new SyncException(e);
    }
  }

  /// Returns the progress of each table, by falling priority. It needs no connection.
  public List<TableStatus> status() {
    return device.status().stream().map(TableStatus::of).toList();
  }

  /// Stops at once. Call [#once] first to send what is waiting.
  @Override
  public void close() {
    device.close();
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
    private int rangeRows = SyncPlan.RANGE_ROWS;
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
      SyncPlan plan = plan();
      return new Sync(plan.open(database, () -> plan.link(base, login)));
    }

    Sync open(Database database, Supplier<Link> links) {
      return new Sync(plan().open(database, links));
    }

    private SyncPlan plan() {
      if (device == null || (tables.isEmpty() && received.isEmpty())) {
        throw new UsageException("a sync needs the device's name and at least one table");
      }
      return new SyncPlan(
          device,
          List.copyOf(tables),
          List.copyOf(received),
          Map.copyOf(filters),
          Map.copyOf(priorities),
          bytesPerSecond,
          rangeRows,
          interval,
          timeout);
    }
  }
}
