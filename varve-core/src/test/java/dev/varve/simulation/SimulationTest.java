package dev.varve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SimulationTest {
  /// Each node appends numbers while it leads, and reads the length of the log.
  static final class Appends implements Consumer<Simulation> {
    final Set<String> outcomes = new HashSet<>();
    private final long[] applied = new long[3];
    private final List<Integer> unknown = new ArrayList<>();
    private int next;

    @Override
    public void accept(Simulation run) {
      unknown.clear();
      List<Node> nodes = Stream.of("a", "b", "c").map(run::node).toList();
      ReplicatedLog<Integer> log =
          new ReplicatedLog<>(run, nodes, node -> (index, _) -> applied[node.id()] = index);
      nodes.forEach(node -> node.onStart(() -> node.spawn(() -> work(run, node, log))));
      new Nemesis(run, nodes, List.of(log)).runFor(Duration.ofSeconds(3));
      int before = log.committed().size();
      assertTrue(run.runUntil(Duration.ofSeconds(30), () -> log.committed().size() > before));
      unknown.forEach(value -> outcomes.add(log.committed().contains(value) ? "kept" : "lost"));
    }

    private void work(Simulation run, Node node, ReplicatedLog<Integer> log) {
      while (node.isUp()) {
        node.sleep(run.millis(10, 200));
        int value = next++;
        try {
          if (log.leadingTerm(node) != 0) {
            int length = log.committed().size();
            assertTrue(read(node, log) >= length, "stale read");
            long index = node.await(log.propose(node, value));
            assertEquals(value, log.committed().get((int) index - 1));
          }
        } catch (CompletionException e) {
          if (e.getCause() instanceof ReplicatedLog.UnknownOutcomeException) {
            unknown.add(value);
          }
        }
      }
    }

    private long read(Node node, ReplicatedLog<Integer> log) {
      var _ = node.await(log.confirm(node));
      return applied[node.id()];
    }
  }

  @Test
  void one_seed_gives_one_run() {
    assertEquals(Simulation.run(7, new Appends()), Simulation.run(7, new Appends()));
    assertNotEquals(Simulation.run(7, new Appends()), Simulation.run(8, new Appends()));
  }

  @Test
  void a_proposal_with_an_unknown_outcome_may_be_kept_or_lost() {
    Appends scenario = new Appends();
    Simulation.sweep(100, scenario);
    assertEquals(Set.of("kept", "lost"), scenario.outcomes);
  }

  @Test
  void a_read_without_a_quorum_check_is_found() throws ReflectiveOperationException {
    String type = Appends.class.getName();
    AssertionError found =
        new InjectedBug(type, "read", "await", 0).find(Appends.class, 500, type).orElseThrow();
    assertTrue(found.getMessage().contains("stale read"), found::getMessage);
  }

  @Test
  void a_crash_discards_timers_and_a_pause_delays_them() {
    Simulation.sweep(
        1,
        run -> {
          List<String> fired = new ArrayList<>();
          Node node = run.node("a");
          node.execute(() -> fired.add("before the crash"));
          node.crash();
          node.restart();
          node.pause(Duration.ofSeconds(1));
          node.execute(() -> fired.add("at " + run.now()));
          run.runFor(Duration.ofSeconds(2));
          assertEquals(List.of("at 1000000000"), fired);
        });
  }
}
