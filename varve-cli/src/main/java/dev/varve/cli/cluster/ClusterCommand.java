package dev.varve.cli.cluster;

import dev.varve.cli.backup.BackupCommand;
import dev.varve.cli.backup.BackupsCommand;
import dev.varve.cli.backup.PruneCommand;
import dev.varve.cli.backup.RestoreTime;
import dev.varve.cli.backup.RetentionChoice;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocalNodes;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cluster.ClusterNode;
import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.NodeFile;
import dev.varve.cluster.Refounding;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RemoteCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates, runs and administers the nodes of a cluster.
@Command(
    name = "cluster",
    header = "Run and administer a replicated cluster.",
    description =
        "Administration goes through any node: the one at --server, the one running in -d, or"
            + " 127.0.0.1:7000.")
final class ClusterCommand {
  private static final String NODE = "A node's id, or its client address as HOST:PORT.";

  private static final String SERIES = "The name of a subdirectory of every node's --backup-dir.";
  private static final String SHARDS = "The number of data shards to spread the slots over.";

  private final VarveCommand root;
  private final Console console;

  ClusterCommand(VarveCommand root) {
    this.root = root;
    this.console = root.console();
  }

  @Command(name = "local", header = "Run a cluster of processes on this host.")
  int local(
      @Mixin NodeOptions options,
      @Mixin SiteKey key,
      @Option(
              names = "--nodes",
              paramLabel = "N",
              defaultValue = "3",
              description = "The number of nodes, on consecutive ports. Default: 3.")
          int nodes,
      @Option(names = "--shards", paramLabel = "N", description = SHARDS)
          @Nullable Integer shards) {
    int wanted = positive("--shards", shards);
    return new LocalCluster(console, path(), options, root.keys(), key, root.isSmall())
        .run(nodes, () -> wanted == 0 || reshard(wanted));
  }

  /// Takes the next step toward a number of shards, and returns whether they are ready.
  private boolean reshard(int shards) {
    try (RemoteCluster leader = connectToLeader()) {
      LayoutStatus layout = leader.layout();
      boolean reached =
          layout.shards().size() == shards + 1 && layout.shards().getFirst().slots() == 0;
      if (!reached && !layout.balancing()) {
        leader.rebalance(shards, 0, false).forEach(console::note);
      }
      return reached && !layout.balancing();
    } catch (StoreIoException e) {
      return false; // An election is under way.
    } catch (UsageException e) {
      if (String.valueOf(e.getMessage()).contains("not the leader")) {
        return false;
      }
      throw e;
    }
  }

  /// Returns an option's value, or 0 if it is absent.
  private static int positive(String option, @Nullable Integer value) {
    if (value != null && value < 1) {
      throw new UsageException(option + " must be at least 1");
    }
    return value == null ? 0 : value;
  }

  @Command(
      name = "rebalance",
      header = "Spread shards, leaders and slots evenly over the nodes.",
      description = "Prints the plan. The cluster carries it out in the background.")
  void rebalance(
      @Option(names = "--shards", paramLabel = "N", description = SHARDS) @Nullable Integer shards,
      @Option(
              names = "--replicas",
              paramLabel = "N",
              description = "The copies of each shard. Initially 3.")
          @Nullable Integer replicas,
      @Option(names = "--dry-run", description = "Change nothing.") boolean dryRun,
      @Option(names = "--wait", description = "Return when the plan is carried out.")
          boolean wait) {
    int shardCount = positive("--shards", shards);
    int replicaCount = positive("--replicas", replicas);
    try (RemoteCluster leader = connectToLeader()) {
      new ClusterReport(console).plan(leader.rebalance(shardCount, replicaCount, dryRun));
      while (wait && !console.interruption().isAsked() && leader.layout().balancing()) {
        Waits.pause(Duration.ofMillis(200));
      }
    }
  }

