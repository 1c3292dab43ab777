package dev.varve.cli;

import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.input.Inputs;
import dev.varve.kv.ExportReport;
import dev.varve.kv.ImportMode;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.server.migration.RdbImport;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Takes an export, or another product's store, into a store.
@Command(
    name = "import",
    header = "Import an export, an RDB or MCAP file, or another database.",
    description =
        "Import a Varve export (plain or gzipped), or a RocksDB, LMDB, MapDB, H2 MVStore or Xodus"
            + " database. Missing keyspaces are created. Existing ones keep their engine and must"
            + " be empty unless --overwrite is given. The source is never modified, and a failed"
            + " import leaves the target as it was. An MCAP recording, or a directory of them,"
            + " becomes one SQL table per topic; repeat an interrupted MCAP import to complete it."
            + " A Redis or Valkey RDB file, or a directory of them, becomes the Redis data of a"
            + " store that has none.")
final class ImportCommand implements Callable<Integer> {

  private final VarveCommand root;

  @Option(
      names = "--overwrite",
      description = "Replace the contents of existing keyspaces. Not with standard input.")
  private boolean overwrite;

  @Option(
      names = "--export-key-file",
      paramLabel = "FILE",
      description = "The key of an encrypted export, if it is not the store's.")
  private @Nullable Path exportKeyFile;

  @Mixin private ForeignImport foreign = new ForeignImport();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description =
          "The export, RDB or MCAP file, - for standard input, or another product's directory or"
              + " file.")
  private String file = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "STORE",
      description = "The store's directory (unless -d is given); created if missing.")
  private @Nullable Path store;

  ImportCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    boolean standard = file.equals(ExportCommand.STANDARD_STREAM);
    if (standard && overwrite) {
      throw new UsageException("--overwrite needs a file, not standard input");
    }
    if (standard && root.isPrompt()) {
      throw new UsageException("the shell is using standard input; give a file name");
    }
    Path path = Path.of(file);
    @Nullable String product = standard || !Files.exists(path) ? null : foreign.productOf(path);
    if (product != null && !root.isPrompt() && ForeignImport.isToBeBrought(product)) {
      return ExitCode.BRING;
    }
    StoreAccess access = root.access(store);
    if (product != null) {
      return fromProduct(access, product, path);
    }
    List<Path> snapshots = standard ? List.of() : RedisImport.find(path);
    if (!snapshots.isEmpty()) {
      checkRedisOptions();
      return RedisImport.run(snapshots, access, root.console());
    }
    InputStream piped =
        standard ? Inputs.decompress(root.console().streams().in()) : InputStream.nullInputStream();
    if (standard && RdbImport.isRdb(piped)) {
      checkRedisOptions();
      return RedisImport.run(piped, "standard input", access, root.console());
    }
    List<Path> recordings = standard ? List.of() : RecordingImport.find(path);
    if (!recordings.isEmpty()) {
      if (overwrite || foreign.isAsked()) {
        throw new UsageException(
            "--overwrite, --only, --engine and --types do not apply to MCAP files");
      }
      return RecordingImport.run(recordings, access, root.console());
    }
    if (foreign.isAsked() && (standard || Files.exists(path))) {
      throw new UsageException(
          "--only, --engine and --types are for stores of other products, and "
              + file
              + " was not recognized as one; name the product with --from");
    }
    Console console = root.console();
    ExportReport report;
    try (Meter meter = console.meter()) {
      report =
          standard
              ? take(access, piped, Path.of("standard input"), meter)
              : fromFile(access, Path.of(file), meter);
    } catch (CancellationException e) {
      console.note("nothing was imported");
      throw e;
    }
    if (console.isJson()) {
      console.json(ExportCommand.json(report));
    } else {
      console.line("imported " + ExportCommand.summary(report));
    }
    return ExitCode.DONE;
  }

  private void checkRedisOptions() {
    if (overwrite || foreign.isAsked()) {
      throw new UsageException(
          "--overwrite, --only, --engine and --types do not apply to RDB files");
    }
  }

  private int fromProduct(StoreAccess access, String product, Path path) {
    Console console = root.console();
    ExportReport report;
    try (Meter meter = console.meter()) {
      ImportMode mode = overwrite ? ImportMode.OVERWRITE : ImportMode.INTO_EMPTY;
      report = foreign.take(access, product, path, mode, meter, console);
    } catch (CancellationException e) {
      console.note("nothing was imported");
      throw e;
    }
    if (console.isJson()) {
      console.json(ExportCommand.json(report));
    } else {
      console.line(
          "imported "
              + ExportCommand.summary(report)
              + "; verified the count and the checksum of each keyspace");
    }
    return ExitCode.DONE;
  }

  private ExportReport fromFile(StoreAccess access, Path path, Meter meter) throws IOException {
    if (Files.isDirectory(path)) {
      throw new UsageException(
          path
              + " is a directory, but not a recognized database; give an export file, or name the"
              + " product with --from");
    }
    if (!Files.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    ProgressListener listener = meter;
    // A pipe can be read only once, so it cannot be checked in advance.
    if (Files.isRegularFile(path)) {
      try (BufferedInputStream raw = new BufferedInputStream(Inputs.open(path))) {
        listener = Inputs.isGzip(raw) ? meter : ofFile(meter, Files.size(path));
        ExportReport _ = Varve.checkExport(decrypt(Inputs.decompress(raw), path), path, listener);
      }
    }
    try (InputStream raw = Inputs.open(path)) {
      return take(access, Inputs.decompress(raw), path, listener);
    }
  }

  /** Of a file it is known how many bytes there are. */
  private static ProgressListener ofFile(Meter meter, long bytes) {
    return progress ->
        meter.onProgress(
            new Progress(
                progress.task(), progress.unit(), progress.done(), bytes, progress.elapsed()));
  }

  private ExportReport take(
      StoreAccess access, InputStream in, Path name, ProgressListener listener) {
    InputStream plain = decrypt(in, name);
    try (StoreAccess.Lease lease = access.existingOrNew()) {
      ImportMode mode = overwrite ? ImportMode.OVERWRITE : ImportMode.INTO_EMPTY;
      return lease.store().importFrom(plain, name, mode, listener);
    }
  }

  private InputStream decrypt(InputStream in, Path name) {
    return Varve.decryptExport(
        in, name, exportKeyFile == null ? root.storeKeys() : KeyFile.at(exportKeyFile));
  }
}
