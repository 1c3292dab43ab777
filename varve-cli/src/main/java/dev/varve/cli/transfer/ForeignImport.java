package dev.varve.cli.transfer;

import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Nearest;
import dev.varve.kv.ExportReport;
import dev.varve.kv.FormatException;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The part of `import` that takes in stores of other products.
final class ForeignImport {
  /** Set by the launcher where it can bring the module. */
  private static final String BRINGS = "varve.brings";

  @Option(
      names = "--from",
      paramLabel = "PRODUCT",
      description =
          "The source product: rocksdb, lmdb, mapdb, mvstore or xodus. Default: detected from the"
              + " files.")
  private @Nullable String product;

  @Option(
      names = "--only",
      paramLabel = "NAME[=KEYSPACE]",
      description =
          "Import only this column family, database, map or store, optionally under another name;"
              + " may be repeated.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--engine",
      paramLabel = "KIND",
      description = "The engine for new keyspaces. Default: lsm for rocksdb, otherwise btree.")
  private @Nullable String engine;

  @Option(
      names = "--types",
      paramLabel = "KEYS[,VALUES]",
      description =
          "For mvstore, the key and value types: object (default), bytes, string or long. For"
              + " rocksdb before version 7, append=DELIMITER gives the StringAppend delimiter. For"
              + " a TtlDB, ttl=SECONDS gives its time to live.")
  private @Nullable String types;

  /// Whether an option was given that an export has no use for.
  boolean isAsked() {
    return product != null || !only.isEmpty() || engine != null || types != null;
  }

  /// Whose store lies there, by what was said or by its files; null when it is none that is known.
  @Nullable String productOf(Path path) throws IOException {
    if (product != null) {
      return product;
    }
    if (!Files.isRegularFile(path) && !Files.isDirectory(path)) {
      // Probing a pipe would consume its first bytes.
      return null;
    }
    ForeignKind kind = ForeignKind.detect(path);
    return kind == null ? null : kind.id();
  }

  /// Whether the launcher is to bring what reads such a store, and to start the command again.
  static boolean isToBeBrought(String product) {
    return Boolean.getBoolean(BRINGS) && isKnown(product) && format(product).isEmpty();
  }

  private static boolean isKnown(String product) {
    return ForeignKind.ids().contains(product);
  }

  private static Optional<ImportFormat> format(String product) {
    Iterator<ImportFormat> formats = ServiceLoader.load(ImportFormat.class).iterator();
    while (true) {
      try {
        if (!formats.hasNext()) {
          return Optional.empty();
        }
        ImportFormat format = formats.next();
        if (format.name().equals(product)) {
          return Optional.of(format);
        }
      } catch (NoClassDefFoundError e) {
        // Without its product's library a format is as good as missing; the next one may have its
        // own.
      }
    }
  }

  private static ImportFormat requireFormat(String product) {
    return format(product)
        .orElseThrow(() ->
            new UsageException(
                isKnown(product)
                    ? "importing from "
                        + product
                        + " needs the varve-import module, which is not installed; see"
                        + " docs/data/import.md"
                    : "unknown product '"
                        + product
                        + "'; "
                        + Nearest.hint(product, ForeignKind.ids())));
  }

  /// Takes in what lies at `path`.
  ///
  /// @param console receives what is not preserved
  ExportReport take(
      StoreAccess access, String from, Path path, ImportMode mode, Meter meter, Console console) {
    ImportFormat format = requireFormat(from);
    @Nullable KeyspaceOptions options =
        engine == null ? null : KeyspaceOptions.of(KeyspaceOptions.engineKind(engine));
    try (ImportFormat.Opened opened = format.open(path, types)) {
      List<ImportSource> chosen = new ArrayList<>();
      for (ImportSource each : only.isEmpty() ? opened.sources() : named(opened.sources())) {
        chosen.add(options == null ? each : new Changed(each, each.keyspace(), options));
      }

      if (mode == ImportMode.OVERWRITE) {
        check(chosen, meter);
      }
      try (StoreAccess.Lease lease = access.existingOrNew()) {
        ExportReport report = lease.store().importFrom(chosen, path, mode, meter);
        meter.wipe();
        for (ImportSource each : chosen) {
          each.warnings()
              .forEach(warning -> console.error("warning: '" + each.keyspace() + "': " + warning));
        }
        return report;
      }
    } catch (IOException e) {
      FormatException unreadable =
          new FormatException(path, path + " cannot be read as " + from + ": " + e.getMessage());
      unreadable.addSuppressed(e);
      throw unreadable;
    }
  }

  /** Reads everything once, before anything is cleared for it. */
  private static void check(List<ImportSource> sources, Meter meter) throws IOException {
    long[] entries = new long[1];
    for (ImportSource each : sources) {
      each.readTo((_, _) -> meter.step("check", "entries", ++entries[0], -1));
    }
  }

  private List<ImportSource> named(List<? extends ImportSource> sources) {
    List<ImportSource> chosen = new ArrayList<>();
    for (String text : only) {
      ImportSource whole = find(sources, text);
      int equals = text.lastIndexOf('=');
      if (whole != null || equals < 0) {
        chosen.add(require(whole, text, sources));
      } else {
        String name = text.substring(0, equals);
        ImportSource found = require(find(sources, name), name, sources);
        chosen.add(new Changed(found, text.substring(equals + 1), found.options()));
      }
    }
    return chosen;
  }

  private static @Nullable ImportSource find(List<? extends ImportSource> sources, String name) {
    for (ImportSource each : sources) {
      if (each.keyspace().equals(name)) {
        return each;
      }
    }
    return null;
  }

  private static ImportSource require(
      @Nullable ImportSource found, String name, List<? extends ImportSource> sources) {
    if (found == null) {
      TreeSet<String> names = new TreeSet<>();
      sources.forEach(each -> names.add(each.keyspace()));
      throw new UsageException("the source has no '" + name + "'; " + Nearest.hint(name, names));
    }
    return found;
  }

  /** A source under another name, or with other options. */
  private record Changed(ImportSource source, String keyspace, KeyspaceOptions options)
      implements ImportSource {
    @Override
    public List<String> warnings() {
      return source.warnings();
    }

    @Override
    public long count() {
      return source.count();
    }

    @Override
    public void readTo(Receiver receiver) throws IOException {
      source.readTo(receiver);
    }
  }
}
