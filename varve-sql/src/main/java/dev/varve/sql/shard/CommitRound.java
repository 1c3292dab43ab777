package dev.varve.sql.shard;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.List;

/// The coordinator's steps for one commit. It waits only within its [Effects].
///
/// @param writers the data shards with changes or row locks
/// @param needsDecision whether even a single writer needs two phases, as with changes on shard 0
/// @param validates whether it is serializable, and depends on more than its only writer
/// @param keyed whether key locks are enough to keep each intent valid
public record CommitRound(BitSet writers, boolean needsDecision, boolean validates, boolean keyed) {
  /// The messages and writes of a commit. Each method returns when it has succeeded, or throws.
  public interface Effects {
    /// Checks the reads on the other data shards.
    void validate();

    /// Commits on shard 0 alone.
    void commitLocally();

    /// Commits on the only writer.
    void commitAlone(Tick id);

    /// Stores an intent on each writer.
    void prepare(Tick id);

    /// Commits on shard 0, where the same batch stores one decision and deletes some others.
    void decide(Tick id, List<Tick> obsolete);

    /// Confirms that the coordinator leads and has no write in doubt.
    void confirm();

    /// Returns whether a decision is stored.
    boolean hasDecision(Tick id);

    /// Sends a shard its agenda, without waiting.
    void announce(int shard);
  }

  /// Returns whether the commit has a decision on shard 0. One that validates elsewhere needs it,
  /// because snapshots must see the commit at the point of its validation.
  public boolean hasTwoPhases() {
    return !writers.isEmpty() && (writers.cardinality() > 1 || needsDecision || validates());
  }

  /// Returns the turn that the caller of [#run] holds on the shards that are written or validated.
  public ShardOrder.Kind turn() {
    if (validates()) {
      return ShardOrder.Kind.EXCLUSIVE;
    }
    if (!hasTwoPhases()) {
      return ShardOrder.Kind.ONE_PHASE;
    }
    return keyed() ? ShardOrder.Kind.KEYED : ShardOrder.Kind.TWO_PHASE;
  }

  /// Commits, or throws the failure of an effect.
  public void run(Sequencer sequencer, Effects effects) {
    effects.validate();
    if (writers.isEmpty()) {
      effects.commitLocally();
      return;
    }
    Sequencer.Commit commit = sequencer.begin(writers);
    if (commit == null) {
      throw new SqlException(
          SqlState.ADMIN_SHUTDOWN,
          "this node is no longer the leader; any open transaction was rolled back");
    }
    if (hasTwoPhases()) {
      try {
        prepare(sequencer, commit, effects);
        decide(sequencer, commit, effects);
      } finally {
        writers.stream().forEach(effects::announce);
      }
    } else {
      try {
        effects.commitAlone(commit.id);
      } finally {
        sequencer.drop(commit);
      }
    }
  }

  private static void prepare(Sequencer sequencer, Sequencer.Commit commit, Effects effects) {
    try {
      effects.prepare(commit.id);
    } catch (RuntimeException | Error e) {
      sequencer.drop(commit);
      throw e;
    }
  }

  private static void decide(Sequencer sequencer, Sequencer.Commit commit, Effects effects) {
    try {
      effects.decide(commit.id, sequencer.deciding(commit));
    } catch (RuntimeException | Error e) {
      findOutcome(sequencer, commit, effects);
      throw e;
    }
    sequencer.committed(commit);
  }

  private static void findOutcome(Sequencer sequencer, Sequencer.Commit commit, Effects effects) {
    try {
      effects.confirm();
      if (effects.hasDecision(commit.id)) {
        sequencer.committed(commit);
      } else {
        sequencer.drop(commit);
      }
    } catch (RuntimeException _) {
      sequencer.halt();
    }
  }
}
