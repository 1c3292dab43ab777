package dev.varve.cli.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.ByteText;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Compacts one keyspace or all.
@Command(
    name = "compact",
    header = "Reclaim the disk space of deleted and overwritten entries.",
    description = "Flush the store and compact its files. It is safe to interrupt.")
final class CompactCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(
      names = {"-k", "--keyspace"},
      paramLabel = "KEYSPACE",
      description = "The keyspace. Default: all.")
  private @Nullable String name;

  CompactCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    try (StoreAccess.Lease lease = root.access().existing();
        Meter meter = root.console().meter()) {
      Store store = lease.store();
      List<Keyspace> chosen =
          name == null ? KeyspacesCommand.all(store) : List.of(KeyspaceChoice.find(store, name));
      store.flush(meter);
      for (Keyspace keyspace : chosen) {
        long before = keyspace.stats().fileBytes();
        store.compact(keyspace, KeyRange.all(), meter);
        meter.wipe();
        show(keyspace.name(), before, keyspace.stats().fileBytes());
      }
    }
    return ExitCode.DONE;
  }

  private void show(String keyspace, long before, long after) {
    Console console = root.console();
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("keyspace", keyspace)
              .put("fileBytesBefore", before)
              .put("fileBytes", after));
    } else {
      console.line(
          "compacted %s from %s to %s"
              .formatted(
                  ByteText.TEXT.line(keyspace.getBytes(UTF_8)),
                  Amounts.bytes(before),
                  Amounts.bytes(after)));
    }
  }
}
