package dev.varve.cli.diagnosis;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.maintenance.KeyspacesCommand;
import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.ByteText;
import dev.varve.cluster.NodeDirectory;
import dev.varve.kv.Advice;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LsmStats;
import dev.varve.kv.StoreStats;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.client.RemoteCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// Says what would serve a store better.
@Command(
    name = "doctor",
    header = "Recommend engine, memory and durability settings.",
    description =
        "Analyze sizes, files, levels, options and the last recovery, and print recommendations"
            + " with the statistics behind them. Workload statistics are collected only while a"
            + " store is open, so the advice is more complete in varve shell or from Store.advice()"
            + " in your application.")
final class DoctorCommand implements Callable<Integer> {
  private static final String UNKNOWN =
      "no workload statistics yet, because the store was just opened; call Store.advice() in your"
          + " application for advice on reads, writes, stalls and caching";

  private final VarveCommand root;

  DoctorCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    String server = server();
    StoreAccess access = server == null ? root.access() : root.server().access(console, server);
    try (StoreAccess.Lease lease = access.reading()) {
      StoreStats stats = lease.store().stats();
      List<Advice> advice = lease.store().advice();
      DiskWrites writes = DiskWrites.of(lease.store());
      List<String> cluster = server == null ? List.of() : clusterFindings(server);
      if (console.isJson()) {
        JsonLine summary =
            new JsonLine()
                .put("keyspaces", stats.keyspaces().size())
                .put("diskBytes", stats.diskBytes())
                .put("memoryBytesMax", stats.memoryBytesMax())
                .put("advice", advice.size() + cluster.size())
                .put("useIsKnown", root.isLongRunning());
        console.json(writes.addTo(summary));
        advice.forEach(each -> console.json(json(each)));
        cluster.forEach(
            each -> console.json(new JsonLine().put("topic", "cluster").put("change", each)));
        return ExitCode.DONE;
      }
      console.table(table(stats));
      console.line("");
      console.line("written per day: " + writes.text());
      for (Advice each : advice) {
        console.line("");
        console.line(subject(each) + ": " + each.change());
        console.line("  because " + each.reason());
        each.figures().forEach(figure -> console.line("  " + figure.name() + ": " + text(figure)));
      }
      for (String finding : cluster) {
        console.line("");
        console.line("the cluster: " + finding);
      }
      int count = advice.size() + cluster.size();
      console.line("");
      console.line(count == 0 ? "no recommendations" : Amounts.count(count, "recommendation"));
      if (!root.isLongRunning()) {
        console.note(UNKNOWN);
      }
    }
    return ExitCode.DONE;
  }

  /// Returns the address of `--server`, or of the cluster's node in the directory, or null.
  private @Nullable String server() {
    Path directory = root.server().isGiven() ? null : root.directory();
    return directory != null && Files.exists(new NodeDirectory(directory).keyFile())
        ? new NodeDirectory(directory).settings().address().toString()
        : root.server().address();
  }

  private List<String> clusterFindings(String address) {
    try (RemoteCluster node = root.server().cluster(root.console(), address)) {
      return ClusterFindings.withAdvice(node.replicas(), node.layout());
    } catch (UsageException e) {
      return List.of(); // The server is standalone, or this user may not see its cluster.
    }
  }

  private static Table table(StoreStats stats) {
    Table table =
        new Table("", "lrrrrr")
            .row("keyspace", "engine", "keys+values", "memory", "files", "levels");
    for (KeyspaceStats each : stats.keyspaces()) {
      table.row(
          name(each.name()),
          KeyspacesCommand.engine(each),
          Amounts.bytes(each.keyBytes() + each.valueBytes()),
          Amounts.bytes(each.memoryBytes()),
          Amounts.bytes(each.fileBytes()),
          levels(each.lsm()));
    }
    return table.row(
        "total",
        "",
        "",
        Amounts.bytes(stats.memoryBytes()) + " of " + Amounts.bytes(stats.memoryBytesMax()),
        Amounts.bytes(stats.diskBytes()) + " including the log",
        "");
  }

  private static String levels(@Nullable LsmStats lsm) {
    return lsm == null
        ? ""
        : Long.toString(lsm.levels().stream().filter(level -> level.files() > 0).count());
  }

  private static String name(String keyspace) {
    return ByteText.TEXT.line(keyspace.getBytes(StandardCharsets.UTF_8));
  }

  private static String subject(Advice advice) {
    String keyspace = advice.keyspace();
    return keyspace == null ? "the store" : "keyspace " + name(keyspace);
  }

  private static String text(Advice.Figure figure) {
    return switch (figure.unit()) {
      case COUNT -> Amounts.count(figure.value());
      case BYTES -> Amounts.bytes(figure.value());
      case NANOS -> Amounts.nanos(figure.value());
      case PERCENT -> figure.value() + " %";
    };
  }

  private static JsonLine json(Advice advice) {
    Map<String, String> figures = new LinkedHashMap<>();
    advice.figures().forEach(figure -> figures.put(figure.name(), text(figure)));
    return new JsonLine()
        .put("topic", advice.topic().name().toLowerCase(Locale.ROOT))
        .put("keyspace", advice.keyspace())
        .put(
            "engine",
            advice.engine() == null ? null : advice.engine().name().toLowerCase(Locale.ROOT))
        .put("change", advice.change())
        .put("reason", advice.reason())
        .put("figures", figures);
  }
}
