package dev.varve.cli.transfer;

import dev.varve.KeyFile;
import dev.varve.Locations;
import dev.varve.Varve;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.Signature;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.load.LoadFormat;
import dev.varve.kv.ExportReport;
import dev.varve.kv.FormatException;
import dev.varve.kv.ImportMode;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.mcap.BagDirectory;
import dev.varve.server.sql.FileLoader.Listener;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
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
    header = "Import an export, an RDB file, a recording or another database.",
    description =
        "Import a Varve export (plain or compressed), or a RocksDB, LMDB, MapDB, H2 MVStore or"
            + " Xodus database. Missing keyspaces are created. Existing ones keep their engine and"
            + " must be empty unless --overwrite is given. The source is never modified, and a"
            + " failed import leaves the target as it was. An MCAP file or a ROS bag, or a"
            + " directory of them, becomes one SQL table per topic; repeat its import to complete"
            + " an interrupted one. A SQLite database, or its .dump, becomes SQL tables. A Redis or"
            + " Valkey RDB file, or a directory of them, becomes the Redis data of a store that has"
            + " none.")
final class ImportCommand implements Callable<Integer> {
  /// A shorter file may be an export that was cut off.
  private static final int MAGIC_BYTES = 8;

  private static final String ONLY_SQLITE = "--skip-unsupported is only for SQLite files";

  private final VarveCommand root;

  @Option(
      names = "--compact",
      description = "For a recording: keep no copy of decoded messages in the column raw.")
  private boolean compact;

