package dev.varve.bench;

import dev.varve.kv.EngineKind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The headline comparison of `LSM` and `BTREE` with LMDB and RocksDB. Reads start on a store that
/// was just reopened, after only a short warm-up, because that is what applications see.
///
/// @param synced whether the row measures durable puts instead of reads and unsynced writes
record KeyValueRow(boolean synced) implements Row {
  private static final String LMDB = "LMDB writemap";
  private static final String ROCKSDB = "RocksDB";
  private static final String LSM = EngineRow.subject(EngineKind.LSM);
  private static final String BTREE = EngineRow.subject(EngineKind.BTREE);
  private static final long WARM_UP_ENTRIES = 50_000;
  private static final List<String> SYNCED_METRICS =
      List.of("put and sync", "put and sync, 16 threads");
  private static final List<String> METRICS =
      List.of(
          "fill by batches of 1000",
          "random fill",
          "overwrite",
          "scan forward, first",
          "scan forward, second",
          "scan forward, third",
          "scan backward, first",
          "scan backward, second",
          "scan backward, third",
          "get, first pass",
          "get hit, 2 threads",
          "seek and 10 next",
          "disk, an entry",
          "memory, peak resident after the fills",
          "memory, peak resident");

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
        Peer.all().stream().map(Peer::name).filter(List.of(LMDB, ROCKSDB)::contains);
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
  public String markdown(Figures figures) {
    StringBuilder text = new StringBuilder("\n| operation | `LSM` | `BTREE` | LMDB | RocksDB |");
    text.append(" `LSM` × LMDB | `BTREE` × LMDB |\n|---|--:|--:|--:|--:|--:|--:|\n");
    for (String metric : synced ? SYNCED_METRICS : METRICS) {
      boolean memory = metric.startsWith("memory");
      text.append("| ")
          .append(metric)
          .append(memory ? ", MiB" : metric.startsWith("disk") ? ", bytes" : "");
      for (String subject : List.of(LSM, BTREE, LMDB, ROCKSDB)) {
        text.append(" | ");
        figures
            .find(subject, metric)
            .ifPresent(f -> text.append(format("%,.0f", f.median() / (memory ? 1 << 20 : 1))));
      }
      for (String engine : List.of(LSM, BTREE)) {
        text.append(" | ");
        figures
            .find(engine, metric)
            .ifPresent(
                f -> figures.ratio(f, LMDB).ifPresent(r -> text.append(format("%.2f", 1 / r))));
      }
      text.append(" |\n");
    }
    return text.toString();
  }

  private static String format(String pattern, double value) {
    return String.format(Locale.ROOT, pattern, value);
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