  @Command(name = "migrate", header = "Move slots to a shard, or control all migrations.")
  void migrate(
      @Option(names = "--slots", paramLabel = "FIRST[-LAST]", description = "The slots to move.")
          @Nullable String slots,
      @Option(names = "--to", paramLabel = "SHARD", description = "Their new shard.")
          @Nullable Integer to,
      @Option(
              names = "--rate",
              paramLabel = "SIZE",
              description = "The most to copy per second. Initially 64MiB.")
          @Nullable String rate,
      @Option(names = "--cancel", description = "Cancel all migrations. Moved slots stay.")
          boolean cancel) {
    if ((slots == null) != (to == null)
        || (slots == null && rate == null && !cancel)
        || (slots != null && !slots.matches("\\d{1,5}(-\\d{1,5})?"))) {
      throw new UsageException("give --slots FIRST-LAST with --to SHARD, or --rate, or --cancel");
    }
    change(
        leader -> {
          if (cancel) {
            leader.cancelMigrations();
          }
          if (rate != null) {
            leader.limitMigrations(ByteSize.parse(rate).bytes());
          }
          if (slots != null && to != null) {
            List<Integer> ends = Stream.of(slots.split("-", -1)).map(Integer::valueOf).toList();
            leader.migrate(ends.getFirst(), ends.getLast(), to);
          }
        },
        "recorded; see 'varve cluster status'");
  }

  @Command(
      name = "run",
      header = "Run a node with a command that is the same on every node and at every start.",
      description =
          "Founds the cluster if no peer has one, joins it from an empty directory, and otherwise"
              + " starts the node at the address that --peers gives it.")
  int run(@Mixin DeclaredNode node) {
    return node.run(console, path(), directory());
  }

  @Command(name = "new-key", header = "Write a key for the nodes of a new cluster.")
  void newKey(
      @Parameters(paramLabel = "FILE", description = "A file that does not exist yet.") Path file) {
    NodeDirectory.createKey(file);
    console.note("wrote " + file + "; give it to 'varve cluster run --key' on every node");
  }

  @Command(
      name = "rotate-key",
      header = "Replace the cluster key on all running nodes, also in a second site.")
  void rotateKey() {
    try (RemoteCluster node = connect()) {
      String id = node.rotateClusterKey();
      if (console.isJson()) {
        console.json(new JsonLine().put("key", id));
      } else {
        console.line("all nodes use the key " + id);
      }
      console.note("new nodes need a new copy of a member's cluster/cluster.key");
    }
  }

  @Command(
      name = "init",
      header = "Create and run the first node.",
      description = "A store in DIR becomes the cluster's data.")
  int init(
      @Mixin NodeOptions options,
      @Mixin NodeAddress address,
      @Mixin SiteKey key,
      @Option(
              names = "--nodes",
              paramLabel = "N",
              defaultValue = "3",
              description = "Serve clients only once this many nodes vote. Default: 3.")
          int nodes) {
    NodeRun.prepareProcess();
    directory().requireNew();
    NodeFile settings =
        address.settings(
            options.config(path(), NodeOptions.DEFAULT_PORT, console), false, List.of());
    directory().init(settings, key.get(), nodes);
    explainJoining();
    if (nodes > 1) {
      console.note(
          "clients are served once " + nodes + " nodes vote; --nodes 1 accepts a single copy");
    }
    return start(options, address, List.of(), false, null);
  }

  @Command(
      name = "join",
      header = "Create and run a further node.",
      description = "The node votes once it has copied the data.")
  int join(
      @Mixin NodeOptions options,
      @Mixin NodeAddress address,
      @Parameters(
              paramLabel = "PEER",
              arity = "1..*",
              description = "A member's host and peer port, such as db1:17000.")
          List<String> peers,
      @Option(
              names = "--key",
              paramLabel = "FILE",
              required = true,
              description = "A copy of a member's cluster/cluster.key.")
          Path key,
      @Option(names = "--learner", description = "Do not vote until promoted.") boolean learner) {
    NodeRun.prepareProcess();
    directory().requireNew();
    ServerConfig config = options.config(path(), NodeOptions.DEFAULT_PORT, console);
    directory()
        .join(address.settings(config, learner, peers.stream().map(Address::parse).toList()), key);
    return start(options, address, List.of(), false, null);
  }

