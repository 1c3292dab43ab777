package dev.varve.cli.command;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.fs.Clutter;
import dev.varve.kv.FormatException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Opens the store in a directory, and closes it when the command ends.
public final class DirectoryAccess implements StoreAccess {
  private final Console console;
  private final @Nullable Path directory;

  private final @Nullable KeyProvider keys;

  DirectoryAccess(Console console, @Nullable Path directory, @Nullable KeyProvider keys) {
    this.keys = keys;
    this.console = console;
    this.directory = directory;
  }

  public static StoreBuilder builder(Path directory, @Nullable KeyProvider keys) {
    return keys == null ? Varve.builder(directory) : Varve.builder(directory).key(keys);
  }

  private Path directory() {
    if (directory == null) {
      throw new UsageException("no store specified. Give its directory with -d DIR");
    }
    return directory;
  }

  @Override
  public Lease existing() {
    Path wanted = directory();
    requireSomething(wanted);
    try (Meter meter = console.meter()) {
      return new Lease(builder(wanted, keys).mustExist().progress(meter).open(), true);
    }
  }

  @Override
  public Lease reading() {
    Path wanted = directory();
    requireSomething(wanted);
    try (Meter meter = console.meter()) {
      return new Lease(builder(wanted, keys).readOnly().progress(meter).open(), true);
    } catch (UsageException | LimitException needsRecovery) {
      console.note("opening the store for writing to finish its recovery");
      return existing();
    }
  }

  /** Says what to do about a store that is not there in the words of the command. */
  public static void requireSomething(Path wanted) {
    if (isEmpty(wanted)) {
      throw new FormatException(
          wanted,
          "there is no store in "
              + wanted
              + (Files.exists(wanted) ? ", which is empty" : ": the directory does not exist")
              + ". Check the path, or create a store with put, load or quickstart");
    }
  }

  private static boolean isEmpty(Path wanted) {
    if (Files.notExists(wanted)) {
      return true;
    }
    try (DirectoryStream<Path> names =
        Files.newDirectoryStream(wanted, name -> !Clutter.matches(name))) {
      return !names.iterator().hasNext();
    } catch (IOException e) {
      // What is the matter with it is the store's to say.
      return false;
    }
  }

  @Override
  public Lease existingOrNew() {
    Store store;
    try (Meter meter = console.meter()) {
      // A signal does not cancel this: a server that is stopped while it starts exits with 0.
      ProgressListener shown =
          progress -> {
            boolean _ = meter.onProgress(progress);
            return true;
          };
      store = builder(directory(), keys).progress(shown).open();
    }
    if (store.recovery().created()) {
      console.note("created a new " + (keys == null ? "" : "encrypted ") + "store in " + directory);
    }
    return new Lease(store, true);
  }
}
