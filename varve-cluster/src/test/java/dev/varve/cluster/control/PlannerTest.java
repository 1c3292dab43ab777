package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.balance.Layout.State;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.server.cluster.LayoutStatus;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Shards a cluster whose nodes all have the same bound, and hold all keys in shard 0.
final class PlannerTest {
  private static final long PERCENT = 1 << 24;

  private final Layout base = Layout.INITIAL;
  private final List<String> lines = new ArrayList<>();

  private Layout shard(int shards, int keysPercent, int... usedPercent) {
    List<Member> members =
        IntStream.rangeClosed(1, usedPercent.length)
            .mapToObj(id -> new Member(id, new Address("n" + id, 1), 2, Member.Goal.VOTER, ""))
            .toList();
    InvocationHandler reports =
        (_, method, arguments) ->
            switch (method.getName()) {
              case "members" -> members;
              case "quota" ->
                  new Quota(100 * PERCENT, usedPercent[((Member) arguments[0]).id() - 1] * PERCENT);
              case "group" -> Optional.empty();
              case "load" -> {
                int shard = (Integer) arguments[0];
                yield new LayoutStatus.ShardLoad(
                    shard,
                    base.slotsOf(shard),
                    0,
                    shard == 0 ? keysPercent * PERCENT : 0,
                    0,
                    List.of());
              }
              default -> throw new AssertionError(method);
            };
    Host host =
        (Host)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Host.class}, reports);
    return base.edit(
        draft -> {
          Planner planner = new Planner(base, draft, host, _ -> State.UP);
          planner.resize(shards);
          planner.place(_ -> true);
          planner.moveSlots();
          planner.checkSpace();
          lines.addAll(planner.lines);
        });
  }

  @Test
  void new_shards_also_go_to_the_nodes_that_shard_0_is_about_to_relieve() {
    Layout planned = shard(5, 60, 66, 66, 66, 61, 61);
    for (int node : List.of(1, 2, 3, 4, 5)) {
      assertEquals(
          3,
          planned.shards().stream().filter(shard -> shard.nodes().contains(node)).count(),
          lines::toString);
    }
    assertTrue(planned.migrations().size() <= 15, lines::toString);
    assertFalse(lines.toString().contains("warning"), lines::toString);
  }

  @Test
  void warns_of_each_node_that_the_plan_cannot_relieve() {
    assertEquals(3, shard(3, 60, 66, 61, 61).migrations().size());
    assertEquals(
        List.of("warning: n1:1"),
        lines.stream()
            .filter(line -> line.contains("store.disk"))
            .map(line -> line.substring(0, 13))
            .toList());
  }
}