  @Command(
      name = "start",
      header = "Run an existing node.",
      description = "The node keeps its addresses and its zone unless options change them.")
  int start(
      @Mixin NodeOptions options,
      @Mixin NodeAddress address,
      @Option(
              names = "--peers",
              paramLabel = "HOST[:PORT],...",
              arity = "1..*",
              description = "The peer addresses of other members, if these have changed.")
          @Nullable List<String> peers,
      @Option(
              names = "--rebuild",
              description = "Set the node's data aside and copy it from the other nodes.")
          boolean rebuild,
      @Option(names = "--parent", hidden = true) @Nullable Long parent) {
    NodeRun.prepareProcess();
    NodeFile saved = directory().settings();
    ServerConfig config = options.config(path(), saved.address().port(), console);
    NodeFile place = address.changing(saved, config);
    List<Address> seeds =
        PeerList.parse(peers == null ? List.of() : peers, place.peerPort()).peers();
    directory().move(place);
    if (rebuild) {
      console.note("the old files are in " + directory().discardState());
    }
    return new NodeRun(console, parent)
        .run(() -> ClusterNode.start(directory(), config, options.tuning(), seeds), config);
  }

  @Command(
      name = "status",
      header = "Show roles, terms and lag, and the shards' size, load and migrations.",
      description =
          "Exits with 1 unless all nodes are online, none has a problem, and every shard has a"
              + " leader.")
  int status() {
    try (RemoteCluster node = connect()) {
      return new ClusterReport(console).status(node.replicas(), node.layout());
    }
  }

  @Command(
      name = "verify",
      header = "Compare the checksums of all replicas.",
      description = "Exits with 1 if one differs or does not answer.")
  int verify() {
    try (RemoteCluster leader = connectToLeader()) {
      int code = ExitCode.DONE;
      for (LayoutStatus.ShardLoad shard : leader.layout().shards()) {
        code =
            Math.max(
                code,
                new ClusterReport(console)
                    .checksums(shard.shard(), leader.checksums(shard.shard())));
      }
      return code;
    }
  }

  @Command(name = "promote", header = "Make a learner a voter.")
  void promote(@Parameters(paramLabel = "NODE", description = NODE) String node) {
    change(leader -> leader.promote(node), "promoted " + node);
  }

  @Command(name = "remove", header = "Remove a node permanently.")
  void remove(@Parameters(paramLabel = "NODE", description = NODE) String node) {
    try (RemoteCluster leader = connectToLeader()) {
      boolean sharded = leader.layout().shards().size() > 1;
      leader.remove(node);
      console.note(
          sharded
              ? node + " exits once its shards are on other nodes; see 'varve cluster status'"
              : "removed " + node);
    }
  }

  @Command(name = "failover", header = "Hand the leadership of a shard to another voter.")
  void failover(
      @Parameters(paramLabel = "NODE", description = NODE) String node,
      @Option(names = "--shard", paramLabel = "N", description = "The shard. Default: 0.")
          int shard) {
    if (shard < 0) {
      throw new UsageException("--shard must be at least 0");
    }
    change(
        leader -> leader.transferLeadership(node, shard),
        "handed leadership" + (shard == 0 ? "" : " of shard " + shard) + " to " + node);
  }

  @Command(
      name = "backup",
      header = "Back up every shard on its own node, at one instant.",
      description = "Only the changes since the last backup with this name are written.")
  void backup(
      @Parameters(paramLabel = "NAME", description = SERIES) String name,
      @Option(names = "--full", description = "Copy all data, ignoring earlier backups.")
          boolean full) {
    try (RemoteCluster leader = connectToLeader()) {
      BackupCommand.print(console, leader.backups().backup(name, full), false);
    }
  }

  @Command(
      name = "backups",
      header = "List or verify the backups of the shards.",
      description = "With --check, exits with 3 if a backup is corrupt.")
  int backups(
      @Parameters(paramLabel = "NAME", description = SERIES) String name,
      @Option(names = "--check", description = "Read all backups and verify their checksums.")
          boolean check) {
    try (RemoteCluster leader = connectToLeader()) {
      return check
          ? BackupsCommand.print(console, leader.backups().check(name))
          : BackupsCommand.print(
              console, leader.backups().list(name), leader.backups().archives(name));
    }
  }

  @Command(name = "prune", header = "Remove old backups of the shards from all nodes.")
  int prune(
      @Parameters(paramLabel = "NAME", description = SERIES) String name,
      @Mixin RetentionChoice retention) {
    BackupRetention kept = retention.get();
    try (RemoteCluster leader = connectToLeader()) {
      return PruneCommand.print(console, leader.backups().prune(name, kept));
    }
  }

