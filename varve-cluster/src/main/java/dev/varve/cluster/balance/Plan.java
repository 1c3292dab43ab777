package dev.varve.cluster.balance;

import java.util.List;

/// The changes that balance a cluster.
///
/// @param steps to be carried out in order; after any of them, a new plan may replace the rest
/// @param warnings problems that no step can solve
public record Plan(List<Step> steps, List<HotSlot> hotSlots, List<String> warnings) {
  /// One change.
  public sealed interface Step {}

  /// Copies a shard to a node and makes it a voter.
  public record AddVoter(int shard, int node) implements Step {}

  /// Removes a voter, which is never the leader.
  public record RemoveVoter(int shard, int node) implements Step {}

  /// Makes a voter the leader.
  public record TransferLeader(int shard, int node) implements Step {}

  /// Migrates the slots from `first` to `last`, inclusive, between two shards.
  public record MoveSlots(int first, int last, int from, int to, long bytes) implements Step {}

  /// A slot with more load or data than a whole shard should have. A slot cannot be split.
  public record HotSlot(int slot, int shard, long bytes, double load) {}

  public Plan {
    steps = List.copyOf(steps);
    hotSlots = List.copyOf(hotSlots);
    warnings = List.copyOf(warnings);
  }
}
