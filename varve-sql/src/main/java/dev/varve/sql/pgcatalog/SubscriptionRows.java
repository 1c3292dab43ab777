package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Subscription.Option;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.storage.changes.SubscriptionProgress;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.Consumer;

/// The rows about subscriptions. Only administrators see connection strings and errors.
record SubscriptionRows(Rows rows, Subscription subscription) {
  static void addTo(SystemCatalog catalog) {
    add(catalog, "pg_subscription", SubscriptionRows::definition);
    add(catalog, "pg_subscription_rel", SubscriptionRows::tables);
    add(catalog, "pg_stat_subscription", SubscriptionRows::worker);
    add(catalog, "pg_stat_subscription_stats", SubscriptionRows::errors);
  }

  private static void add(SystemCatalog catalog, String table, Consumer<SubscriptionRows> source) {
    catalog.live(
        table,
        rows ->
            DatabaseObject.all(rows.schema().catalog(), Subscription.class)
                .forEach(each -> source.accept(new SubscriptionRows(rows, each))));
  }

  private long oid() {
    return Oids.of(subscription.id());
  }

  private SubscriptionProgress progress() {
    return new SubscriptionProgress(rows.context(), subscription);
  }

  private Subscriber.Status status() {
    Subscriber subscriber = rows.context().transaction().store().findFeature(Subscriber.class);
    return subscriber == null ? new Subscriber.Status() : subscriber.status(subscription);
  }

  private void definition() {
    long skip = Lsn.parse(subscription.get(Option.SKIP_LSN));
    String slot = subscription.get(Option.SLOT_NAME);
    String streaming =
        switch (subscription.get(Option.STREAMING)) {
          case "parallel" -> "p";
          case "on", "true" -> "t";
          default -> "f";
        };
    SystemRow row =
        rows.add(
                "oid subdbid subname", oid(), Oids.of(subscription.database()), subscription.name())
            .set("subowner", PgRoles.owner(rows.schema().entry(subscription.id())))
            .set("subskiplsn", Lsn.text(skip < progress().applied().position() ? 0 : skip))
            .set("subenabled", subscription.is(Option.ENABLED))
            .set("subbinary", subscription.is(Option.BINARY))
            .set("substream", streaming)
            .set("subtwophasestate", "d")
            .set("subdisableonerr", subscription.is(Option.DISABLE_ON_ERROR))
            .set("subpasswordrequired", subscription.is(Option.PASSWORD_REQUIRED))
            .set("subrunasowner", subscription.is(Option.RUN_AS_OWNER))
            .set("subslotname", slot.isEmpty() ? null : slot)
            .set("subsynccommit", subscription.get(Option.SYNCHRONOUS_COMMIT))
            .set("subpublications", subscription.publications())
            .set("suborigin", subscription.get(Option.ORIGIN));
    if (rows.context().caller().isAdministrator()) {
      row.set("subconninfo", subscription.get(Option.CONNECTION));
    } else if (rows.needs("subconninfo")) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for column subconninfo");
    }
  }

  private void tables() {
    if (subscription.database() != rows.schema().path().database()) {
      return;
    }
    progress()
        .starts()
        .forEach(
            (table, start) -> {
              if (rows.schema().findTable(table) != null) {
                String state =
                    start != SubscriptionProgress.UNCOPIED
                        ? "r"
                        : status().copying == table ? "d" : "i";
                rows.add(
                    "srsubid srrelid srsubstate srsublsn",
                    oid(),
                    Oids.of(table),
                    state,
                    start > 0 ? Lsn.text(start) : null);
              }
            });
  }

  private void worker() {
    Subscriber.Status status = status();
    SystemRow row =
        rows.add(
            "subid subname last_error",
            oid(),
            subscription.name(),
            rows.context().caller().isAdministrator() ? status.error : null);
    int pid = status.pid;
    int copying = status.copying;
    if (pid != 0) {
      row.set("pid", pid)
          .set("worker_type", copying == 0 ? "apply" : "table synchronization")
          .set("relid", copying == 0 ? null : Oids.of(copying))
          .set("received_lsn", Lsn.textOrNull(status.received))
          .set("latest_end_lsn", Lsn.textOrNull(status.confirmed))
          .set("latest_end_time", status.confirmedAt);
    }
  }

  private void errors() {
    Subscriber.Status status = status();
    rows.add(
        "subid subname apply_error_count sync_error_count confl_update_missing"
            + " confl_delete_missing",
        oid(),
        subscription.name(),
        status.applyErrors.get(),
        status.copyErrors.get(),
        status.missedUpdates.get(),
        status.missedDeletions.get());
  }
}
