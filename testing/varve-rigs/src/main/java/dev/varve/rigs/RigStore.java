package dev.varve.rigs;

import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.fs.FileSystem;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.CheckpointReport;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.model.Step;
import dev.varve.model.StoreState;
import dev.varve.model.StoreSteps;
import dev.varve.store.StoreOpener;
import dev.varve.store.state.StoreEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A store whose time, randomness and background work are in a rig's hands.
///
/// @threads one at a time
/// @lifetime until [#close] or until its file system is forgotten
final class RigStore {
  static final Path DIRECTORY = Path.of("/memory/store");

  /// Where a step makes another store of it.
  static final Path CHECKPOINT = Path.of("/memory/checkpoint");

  /// Where the backups are that steps make.
  static final Path BACKUPS = Path.of("/memory/backups");

  /** Longer than the periodic interval and the delay of a mark. */
  private static final Duration IDLE = Duration.ofMillis(200);

  private static final Duration STEP = Duration.ofMillis(1);

  private static final int THREADS = 2;

  private static final EncryptionKey KEY = EncryptionKey.of(new byte[EncryptionKey.BYTES]);

  private final FileSystem fs;
  private final RigSetup setup;
  private final TinyEngines engines;
  private final HandClock clock;

  /** Idle where the store has threads. */
  private final StepBackground background;

  private final Store store;

  /// Opens the store in a file system, with the identity that the seed gives where it is new.
  RigStore(FileSystem fs, RigCase rigCase, StoreOptions options, HandClock clock) {
    this(fs, rigCase.setup(options), clock);
  }

  /// As above, set up in any way.
  RigStore(FileSystem fs, RigSetup setup, HandClock clock) {
    this(fs, DIRECTORY, setup, clock);
  }

  /// As above, of another directory.
  RigStore(FileSystem fs, Path directory, RigSetup setup, HandClock clock) {
    this.fs = fs;
    this.setup = setup;
    this.clock = clock;
    this.engines = new TinyEngines(setup.tuning(), setup.bug());
    this.background = new StepBackground(setup.seed());
    StoreEnvironment environment =
        new StoreEnvironment(
                fs,
                setup.threads() ? Clock.SYSTEM : clock,
                RandomSource.seeded(setup.seed()),
                setup.threads()
                    ? onFailure -> new BackgroundThreads("varve-background", THREADS, onFailure)
                    : onFailure -> background,
                engines.engines(),
                false)
            .withKeys(key(setup.encrypted()));
    this.store = StoreOpener.open(environment, directory, setup.options(), ProgressListener.NONE);
  }

  Store store() {
    return store;
  }

  /// The number of the last commit that opening recovered.
  long recovered() {
    return store.recovery().lastSequence();
  }

  /// Carries out a step that writes, syncs, flushes or waits.
  void perform(Step step) {
    // A copy waits for room, which what runs in the background makes.
    beforeStep(step instanceof Step.Switch);
    if (step instanceof Step.Idle) {
      pass(IDLE);
    } else if (step instanceof Step.Checkpoint) {
      checkpoint();
    } else if (step instanceof Step.Backup(BackupOptions options)) {
      BackupReport _ = store.backup(BACKUPS, options, ProgressListener.NONE);
    } else {
      new StoreSteps(store, setup.keyspaces()).perform(step);
    }
    afterStep();
  }

  /// Returns the master key of all encrypted cases, or null for another case.
  static @Nullable EncryptionKey key(boolean encrypted) {
    return encrypted ? KEY : null;
  }

  private void checkpoint() {
    try {
      // What a device refused to remove when it refused the rest.
      if (fs.exists(CHECKPOINT)) {
        for (String name : fs.list(CHECKPOINT)) {
          fs.delete(CHECKPOINT.resolve(name));
        }
      }
    } catch (IOException e) {
      throw new StoreIoException("the directory of the checkpoint cannot be emptied", e);
    }
    CheckpointReport _ = store.checkpoint(CHECKPOINT);
  }

  /// Lets a little time pass: whoever does not call [#perform] calls this before a step.
  ///
  /// @param waits whether the step waits for what runs in the background, which then runs at once
  void beforeStep(boolean waits) {
    clock.pass(STEP);
    background.runAtOnce(waits);
  }

  /// Runs what a step left to run behind it.
  void afterStep() {
    background.runAtOnce(false);
    background.runSubmitted();
  }

  /// What differs from a state, or null.
  @Nullable String difference(StoreState state) {
    return state.difference(store, setup.options().defaultEngine());
  }

  /// Lets so much time pass that everything runs that was to run later.
  void idle() {
    pass(IDLE);
  }

  /// Lets time pass, and everything run that was to run later.
  void pass(Duration time) {
    clock.pass(time);
    if (setup.threads()) {
      LockSupport.parkNanos(STEP.toNanos());
    }
    // An engine that nobody reads any more is closed then, which waits for compactions that have
    // begun.
    background.runAtOnce(true);
    background.runSubmitted();
    background.runDelayed();
    background.runAtOnce(false);
    background.runSubmitted();
  }

  /// What its engines with files did so far.
  EngineWork work() {
    return engines.work();
  }

  void close() {
    // Closing waits for compactions that have begun; nobody else can run them.
    afterStep();
    store.close();
  }
}
