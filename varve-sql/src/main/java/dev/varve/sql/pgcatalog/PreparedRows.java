package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.storage.PreparedTransactions;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;

/// The rows of `pg_prepared_xacts`.
final class PreparedRows {
  private PreparedRows() {}

  static void add(Rows rows) {
    SqlTransaction reader = rows.context().transaction();
    for (PreparedTransactions.Header each : reader.store().prepared.list()) {
      rows.add(
          "transaction gid prepared owner database",
          each.transactionId() & 0xFFFF_FFFFL,
          each.name(),
          DateTimes.of(each.micros(), SqlType.TIMESTAMPTZ),
          each.owner(),
          DatabaseSettings.entry(reader.store().schema().catalog(), each.database()).name());
    }
  }
}
