package dev.varve.cluster;

import dev.varve.Locations;
import dev.varve.cluster.backup.Series;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.PruneReport;
import dev.varve.kv.UsageException;
import dev.varve.kv.VerifyReport;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.ShardBackups;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.reply.CommandException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Backups and recovery per shard, on one node.
///
/// @threads safe
final class BackupService implements ShardBackups, AutoCloseable {
  /// Object storage charges for each listing, so it is searched for archive classes only after so
  /// many rounds of archiving, or after a minute.
  private static final int ROUNDS_PER_LISTING = 60;

  final Jobs jobs;
  private final Status status;
  private final ShardService sharding;
  private final Volumes volumes;
  private final Pins pins;
  private final ShardBuilder builder;
  private final Restorer restorer;
  private final Archives archives;
  private final boolean archiving;
  private volatile boolean closed;

  /// The last backup that [#archiveLog] has asked for.
  private @Nullable CompletableFuture<?> baseBackup;

  private long listedNanos = System.nanoTime();
  private int roundsSinceListing;

  BackupService(
      Status status,
      ShardService sharding,
      Network network,
      ServerConfig config,
      Disk disk,
      NodeDirectory directory,
      RaftStore raft) {
    this.status = status;
    this.sharding = sharding;
    jobs = new Jobs(network, status.peers(), status.replicas().first().self().id());
    volumes = new Volumes(jobs, status, config);
    pins = new Pins(jobs, status.replicas(), volumes, disk.keys());
    builder = new ShardBuilder(jobs, status, volumes, disk, directory, raft);
    restorer = new Restorer(jobs, status, sharding, volumes, network.limits());
    archives = new Archives(jobs, status, sharding, volumes);
    archiving = config.number(Setting.ARCHIVE_INTERVAL) > 0;
    ArchiveRun.serve(jobs, status.replicas(), volumes, disk.keys());
  }

  /// Returns a check that throws once this node has lost its present leadership of shard 0.
  private Runnable whileLeading() {
    Replica first = status.replicas().first();
    long term = first.raftTerm();
    return () -> {
      if (closed || first.raftTerm() != term || !first.node().isLeader()) {
        throw new CancellationException("this node no longer leads the cluster; try again");
      }
    };
  }

  /// A [CorruptionException] that reaches the server would count against this node's own files.
  private <T> T direct(Function<Runnable, T> work) {
    String forming = status.formation().refusal();
    if (forming != null) {
      throw new CommandException(forming);
    }
    if (status.formation().id() == null) {
      throw new UsageException("the cluster has no id yet; try again when it has a leader");
    }
    try {
      return work.apply(whileLeading());
    } catch (CorruptionException e) {
      throw new UsageException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public BackupReport backup(String name, boolean full) {
    long began = System.nanoTime();
    BackupInfo made =
        direct(stop -> {
          BackupRun run = new BackupRun(jobs, status, sharding, volumes, name, full, stop);
          return archiving && name.equals(scheduled()) ? archives.follow(run) : run.run(_ -> {});
        });
    return new BackupReport(
        made, made.sequenceNumber(), Duration.ofNanos(System.nanoTime() - began));
  }

  /// The name has the cluster's id, since a restored cluster cannot continue its ancestor's series.
  private String scheduled() {
    return Maintenance.SCHEDULED + "-" + status.formation().id();
  }

  @Override
  public boolean hasCurrentData() {
    Replica first = status.replicas().first();
    return status.formation().refusal() == null && (first.leads() || first.isFreshForClient());
  }

  @Override
  public String clusterName() {
    return Objects.toString(status.formation().id(), "");
  }

  @Override
  public Optional<Instant> backUpOnSchedule(
      Predicate<Instant> isRecent, BackupRetention retention) {
    if (!status.replicas().first().leads()) {
      return Optional.empty();
    }
    String name = scheduled();
    try {
      Instant newest = direct(stop -> volumes.series(name, stop).newestTime()).orElse(null);
      if (newest == null || !isRecent.test(newest)) {
        newest = backup(name, false).backup().made();
      }
      Maintenance.pruneIfAllowed(() -> prune(name, retention));
      return Optional.of(newest);
    } catch (CancellationException e) {
      return Optional.empty(); // The next leader takes the backup.
    }
  }

  @Override
  public boolean archiveLog(Executor backups) {
    if (closed
        || !status.replicas().first().leads()
        || status.peers().leader(0).isEmpty()
        || status.formation().id() == null
        || status.formation().refusal() != null) {
      return false;
    }
    try {
      boolean restorable = archives.advance(whileLeading());
      CompletableFuture<?> asked = baseBackup;
      if (asked != null && asked.isDone()) {
        baseBackup = null;
        var _ = Request.await(asked);
      }
      if (baseBackup == null && (archives.isEmpty() || isListingDue())) {
        baseBackup = CompletableFuture.runAsync(this::beginArchive, backups);
      }
      return restorable;
    } catch (CancellationException e) {
      return false; // The next leader begins its own archive.
    }
  }

  private boolean isListingDue() {
    long now = System.nanoTime();
    if (++roundsSinceListing < ROUNDS_PER_LISTING
        && now - listedNanos < TimeUnit.MINUTES.toNanos(1)) {
      return false;
    }
    roundsSinceListing = 0;
    listedNanos = now;
    return Locations.isRemote(volumes.local(scheduled()).path());
  }

  /// Takes a backup unless the log is being added to one that can be restored.
  private void beginArchive() {
    if (archives.isEmpty() || direct(stop -> volumes.series(scheduled(), stop).isNewestCold())) {
      var _ = backup(scheduled(), false);
    }
  }

  @Override
  public List<BackupInfo> archives(String name) {
    return direct(stop -> volumes.series(name, stop).archives());
  }

  @Override
  public List<BackupInfo> list(String name) {
    return direct(stop -> volumes.series(name, stop).list());
  }

  @Override
  public Backups inDirectory(Path directory) {
    return Series.orStoreBackups(directory);
  }

  @Override
  public VerifyReport check(String name) {
    return direct(stop -> volumes.series(name, stop).check(ProgressListener.NONE));
  }

  @Override
  public PruneReport prune(String name, BackupRetention retention) {
    return direct(stop -> volumes.series(name, stop).prune(retention));
  }

  @Override
  public List<String> recover(int shard, @Nullable String name, long number) {
    // The shard's log indexes start again, which ends the archives.
    return direct(stop -> restorer.recover(shard, name, number, archives::end, stop));
  }

  /// Does the periodic work, except for [#restore].
  void tick() {
    sharding.staleSeats.tick();
    jobs.tick();
    pins.tick();
    builder.tick();
  }

  /// Continues the restore of the cluster, if one is under way. Blocks while shards are loaded.
  void restore() {
    restorer.tick(whileLeading());
  }

  @Override
  public void close() {
    closed = true;
    jobs.close();
  }
}
