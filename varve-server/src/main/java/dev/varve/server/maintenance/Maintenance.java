package dev.varve.server.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.Locations;
import dev.varve.Varve;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VerifyReport;
import dev.varve.server.cluster.ShardBackups;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.sql.monitor.Supervisor;
import dev.varve.sql.monitor.Task;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs backups and verifications one at a time on a background thread.
///
/// Restarts do not postpone a job. The next backup is due an interval after the store's last one in
/// the directory, or at once if it has none there; the end of each verification is stored.
///
/// @threads safe
public final class Maintenance implements Executor, AutoCloseable {
  /// The subdirectory of `backup-dir` that receives scheduled backups.
  public static final String SCHEDULED = "scheduled";

  private static final System.Logger LOG = System.getLogger(Maintenance.class.getName());
  static final Pattern BACKUP_NAME = Pattern.compile("\\w[\\w.-]{0,99}");
  private static final long PAUSE_NANOS = 50_000_000;
  private static final long LOG_GROWTH_MAX = 1L << 30;

  /// How often a node checks whether the scheduled backups have become its job.
  private static final long WAITING_MILLIS = 1000;

  /// The longest time for which the archive of an idle store does not show that it was idle.
  private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /// The last run of a job since startup.
  ///
  /// @param succeededAt when it last succeeded, in seconds since 1970, or 0
  /// @param problem why the last run failed, or null
  public record Status(long succeededAt, @Nullable String problem) {
    Status after(@Nullable String failure) {
      return new Status(failure == null ? Instant.now().getEpochSecond() : succeededAt, failure);
    }
  }