  @Option(
      names = "--skip-unsupported",
      description =
          "For a SQLite database: load it without the rules, views and triggers that cannot be"
              + " kept.")
  private boolean skipsUnsupported;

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
          "The export, RDB file or recording, - for standard input, or another product's directory"
              + " or file.")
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
    Path path = Locations.parse(file);
    @Nullable String product = standard || !Files.exists(path) ? null : foreign.productOf(path);
    if (product != null && !root.isPrompt() && ForeignImport.isToBeBrought(product)) {
      return ExitCode.BRING;
    }
    StoreAccess access = root.access(store);
    if (overwrite && root.server().isGiven()) {
      throw new UsageException("--overwrite is not available with --server");
    }
    if (compact && (standard || RecordingImport.find(path).files().isEmpty())) {
      throw new UsageException("--compact is only for MCAP files and ROS bags");
    }
    if (skipsUnsupported
        && (product != null
            || (!standard
                && Files.exists(path)
                && (!RedisImport.find(path).isEmpty()
                    || !RecordingImport.find(path).files().isEmpty())))) {
      throw new UsageException(ONLY_SQLITE);
    }
    if (product != null) {
      return staged(access, target -> fromProduct(target, product, path));
    }
    List<Path> snapshots = standard ? List.of() : RedisImport.find(path);
    if (!snapshots.isEmpty()) {
      checkNoOptions("RDB");
      return staged(access, target -> RedisImport.run(snapshots, target, root.console()));
    }
    BagDirectory bag = standard ? null : RecordingImport.find(path);
    if (bag != null && !bag.files().isEmpty()) {
      checkNoOptions("MCAP or ROS bag");
      int code = fromRecordings(access, bag.files());
      bag.problems().forEach(root.console()::error);
      return bag.problems().isEmpty() ? code : Math.max(code, ExitCode.DIFFERS);
    }
    if (foreign.isAsked() && (standard || Files.exists(path))) {
      throw new UsageException(
          "--only, --engine and --types are for stores of other products, and "
              + file
              + " was not recognized as one; name the product with --from");
    }
    if (Files.isDirectory(path) && !standard) {
      throw new UsageException(
          path
              + " is a directory, but not a recognized database; give an export file, or name the"
              + " product with --from");
    }
    if (!standard) {
      InputFile.requireFile(path);
    }
    try (BufferedInputStream in =
        Inputs.decompress(standard ? root.console().streams().in() : Inputs.open(path))) {
      return fromContent(access, in, !standard && Files.isRegularFile(path) ? path : null);
    }
  }

  /// Chooses the reader by the first bytes. `regular` is the file, unless `in` is a pipe.
  private int fromContent(StoreAccess access, BufferedInputStream in, @Nullable Path regular)
      throws IOException {
    String name = file.equals(ExportCommand.STANDARD_STREAM) ? InputFile.STANDARD_INPUT : file;
    Signature signature = Signature.of(in);
    if (skipsUnsupported && !isSqlite(signature) && signature != Signature.ZIP) {
      throw new UsageException(ONLY_SQLITE);
    }
    if (signature == Signature.RDB) {
      checkNoOptions("RDB");
      return staged(access, target -> RedisImport.run(in, name, target, root.console()));
    }
    if (isSqlite(signature)
        || signature == Signature.MCAP
        || signature == Signature.ROS_BAG
        || (signature == Signature.ZIP
            && regular != null
            && hasTables(regular, InputFile.Choice.of(null)))) {
      checkNoOptions(isSqlite(signature) ? "SQLite" : "MCAP, ROS bag or zip");
      TableLoading loading =
          TableLoading.withDefaults(
              root, access, skipsUnsupported ? new String[] {"--skip-unsupported"} : new String[0]);
      return regular == null ? loading.run(name, in) : loading.run(regular);
    }
    if (signature != null && signature != Signature.VARVE) {
      throw signature.unsupported(name);
    }
    LoadFormat rows = signature == null && !Signature.isBinary(in) ? LoadFormat.find(name) : null;
    if (rows != null) {
      throw new UsageException(
          name
              + " seems to be a "
              + rows.text()
              + " file; load it with varve load FILE --table NAME");
    }
    if (signature == null && Inputs.peek(in, MAGIC_BYTES).length == MAGIC_BYTES) {
      throw new FormatException(
          Path.of(name),
          name
              + " is not a Varve export, nor another format that import reads; see varve help"
              + " import");
    }
    return staged(access, target -> fromExport(target, in, regular, name));
  }

  /// Returns whether a regular file, after unpacking, names its own tables.
  static boolean hasTables(Path path, InputFile.Choice choice) throws IOException {
    if (!Files.isRegularFile(path)) {
      return false;
    }
    try (InputFile input = InputFile.open(path, path.toString(), choice, new Listener() {})) {
      return input.format().hasTables();
    } catch (UsageException _) {
      // The caller explains what it needs instead.
      return false;
    }
  }

  private static boolean isSqlite(@Nullable Signature signature) {
    return signature == Signature.SQLITE
        || signature == Signature.SQLITE_DUMP
        || signature == Signature.SQLITE_SCRIPT;
  }

  private interface Reader {
    int into(StoreAccess target) throws IOException;
  }

  private int staged(StoreAccess access, Reader reader) throws IOException {
    if (!root.server().isGiven()) {
      return reader.into(access);
    }
    try (ServerImport staging = new ServerImport(access, root.console())) {
      return reader.into(staging);
    }
  }

  private int fromRecordings(StoreAccess access, List<Path> recordings) throws IOException {
    if (!root.server().isGiven()) {
      return RecordingImport.run(recordings, compact, access, root.console());
    }
    int code = ExitCode.DONE;
    for (Path recording : recordings) {
      if (!RecordingImport.skips(recording, root.console())) {
        code =
            Math.max(
                code,
                TableLoading.withDefaults(
                        root, access, compact ? new String[] {"--compact"} : new String[0])
                    .run(recording));
      } else {
        code = ExitCode.DIFFERS;
      }
    }
    return code;
  }

  private int fromExport(StoreAccess access, InputStream in, @Nullable Path regular, String name)
      throws IOException {
    Console console = root.console();
    ExportReport report;
    try (Meter meter = console.meter()) {
      report = take(access, in, Path.of(name), regular == null ? meter : check(regular, meter));
    } catch (CancellationException e) {
      console.note("nothing was imported");
      throw e;
    }
    access.publish();
    if (console.isJson()) {
      console.json(ExportCommand.json(report));
    } else {
      console.line("imported " + ExportCommand.summary(report));
    }
    return ExitCode.DONE;
  }

  private void checkNoOptions(String format) {
    if (overwrite || foreign.isAsked()) {
      throw new UsageException(
          "--overwrite, --only, --engine and --types do not apply to " + format + " files");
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
    access.publish();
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

  /// Verifies an export before the store is changed, and returns the listener for its import.
  private ProgressListener check(Path path, Meter meter) throws IOException {
    try (BufferedInputStream raw = new BufferedInputStream(Inputs.open(path))) {
      ProgressListener listener =
          Inputs.isCompressed(raw) ? meter : ofFile(meter, Files.size(path));
      try (BufferedInputStream in = Inputs.decompress(raw)) {
        ExportReport _ = Varve.checkExport(decrypt(in, path), path, listener);
      }
      return listener;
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