  @Command(
      name = "restore",
      header = "Create and run the first node of a cluster from a backup of the shards.",
      description = "Join empty nodes. Once there are enough, they load the shards.")
  int restore(
      @Parameters(paramLabel = "NAME", description = SERIES) String name,
      @Mixin NodeOptions options,
      @Mixin NodeAddress address,
      @Mixin SiteKey key,
      @Option(
              names = "--nodes",
              paramLabel = "N",
              required = true,
              description = "The number of nodes to spread the shards over.")
          int nodes,
      @Option(
              names = "--backup",
              paramLabel = "N",
              description = "The backup, without its archived log. Default: the newest, with it.")
          @Nullable Integer backup,
      @Option(names = "--to-time", paramLabel = "TIME", description = RestoreTime.DESCRIPTION)
          @Nullable String time,
      @Option(names = "--or-earlier", description = RestoreTime.OR_EARLIER) boolean orEarlier,
      @Option(
              names = "--replicas",
              paramLabel = "N",
              description = "The copies of each shard. Default: as before.")
          @Nullable Integer replicas) {
    NodeRun.prepareProcess();
    ServerConfig config = options.config(path(), NodeOptions.DEFAULT_PORT, console);
    BackupInfo restored =
        new Refounding(directory())
            .restore(
                address.settings(config, false, List.of()),
                key.get(),
                nodes,
                config,
                new Refounding.Source(
                    name,
                    positive("--backup", backup),
                    positive("--replicas", replicas),
                    time == null ? null : RestoreTime.parse(time),
                    orEarlier));
    console.note("restoring backup " + restored.number() + " as of " + restored.made());
    explainJoining();
    if (nodes > 1) {
      console.note(
          "clients are served once " + nodes + " nodes vote; --nodes 1 accepts a single copy");
    }
    return start(options, address, List.of(), false, null);
  }

  @Command(
      name = "recover",
      header = "Bring back a shard, or the cluster, after its majority is lost.",
      description =
          "A data shard is recovered while the cluster runs. Shard 0 is recovered in the"
              + " directories of the stopped survivors. Without --shard, one stopped node becomes a"
              + " new, unsharded cluster.")
  void recover(@Mixin RecoveryChoice choice) {
    if (choice.run(console, this::directory, this::connectToLeader)) {
      explainJoining();
    }
  }

  private void explainJoining() {
    console.note("to add a node, copy " + directory().keyFile() + " to its host and run:");
    console.note(
        "  varve -d DIR cluster join "
            + directory().settings().peerAddress()
            + " --key cluster.key");
  }

  private void change(Consumer<RemoteCluster> action, String result) {
    try (RemoteCluster leader = connectToLeader()) {
      action.accept(leader);
    }
    console.note(result);
  }

  private RemoteCluster connectToLeader() {
    try (RemoteCluster node = connect()) {
      Waits.until(
          Duration.ofSeconds(5),
          () -> node.replicas().stream().anyMatch(each -> each.shard() == 0 && each.isLeader()));
      return node.replicas().stream()
          .filter(each -> each.shard() == 0 && each.isLeader() && !each.self())
          .findFirst()
          .map(leader -> root.server().cluster(console, leader.address()))
          .orElseGet(this::connect);
    }
  }

  RemoteCluster connect() {
    String given = root.server().address();
    if (given != null || root.directory() == null) {
      return root.server()
          .cluster(console, given == null ? "127.0.0.1:" + NodeOptions.DEFAULT_PORT : given);
    }
    List<Path> nodes = LocalNodes.existing(path());
    for (Path node : nodes) {
      try {
        return root.server()
            .cluster(console, new NodeDirectory(node).settings().address().toString());
      } catch (StoreIoException e) {
        if (node.equals(nodes.getLast())) {
          throw e;
        }
      }
    }
    return root.server().cluster(console, directory().settings().address().toString());
  }

  private NodeDirectory directory() {
    return new NodeDirectory(path(), root.keys().provider());
  }

  private Path path() {
    Path directory = root.directory();
    if (directory == null) {
      throw new UsageException("no directory specified; add -d DIR");
    }
    return directory;
  }
}
