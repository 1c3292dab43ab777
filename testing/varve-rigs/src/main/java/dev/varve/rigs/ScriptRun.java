package dev.varve.rigs;

import dev.varve.fs.FileSystem;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Snapshot;
import dev.varve.model.Step;
import dev.varve.model.StoreState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Runs a script against a store and knows, at every moment, what the store has promised.
///
/// @threads one at a time, each seeing what the one before did; an observer of the file system may
///   ask in the middle of a step
final class ScriptRun {
  /// What must be kept.
  ///
  /// @param durable every commit up to this number survives a power cut
  /// @param acknowledged every commit up to this number survives a kill of the process
  /// @param issued no commit has a greater number
  record Promise(long durable, long acknowledged, long issued) {}

  /// A checkpoint or a backup that was reported as made, and with that as durable.
  ///
  /// @param commit the last one that it has
  /// @param state what it shows. A keyspace may have another engine in the store since without a
  ///   commit
  record Copy(long commit, StoreState state) {}

  /** What was open and what it must show. */
  private record Held(Snapshot snapshot, StoreState state, Map<String, Integer> ids) {}

  private final RigCase rigCase;
  private final Durability judged;
  private final HandClock clock = new HandClock();

  /** The states after each commit: the commit's number is the index. */
  private final List<StoreState> history = new ArrayList<>(List.of(StoreState.EMPTY));

  private long durable;
  private long acknowledged;
  private @Nullable Copy checkpoint;
  private final List<Copy> backups = new ArrayList<>();

  /** Before the step that was issued last. */
  private long issuedBefore;

  private int stepIndex;
  private EngineWork work = EngineWork.NONE;
  private @Nullable RigStore open;
  private @Nullable Held held;

  /// @param judged the level that acknowledgments of the store's own level are taken for: the
  ///   case's own, or a higher one to plant a store that acknowledges too early
  ScriptRun(RigCase rigCase, Durability judged) {
    this.rigCase = rigCase;
    this.judged = judged;
  }

  Promise promise() {
    return new Promise(durable, acknowledged, issued());
  }

  StoreState state(long sequence) {
    return history.get((int) sequence);
  }

  /// The checkpoint, or null before.
  @Nullable Copy checkpoint() {
    return checkpoint;
  }

  /// The backups, the oldest first.
  List<Copy> backups() {
    return backups;
  }

  private long issued() {
    return history.size() - 1L;
  }

  StoreState newest() {
    return history.getLast();
  }

  List<StoreState> history() {
    return history;
  }

  int stepIndex() {
    return stepIndex;
  }

  HandClock clock() {
    return clock;
  }

  /// What engines with files did in the stores that were closed.
  EngineWork work() {
    return work;
  }

  /// Opens the store, runs every step and closes it. `afterStep` runs behind each step.
  ///
  /// @throws PromiseBroken when the store shows something wrong
  void run(FileSystem fs, Runnable afterStep) {
    SplittableRandom random = new SplittableRandom(rigCase.seed());
    try (LaneThreads threads = new LaneThreads(rigCase.lanes())) {
      int _ = threads.on(0, () -> open(fs));
      for (Step step : rigCase.script().steps()) {
        int lane = random.nextInt(rigCase.lanes());
        int _ = threads.on(lane, () -> step(fs, step, afterStep));
        stepIndex++;
      }
      int _ = threads.on(0, this::close);
    }
    afterStep.run();
  }

  int open(FileSystem fs) {
    RigStore opened = new RigStore(fs, rigCase, rigCase.options(), clock);
    open = opened;
    if (opened.recovered() != history.size() - 1) {
      throw new PromiseBroken(
          "expected " + (history.size() - 1) + " commits, opening found " + opened.recovered());
    }
    requireSame(opened.difference(newest()));
    return 0;
  }

  int close() {
    checkSnapshot();
    return closeUnchecked();
  }

  /// Closes the store without a look at the snapshot that is open.
  int closeUnchecked() {
    dropSnapshot();
    RigStore closing = store();
    open = null;
    work = work.plus(closing.work());
    closing.close();
    acknowledged = issued();
    durable = acknowledged;
    return 0;
  }

  RigStore store() {
    if (open == null) {
      throw new IllegalStateException("the store is not open");
    }
    return open;
  }

  boolean isOpen() {
    return open != null;
  }

