package dev.varve.cli.quickstart;

import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.console.Table;
import dev.varve.cli.load.LoadJob;
import dev.varve.cli.load.LoadReport;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.load.Row;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.kv.VerifyReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The quick start: every claim that it prints was checked a moment before.
final class Quickstart {
  private static final String MARK = "quickstart";
  private static final byte[] MARK_KEY = "made by".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] MARK_VALUE = "varve quickstart".getBytes(StandardCharsets.US_ASCII);
  private static final int BATCH_ROWS = 1000;
  private static final String USER_TABLE = "data";
  private static final byte[] USER_KEY = USER_TABLE.getBytes(StandardCharsets.US_ASCII);
  private static final int REJECTIONS_SHOWN = 5;

  private final Console console;
  private final Narrator narrator;
  private final Path directory;
  private final boolean isKept;
  private int rejections;

  /// @param isKept whether the directory stays, so that it can be tried further
  public Quickstart(Console console, Path directory, boolean isKept) {
    this.console = console;
    this.narrator = new Narrator(console);
    this.directory = directory;
    this.isKept = isKept;
  }

  /// Runs every step, and returns whether each had its expected result.
  ///
  /// @param file the rows of the main table, or null for generated ones
  /// @throws UsageException if the directory holds another store
  public boolean run(@Nullable LoadSource file) throws IOException {
    long begun = System.nanoTime();
    Map<String, Long> counts;
    try (Store store = Varve.open(directory)) {
      prepare(store, file);
      narrator.title(
          "Varve quick start: one store for SQL, search, time series and keys",
          "store in " + directory + (isKept ? "" : " (removed at the end; -d DIR keeps it)"));
    }
    RobotMemory.run(narrator, console, directory);
    try (Store store = Varve.open(directory)) {
      new Reading(narrator, store, load(store, file)).run();
      counts = counts(store);
    }
    recover(counts);
    finish(Duration.ofNanos(System.nanoTime() - begun), file != null);
    return narrator.broken() == 0;
  }

  /** Makes sure that nobody's data is touched, and clears what an earlier quick start left. */
  private void prepare(Store store, @Nullable LoadSource file) {
    List<Keyspace> there = store.keyspaces();
    if (!there.isEmpty()) {
      boolean own =
          store
              .findKeyspace(MARK)
              .map(mark -> java.util.Arrays.equals(mark.get(MARK_KEY), MARK_VALUE))
              .orElse(false);
      if (!own) {
        throw new UsageException(
            "the store in " + directory + " holds other data; use an empty directory or omit -d");
      }
    }
    if (file != null
        && store.findKeyspace(USER_TABLE).isPresent()
        && !store.keyspace(MARK).contains(USER_KEY)) {
      throw new UsageException(
          "the keyspace '" + USER_TABLE + "' holds other data; use another directory");
    }
    Keyspace mark = store.keyspace(MARK, KeyspaceOptions.of(EngineKind.ARRAY));
    mark.put(MARK_KEY, MARK_VALUE);
    RobotMemory.prepare(store, mark);
    if (file != null) {
      mark.put(USER_KEY, MARK_VALUE);
      drop(store, USER_TABLE);
    }
    for (DataTable table : DataTable.ALL) {
      drop(store, table.keyspace());
    }
    drop(store, DurableWriter.KEYSPACE);
    drop(store, Reading.NOTICES);
  }

  private static void drop(Store store, String name) {
    if (store.findKeyspace(name).isPresent()) {
      store.dropKeyspace(name);
    }
  }

  /// Loads all tables and returns the main one.
  private Keyspace load(Store store, @Nullable LoadSource file) throws IOException {
    narrator.chapter(
        file == null
            ? "Use the same store for keys and values: JDK data on five engines"
            : "Use the same store for keys and values: your file, and JDK data");
    Table shown =
        new Table("   ", "llrrrr").row("keyspace", "engine", "rows", "keys+values", "time", "rate");
    String main = file == null ? DataTable.CHARACTERS.keyspace() : USER_TABLE;
    long rows = 0;
    boolean complete = true;
    for (DataTable table : DataTable.ALL) {
      boolean isMain = table == DataTable.CHARACTERS;
      Keyspace keyspace =
          store.keyspace(isMain ? main : table.keyspace(), KeyspaceOptions.of(table.engine()));
      LoadReport report = load(store, keyspace, isMain && file != null ? file : table.open());
      if (report.loaded() == 0) {
        throw new UsageException("the file has no rows that can be loaded");
      }
      if (report.replaced() > 0) {
        narrator.tell(
            Amounts.count(report.replaced(), "row")
                + " replaced a row with the same key; see --key");
      }
      rows += report.loaded();
      complete &= report.isComplete() && keyspace.count() == report.loaded() - report.replaced();
      shown.row(
          keyspace.name(),
          table.engine().name().toLowerCase(Locale.ROOT),
          Amounts.count(report.loaded()),
          Amounts.bytes(keyspace.stats().keyBytes() + keyspace.stats().valueBytes()),
          Amounts.time(report.elapsed()),
          Amounts.rate(report.loaded() / (report.elapsed().toNanos() / 1e9)));
    }
    narrator.table(shown);
    narrator.claim(
        complete && (file != null || rejections == 0),
        Amounts.count(rows) + " rows loaded and synced to disk, " + rejections + " rejected");
    return store.keyspace(main);
  }

  private void rejected(Row.Malformed row) {
    if (++rejections <= REJECTIONS_SHOWN || row.isFatal()) {
      console.note("line " + row.line() + " rejected: " + row.reason());
    }
  }

  private LoadReport load(Store store, Keyspace keyspace, LoadSource source) throws IOException {
    try (source;
        Meter meter = console.terminalMeter()) {
      LoadJob.Listener listener = new LoadJob.Listener(meter, (_, _) -> {}, this::rejected);
      return new LoadJob(
              store, keyspace, new LoadJob.Settings(BATCH_ROWS, false, Durability.GROUP), listener)
          .run(source);
    }
  }

  private static Map<String, Long> counts(Store store) {
    Map<String, Long> counts = new TreeMap<>();
    store.keyspaces().forEach(keyspace -> counts.put(keyspace.name(), keyspace.count()));
    return counts;
  }

  private void recover(Map<String, Long> counts) throws IOException {
    narrator.chapter("Kill a key-value writer, recover, and verify all files");
    KilledWriter killed = KilledWriter.run(directory, console.interruption());
    console.interruption().check();
    killed.complaints().forEach(narrator::tell);
    narrator.tell("a second process wrote from three threads (sync, group, group) until killed");
    narrator.claim(
        killed.total() > 0 && killed.exitCode() != 0,
        "killed the process after " + Amounts.count(killed.total()) + " acknowledged writes");
    try (Store store = Varve.open(directory)) {
      recovered(store.recovery());
      acknowledged(store, killed);
      Map<String, Long> now = counts(store);
      now.remove(DurableWriter.KEYSPACE);
      narrator.claim(
          now.equals(counts),
          "the other " + Amounts.count(counts.size(), "keyspace") + " have unchanged entry counts");
      verify(store);
    }
  }

  private void recovered(RecoveryReport report) {
    narrator.tell(
        "recovery: "
            + Amounts.count(report.commits())
            + " commits, "
            + Amounts.bytes(report.logBytes())
            + " of log, "
            + Amounts.bytes(report.tailBytesDropped())
            + " discarded, in "
            + Amounts.time(report.elapsed()));
    narrator.claim(
        !report.clean() && report.commits() > 0, "recovery detected the unclean shutdown");
  }

  private void acknowledged(Store store, KilledWriter killed) {
    long lost = 0;
    long found = 0;
    var written = store.findKeyspace(DurableWriter.KEYSPACE);
    if (written.isPresent()) {
      found = written.get().count();
      for (int thread = 0; thread < killed.acknowledged().size(); thread++) {
        for (long n = 1; n <= killed.acknowledged().get(thread); n++) {
          byte[] value = written.get().get(DurableWriter.key(thread, n));
          lost += java.util.Arrays.equals(value, DurableWriter.value(thread, n)) ? 0 : 1;
        }
      }
    } else {
      lost = killed.total();
    }
    narrator.claim(
        lost == 0 && found >= killed.total(),
        "acknowledged "
            + Amounts.count(killed.total())
            + ", found "
            + Amounts.count(found)
            + ", lost "
            + Amounts.count(lost));
  }

  private void verify(Store store) {
    try (Meter meter = console.terminalMeter()) {
      store.flush(meter);
      VerifyReport report = store.verify(true, meter);
      meter.wipe();
      report.problems().forEach(narrator::tell);
      narrator.claim(
          report.isSound(),
          "valid: "
              + Amounts.count(report.files(), "file")
              + ", "
              + Amounts.bytes(report.bytes())
              + ", "
              + Amounts.count(report.entries())
              + " entries compared, in "
              + Amounts.time(report.elapsed()));
    }
  }

  private void finish(Duration elapsed, boolean hasFile) {
    narrator.tell("");
    String varve = System.getProperty("varve.command", "varve");
    narrator.claim(
        narrator.broken() == 0,
        narrator.claims()
            - narrator.broken()
            + " of "
            + narrator.claims()
            + " checks passed in "
            + Amounts.time(elapsed));
    if (console.isJson()) {
      return;
    }
    console.line("");
    console.line("Try next:");
    String store = varve + " -d " + (isKept ? quoted(directory.toString()) : "my-store");
    if (isKept) {
      console.line("  " + store + " sql 'SELECT * FROM telemetry LATEST BY room'");
      console.line(
          "  "
              + store
              + (hasFile
                  ? " scan -k data --limit 10"
                  : " scan -k characters --prefix " + Reading.PREFIX));
      console.line("  " + store + " get -k countries JP");
      console.line("  " + store + " shell");
    } else {
      console.line(
          "  " + varve + " -d my-store quickstart              run again and keep the store");
      console.line("  " + store + " sql                     explore it in SQL");
      console.line("  " + store + " serve --pg-port 5432    for psql and redis-cli");
      console.line("  " + varve + " bench --entries 100000              benchmark this machine");
    }
    console.line("  " + varve + " help");
  }

  private static String quoted(String path) {
    return path.matches("[\\w./+:@-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
  }
}
