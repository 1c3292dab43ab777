package dev.varve.txn;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Codecs;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The index of what prepared transactions hold.
class HeldRangesTest {
  private final HeldRanges<Integer> held = new HeldRanges<>();

  private static MutationReader deleting(KeyRange range) {
    MutationWriter writer = new MutationWriter(64);
    if (range.from() != null && range.equals(KeyRange.closed(range.from(), range.from()))) {
      writer.delete(1, range.from());
    } else {
      writer.deleteRange(1, range);
    }
    return new MutationReader().reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
  }

  private static KeyRange range(Random random) {
    int from = random.nextInt(300);
    byte[] key = Codecs.INTEGER.encode(from);
    return switch (random.nextInt(200)) {
      case 0 -> KeyRange.atLeast(key);
      case 1 -> KeyRange.lessThan(key);
      default ->
          random.nextBoolean()
              ? KeyRange.closed(key, key)
              : KeyRange.of(key, Codecs.INTEGER.encode(from + 1 + random.nextInt(15)));
    };
  }

  @Test
  void agrees_with_a_linear_search() {
    Random random = new Random(3);
    Map<Integer, KeyRange> model = new HashMap<>();
    for (int step = 0; step < 20_000; step++) {
      int holder = random.nextInt(60);
      if (model.remove(holder) != null) {
        held.remove(holder);
      } else {
        model.put(holder, range(random));
        held.add(holder, deleting(model.get(holder)));
      }
      KeyRange probe = range(random);
      Integer found = held.find(deleting(probe));
      assertTrue(
          found == null
              ? model.values().stream().allMatch(each -> each.intersect(probe).isEmpty())
              : !model.get(found).intersect(probe).isEmpty());
    }
  }

  @Test
  void lookup_is_logarithmic_for_ascending_and_identical_ranges() {
    for (int i = 0; i < 10_000; i++) {
      held.add(i, deleting(KeyRange.atLeast(Codecs.INTEGER.encode(Math.min(i, 5000)))));
    }
    assertTrue(held.height(1) < 45);
  }
}
