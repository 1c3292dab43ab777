package dev.varve.bench;

import dev.varve.kv.EngineKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The headline comparison of `LSM` and `BTREE` with LMDB and RocksDB. Reads start on a store that
/// was just reopened, after only a short warm-up, because that is what applications see.
///
/// @param synced whether the row measures durable puts instead of reads and unsynced writes
record KeyValueRow(boolean synced) implements Row {
  private static final String LMDB = "LMDB writemap";
  private static final String LSM = EngineRow.subject(EngineKind.LSM);
  private static final String BTREE = EngineRow.subject(EngineKind.BTREE);
  private static final long WARM_UP_ENTRIES = 50_000;

  @Override
  public String name() {
    return synced ? "key-value-sync" : "key-value";
  }

  @Override
  public String about() {
    return (synced ? "durable puts" : "fills, and reads after reopening")
        + ": LSM and BTREE against LMDB and RocksDB";
  }

  @Override
  public List<String> processes() {
    Stream<String> peers =
        Peer.all().stream().map(Peer::name).filter(List.of(LMDB, "RocksDB")::contains);
    return Stream.concat(Stream.of(LSM, BTREE), peers).toList();
  }

  @Override
  public List<String> jvmFlags() {
    return List.of("-Xmx4g");
  }

  @Override
  public List<String> jvmFlags(String process) {
    return Stream.concat(jvmFlags().stream(), Products.find(process).jvmFlags().stream()).toList();
  }

  @Override
  public Optional<String> yardstick() {
    return Optional.of(LMDB).filter(processes()::contains);
  }

  @Override
  public List<Target> targets() {
    if (synced || yardstick().isEmpty()) {
      return List.of();
    }
    return Stream.of(
            targets("scan forward, first", 1.2, 1.5),
            targets("scan forward, third", 1.2, 1.5),
            targets("scan backward, first", 1.2, 1.5),
            targets("scan backward, third", 1.2, 1.5),
            targets("get, first pass", 1.2, 1.5),
            targets("get hit, 2 threads", 1.5, 2.5),
            targets("seek and 10 next", 1.5, 2),
            targets("random fill", 3, 1.5),
            targets("fill by batches of 1000", 2, 1.5))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Target> targets(String metric, double lsm, double btree) {
    return List.of(
        Target.faster(LSM, metric, List.of(LMDB), lsm),
        Target.faster(BTREE, metric, List.of(LMDB), btree));
  }

  @Override
  public void run(String process, Run run) throws Exception {
    long entries = run.entries(1_000_000);
    measure(process, run, Math.min(entries, WARM_UP_ENTRIES), false);
    measure(process, run, entries, true);
  }

  private void measure(String process, Run run, long entries, boolean recorded) throws Exception {
    Product.Settings settings = Product.Settings.of(entries, run.memory(1L << 30), true);
    StoreMeasurement measurement =
        new StoreMeasurement(run, Products.find(process), settings, jvmFlags(process), recorded);
    if (synced) {
      measurement.syncedPuts();
    } else {
      measurement.fillAndReopen();
    }
  }
}
