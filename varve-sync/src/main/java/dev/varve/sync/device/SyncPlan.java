package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.type.SqlException;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import dev.varve.sync.tables.TablePattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The tables that a device sends and receives, and at what pace.
///
/// @param tables the names and patterns of those that it sends
/// @param filters the condition of each of those that has one
/// @param bytesPerSecond 0 for no limit
/// @param rangeRows how many received rows share a checksum
public record SyncPlan(
    String device,
    List<String> tables,
    List<String> received,
    Map<String, String> filters,
    Map<String, Integer> priorities,
    long bytesPerSecond,
    int rangeRows,
    Duration interval,
    Duration timeout) {
  /// The usual number of received rows that share a checksum.
  public static final int RANGE_ROWS = 256;

  /// Returns a link to a base, which connects at its first call.
  public Link link(BaseAddress base, Properties login) {
    PacedSockets.Pace pace = new PacedSockets.Pace(bytesPerSecond, !received.isEmpty());
    return new PgLink(base.jdbcUrl(), login, pace, timeout);
  }

  /// Opens the outboxes and received tables, without connecting.
  public DeviceSync open(Database database, Supplier<Link> links) {
    List<String> patterns =
        tables.stream().filter(each -> TablePattern.parse(each) != null).toList();
    List<String> named = tables.stream().filter(each -> !patterns.contains(each)).toList();
    patterns.forEach(
        each -> SqlNames.requireOrdinary(requireNonNull(TablePattern.parse(each)).schema()));
    // An outbox stays, so none is opened unless every table can be synced.
    List<Table> sent =
        named.stream()
            .map(table -> naming(table, () -> database.checkOutbox(table, filter(table))))
            .toList();
    sent.forEach(Shape::requireSendable);
    List<Flow> senders = new ArrayList<>();
    try {
      for (String table : received) {
        TableFetcher fetcher = fetcher(database, table);
        senders.add(fetcher);
        if (sent.stream().anyMatch(fetcher::writesTo)) {
          throw new UsageException(table + " cannot be both sent and received");
        }
      }
      for (String table : named) {
        senders.add(naming(table, () -> sender(database, table, table)));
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
              return sender(database, table, pattern);
            });
    return new DeviceSync(
        link, new Sender(link, device, senders, discovery, interval.toNanos()), timeout);
  }

  /// @param added the name or pattern that has the table's settings
  private TableSender sender(Database database, String table, String added) {
    Outbox outbox = database.outbox(table, filter(added));
    return new TableSender(
        device,
        table,
        Shape.name(outbox.schemaName(), outbox.table().name()),
        priorities.getOrDefault(added, 0),
        outbox,
        bytesPerSecond);
  }

  private TableFetcher fetcher(Database database, String table) {
    int priority = priorities.getOrDefault(table, 0);
    return naming(
        table,
        () -> new TableFetcher(database, device, table, priority, bytesPerSecond, rangeRows));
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
