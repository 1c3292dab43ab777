package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.storage.Layout;
import dev.varve.server.datatype.Slots;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class StraysTest {
  @Test
  void they_are_the_misplaced_slots_outside_of_migrations() {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      int[] holders = new int[Slots.COUNT];
      BitSet migrating = new BitSet();
      SlotMap rows = SlotMap.INITIAL;
      Layout layout = Layout.INITIAL;
      for (int change = 0; change < 8; change++) {
        int first = Math.max(0, random.nextInt(8) * 2048 - random.nextInt(2));
        int end = Math.min(Slots.COUNT, first + random.nextInt(3) * 2048 + 1);
        int shard = random.nextInt(3);
        if (change < 3) {
          BitSet slots = new BitSet();
          slots.set(first, end);
          rows = rows.moving(slots, shard);
          Arrays.fill(holders, first, end, shard);
        } else if (change < 6) {
          layout = layout.edit(draft -> draft.assign(first, end - 1, shard));
        } else {
          layout = layout.edit(draft -> draft.queue(first, end - 1, 0, shard));
          migrating.set(first, end);
        }
      }
      for (Layout.Migration move : Strays.of(layout, rows)) {
        assertTrue(Strays.awaitsRows(move, rows));
        for (int slot = move.first(); slot <= move.last(); slot++) {
          assertFalse(migrating.get(slot));
          assertEquals(move.from(), holders[slot]);
          holders[slot] = move.to();
        }
      }
      for (int slot = 0; slot < Slots.COUNT; slot++) {
        assertTrue(migrating.get(slot) || holders[slot] == layout.shardOf(slot));
      }
    }
  }
}
