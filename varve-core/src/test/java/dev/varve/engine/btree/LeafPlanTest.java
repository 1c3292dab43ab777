package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.varve.engine.Engine;
import dev.varve.engine.EngineFixture;
import dev.varve.engine.WritePlan;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which plans count, after what came between them and their commits.
final class LeafPlanTest {
  private final EngineFixture f = BtreeFixture.engine(4);

  private static byte[] key(int number) {
    return new byte[] {(byte) number};
  }

  private void put(int... numbers) {
    for (int number : numbers) {
      f.put(key(number), key(number)).commit();
    }
  }

  private LeafPlan plan(int number, int valueLength) {
    return assertInstanceOf(LeafPlan.class, f.engine.plan(key(number), valueLength));
  }

  @AfterEach
  void check() {
    assertEquals(List.of(), f.engine.validate());
    f.engine.close();
  }

  @Test
  void a_split_that_was_built_beside_splits_of_other_leaves_is_put_in_as_it_is() {
    put(10, 20, 30, 40, 50);
    LeafPlan plan = plan(15, 1);
    LeafRoom.Split built = assertInstanceOf(LeafRoom.Split.class, plan.room());
    put(60, 70, 80, 90, 65);
    f.publish(f.put(key(15), key(15)).apply(plan));
    assertSame(built.left(), plan(15, WritePlan.DELETE).entries());
  }

  @Test
  void what_was_written_to_the_leaf_meanwhile_is_not_lost() {
    put(10, 20, 30, 40);
    LeafPlan plan = plan(15, 1);
    f.put(key(20), key(21)).commit();
    f.publish(f.put(key(15), key(15)).apply(plan));
    assertArrayEquals(key(21), f.engine.get(key(20), Engine.LATEST));
  }

  @Test
  void a_key_is_deleted_that_came_meanwhile_in_a_new_leaf_behind_one_that_did_not_change() {
    put(10, 20, 30, 40);
    LeafPlan plan = plan(50, WritePlan.DELETE);
    put(50);
    f.publish(f.delete(key(50)).apply(plan));
    assertFalse(f.engine.contains(key(50), Engine.LATEST));
  }

  @Test
  void the_plan_of_another_engine_is_passed_over() {
    EngineFixture other = BtreeFixture.engine(4);
    other.put(key(1), key(1)).commit();
    f.publish(f.put(key(2), key(2)).apply(other.engine.plan(key(2), 1)));
    assertArrayEquals(key(2), f.engine.get(key(2), Engine.LATEST));
    other.engine.close();
  }

  @Test
  void whoever_cannot_copy_the_order_finds_the_same_by_sorting() {
    put(30, 10, 40, 20);
    LeafEntries entries = plan(10, 1).entries();
    LeafOrder order = new LeafOrder();
    assertEquals(4, order.take(entries));
    order.sort();
    for (int rank = 0; rank < 4; rank++) {
      assertArrayEquals(key(10 + 10 * rank), entries.key(order.newest(rank)));
    }
  }
}
