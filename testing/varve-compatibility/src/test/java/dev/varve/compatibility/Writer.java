package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.NodeFile;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.server.datatype.Slots;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/// A process that runs the scripts' write sections, and then ends without closing anything.
public final class Writer {
  static final Path SCRIPTS = Path.of("scripts");
  static final String PLAIN = "plain";
  static final String ENCRYPTED = "encrypted";
  static final String CLUSTER = "cluster";
  static final String ARCHIVE = ".zip.xz";
  static final String BACKUPS = "backups";
  static final String SERIES = "nightly";
  static final String KEY_FILE = "store.key";
  static final String TOPOLOGY = "topology.txt";

  /// Shard 0 and two data shards.
  static final int SHARDS = 3;

  /// Small enough that the nodes take snapshots and truncate their logs while the scripts run.
  private static final ByteSize SNAPSHOT_AFTER = ByteSize.ofKibibytes(48);

  private static final int HALTED = 9;

  private Writer() {}

  /// Writes the subdirectory `killed`, and the backups and export of a standalone store.
  static void writeAndKill(String kind, Path directory) throws Exception {
    Files.createDirectories(directory);
    Process writer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Writer.class.getName(),
                kind,
                directory.toString())
            .inheritIO()
            .start();
    if (writer.waitFor() != HALTED) {
      throw new IllegalStateException("the " + kind + " fixtures could not be written");
    }
  }

  /// Opens the subdirectory `closed`, a copy of `killed`, and closes it. A standalone store is
  /// flushed, so that the data in the killed copy's log is also frozen in data files.
  static void recoverAndClose(String kind, Path directory) throws Exception {
    Path closed = directory.resolve("closed");
    if (kind.equals(CLUSTER)) {
      try (Site primary = new Site(closed.resolve("primary"), SNAPSHOT_AFTER);
          Site standby = new Site(closed.resolve("standby"), SNAPSHOT_AFTER)) {
        primary.awaitHealthy(SHARDS);
        standby.awaitHealthy(SHARDS);
        standby.catchUp();
        Files.write(directory.resolve(TOPOLOGY), primary.topology());
      }
    } else {
      Store store = Standalone.builder(closed, keyFile(kind, directory)).open();
      try (Standalone _ = new Standalone(store)) {
        // Only a process that has written seals the log.
        store.keyspace("closing").put(new byte[] {1}, new byte[0]);
        store.flush();
      }
    }
  }

  private static Path keyFile(String kind, Path directory) {
    return kind.equals(ENCRYPTED) ? directory.resolve(KEY_FILE) : null;
  }

  /// Takes the kind of fixture and its directory.
  public static void main(String[] arguments) {
    int code = 1;
    try {
      Path directory = Path.of(arguments[1]);
      if (arguments[0].equals(CLUSTER)) {
        writeCluster(directory);
      } else {
        writeStore(arguments[0], directory);
      }
      code = HALTED;
    } catch (Exception | AssertionError e) {
      System.getLogger(Writer.class.getName()).log(System.Logger.Level.ERROR, "Failed", e);
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static void writeStore(String kind, Path directory) throws Exception {
    Path keyFile = keyFile(kind, directory);
    if (keyFile != null) {
      Files.writeString(keyFile, "0123456789abcdef".repeat(4) + "\n");
    }
    Store store =
        Standalone.builder(directory.resolve("killed"), keyFile).options(Standalone.OPTIONS).open();
    Standalone server = new Standalone(store);
    run(server, kind, Script.WRITE);
    store.flush();
    if (keyFile == null) {
      store.backup(directory.resolve("backups"));
    }
    run(server, kind, Script.WRITE_AFTER_FLUSH);
    run(server, kind, Script.WRITE_IN_DOUBT);
    try (OutputStream out = Files.newOutputStream(directory.resolve("export"))) {
      store.exportTo(out);
    }
    store.backup(directory.resolve("backups"));
  }

  private static void writeCluster(Path directory) throws Exception {
    Path first = directory.resolve("killed/primary/node-1");
    NodeFile founder = node(1, List.of());
    new NodeDirectory(first).init(founder);
    Path key = new NodeDirectory(first).keyFile();
    for (int number = 2; number <= 3; number++) {
      new NodeDirectory(first.resolveSibling("node-" + number))
          .join(node(number, List.of(founder.peerAddress())), key);
    }
    new NodeDirectory(directory.resolve("killed/standby/node-4"))
        .init(node(4, List.of()), ClusterKey.read(key));

    Site primary = new Site(directory.resolve("killed/primary"), SNAPSHOT_AFTER);
    Site standby = new Site(directory.resolve("killed/standby"), SNAPSHOT_AFTER);
    primary.awaitHealthy(1);
    standby.awaitHealthy(1);
    primary.admin(admin -> admin.rebalance(SHARDS - 1, 3, false));
    primary.awaitHealthy(SHARDS);
    run(primary, CLUSTER, Script.WRITE);
    primary.admin(admin -> admin.backups().backup(SERIES, true));
    primary.admin(admin -> admin.migrate(0, 2_999, 2));
    Waits.untilNo(() -> primary.shardOf(0) == 2 ? null : "the slots have not moved");
    primary.awaitHealthy(SHARDS);
    standby.admin(admin -> admin.sites().follow(List.of(founder.peerAddress().toString()), false));
    standby.catchUp();
    run(primary, CLUSTER, Script.WRITE_AFTER_FLUSH);
    primary.admin(admin -> admin.backups().backup(SERIES, false));
    standby.catchUp();
    primary.awaitHealthy(SHARDS);
    interrupt(primary);
  }

  /// Stops a migration behind its fence, and a SQL and a Redis transaction after their decisions.
  private static void interrupt(Site site) throws Exception {
    Set<String> steps = Set.of("fenced", "sql-resolving", "finishing");
    Set<String> reached = ConcurrentHashMap.newKeySet();
    site.onStep =
        step -> {
          while (steps.contains(step)) {
            reached.add(step);
            LockSupport.park();
          }
        };
    int slot = Slots.of("string".getBytes(UTF_8));
    site.admin(admin -> admin.migrate(slot, slot, site.shardOf(slot) == 1 ? 2 : 1));
    Waits.untilNo(() -> reached.contains("fenced") ? null : "the migration has no fence");
    Thread.ofPlatform()
        .start(
            new FutureTask<>(
                () -> {
                  run(site, CLUSTER, Script.WRITE_IN_DOUBT);
                  return null;
                }));
    Waits.untilNo(() -> reached.equals(steps) ? null : "only these steps were reached: " + reached);
  }

  static NodeFile node(int number, List<Address> peers) {
    int port = FixtureHost.BASE_PORT + number;
    return new NodeFile(
        new Address(FixtureHost.NAME, port), port + 10, false, peers, "zone-" + number);
  }

  private static void run(Deployment deployment, String kind, String section) throws Exception {
    try (Runner runner = new Runner(deployment)) {
      runner.record(Script.readAll(SCRIPTS, kind), section);
    }
  }
}
