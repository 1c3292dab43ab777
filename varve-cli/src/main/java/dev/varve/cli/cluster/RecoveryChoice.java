package dev.varve.cli.cluster;

import dev.varve.cli.console.Console;
import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.Refounding;
import dev.varve.cluster.net.Address;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.client.RemoteCluster;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `cluster recover`, which select one of four procedures.
final class RecoveryChoice {
  @Option(
      names = "--accept-data-loss",
      description = "Confirm that writes which the survivor or the backup lacks are lost.")
  private boolean accepted;

  @Option(names = "--shard", paramLabel = "N", description = "Recover only this shard.")
  private @Nullable Integer shard;

  @Option(
      names = "--from",
      paramLabel = "NAME",
      description = "Restore the data shard from these backups instead of a surviving replica.")
  private @Nullable String series;

  @Option(
      names = "--backup",
      paramLabel = "N",
      description =
          "With --from: the backup, without its archived log. Default: the newest, with it.")
  private @Nullable Long backup;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "For shard 0, on the first survivor: the number of survivors.")
  private @Nullable Integer nodes;

  @Option(
      names = "--join",
      paramLabel = "PEER",
      description = "For shard 0, on the other survivors: the host and peer port of the first.")
  private @Nullable String peer;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "With --join: a copy of the first survivor's new cluster.key.")
  private @Nullable Path key;

  /// Recovers, and returns whether the node has become a cluster that empty nodes must join.
  boolean run(Console console, Supplier<NodeDirectory> directory, Supplier<RemoteCluster> cluster) {
    validate();
    if (shard != null && shard > 0) {
      try (RemoteCluster leader = cluster.get()) {
        leader.backups().recover(shard, series, backup == null ? 0 : backup).forEach(console::note);
      }
      return false;
    }
    NodeDirectory node = directory.get();
    Path kept;
    if (peer != null && key != null) {
      kept = new Refounding(node).rejoin(Address.parse(peer), key);
    } else {
      kept = nodes == null ? node.recover() : new Refounding(node).recover(nodes);
    }
    console.note("recovered; the old files are in " + kept);
    console.note("run the node with 'varve cluster start'");
    if (nodes != null && nodes > 1) {
      console.note("copy " + node.keyFile() + " to each other survivor and run there:");
      console.note(
          "  varve -d DIR cluster recover --shard 0 --accept-data-loss --key cluster.key --join "
              + node.settings().peerAddress());
    }
    return shard == null;
  }

  private void validate() {
    boolean first = shard != null && shard == 0;
    boolean data = shard != null && shard > 0;
    require(shard == null || shard >= 0, "--shard must be at least 0");
    require(
        series == null || data,
        "--from needs --shard with a data shard; to restore shard 0, use 'varve cluster restore'");
    require(
        backup == null || (series != null && backup > 0),
        "--backup needs --from and a number of at least 1");
    require(
        first || (nodes == null && peer == null && key == null),
        "--nodes, --join and --key need --shard 0");
    require(
        !first || (nodes == null ? peer != null && key != null : peer == null && key == null),
        "with --shard 0, give --nodes on the first survivor, and --join and --key on the others");
    require(
        accepted,
        data
            ? "recovery loses the writes that the survivor or the backup lacks; make sure that the"
                + " lost nodes are stopped, and add --accept-data-loss"
            : "recovery loses the writes that this node never received; stop all nodes and add"
                + " --accept-data-loss");
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new UsageException(problem);
    }
  }
}
