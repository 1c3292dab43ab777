package dev.varve.cli.transfer;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.text.Amounts;
import dev.varve.fs.Clutter;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.migration.MigrationException;
import dev.varve.server.redis.migration.RdbImport;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/// The part of `import` that reads Redis's RDB files.
final class RedisImport {
  private RedisImport() {}

  /// Returns the RDB file at this path, or those in this directory; empty if there are none.
  static List<Path> find(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      try (Stream<Path> files = Files.list(path)) {
        List<Path> all = files.filter(file -> !Clutter.matches(file)).sorted().toList();
        if (all.stream().anyMatch(file -> file.toString().endsWith(".aof.manifest"))) {
          throw new UsageException(
              path + " holds an append-only file; import the file that SAVE writes");
        }
        return all.stream().filter(RedisImport::hasRdbName).filter(Files::isRegularFile).toList();
      }
    } else if (!Files.isRegularFile(path)) {
      return List.of();
    }
    try (InputStream in = Inputs.decompress(Inputs.open(path))) {
      return RdbImport.isRdb(in) || hasRdbName(path) ? List.of(path) : List.of();
    }
  }

  private static boolean hasRdbName(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).matches("(?s).*\\.rdb(\\.gz|\\.zst)?");
  }

  static int run(List<Path> files, StoreAccess access, Console console) throws IOException {
    return run(
        access,
        console,
        (target, meter) -> {
          for (Path file : files) {
            try (BufferedInputStream raw = new BufferedInputStream(Inputs.open(file))) {
              long total = Inputs.isCompressed(raw) ? -1 : Files.size(file);
              try (InputStream in = Inputs.decompress(raw)) {
                add(target, in, file.toString(), total, meter);
              }
            }
          }
        });
  }

  /// Imports from a pipe.
  static int run(InputStream in, String name, StoreAccess access, Console console)
      throws IOException {
    return run(access, console, (target, meter) -> add(target, in, name, -1, meter));
  }

  private interface Source {
    void addTo(RdbImport target, Meter meter) throws IOException;
  }

  private static void add(RdbImport target, InputStream in, String name, long total, Meter meter)
      throws IOException {
    try {
      target.add(in, done -> meter.step("import " + name, "bytes", done, total));
    } catch (MigrationException e) {
      throw new UsageException(name + ": " + e.getMessage() + "; nothing was imported");
    }
  }

  private static int run(StoreAccess access, Console console, Source source) throws IOException {
    RdbImport.Report report;
    try (StoreAccess.Lease lease = access.existingOrNew();
        RdbImport target = new RdbImport(lease.store());
        Meter meter = console.meter()) {
      source.addTo(target, meter);
      report = target.finish();
    } catch (CancellationException e) {
      console.note("nothing was imported");
      throw e;
    }
    access.publish();
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("keys", report.keys())
              .put("expired", report.expired())
              .put("libraries", report.libraries())
              .put("skipped_modules", report.skippedModules()));
      return ExitCode.DONE;
    }
    report
        .skippedModules()
        .forEach(
            name -> console.note("skipped the data of the module type " + name + " outside keys"));
    console.line(
        "imported "
            + Amounts.count(report.keys(), "Redis key")
            + (report.libraries() == 0
                ? ""
                : " and "
                    + report.libraries()
                    + (report.libraries() == 1 ? " function library" : " function libraries"))
            + (report.expired() == 0
                ? ""
                : "; left out " + Amounts.count(report.expired(), "expired or empty key")));
    return ExitCode.DONE;
  }
}
