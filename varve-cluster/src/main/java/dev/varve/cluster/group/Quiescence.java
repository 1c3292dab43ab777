package dev.varve.cluster.group;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.Votes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Lets the nodes' reports replace the heartbeats of a group without new entries.
///
/// The leader offers to be quiet in its term, and a follower that has applied its whole log
/// accepts. Heartbeats pause for as long as the reports repeat both. No read relies on this, so a
/// mistake can only cause or delay an election.
///
/// @threads one calls [#tick]; the others are safe and never block
final class Quiescence {
  /// An offer or acceptance lapses after this time, which exceeds that between two reports.
  private static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(850);

  /// Reports are rarer than heartbeats, so each counts for longer.
  private static final int GRACE_MILLIS = 300;

  /// A shorter election timeout could pass between two reports.
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);

  private record Heard(long term, long logEnd, long at) {
    boolean isValid() {
      return System.nanoTime() - at < VALID_NANOS;
    }
  }

  private final Heartbeats heartbeats;
  private final RaftLog log;
  private final Votes votes;
  private final ShardMachine machine;
  private final BooleanSupplier leads;
  private final boolean enabled;
  private final Map<Integer, Heard> members = new ConcurrentHashMap<>();
  private final AtomicBoolean offers = new AtomicBoolean();
  private volatile long applied = -1;

  Quiescence(
      Heartbeats heartbeats,
      RaftLog log,
      Votes votes,
      ShardMachine machine,
      BooleanSupplier leads,
      Duration electionTimeout) {
    this.heartbeats = heartbeats;
    this.log = log;
    this.votes = votes;
    this.machine = machine;
    this.leads = leads;
    enabled = electionTimeout.compareTo(TIMEOUT_MIN) >= 0;
  }

  /// @param idle whether the last entry is some seconds old
  void tick(boolean idle) {
    members.values().removeIf(last -> !last.isValid());
    applied = machine.appliedThrough();
    offers.set(idle && leads.getAsBoolean());
    boolean quiet = term() > 0;
    heartbeats.pauseOnly(member -> quiet && agrees(member));
  }

  /// Withdraws the offer, and returns whether there was one.
  boolean wake() {
    return offers.getAndSet(false);
  }

  /// Returns the term in which this replica offers or accepts to be quiet, or 0.
  long term() {
    long term = votes.getTerm();
    PeerId leader = machine.leader;
    boolean willing =
        leader == null ? offers.get() && leads.getAsBoolean() : agrees(leader.getIdx());
    return enabled && willing && applied >= log.end() ? term : 0;
  }

  /// Takes another member's [#term] and the end of its log.
  void heard(int member, long term, long logEnd) {
    members.put(member, new Heard(term, logEnd, System.nanoTime()));
    if (term > 0 && term == term()) {
      PeerId leader = machine.leader;
      if (leader == null) {
        heartbeats.heardFollower(member, GRACE_MILLIS);
      } else if (leader.getIdx() == member) {
        heartbeats.heardLeader(GRACE_MILLIS);
      }
    }
  }

  private boolean agrees(int member) {
    Heard last = members.get(member);
    return last != null
        && last.term == votes.getTerm()
        && last.logEnd == log.end()
        && last.isValid();
  }
}
