package dev.varve.sql.session;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.Activity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A server's view of its tables. It opens no session, so it works when all connections are taken.
public record Supervision(Database database) {
  private static final int DEVICES_MAX = 10_000;

  /// A replication slot.
  public record SlotState(String name, boolean active, boolean lost, long retainedBytes) {}

  /// Lets a session adopt the settings of the last reload, unless it is in a transaction.
  public static void followReload(Session session) {
    session.followReload();
  }

  private Catalog catalog() {
    return database.tables().schema().catalog();
  }

  /// Returns the sessions.
  public Activities activities() {
    return database.tables().activities();
  }

  /// Returns the values of `ALTER SYSTEM`.
  public Map<String, String> altered() {
    return DatabaseSettings.ofSystem(catalog());
  }

  /// Returns when the open transactions began, and when the prepared ones were prepared.
  public Stream<Instant> transactionStarts() {
    return Stream.concat(
        activities().all().stream()
            .filter(each -> slotUsers().noneMatch(each::equals))
            .flatMap(each -> Stream.ofNullable(each.transactionStart())),
        database.tables().prepared.list().stream()
            .map(each -> Instant.EPOCH.plus(each.micros(), ChronoUnit.MICROS)));
  }

  private Stream<Activity> slotUsers() {
    return ChangeLog.of(database.tables()).slots.all().stream()
        .flatMap(slot -> Stream.ofNullable(slot.user()));
  }

  /// Returns the replication slots.
  public List<SlotState> slots() {
    ChangeLog log = ChangeLog.of(database.tables());
    return log.slots.all().stream()
        .map(slot ->
            new SlotState(
                slot.name,
                slot.user() != null,
                slot.isLost(),
                slot.retains() ? log.position() - slot.confirmed() : 0))
        .toList();
  }

  /// Returns the state of the enabled subscriptions, by name.
  public Map<String, Subscriber.Status> subscriptions() {
    Subscriber subscriber = database.tables().findFeature(Subscriber.class);
    Map<String, Subscriber.Status> all = new TreeMap<>();
    for (Subscription each : DatabaseObject.all(catalog(), Subscription.class)) {
      if (subscriber != null && each.is(Subscription.Option.ENABLED)) {
        all.put(each.name(), subscriber.status(each));
      }
    }
    return all;
  }

  /// Returns, for each device that syncs to this store, the time up to which all its changes are
  /// here. The table is read without SQL, so that none of its owner's code runs.
  public Map<String, Instant> devices() {
    Map<String, Instant> complete = new TreeMap<>();
    Catalog catalog = catalog();
    for (Entry each : DatabaseSettings.all(catalog)) {
      Entry schema = catalog.find(Namespace.key(each.id(), "varve_sync"));
      Entry positions =
          schema == null ? null : catalog.find(new Catalog.Key(schema.id(), false, "positions_v1"));
      if (positions != null && positions.definition() instanceof Table table) {
        readDevices(table, complete);
      }
    }
    return complete;
  }

  private void readDevices(Table table, Map<String, Instant> complete) {
    int[] columns =
        Stream.of("device", "complete_at", "last_contact").mapToInt(table::columnIndex).toArray();
    if (IntStream.of(columns)
        .anyMatch(column -> column < 0 || table.columns().get(column).isVirtual())) {
      return;
    }
    try (SqlTransaction transaction =
        database.tables().begin(Isolation.SNAPSHOT, true, new Interrupts())) {
      transaction.run(
          0,
          context -> {
            try (RowCursor cursor = context.reads().scan(table, columns)) {
              while (complete.size() < DEVICES_MAX && cursor.next()) {
                @Nullable Object[] row = cursor.row();
                if (row[0] instanceof String device
                    && row[row[1] != null ? 1 : 2] instanceof Instant time) {
                  complete.merge(device, time, (a, b) -> a.isBefore(b) ? a : b);
                }
              }
            }
            return true;
          });
    }
  }
}
