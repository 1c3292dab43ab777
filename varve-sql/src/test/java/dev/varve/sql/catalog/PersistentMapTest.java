package dev.varve.sql.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PersistentMapTest {
  @Test
  void every_version_keeps_the_contents_of_a_tree_map() {
    Random random = new Random(1);
    TreeMap<Integer, Integer> model = new TreeMap<>();
    PersistentMap<Integer, Integer> map = new PersistentMap<>();
    List<PersistentMap<Integer, Integer>> versions = new ArrayList<>();
    List<List<Integer>> expected = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      int key = random.nextInt(200);
      Integer value = random.nextInt(5) < 2 ? null : i;
      map = map.with(key, value);
      model.compute(key, (_, _) -> value);
      assertEquals(model.get(i % 200), map.get(i % 200));
      versions.add(map);
      expected.add(List.copyOf(model.values()));
    }
    assertEquals(expected, versions.stream().map(PersistentMap::values).toList());
  }

  /// An unbalanced tree would overflow the stack.
  @Test
  void ascending_keys_stay_balanced() {
    PersistentMap<Integer, Integer> map = new PersistentMap<>();
    for (int i = 0; i < 100_000; i++) {
      map = map.with(i, i).with(i / 2, i % 2 == 0 ? i : null);
    }
    assertEquals(50_000, map.values().size());
  }
}
