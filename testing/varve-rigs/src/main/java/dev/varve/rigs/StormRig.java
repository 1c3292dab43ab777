package dev.varve.rigs;

import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.StoreOpener;
import dev.varve.store.state.StoreEnvironment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Interrupts threads in whatever call of a store they are, and closes the store under them, on a
/// real directory; then opens it again.
///
/// An interrupt must disturb no other thread, lose nothing and leave the status of its own thread
/// set; a call that meets a closed store must say so; closing must end. What was acknowledged is
/// there afterwards.
///
/// @threads one at a time
final class StormRig {
  /// Bugs that the rig must find.
  enum Bug {
    NONE,
    /// An interrupt closes the file, for every thread, as a channel's does.
    FILE_CLOSED_BY_INTERRUPT,
    /// Whoever meets a closed store is told something else.
    UNTYPED,
    /// What was written while the thread was interrupted is not there.
    FORGETS,
    /// An interrupt is taken away from who got it.
    SWALLOWS_INTERRUPT,
    /// Closing waits for ever.
    CLOSE_HANGS
  }

  private static final List<EngineKind> ENGINES = List.of(EngineKind.values());
  private static final int STORM_MILLIS_MAX = 400;
  private static final int INTERRUPT_NANOS_MAX = 300_000;

  private final Path directory;
  private final long seed;
  private final int threads;
  private final Bug bug;
  private final Findings findings;
  private final long endSeconds;

  /// @param threads how many of each kind, platform and virtual
  StormRig(Path directory, long seed, int threads, Bug bug, Findings findings) {
    this.directory = directory;
    this.seed = seed;
    this.threads = threads;
    this.bug = bug;
    this.findings = findings;
    this.endSeconds = bug == Bug.CLOSE_HANGS ? 1 : 60;
  }

  /// Raises so many storms, over one store for each engine.
  void run(int rounds) {
    List<List<StormCaller>> callers = new ArrayList<>();
    ENGINES.forEach(_ -> callers.add(newCallers()));
    for (int round = 0; round < rounds && findings.violationCount() == 0; round++) {
      int engine = round % ENGINES.size();
      try {
        storm(round, ENGINES.get(engine), callers.get(engine));
      } catch (RuntimeException | Error e) {
        findings.violation(
            new Violation(
                "storm",
                "--seed " + seed + " --rounds " + (round + 1),
                "in round " + round + " with " + ENGINES.get(engine) + ": " + e.getMessage(),
                e instanceof PromiseBroken ? e.getCause() : e));
      }
    }
  }

  private List<StormCaller> newCallers() {
    List<StormCaller> made = new ArrayList<>();
    for (int i = 0; i < 2 * threads; i++) {
      made.add(new StormCaller(i, bug, findings));
    }
    return made;
  }

  private Store open(SplittableRandom random, EngineKind engine) {
    Durability[] levels = Durability.values();
    StoreOptions options =
        StoreOptions.defaults()
            .with("segment", (8 << random.nextInt(6)) + "KiB")
            .with("checkpoint-after", (16 << random.nextInt(6)) + "KiB")
            .with("memory", "64MiB")
            .withLanes(1 + random.nextInt(3))
            .withDurability(levels[random.nextInt(levels.length)])
            .withDefaultEngine(engine)
            .withLeakDetection(false);
    StoreEnvironment environment =
        new StoreEnvironment(
            files(),
            Clock.SYSTEM,
            RandomSource.secure(),
            onFailure -> new BackgroundThreads("varve-background", 2, onFailure),
            new TinyEngines(EngineTuning.tiny(), PlantedBug.NONE).engines(),
            false);
    Path store = directory.resolve(engine.name().toLowerCase(Locale.ROOT));
    return StoreOpener.open(environment, store, options, ProgressListener.NONE);
  }

  private FileSystem files() {
    if (bug != Bug.FILE_CLOSED_BY_INTERRUPT) {
      return OsFileSystem.INSTANCE;
    }
    AtomicBoolean closed = new AtomicBoolean();
    AtomicReference<@Nullable FaultFileSystem> made = new AtomicReference<>();
    FaultFileSystem files =
        new FaultFileSystem(
            OsFileSystem.INSTANCE,
            _ -> {
              FaultFileSystem own = made.get();
              if (own != null
                  && Thread.currentThread().isInterrupted()
                  && closed.compareAndSet(false, true)) {
                FaultFileSystem _ =
                    own.with(
                        FaultRule.when(FaultRule.always())
                            .then(new Fault.Refused(Fault.Errno.EIO)));
              }
            });
    made.set(files);
    return files;
  }

  private void storm(int round, EngineKind engine, List<StormCaller> callers) {
    SplittableRandom random = new SplittableRandom(seed * 1_000_003 + round);
    Store store = open(random, engine);
    for (String name : StormCaller.KEYSPACES) {
      var _ = store.keyspace(name, KeyspaceOptions.of(engine));
    }
    callers.forEach(caller -> caller.check(store));
    AtomicBoolean closing = new AtomicBoolean();
    List<Thread> running = new ArrayList<>();
    for (int i = 0; i < callers.size(); i++) {
      StormCaller caller = callers.get(i);
      long own = random.nextLong();
      Thread.Builder builder = i % 2 == 0 ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
      running.add(builder.start(() -> caller.call(store, own, closing)));
    }
    long end =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50 + random.nextInt(STORM_MILLIS_MAX));
    long interrupts = 0;
    while (System.nanoTime() < end) {
      running.get(random.nextInt(running.size())).interrupt();
      interrupts++;
      LockSupport.parkNanos(random.nextInt(INTERRUPT_NANOS_MAX));
    }
    closing.set(true);
    // Two at once, one of them interrupted.
    List<Thread> closers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      closers.add(Thread.ofPlatform().daemon().start(() -> close(store)));
    }
    closers.getFirst().interrupt();
    closers.forEach(thread -> awaitEnd(thread, "closing"));
    running.forEach(thread -> awaitEnd(thread, "a call on a closed store"));
    findings.count("storms", 1);
    findings.count("interrupts", interrupts);
    for (StormCaller caller : callers) {
      @Nullable Throwable failure = caller.failure();
      if (failure != null) {
        PromiseBroken broken = new PromiseBroken("a call failed otherwise than it may: " + failure);
        broken.initCause(failure);
        throw broken;
      }
    }
    try (Store again = open(random, engine)) {
      callers.forEach(caller -> caller.check(again));
      var report = again.verify(true, ProgressListener.NONE);
      if (!report.isSound()) {
        throw new PromiseBroken("verification found: " + report.problems());
      }
    }
  }

  private void close(Store store) {
    if (bug == Bug.CLOSE_HANGS) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(10));
    }
    store.close();
  }

  private void awaitEnd(Thread thread, String what) {
    try {
      if (!thread.join(java.time.Duration.ofSeconds(endSeconds))) {
        PromiseBroken broken = new PromiseBroken(what + " never ends");
        Throwable where = new Throwable("there");
        where.setStackTrace(thread.getStackTrace());
        broken.initCause(where);
        throw broken;
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("a rig is not interrupted", e);
    }
  }
}
