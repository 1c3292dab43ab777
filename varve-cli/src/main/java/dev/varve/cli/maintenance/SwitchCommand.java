package dev.varve.cli.maintenance;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.EntryCount;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Gives a keyspace another engine.
@Command(
    name = "switch",
    header = "Change the engine or options of a keyspace.",
    description =
        "Copy the keyspace into a new engine, which then replaces the old one. This needs space for"
            + " both copies. If interrupted, the keyspace keeps all entries in either the old or"
            + " the new engine. See doctor for recommendations.")
final class SwitchCommand implements Callable<Integer> {
  private final VarveCommand root;
  @Mixin private KeyspaceChoice keyspace = new KeyspaceChoice();

  @Option(
      names = "--engine",
      paramLabel = "KIND",
      required = true,
      description = "The new engine: array, rbtree, hash, btree or lsm.")
  private String engine = "";

  @Option(
      names = "--option",
      paramLabel = "NAME=VALUE",
      description = "An engine option, such as compression=zstd; may be repeated.")
  private List<String> options = new ArrayList<>();

  SwitchCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    EngineKind kind = KeyspaceOptions.engineKind(engine);
    KeyspaceOptions wanted =
        options.isEmpty()
            ? KeyspaceOptions.of(kind)
            : KeyspaceOptions.parse("engine=" + engine + "\n" + String.join("\n", options));
    Console console = root.console();
    try (StoreAccess.Lease lease = root.access().existing();
        Meter meter = console.meter()) {
      Keyspace target = keyspace.existing(lease.store());
      String before = name(target.options().engine());
      long begun = System.nanoTime();
      lease.store().switchEngine(target, wanted, meter);
      Duration elapsed = Duration.ofNanos(System.nanoTime() - begun);
      meter.wipe();
      EntryCount entries = EntryCount.of(target, target.stats());
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("keyspace", target.name())
                .put("from", before)
                .put("to", name(kind))
                .put("entries", entries.entries())
                .put("entriesExact", entries.exact())
                .put("nanos", elapsed.toNanos()));
      } else {
        console.line(
            "switched "
                + target.name()
                + " from "
                + before
                + " to "
                + name(kind)
                + ", "
                + entries
                + " entries, in "
                + Amounts.time(elapsed));
      }
    }
    return ExitCode.DONE;
  }

  private static String name(EngineKind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
