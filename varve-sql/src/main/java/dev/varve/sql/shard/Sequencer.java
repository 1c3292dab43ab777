package dev.varve.sql.shard;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The coordinator's state machine, which numbers snapshots and commits. Each data shard follows it
/// with an [ApplyOrder]. It has no thread, clock or I/O.
///
/// @threads safe
public final class Sequencer {
  /// A snapshot of all shards.
  ///
  /// @param racesDecision whether it lacks a decision that was being stored. A successor may have
  ///   revealed that commit, so a reader must confirm that this coordinator still leads.
  public record Snapshot(Sequencer owner, long number, boolean racesDecision) {
    /// Lets the shards release their views.
    public void close() {
      synchronized (owner) {
        owner.snapshots.remove(number);
      }
    }
  }

  /// A commit, until it has been dropped or all of its shards have applied it.
  public static final class Commit {
    public final Tick id;
    private final BitSet shards;
    private long decision = Agenda.UNDECIDED;
    private boolean deciding;
    private List<Tick> deletes = List.of();

    private Commit(Tick id, BitSet shards) {
      this.id = id;
      this.shards = (BitSet) shards.clone();
    }
  }

  private final int snapshotsMax;
  private final SequencedSet<Long> snapshots = new LinkedHashSet<>();
  private final Set<Commit> commits = new LinkedHashSet<>();

  /// The stored decisions that no shard needs any more.
  private final List<Tick> obsolete = new ArrayList<>();

  /// For each shard that a former coordinator knows, the last number before it was fenced.
  private final Map<Integer, Long> fencedAt = new TreeMap<>();

  private long generation;
  private long now;
  private boolean halted;

  /// Creates a sequencer that gives up its oldest snapshot when more than so many are open.
  public Sequencer(int snapshotsMax) {
    this.snapshotsMax = snapshotsMax;
  }

  /// Takes over from the earlier coordinators. Only snapshots may precede this call.
  ///
  /// @param stored the generation that this coordinator has stored
  /// @param decisions the shards of each stored decision
  public synchronized void start(long stored, Map<Tick, BitSet> decisions) {
    generation = stored;
    decisions.forEach(
        (id, shards) -> {
          Commit inherited = new Commit(id, shards);
          inherited.decision = 0;
          commits.add(inherited);
        });
  }

  /// Notes the shards on which a former coordinator may still commit in one phase.
  public synchronized void inherit(BitSet shards) {
    shards.stream().forEach(shard -> fencedAt.put(shard, Long.MAX_VALUE));
  }

  /// Returns whether a snapshot may read a shard. Before the shard has stored this generation, it
  /// could capture the snapshot after a commit that began later.
  public synchronized boolean covers(long snapshot, int shard) {
    return fencedAt.getOrDefault(shard, 0L) < snapshot;
  }

  /// Returns whether the next snapshot [#covers] a shard.
  public synchronized boolean isFenced(int shard) {
    return covers(now + 1, shard);
  }

  /// Extends a snapshot of shard 0 to all shards. The caller holds this object's monitor from
  /// before it takes that snapshot.
  ///
  /// @param hasDecision tests whether that snapshot contains a commit's decision, which can be
  ///   visible before its writer calls [#committed]
  public synchronized Snapshot open(Predicate<Tick> hasDecision) {
    boolean races = observe(hasDecision);
    snapshots.add(++now);
    if (snapshots.size() > snapshotsMax) {
      snapshots.removeFirst();
    }
    return new Snapshot(this, now, races);
  }

  /// Numbers the decisions in a snapshot of shard 0, as [#open] does, and returns whether it lacks
  /// one that is being stored.
  public synchronized boolean observe(Predicate<Tick> hasDecision) {
    boolean races = false;
    for (Commit commit : commits) {
      if (commit.deciding && hasDecision.test(commit.id)) {
        committed(commit);
      }
      races |= commit.deciding;
    }
    return races;
  }

  /// Returns the last number that was given out.
  public synchronized long now() {
    return now;
  }

  /// Begins a commit that changes some data shards. Returns null after [#halt].
  public synchronized @Nullable Commit begin(BitSet shards) {
    if (halted) {
      return null;
    }
    Commit commit = new Commit(new Tick(generation, ++now), shards);
    commits.add(commit);
    return commit;
  }

  /// Notes that all intents are stored, and that the decision is about to be. Returns the earlier
  /// decisions to delete in the same batch.
  public synchronized List<Tick> deciding(Commit commit) {
    commit.deciding = true;
    commit.deletes = List.copyOf(obsolete);
    obsolete.clear();
    return commit.deletes;
  }

  /// Notes that the decision is stored.
  public synchronized void committed(Commit commit) {
    if (commit.deciding) {
      commit.deciding = false;
      commit.decision = ++now;
    }
  }

  /// Ends a commit that will never have a decision: it has aborted, or it had only one phase.
  public synchronized void drop(Commit commit) {
    commits.remove(commit);
    obsolete.addAll(commit.deletes);
  }

  /// Rejects further commits, because only a successor can find out whether a decision is stored.
  public synchronized void halt() {
    halted = true;
  }

  /// Returns the agenda for a message to a shard.
  public synchronized Agenda agenda(int shard) {
    Map<Tick, Long> unfinished = new LinkedHashMap<>();
    for (Commit commit : commits) {
      if (commit.shards.get(shard)) {
        unfinished.put(commit.id, commit.decision);
      }
    }
    return new Agenda(new Tick(generation, ++now), List.copyOf(snapshots), unfinished);
  }

  /// Takes note of a shard's [ApplyOrder#appliedThrough], which it sends only when it has stored
  /// this generation.
  public synchronized void acknowledge(int shard, Tick through) {
    fencedAt.replace(shard, Long.MAX_VALUE, now);
    if (through.generation() != generation) {
      return;
    }
    for (var each = commits.iterator(); each.hasNext(); ) {
      Commit commit = each.next();
      if (commit.decision != Agenda.UNDECIDED && commit.decision <= through.number()) {
        commit.shards.clear(shard);
        if (commit.shards.isEmpty()) {
          each.remove();
          obsolete.add(commit.id);
        }
      }
    }
  }
}
