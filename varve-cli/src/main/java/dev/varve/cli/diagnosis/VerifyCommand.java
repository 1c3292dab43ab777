package dev.varve.cli.diagnosis;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.Store;
import dev.varve.kv.VerifyReport;
import dev.varve.server.redis.client.RemoteStore;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.verify.TableVerifier;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Checks the store's files.
@Command(
    name = "verify",
    header = "Check every file and every checksum.",
    description = "Exits with 3 if the store is corrupt.")
public final class VerifyCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(
      names = "--deep",
      description =
          "Also rebuild the state from the files and compare every entry, and compare each SQL"
              + " index with its rows.")
  private boolean deep;

  VerifyCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    try (StoreAccess.Lease lease = root.access().reading();
        Meter meter = console.meter()) {
      VerifyReport report = lease.store().verify(deep, meter);
      meter.wipe();
      if (deep && report.isSound() && lease.store().layers().contains(Storage.LAYER)) {
        report = withTables(report, lease.store());
      }
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("sound", report.isSound())
                .put("deep", deep)
                .put("files", report.files())
                .put("bytes", report.bytes())
                .put("entries", report.entries())
                .put("problems", report.problems())
                .put("notices", report.notices())
                .put("nanos", report.elapsed().toNanos()));
      } else {
        report.problems().forEach(problem -> console.line("problem: " + problem));
        report.notices().forEach(notice -> console.line("notice: " + notice));
        console.line(text(report, deep));
      }
      return report.isSound() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  private VerifyReport withTables(VerifyReport files, Store store) {
    long start = System.nanoTime();
    TableVerifier.Report sql =
        root.server().isGiven() ? RemoteStore.verifyTables(store) : verifyTables(store);
    root.console()
        .note(
            "compared SQL indexes ("
                + sql.indexes()
                + ") with "
                + Amounts.count(sql.rows(), "row")
                + " in "
                + Amounts.count(sql.tables(), "table"));
    return new VerifyReport(
        files.files(),
        files.bytes(),
        files.entries(),
        sql.problems(),
        Stream.concat(files.notices().stream(), sql.notices().stream()).toList(),
        files.elapsed().plusNanos(System.nanoTime() - start));
  }

  private static TableVerifier.Report verifyTables(Store store) {
    try (Database database = Database.on(store)) {
      return database.verify();
    }
  }

  /// The report in one line.
  public static String text(VerifyReport report, boolean deep) {
    return (report.isSound() ? "valid: " : "CORRUPT: ")
        + Amounts.count(report.files(), "file")
        + ", "
        + Amounts.bytes(report.bytes())
        + (deep
            ? ", " + Amounts.count(report.entries()) + " entries compared with the files"
            : ", all checksums checked")
        + ", "
        + Amounts.time(report.elapsed());
  }
}
