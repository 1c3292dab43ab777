package dev.varve.cli.maintenance;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.ByteText;
import dev.varve.cli.text.EntryCount;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the keyspaces.
@Command(
    name = "keyspaces",
    header = "List the keyspaces.",
    description = "Shows the engine, entry count and size of each keyspace.")
public final class KeyspacesCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(
      names = "--all",
      description = "Include the keyspaces that hold SQL tables, server data and expiring entries.")
  private boolean all;

  KeyspacesCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    try (StoreAccess.Lease lease = root.access().reading()) {
      Table table =
          new Table("", "lrrrr").row("keyspace", "engine", "entries", "keys+values", "memory");
      for (Keyspace keyspace : all ? all(lease.store()) : lease.store().keyspaces()) {
        KeyspaceStats stats = keyspace.stats();
        if (console.isJson()) {
          console.json(json(keyspace, stats));
        } else {
          table.row(
              ByteText.TEXT.line(stats.name().getBytes(StandardCharsets.UTF_8)),
              engine(stats),
              EntryCount.of(keyspace, stats).toString(),
              Amounts.bytes(stats.keyBytes() + stats.valueBytes()),
              Amounts.bytes(stats.memoryBytes()));
        }
      }
      if (!console.isJson()) {
        console.table(table);
        if (!all && !lease.store().layers().isEmpty()) {
          console.note(
              "--all also lists the keyspaces of: " + String.join(", ", lease.store().layers()));
        }
      }
    }
    return ExitCode.DONE;
  }

  /// Returns the user's keyspaces and those of all layers.
  static List<Keyspace> all(Store store) {
    List<Keyspace> all = new ArrayList<>(store.keyspaces());
    store.layers().forEach(layer -> all.addAll(store.layerKeyspaces(layer).values()));
    return all;
  }

  public static String engine(KeyspaceStats stats) {
    return stats.engine().name().toLowerCase(Locale.ROOT);
  }

  static JsonLine json(Keyspace keyspace, KeyspaceStats stats) {
    EntryCount count = EntryCount.of(keyspace, stats);
    return new JsonLine()
        .put("keyspace", stats.name())
        .put("id", stats.id())
        .put("engine", engine(stats))
        .put("entries", count.entries())
        .put("entriesExact", count.exact())
        .put("keyBytes", stats.keyBytes())
        .put("valueBytes", stats.valueBytes())
        .put("memoryBytes", stats.memoryBytes())
        .put("revisions", stats.revisions())
        .put("flushedThrough", stats.flushedThrough())
        .put("fileBytes", stats.fileBytes());
  }
}
