package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Layout.Migration;
import dev.varve.cluster.storage.Layout.Stage;
import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.cluster.task.Tasks;
import dev.varve.server.writepath.ClientLatency;
import dev.varve.simulation.Simulation;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

/// Which migrations run together, and how they yield to clients.
final class MoversTest {
  private static final long MILLISECOND = 1_000_000;

  private static Migration move(int id, int from, int to, Stage stage) {
    return new Migration(id, id, id, from, to, id, id, 0, stage, 0);
  }

  private static List<Integer> chosen(List<Migration> running, Migration... queue) {
    return Movers.choose(List.of(queue), running, shard -> shard != 9).stream()
        .map(Migration::id)
        .toList();
  }

  @Test
  void migrations_without_a_common_shard_run_together() {
    Migration first = move(1, 1, 2, Stage.QUEUED);
    Migration[] queue = {
      first, move(2, 2, 3, Stage.QUEUED), move(3, 9, 4, Stage.QUEUED), move(4, 3, 4, Stage.QUEUED)
    };
    assertEquals(List.of(1, 4), chosen(List.of(), queue));
    assertEquals(List.of(4), chosen(List.of(first), queue));
  }

  @Test
  void a_begun_chunk_keeps_its_shards_after_a_change_of_leader() {
    assertEquals(
        List.of(2), chosen(List.of(), move(1, 1, 2, Stage.QUEUED), move(2, 9, 2, Stage.SWITCHING)));
  }

  @Test
  void keys_and_rows_take_turns_within_one_limit() {
    Host leader =
        (Host)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Host.class},
                (_, method, _) ->
                    method.getName().equals("layout")
                        ? Layout.INITIAL.edit(draft -> draft.bytesPerSecond = 1000)
                        : true);
    Simulation.sweep(
        1,
        run -> {
          Tasks tasks = new SimulatedTasks(run, run.node("leader"));
          Movers movers = new Movers(new Controller(leader, tasks, Duration.ZERO), leader, tasks);
          List<Integer> copied = new ArrayList<>();
          for (int bytes : List.of(100, 900)) {
            tasks.execute(() -> {
              while (!tasks.isClosed()) {
                double total = movers.charge(bytes);
                movers.rest(Long.MAX_VALUE, () -> !movers.allows(total));
                copied.add(bytes);
              }
            });
          }
          long began = tasks.nanoTime();
          assertTrue(run.runUntil(Duration.ofMinutes(1), () -> copied.size() == 20));
          assertEquals(10, Collections.frequency(copied, 900));
          assertEquals(10, (tasks.nanoTime() - began) / 1e9, 0.2);
        });
  }

  private static int chunkSlots(int moved, long movedBytes, int sourceSlots, long sourceBytes) {
    Migration move = new Migration(1, 0, 9999, 1, 2, moved, moved, 0, Stage.QUEUED, movedBytes);
    return Mover.chunkEnd(move, sourceSlots, sourceBytes) - moved + 1;
  }

  @Test
  void chunks_keep_their_size_while_the_source_holds_deleted_data() {
    assertEquals(1000, chunkSlots(0, 0, 10_000, 160 << 20));
    assertEquals(1000, chunkSlots(8000, 128 << 20, 2000, 160 << 20));
    // A few empty slots say little about the rest.
    assertEquals(40, chunkSlots(10, 0, 10_000, 16_000L << 20));
  }

  /// Runs steps of 10 ms for a simulated minute, with a client command every millisecond, and
  /// returns the share of the time that the migration worked.
  ///
  /// @param cost the factor on the clients' latency for a share of work
  private static double shareOfWork(DoubleUnaryOperator cost) {
    ClientLatency latency = new ClientLatency();
    long now = System.nanoTime();
    for (int i = 0; i < 1000; i++, now += MILLISECOND) {
      latency.record(now, now + MILLISECOND);
    }
    Pace pace = new Pace(now);
    long step = 10 * MILLISECOND;
    long worked = 0;
    long began = now;
    while (now - began < 60_000 * MILLISECOND) {
      pace.report(1, latency.slowdown(now), now);
      long period = step + pace.rest(step, false, now);
      long wait = (long) (MILLISECOND * cost.applyAsDouble((double) step / period));
      for (long end = now + period; now < end; now += MILLISECOND) {
        latency.record(now, now + wait);
      }
      worked += step;
    }
    return (double) worked / (now - began);
  }

  @Test
  void the_pace_settles_where_clients_wait_a_quarter_longer() {
    assertTrue(shareOfWork(_ -> 1) > 0.75);
    assertEquals(0.25, shareOfWork(share -> 1 + share), 0.06);
    assertEquals(1.0 / 9, shareOfWork(share -> 1 + 50 * share), 0.02);
  }

  @Test
  void parallel_steps_of_rows_share_half_of_the_time_unless_there_are_many_shards() {
    assertEquals(10, Pace.restAfterRows(10, 1, 3));
    assertEquals(70, Pace.restAfterRows(10, 4, 8));
    assertEquals(10, Pace.restAfterRows(10, 4, 32));
  }

  @Test
  void the_commits_of_moved_rows_do_not_slow_their_keys() {
    Pace pace = new Pace(0);
    pace.ignoreOwnCommits(0);
    pace.report(1, ClientLatency.NO_BASELINE, 900 * MILLISECOND);
    assertFalse(pace.hasClients());
    pace.report(1, ClientLatency.NO_BASELINE, 1100 * MILLISECOND);
    assertTrue(pace.hasClients());
  }

  @Test
  void idle_shards_get_no_rest_unless_others_are_busy() {
    long now = System.nanoTime();
    Pace pace = new Pace(now);
    assertTrue(pace.hasClients());
    pace.report(1, new ClientLatency().slowdown(now), now);
    assertFalse(pace.hasClients());
    assertEquals(0, pace.rest(MILLISECOND, false, now));
    assertEquals(MILLISECOND, pace.rest(MILLISECOND, true, now));
  }
}
