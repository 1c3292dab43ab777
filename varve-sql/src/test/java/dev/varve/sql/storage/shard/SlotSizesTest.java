package dev.varve.sql.storage.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.type.HashSlots;
import dev.varve.testing.Samples;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotSizesTest {
  private static byte[] encode(SlotSizes sizes) {
    MessageWriter out = new MessageWriter();
    sizes.write(out);
    return out.toBytes();
  }

  @Test
  void a_step_ends_at_its_bytes_but_takes_the_empty_slots_that_follow() {
    SlotSizes counted = new SlotSizes();
    List.of(10, 20, 30).forEach(slot -> counted.addRow(slot, 1 << 19, false));
    SlotSizes received = new SlotSizes();
    received.add(new MessageReader(encode(counted)));
    BitSet slots = new BitSet();
    slots.set(0, 100);
    assertEquals(1, received.trim(slots));
    assertEquals(30, slots.length());
  }

  @Test
  void corrupt_counts_are_rejected_or_still_give_a_step() {
    Random random = new Random(1);
    SlotSizes counted = new SlotSizes();
    random.ints(20, 0, HashSlots.COUNT).forEach(slot -> counted.addRow(slot, 300_000, true));
    byte[] valid = encode(counted);
    for (int round = Samples.size(500, 50_000); round > 0; round--) {
      byte[] bytes = Arrays.copyOf(valid, random.nextInt(1, valid.length + 2));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      SlotSizes received = new SlotSizes();
      try {
        received.add(new MessageReader(bytes));
      } catch (RuntimeException e) {
        assertEquals(MessageReader.malformed().toString(), e.toString());
      }
      BitSet slots = new BitSet();
      slots.set(0, HashSlots.COUNT);
      received.trim(slots);
      assertTrue(slots.get(0));
    }
  }

  @Test
  void a_large_time_series_does_not_make_a_step_take_many_indexed_rows() {
    SlotSizes series = new SlotSizes();
    SlotSizes table = new SlotSizes();
    IntStream.range(0, 100_000).forEach(_ -> series.addRow(500, 10, true));
    IntStream.range(0, 100).forEach(slot -> table.addRow(slot, 1 << 19, false));
    SlotSizes received = new SlotSizes();
    received.add(new MessageReader(encode(series)));
    received.add(new MessageReader(encode(table)));
    BitSet slots = new BitSet();
    slots.set(0, 1000);
    received.trim(slots);
    assertEquals(4, slots.length());
  }
}
