package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestServer;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.compat.RedisScript.Step;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.data.DataCommands;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.LocalCommitter;
import dev.varve.server.writepath.PendingView;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// A server under a [Configuration], with what that does between the steps of a script.
final class ConfiguredServer implements ScriptPlayer.Target, AutoCloseable {
  private static final List<String> TABLES = List.of("keys", "parts", "expiry");

  /// For each data command, whether it writes.
  private static final Map<String, Boolean> WRITES =
      DataCommands.all().stream()
          .collect(Collectors.toMap(Command::name, command -> command.has(Flag.WRITE)));

  /// Other commands that leave no state in memory, or one that the player restores.
  private static final String STATELESS =
      "select|hello|ping|echo|function|unwatch|object|memory|xinfo|xgroup";

  private final Configuration configuration;
  private final Path backups;
  private final MemoryFileSystem files = new MemoryFileSystem();

  /// The tunings that restarts go through, with their marks.
  private final List<Tuning> tunings;

  private TestServer server;

  private final Set<String> inTransaction = new HashSet<>();

  /// The connection of each reply that has not been read.
  private final List<String> unread = new ArrayList<>();

  /// Whether the section has run a command whose effect a restart would lose.
  private boolean pinned;

  private final List<CompletableFuture<?>> maintenance = new ArrayList<>();
  private long largestFileBytes;
  private int restarts;

  ConfiguredServer(Configuration configuration, Path backups) {
    this.configuration = configuration;
    this.backups = backups;
    tunings =
        List.of(
            configuration.newTuning(),
            Configuration.MINIMUM.newTuning(),
            new Tuning(Map.of(), Set.of()));
    server = start(tunings.getFirst());
  }

  private TestServer start(Tuning chosen) {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(128));
    Store store =
        configuration.needsFiles()
            ? Varve.builder(Path.of("/store"))
                .fileSystem(files)
                .options(options.withSegment(ByteSize.ofMebibytes(1)))
                .open()
            : Varve.inMemory(options);
    // The server takes existing keyspaces as they are.
    for (String table : TABLES) {
      if (configuration == Configuration.BTREE) {
        store.layerKeyspace(PendingView.LAYER, table, KeyspaceOptions.of(EngineKind.BTREE));
      } else if (configuration == Configuration.SSTABLES) {
        store.layerKeyspace(
            PendingView.LAYER,
            table,
            KeyspaceOptions.of(EngineKind.LSM).withBlock(ByteSize.ofKibibytes(1)));
      }
    }
    TestServer started =
        new TestServer(
            store, new LocalCommitter(store), chosen, "http-port=off", "backup-dir=" + backups);
    // A busy machine must not change the path of a read: no read takes time, and none was slow
    // lately.
    started.service().shard.timeReadsWith(() -> Long.MAX_VALUE / 2);
    return started;
  }

  @Override
  public int port() {
    return server.server.port();
  }

  @Override
  public boolean excludes(Step step) {
    // These report a collection's stored form, which every configuration changes.
    return (step.command().matches("OBJECT ENCODING .*")
            && step.replyOfVarve().equals("\"listpack\""))
        || step.command().equals("MEMORY USAGE big SAMPLES 0")
        // The script describes a new store in memory.
        || (configuration.needsFiles()
            && step.command().matches("VARVE (BACKUP nightly FULL|BACKUPS|RECOVERY)"));
  }

  @Override
  public boolean reorders(Step step) {
    // Redis specifies no order for these. A hash keeps its order of insertion only in its key's
    // record, and a set of integers is sorted only in a reply that is not streamed.
    return switch (step.name()) {
      case "hgetall", "hkeys", "hvals" ->
          configuration.changes(Threshold.INLINE_MEMBERS, Threshold.INLINE_MEMBER_BYTES);
      case "smembers" -> configuration.changes(Threshold.WHOLE_REPLY_BYTES);
      default -> false;
    };
  }

  @Override
  public boolean after(Step step, List<Step> section, Closeable clients) throws IOException {
    boolean restarting = configuration == Configuration.RESTART;
    if ((restarting && !isDurableAfter(step, section)) || !writes(step)) {
      return false;
    }
    if (restarting) {
      clients.close();
    }
    afterWrite();
    return restarting;
  }

  /// Does what the configuration does after a write.
  void afterWrite() {
    switch (configuration) {
      case MAINTENANCE, MINIMUM ->
          maintenance.add(server.readDatabases(ConfiguredServer::maintain));
      case SSTABLES, BTREE -> {
        server.store.flush();
        largestFileBytes = Math.max(largestFileBytes, parts().stats().fileBytes());
      }
      case RESTART -> restart();
      default -> {}
    }
  }

  private Keyspace parts() {
    return server.store.findLayerKeyspace(PendingView.LAYER, "parts").orElseThrow();
  }

  private static boolean writes(Step step) {
    return WRITES.getOrDefault(
        step.name(), step.name().matches("exec|function|fcall|xgroup|\\.\\.\\."));
  }

  /// Runs a step of the timer's work, at a time at which no key has expired.
  private static boolean maintain(Databases databases) {
    var _ = databases.maintain(0);
    return databases.writeBack(System.currentTimeMillis());
  }

  private boolean isDurableAfter(Step step, List<Step> section) {
    pinned &= step != section.getFirst();
    if (!step.marker().hasReply()) {
      unread.add(step.connection());
    }
    if (step.name().equals("...")) {
      unread.remove(step.connection());
    } else if (step.name().matches("multi|watch")) {
      inTransaction.add(step.connection());
    } else if (step.name().matches("exec|discard")) {
      inTransaction.remove(step.connection());
    } else if (!WRITES.containsKey(step.name()) && !step.name().matches(STATELESS)) {
      pinned = true;
    }
    return !pinned && inTransaction.isEmpty() && unread.isEmpty();
  }

  private void restart() {
    server.close();
    server = start(tunings.get(++restarts % tunings.size()));
  }

  /// Fails unless the commands so far have taken every path that the configuration forces.
  void assertReachedPaths() {
    maintenance.forEach(CompletableFuture::join);
    assertEquals(
        List.of(),
        configuration.paths().stream()
            .filter(path -> tunings.stream().noneMatch(tuning -> tuning.marks.wasHit(path)))
            .toList(),
        "paths that were not reached");
    switch (configuration) {
      case SSTABLES -> assertTrue(largestFileBytes > 0, "no sstable was written");
      case BTREE -> assertEquals(EngineKind.BTREE, parts().options().engine());
      case RESTART -> assertTrue(restarts >= tunings.size(), "not every tuning has run");
      default -> {}
    }
  }

  @Override
  public void close() {
    try {
      maintenance.forEach(CompletableFuture::join);
    } finally {
      server.close();
    }
  }
}
