package dev.varve.sql.shard;

import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// One term of a simulated shard's leader: its log, its key locks and its commit lock.
@NullMarked
abstract class ModelLeader {
  /// A replica's data. A log entry is a change of it.
  static final class State {
    final Map<Integer, List<Integer>> rows = new HashMap<>();
    final Map<Tick, Map<Integer, List<Integer>>> intents = new TreeMap<>();
    final Map<Tick, BitSet> decisions = new TreeMap<>();
    Tick horizon = Tick.ZERO;

    /// On shard 0, the shard of each key that has moved. A key stands for a slot.
    final Map<Integer, Integer> places = new TreeMap<>();
  }

  /// A transaction's part on this shard.
  static final class Part {
    final Map<Integer, List<Integer>> reads = new TreeMap<>();
    final Map<Integer, List<Integer>> writes = new TreeMap<>();

    /// The keys that it has locked `FOR SHARE`.
    final Set<Integer> shared = new TreeSet<>();

    boolean committing;

    /// A move locks no rows.
    boolean moves;
  }

  /// A conflict, or a request to the wrong leader.
  static final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    Rejected() {
      super(null, null, false, false);
    }
  }

  final CommitScenario cluster;
  final Node node;
  final int shard;
  final State state;
  final Map<Integer, Part> parts = new TreeMap<>();
  boolean ended;
  boolean open;

  /// The writes of decided intents that are visible before their entries are applied.
  final Map<Tick, Map<Integer, List<Integer>>> pending = new TreeMap<>();

  private final List<Runnable> deferred = new ArrayList<>();
  private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> commitLock = lastWrite;

  ModelLeader(CommitScenario cluster, Node node, int shard, State state) {
    this.cluster = cluster;
    this.node = node;
    this.shard = shard;
    this.state = state;
  }

  /// Runs in a fiber at the start of the term.
  abstract void lead();

  static void require(boolean condition) {
    if (!condition) {
      throw new Rejected();
    }
  }

  /// Returns false after a failure that faults or conflicts can cause.
  static boolean attempt(Runnable action) {
    try {
      action.run();
      return true;
    } catch (Rejected | CompletionException | SqlException _) {
      return false;
    }
  }

  private ReplicatedLog<Consumer<State>> log() {
    require(!ended);
    return cluster.logs.get(shard);
  }

  final CompletableFuture<?> submit(Consumer<State> entry) {
    flush();
    lastWrite = log().propose(node, entry);
    return lastWrite;
  }

  /// Submits an entry before the next one, or at [#flush].
  final void submitLater(Consumer<State> entry, CompletableFuture<Boolean> stored) {
    deferred.add(() -> lastWrite = log().propose(node, entry).thenRun(() -> stored.complete(true)));
  }

  final void flush() {
    while (!deferred.isEmpty()) {
      deferred.removeFirst().run();
    }
  }

  /// Ends this database although its node still leads. The next opens once its entries are applied.
  final void reopen() {
    if (!ended) {
      flush();
      ended = true;
      node.spawn(
          () -> {
            if (attempt(this::drain)) {
              cluster.replace(this);
            }
          });
    }
  }

  /// Rejects an entry that cannot use the reserve of a full shard.
  final void requireSpace() {
    require(!cluster.isFull(shard));
  }

  /// A leader that cannot store such an entry even in the reserve opens its database again.
  final void requireReserve() {
    if (cluster.isFull(shard) && cluster.simulation.chance(0.3)) {
      reopen();
      throw new Rejected();
    }
  }

  final Map<Integer, List<Integer>> rows() {
    Map<Integer, List<Integer>> rows = new HashMap<>(state.rows);
    pending.keySet().retainAll(state.intents.keySet());
    pending.values().forEach(rows::putAll);
    return rows;
  }

  final void confirm() {
    node.await(log().confirm(node));
  }

  final void locked(Runnable action) {
    CompletableFuture<?> earlier = commitLock;
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    commitLock = released;
    try {
      node.await(earlier);
      action.run();
    } finally {
      released.complete(true);
    }
  }

  /// Submits an entry under the commit lock, and waits outside it.
  final void write(Supplier<Consumer<State>> entry) {
    locked(
        () -> {
          var _ = submit(entry.get());
        });
    drain();
  }

  final void drain() {
    node.await(lastWrite);
  }

  /// Reads a key. A writer also locks it, and fails if it is locked or newer than the view.
  final List<Integer> access(
      int transaction, Map<Integer, List<Integer>> view, int key, boolean writes) {
    List<Integer> value = view.getOrDefault(key, List.of());
    Part part = parts.computeIfAbsent(transaction, _ -> new Part());
    require(!part.committing);
    if (writes) {
      requireUnwritten(key, value);
      require(parts.values().stream().noneMatch(other -> other.shared.contains(key)));
      part.writes.put(key, Stream.concat(value.stream(), Stream.of(transaction)).toList());
    } else {
      part.reads.put(key, value);
    }
    return value;
  }

  /// Reads a key and keeps others from writing it, so that the commit need not validate it.
  final List<Integer> readLocked(int transaction, Map<Integer, List<Integer>> view, int key) {
    List<Integer> value = view.getOrDefault(key, List.of());
    Part part = parts.computeIfAbsent(transaction, _ -> new Part());
    require(!part.committing);
    requireUnwritten(key, value);
    part.shared.add(key);
    return value;
  }

  private void requireUnwritten(int key, List<Integer> seen) {
    require(
        parts.values().stream().noneMatch(other -> !other.moves && other.writes.containsKey(key)));
    require(isLatest(key, seen));
  }

  /// Stores what a move leaves of a key on this shard.
  final void place(int transaction, int key, List<Integer> value) {
    Part part = parts.computeIfAbsent(transaction, _ -> new Part());
    part.moves = true;
    part.writes.put(key, value);
  }

  /// The caller holds the commit lock.
  final void validate(Part part) {
    if (!part.reads.isEmpty()) {
      flush();
      drain();
      part.reads.forEach((key, value) -> require(isLatest(key, value)));
    }
  }

  private boolean isLatest(int key, List<Integer> value) {
    return value.equals(rows().getOrDefault(key, List.of()));
  }
}