  int step(FileSystem fs, Step step, Runnable afterStep) {
    switch (step) {
      case Step.Reopen _ -> {
        int _ = close();
        int _ = open(fs);
      }
      case Step.TakeSnapshot _ -> {
        checkSnapshot();
        takeSnapshot();
      }
      case Step.CheckSnapshot _ -> checkSnapshot();
      case Step.Change _,
          Step.Batch _,
          Step.Load _,
          Step.PutIfAbsent _,
          Step.Swap _,
          Step.Create _,
          Step.Drop _,
          Step.Sync _,
          Step.Flush _,
          Step.Idle _,
          Step.Scripted _ -> {
        boolean committed = issue(step);
        store().perform(step);
        acknowledge(step, committed);
      }
    }
    afterStep.run();
    return 0;
  }

  /// Notes what a step will lead to. Answers whether it makes a commit.
  boolean issue(Step step) {
    issuedBefore = issued();
    return issue(history, step);
  }

  /// As above, for any course of states.
  static boolean issue(List<StoreState> history, Step step) {
    List<StoreState> next = history.getLast().commits(step);
    if (step instanceof Step.Switch(String keyspace, EngineKind from, EngineKind to)) {
      // What switches it is a catalog, and no commit.
      history.add(history.removeLast().withEngine(keyspace, Set.of(from, to)));
    }
    history.addAll(next);
    return !next.isEmpty();
  }

  /// Takes note of what only the end of a step tells: which engine a keyspace has, whose switch
  /// returned or was refused; and with how many commits a named snapshot was made or dropped.
  ///
  /// @param visible the store's last commit now
  static void settle(List<StoreState> history, Step step, boolean done, long visible) {
    if (step instanceof Step.NamedSnapshotStep named) {
      String name = named.name();
      while (history.size() - 1L > visible) {
        history.removeLast();
      }
      // It is there with the last commit, and gone with the first.
      boolean there = step instanceof Step.CreateSnapshot == done;
      for (int i = history.size() - 1;
          i >= 0 && history.get(i).snapshots().unsure().contains(name);
          i--) {
        history.set(i, history.get(i).withSnapshot(name, there));
        there &= step instanceof Step.DropSnapshot;
      }
    }
    if (step instanceof Step.Switch(String keyspace, EngineKind from, EngineKind to)) {
      Set<EngineKind> either = Set.of(from, to);
      for (int i = history.size() - 1;
          i >= 0 && history.get(i).engines(keyspace, from).equals(either);
          i--) {
        history.set(i, history.get(i).withEngine(keyspace, Set.of(done ? to : from)));
      }
    }
  }

  /// Takes back the last step that was issued: it was refused and left nothing, but for commits
  /// before its last one, which show nothing.
  void takeBack(Step step) {
    long visible = store().store().stats().visibleThrough();
    if (!(step instanceof Step.NamedSnapshotStep)) {
      history.removeLast();
    }
    while (issued() > visible) {
      history.removeLast();
    }
    settle(history, step, false, visible);
  }

  /// Takes note that a step, which was issued, returned.
  ///
  /// @param committed whether it made a commit
  void acknowledge(Step step, boolean committed) {
    long visible = store().store().stats().visibleThrough();
    settle(history, step, true, visible);
    long issued = issued();
    if (visible != issued) {
      throw new PromiseBroken(
          "after "
              + step.getClass().getSimpleName()
              + ": expected "
              + issued
              + " visible commits, found "
              + visible);
    }
    acknowledged = issued;
    if (step instanceof Step.Checkpoint) {
      checkpoint = new Copy(issued, newest());
    } else if (step instanceof Step.Backup) {
      backups.add(new Copy(issued, newest()));
    }
    Durability level = step.level(judged);
    boolean forced = committed && (level == Durability.SYNC || level == Durability.GROUP);
    if (forced || step instanceof Step.Sync || step instanceof Step.Flush) {
      durable = issued;
    } else if (step instanceof Step.Switch) {
      durable = issued - 1;
    } else if (step instanceof Step.DropSnapshot) {
      // It is gone with the first commit; the others give its files back.
      durable = issuedBefore + 1;
    }
    durable = Math.max(durable, store().store().stats().durableThrough());
  }

  void checkSnapshot() {
    if (held != null) {
      requireSame(
          held.state.difference(store().store(), rigCase.engine(), held.snapshot, held.ids));
    }
  }

  /// Takes a snapshot in the place of the one that is open.
  void takeSnapshot() {
    dropSnapshot();
    Map<String, Integer> ids = new HashMap<>();
    store().store().keyspaces().forEach(keyspace -> ids.put(keyspace.name(), keyspace.id()));
    held = new Held(store().store().snapshot(), newest(), ids);
  }

  /// Closes the snapshot that is open.
  void dropSnapshot() {
    if (held != null) {
      held.snapshot.close();
      held = null;
    }
  }

  private static void requireSame(@Nullable String difference) {
    if (difference != null) {
      throw new PromiseBroken(difference);
    }
  }
}
