package dev.varve.sql.shard;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The coordinator's open snapshots and its unfinished commits on one shard, at one tick.
///
/// An agenda is complete and replaces all earlier ones, so it may be lost, repeated or overtaken.
///
/// @param snapshots the numbers of the open snapshots, in ascending order
/// @param commits for each id, the number of the decision to commit, or [#UNDECIDED]. An earlier
///   commit that is absent has been applied, or must not be.
public record Agenda(Tick at, List<Long> snapshots, Map<Tick, Long> commits) {
  static final long UNDECIDED = -1;

  /// Reads the result of [#encode].
  public static Agenda decode(byte[] encoded) {
    MessageReader in = new MessageReader(encoded);
    Tick at = Tick.read(in);
    List<Long> snapshots = new ArrayList<>();
    long number = 0;
    for (int left = in.integer(); left > 0; left--) {
      number += in.number();
      snapshots.add(number);
    }
    Map<Tick, Long> commits = new LinkedHashMap<>();
    while (in.hasMore()) {
      commits.put(new Tick(at.generation() - in.number(), in.number()), in.number());
    }
    return new Agenda(at, snapshots, commits);
  }

  /// Returns the form for a message.
  public byte[] encode() {
    MessageWriter out = at.writeTo(new MessageWriter()).number(snapshots.size());
    long previous = 0;
    for (long number : snapshots) {
      out.number(number - previous);
      previous = number;
    }
    commits.forEach(
        (id, decision) ->
            out.number(at.generation() - id.generation()).number(id.number()).number(decision));
    return out.toBytes();
  }

  /// Returns whether the outcomes of all these intents are known.
  public boolean resolves(List<Tick> intents) {
    return intents.stream().allMatch(id -> hasCommitted(id) || hasDropped(id));
  }

  /// Returns whether an intent must be applied.
  public boolean hasCommitted(Tick id) {
    return decision(id) != UNDECIDED;
  }

  /// Returns the [horizon][ApplyOrder#horizon] of a new leader that has resolved these intents.
  public Tick horizonAfter(List<Tick> intents, Tick stored) {
    Tick horizon = stored;
    for (Tick id : intents) {
      horizon = hasCommitted(id) ? horizon.max(tick(decision(id))) : horizon;
    }
    return horizon;
  }

  long decision(Tick id) {
    return commits.getOrDefault(id, UNDECIDED);
  }

  Tick tick(long number) {
    return new Tick(at.generation(), number);
  }

  boolean isOpen(Tick snapshot) {
    return snapshot.generation() == at.generation()
        && Collections.binarySearch(snapshots, snapshot.number()) >= 0;
  }

  /// Returns whether a commit had begun and ended by the time of this agenda.
  boolean hasDropped(Tick id) {
    return at.isAfter(id) && !commits.containsKey(id);
  }
}