  private final Store store;
  private final ServerConfig config;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("varve-maintenance").factory());
  private final RequestedBackups requestedBackups = new RequestedBackups();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicReference<Status> backupStatus = new AtomicReference<>(new Status(0, null));
  private final AtomicReference<Status> verifyStatus = new AtomicReference<>(new Status(0, null));
  private final ReentrantLock scheduledDirectory = new ReentrantLock(true);
  private volatile @Nullable LogArchiver archiver;
  private volatile boolean closed;
  private long archived = -1;
  private volatile long backedUpAt = System.currentTimeMillis();
  private final Map<String, Task> tasks = new ConcurrentHashMap<>();

  /// A hash of the names in the backup directory before the last archiving.
  private int archivedFiles;

  private long archivedNanos;
  private long committedNanos;

  private @Nullable Function<Function<Store, BackupReport>, BackupReport> source;
  private @Nullable ShardBackups shards;

  public Maintenance(Store store, ServerConfig config) {
    this.store = store;
    this.config = config;
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    if (config.path(Setting.BACKUP_DIR) == null && config.number(Setting.BACKUP_INTERVAL) > 0) {
      throw new UsageException("backup-interval needs backup-dir");
    }
    if (archives() && config.number(Setting.BACKUP_INTERVAL) == 0) {
      throw new UsageException("archive-interval needs backup-interval and backup-dir");
    }
  }

  /// Returns whether the log is archived between the scheduled backups.
  public boolean archives() {
    return config.number(Setting.ARCHIVE_INTERVAL) > 0;
  }

  /// Makes this a cluster's node, where `provider` chooses the store of each backup. Call it before
  /// [#start].
  public void backUpThrough(
      Function<Function<Store, BackupReport>, BackupReport> provider, ShardBackups ofShards) {
    source = provider;
    shards = ofShards;
  }

  Backups backupsIn(Path directory) {
    return shards == null ? Varve.backups(directory) : shards.inDirectory(directory);
  }

  /// Starts the schedules.
  public void start() {
    if (archives()) {
      archiver =
          new LogArchiver(
              this::archiveLog,
              config.number(Setting.ARCHIVE_INTERVAL),
              Locations.isRemote(backupDirectory(config, SCHEDULED)));
    }
    if (config.number(Setting.BACKUP_INTERVAL) > 0) {
      backedUpAt = lastRun("backup");
      runAfter(
          0,
          new Job(
              "backup", config.number(Setting.BACKUP_INTERVAL), this::backUpIfDue, backupStatus),
          0);
    }
    long interval = config.number(Setting.VERIFY_INTERVAL);
    if (interval > 0) {
      LongSupplier verification =
          () -> {
            pacedVerify();
            recordRun("verify", System.currentTimeMillis());
            return interval;
          };
      runAfter(
          remaining(lastRun("verify"), interval),
          new Job("verify", interval, verification, verifyStatus),
          0);
    }
  }

  private static long remaining(long lastMillis, long interval) {
    return Math.clamp(lastMillis + interval - System.currentTimeMillis(), 0, interval);
  }

  private boolean archiveLog(ProgressListener hasTime) {
    if (shards != null) {
      return !closed && shards.archiveLog(this);
    }
    Path directory = backupDirectory(config, SCHEDULED);
    // Even an idle store must notice that a copy of it has begun to write there.
    // Object storage charges for each listing, so it is visited once a minute.
    boolean local = !Locations.isRemote(directory);
    int files =
        local
            ? Arrays.hashCode(directory.toFile().list())
            : (int) TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
    long now = System.nanoTime();
    boolean committed = store.lastSequence() != archived;
    committedNanos = committed ? now : committedNanos;
    // A round without commits records the time, at growing intervals to spare the disk.
    boolean stale =
        closed || now - archivedNanos >= Math.min((now - committedNanos) / 4, IDLE_NANOS_MAX);
    if (committed || files != archivedFiles || (local && stale)) {
      archived =
          whileNotArchiving(() ->
                  shown("ARCHIVE", hasTime, listener -> store.archiveLog(directory, listener)))
              .sequenceNumber();
      archivedFiles = files;
      archivedNanos = now;
    }
    return true;
  }

  /// @param work returns the milliseconds until its next run
  private record Job(
      String name, long interval, LongSupplier work, AtomicReference<Status> status) {}

  private void runAfter(long millis, Job job, int failures) {
    try {
      var _ = thread.schedule(() -> runScheduled(job, failures), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException _) {
      // The server is stopping.
    }
  }

  /// A failed job is retried after 5 seconds. The pause then doubles up to a minute, or to ten
  /// times the length of the attempt but at most about an hour.
  private void runScheduled(Job job, int failures) {
    long began = System.nanoTime();
    try {
      runAfter(job.work.getAsLong(), job, 0);
    } catch (RuntimeException | OutOfMemoryError e) {
      if (!closed) {
        long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        long longest = Math.min(job.interval, Math.max(60_000, 10 * took));
        long pause = Math.min(longest, 5000L << Math.min(failures, 10));
        job.status.updateAndGet(last -> last.after(String.valueOf(e.getMessage())));
        LOG.log(
            System.Logger.Level.ERROR,
            "The scheduled "
                + job.name
                + " failed: "
                + e.getMessage()
                + "; retrying in "
                + pause / 1000
                + " s");
        runAfter(pause, job, failures + 1);
      }
    }
  }

  private long lastRun(String name) {
    byte[] stored = runs().get(name.getBytes(UTF_8));
    return stored == null
        ? recordRun(name, System.currentTimeMillis())
        : ByteBuffer.wrap(stored).getLong();
  }

  private long recordRun(String name, long millis) {
    runs().put(name.getBytes(UTF_8), ByteBuffer.allocate(Long.BYTES).putLong(millis).array());
    return millis;
  }

  private Keyspace runs() {
    return store.layerKeyspace("server", "schedule-v1", KeyspaceOptions.of(EngineKind.ARRAY));
  }

  /// Queues a client's request. A scheduled verification speeds up while one is waiting.
  @Override
  public void execute(Runnable request) {
    requests.incrementAndGet();
    thread.execute(() -> {
      requests.decrementAndGet();
      request.run();
    });
  }

  /// Adds a backup to the subdirectory `name` of `backup-dir`, unless `cancelled` comes to hold.
  public BackupReport backup(String name, BackupOptions options, BooleanSupplier cancelled) {
    return shown(
        "BACKUP",
        _ -> !closed && !cancelled.getAsBoolean(),
        listener -> backup(name, options, listener));
  }

  /// Returns the backups that clients have asked for.
  public RequestedBackups requestedBackups() {
    return requestedBackups;
  }

  private BackupReport backup(String name, BackupOptions options, ProgressListener listener) {
    Path directory = backupDirectory(config, name);
    if (archives() && shards == null && name.equals(SCHEDULED)) {
      return whileNotArchiving(
          () -> store.backup(directory, options.withEveryCommit(true), listener));
    }
    Function<Store, BackupReport> backup =
        from ->
            from.backup(
                directory,
                (from == store ? options : BackupOptions.defaults().withFull(true))
                    .withReplicaOf(clusterName()),
                listener);
    return source == null ? backup.apply(store) : source.apply(backup);
  }

  private @Nullable String clusterName() {
    return shards == null ? null : shards.clusterName();
  }

  private <T> T whileNotArchiving(Supplier<T> work) {
    scheduledDirectory.lock();
    try {
      return work.get();
    } finally {
      scheduledDirectory.unlock();
    }
  }

  /// Returns the subdirectory `name` of `backup-dir`, and rejects a name that is a path.
  public static Path backupDirectory(ServerConfig config, String name) {
    Path root = config.path(Setting.BACKUP_DIR);
    if (root == null) {
      throw new UsageException(
          "the server has no backup directory; start it with --backup-dir DIR");
    }
    if (!BACKUP_NAME.matcher(name).matches()) {
      throw new UsageException(
          "give a name such as 'nightly', not a path: the server keeps backups in its backup-dir");
    }
    return root.resolve(name);
  }

  /// Returns the milliseconds until the next backup is due.
  private long backUpIfDue() {
    long interval = config.number(Setting.BACKUP_INTERVAL);
    if (shards != null && !shards.hasCurrentData()) {
      return Math.min(interval, WAITING_MILLIS);
    }
    long began = System.currentTimeMillis();
    Optional<Instant> newest = backUpAndPrune();
    // A former leader must not report its last failure, or an ever older success, for good.
    if (newest.isEmpty()) {
      backupStatus.set(new Status(0, null));
      backedUpAt = began;
      return Math.min(interval, WAITING_MILLIS);
    }
    long made = newest.get().toEpochMilli();
    backedUpAt = made;
    backupStatus.set(new Status(newest.get().getEpochSecond(), null));
    if (lastRun("backup") != made) {
      try {
        recordRun("backup", made);
      } catch (DiskFullException _) {
        // Only the reported age depends on it, and only until the directory has been read.
      }
    }
    // A backup that takes longer than the interval is still followed by a pause.
    long left = remaining(made, interval);
    return left == 0 && made >= began ? interval : left;
  }

  /// A backup from the future was taken before the clock was set back.
  private boolean isRecent(Instant made) {
    long age = System.currentTimeMillis() - made.toEpochMilli();
    return Math.abs(age) < config.number(Setting.BACKUP_INTERVAL);
  }

  /// Returns the time of the newest scheduled backup, or nothing if this node takes none at
  /// present.
  private Optional<Instant> backUpAndPrune() {
    int keep = (int) config.number(Setting.BACKUP_KEEP);
    // The further backups that archiving takes must not shorten the time that can be restored.
    Duration age =
        Duration.ofMillis(archives() ? config.number(Setting.BACKUP_INTERVAL) : 0)
            .multipliedBy(keep);
    BackupRetention retention = new BackupRetention(keep, age);

    if (shards != null && (archives() || config.number(Setting.BACKUP_SHARDS) == 1)) {
      return shown(
          "BACKUP",
          ProgressListener.NONE,
          _ -> requireNonNull(shards).backUpOnSchedule(this::isRecent, retention));
    }
    return Optional.of(whileNotArchiving(() -> backUpStoreAndPrune(retention)));
  }

  private Instant backUpStoreAndPrune(BackupRetention retention) {
    Path directory = backupDirectory(config, SCHEDULED);
    BackupInfo newest =
        store
            .lastBackup(directory, BackupOptions.defaults().withReplicaOf(clusterName()))
            .orElse(null);
    if (newest == null && archives()) {
      // This backup has its archive from the start.
      newest =
          shown("BACKUP", _ -> !closed, listener -> store.archiveLog(directory, listener)).backup();
    } else if (newest == null || !isRecent(newest.made())) {
      try {
        newest = backup(SCHEDULED, BackupOptions.defaults(), () -> false).backup();
      } catch (DiskFullException e) {
        // Backups that have expired meanwhile may hold the space that the next attempt needs.
        if (newest != null) {
          prune(directory, newest, retention);
        }
        throw e;
      }
    }
    prune(directory, newest, retention);
    return newest.made();
  }

  /// Prunes the history of one backup. Those of a drill, or of its original, are not this store's.
  private static void prune(Path directory, BackupInfo own, BackupRetention retention) {
    Backups backups = Varve.backups(directory);
    for (BackupHistory history : backups.histories()) {
      if (history.backups().contains(own.number())) {
        pruneIfAllowed(() -> backups.prune(history.number(), retention));
      }
    }
  }

  /// Prunes after a scheduled backup, which has succeeded even if its credentials may not delete.
  public static void pruneIfAllowed(Runnable prune) {
    try {
      prune.run();
    } catch (StoreIoException e) {
      if (!(e.getCause() instanceof AccessDeniedException denied)) {
        throw e;
      }
      LOG.log(System.Logger.Level.WARNING, "Old backups remain: " + denied.getMessage());
    }
  }

  /// Verifies the store at full speed.
  public VerifyReport verify(boolean deep) {
    return verify(deep, _ -> !closed);
  }

  private VerifyReport verify(boolean deep, ProgressListener pace) {
    return noted(shown("VERIFY", pace, listener -> store.verify(deep, listener)));
  }

  private void pacedVerify() {
    long began = System.nanoTime();
    long logBytes = store.stats().log().bytes();
    verify(
        false,
        progress -> {
          long due = (long) (1e9 * progress.done() / config.number(Setting.VERIFY_RATE));
          // The log cannot be truncated during a verification, so heavy writing lifts the
          // limit.
          while (System.nanoTime() - began < due
              && !closed
              && requests.get() == 0
              && store.stats().log().bytes() - logBytes < LOG_GROWTH_MAX) {
            LockSupport.parkNanos(PAUSE_NANOS);
          }
          return !closed;
        });
  }

  private VerifyReport noted(VerifyReport report) {
    report
        .problems()
        .forEach(problem -> LOG.log(System.Logger.Level.ERROR, "Verification found: " + problem));
    verifyStatus.updateAndGet(
        last -> last.after(report.isSound() ? null : report.problems().getFirst()));
    return report;
  }

  /// Lists work among the [#tasks] while it runs.
  private <T> T shown(
      String command, ProgressListener listener, Function<ProgressListener, T> work) {
    tasks.put(command, new Task(command, new Progress("running", "bytes", 0, -1, Duration.ZERO)));
    try {
      return work.apply(progress -> {
        tasks.put(command, new Task(command, progress));
        return listener.onProgress(progress);
      });
    } finally {
      tasks.remove(command);
    }
  }

  /// Returns the running jobs.
  public List<Task> tasks() {
    return List.copyOf(tasks.values());
  }

  /// Returns the counts of archiving.
  public Supervisor.Archiving archiving() {
    LogArchiver running = archiver;
    return running == null ? Supervisor.Archiving.NONE : running.rounds();
  }

  /// A scheduled job, with its [Status].
  ///
  /// @param ageMillis the time since its last success, even before a restart, or since it was
  ///   enabled; -1 if that is unknown
  public record Schedule(
      String task,
      long intervalMillis,
      long ageMillis,
      boolean late,
      long succeededAt,
      @Nullable String problem) {}

  /// Returns the jobs that are enabled.
  public List<Schedule> schedules() {
    return Stream.of(
            describe("backup", Setting.BACKUP_INTERVAL, backedUpAt, backupStatus()),
            describe(
                "archive",
                Setting.ARCHIVE_INTERVAL,
                tasks.containsKey("BACKUP") ? 0 : 1000 * archiveStatus().succeededAt(),
                archiveStatus()),
            describe("verify", Setting.VERIFY_INTERVAL, 0, verifyStatus()))
        .filter(each -> each.intervalMillis > 0)
        .toList();
  }

  private Schedule describe(String task, Setting setting, long lastMillis, Status status) {
    long interval = config.number(setting);
    long age = lastMillis == 0 ? -1 : Math.max(0, System.currentTimeMillis() - lastMillis);
    return new Schedule(
        task, interval, age, age > 2 * interval + 60_000, status.succeededAt, status.problem);
  }

  /// Returns the status of scheduled backups.
  public Status backupStatus() {
    return Objects.requireNonNull(backupStatus.get());
  }

  /// Returns the status of the log's archive.
  public Status archiveStatus() {
    LogArchiver running = archiver;
    return running == null ? new Status(0, null) : running.status();
  }

  /// Returns the status of verifications, scheduled or requested.
  public Status verifyStatus() {
    return Objects.requireNonNull(verifyStatus.get());
  }

  /// Cancels the running job and waits for it.
  @Override
  public void close() {
    closed = true;
    LogArchiver running = archiver;
    if (running != null) {
      running.close();
    }
    thread.close();
  }
}
