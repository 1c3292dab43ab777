package dev.varve.bench.against;

import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.StoreOptions;
import java.util.Locale;

/// The workloads of [Against]. `docs/internals/benchmarks.md` defines each one's operation.
enum Workload {
  LSM_PUT(200_000),
  LSM_GET(500_000),
  BTREE_PUT(200_000),
  BTREE_GET(600_000),
  SQL_LOOKUP(200_000),
  SQL_RANGE(20_000),
  SQL_UPDATE(40_000),
  SQL_HOT_ROW(30_000),
  SQL_QUEUE(10_000),
  SQL_CLONE(300),
  SQL_INSERT_LARGE(8_000),
  SERIES_INSERT(400_000),
  COLUMN_QUERY(100),
  PG_TRANSACTION(1_500),
  REDIS_COMMAND(100_000);

  /// The operations of a round, which takes about a second. They divide into [Worker#TURNS].
  final int operations;

  Workload(int operations) {
    this.operations = operations;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean usesPort() {
    return this == PG_TRANSACTION || this == REDIS_COMMAND;
  }

  StoreOptions options() {
    // A sync would take far longer than these commits.
    boolean tiny = this == SQL_HOT_ROW || this == SQL_QUEUE;
    return (tiny ? StoreOptions.defaults().with("durability", "none") : StoreOptions.defaults())
        .withMemory(ByteSize.ofMebibytes(this == SQL_INSERT_LARGE ? 8 : 192));
  }

  Operations.Operation prepare(Operations on) throws Exception {
    return switch (this) {
      case LSM_PUT -> on.put(EngineKind.LSM);
      case LSM_GET -> on.get(EngineKind.LSM);
      case BTREE_PUT -> on.put(EngineKind.BTREE);
      case BTREE_GET -> on.get(EngineKind.BTREE);
      case SQL_LOOKUP -> on.select("SELECT note FROM accounts WHERE id = ?", 1);
      case SQL_RANGE -> on.select("SELECT note FROM accounts WHERE branch = ? % 5000", 20);
      case SQL_UPDATE -> on.update();
      case SQL_HOT_ROW -> on.updateHotRow();
      case SQL_QUEUE -> on.queue();
      case SQL_CLONE -> on.cloneForTest();
      case SQL_INSERT_LARGE -> on.insertWithRandomKeys();
      case SERIES_INSERT -> on.insertReadings();
      case COLUMN_QUERY -> on.joinAndGroup();
      case PG_TRANSACTION -> on.transferOnPort();
      case REDIS_COMMAND -> on.redisCommand();
    };
  }
}
