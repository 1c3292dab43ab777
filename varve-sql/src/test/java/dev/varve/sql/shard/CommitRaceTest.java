package dev.varve.sql.shard;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlException;
import java.lang.reflect.Proxy;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Plays the races of the commit protocol that random runs rarely reach.
@NullMarked
class CommitRaceTest implements ApplyOrder.Views<String> {
  private final BitSet shard = BitSet.valueOf(new long[] {2});
  private final Sequencer sequencer = new Sequencer(2);
  private final ApplyOrder<String> order = new ApplyOrder<>(new Tick(1, 0), this);

  @Override
  public String take() {
    return "view";
  }

  @Override
  public String share(String view) {
    return view;
  }

  @Override
  public void release(String view) {}

  @BeforeEach
  void start() {
    sequencer.start(1, Map.of());
  }

  private Agenda deliver() {
    Agenda agenda = sequencer.agenda(1);
    order.follow(agenda);
    return agenda;
  }

  private Sequencer.Commit begin() {
    return requireNonNull(sequencer.begin(shard));
  }

  private Tick snapshot() {
    return new Tick(1, sequencer.open(_ -> false).number());
  }

  private Tick decided() {
    Sequencer.Commit commit = begin();
    var _ = order.prepare(commit.id);
    sequencer.deciding(commit);
    sequencer.committed(commit);
    return commit.id;
  }

  @Test
  void an_abandoned_commit_is_rejected_although_its_own_agenda_arrives_last() {
    Sequencer.Commit commit = begin();
    Agenda delayed = sequencer.agenda(1);
    sequencer.drop(commit);
    deliver();
    order.follow(delayed);
    assertFalse(order.admit(commit.id));
  }

  @Test
  void a_commit_waits_for_earlier_decisions() {
    Tick first = decided();
    Tick second = begin().id;
    deliver();
    var reached = order.reach(second);
    assertFalse(reached.isDone());
    order.applied(first, CompletableFuture.completedFuture(true));
    assertTrue(reached.isDone());
  }

  @Test
  void a_snapshot_that_raced_a_commit_is_not_captured_again() {
    Tick commit = begin().id;
    deliver();
    assertTrue(order.admit(commit));
    assertFalse(order.mustStoreHorizon());
    Tick snapshot = snapshot();
    deliver();
    order.replicated(commit);
    assertTrue(order.mustStoreHorizon());
    order.stored(order.horizon());
    assertFalse(order.mustStoreHorizon());
    ApplyOrder<String> successor = new ApplyOrder<>(order.horizon(), this);
    successor.follow(deliver());
    assertNull(successor.read(snapshot));
  }

  /// The next leader would otherwise accept a commit of the former coordinator, and capture the
  /// snapshot again with it.
  @Test
  void a_new_coordinator_is_stored_before_its_first_read() {
    sequencer.start(2, Map.of());
    var _ = snapshot();
    deliver();
    assertTrue(order.mustStoreHorizon());
    order.stored(order.horizon());
    var _ = snapshot();
    deliver();
    assertFalse(order.mustStoreHorizon());
  }

  @Test
  void a_decision_is_kept_when_a_later_one_is_applied_first_or_a_deposed_leader_replies() {
    Tick first = decided();
    Tick second = decided();
    ApplyOrder<String> deposed = new ApplyOrder<>(Tick.ZERO, this);
    deposed.follow(deliver());
    order.applied(second, CompletableFuture.completedFuture(true));
    sequencer.acknowledge(1, order.appliedThrough());
    sequencer.acknowledge(1, deposed.appliedThrough());
    assertTrue(deliver().hasCommitted(first));
    order.applied(first, CompletableFuture.completedFuture(true));
    sequencer.acknowledge(1, order.appliedThrough());
    assertEquals(List.of(first, second), sequencer.deciding(begin()));
  }

  @Test
  void a_decision_in_doubt_stays_undecided_and_stops_further_commits() {
    var deposed =
        (CommitRound.Effects)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CommitRound.Effects.class},
                (_, method, _) -> {
                  ModelLeader.require(!Set.of("decide", "confirm").contains(method.getName()));
                  return false;
                });
    CommitRound round = new CommitRound(shard, true, false, true);
    assertThrows(ModelLeader.Rejected.class, () -> round.run(sequencer, deposed));
    assertEquals(List.of(Agenda.UNDECIDED), List.copyOf(deliver().commits().values()));
    assertTrue(sequencer.open(_ -> false).racesDecision());
    assertThrows(SqlException.class, () -> round.run(sequencer, deposed));
  }

  @Test
  void the_oldest_snapshot_is_given_up_beyond_the_limit() {
    Tick oldest = snapshot();
    Tick next = snapshot();
    deliver();
    assertEquals("view", order.read(oldest));
    var _ = snapshot();
    deliver();
    assertNull(order.read(oldest));
    assertEquals("view", order.read(next));
  }

  @Test
  void a_damaged_agenda_is_decoded_or_rejected() {
    var _ = List.of(snapshot(), decided(), snapshot(), begin().id);
    Agenda valid = deliver();
    assertEquals(valid, Agenda.decode(valid.encode()));
    Random random = new Random(1);
    int rejected = 0;
    for (int round = 0; round < 1000; round++) {
      byte[] damaged = valid.encode();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        assertTrue(Agenda.decode(damaged).snapshots().size() < damaged.length);
      } catch (SqlException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 0);
  }
}
