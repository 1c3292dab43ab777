package dev.varve.sql.storage.series;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.storage.row.TimeRanges;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The stale ranges of a roll-up.
class CoverageTest {
  @Test
  void the_documented_example_is_the_encoding() {
    String example = "01 00000007 00000000000f4240 00000000000f4240 7fffffffffffffff";
    byte[] bytes = HexFormat.of().parseHex(example.replace(" ", ""));
    TimeRanges stale = TimeRanges.all().without(Long.MIN_VALUE, 999_999);
    assertArrayEquals(bytes, new Coverage(7, 1_000_000, stale).encode());
    assertArrayEquals(bytes, Coverage.decode(bytes).encode());
  }

  @Test
  void only_the_first_late_time_of_a_bucket_changes_the_coverage() {
    Coverage coverage = new Coverage(7, 100, TimeRanges.all().without(Long.MIN_VALUE, 999));
    List<Boolean> changed = new ArrayList<>();
    for (long time : new long[] {1000, 5000, 250, 299, 199, Long.MIN_VALUE, Long.MAX_VALUE}) {
      TimeRanges written = new TimeRanges();
      written.add(time, time);
      changed.add(coverage.invalidate(written));
    }
    assertEquals(List.of(false, false, true, false, true, true, false), changed);
  }

  @Test
  void ranges_keep_every_added_time_within_a_bounded_size() {
    Random random = new Random(37);
    TimeRanges ranges = new TimeRanges();
    NavigableSet<Long> times = new TreeSet<>();
    for (int step = 0; step < 1000; step++) {
      long low = step % 2 == 0 ? random.nextInt(100_000) : 100L * step;
      long high = low + random.nextInt(3);
      ranges.add(low, high);
      times.addAll(List.of(low, high));
      if (step % 50 == 0) {
        ranges = ranges.without(low - 500, low);
        times.subSet(low - 500, low + 1).clear();
        assertFalse(ranges.covers(low, low));
      }
      assertTrue(ranges.size() <= 64);
    }
    for (long time : times) {
      assertTrue(ranges.covers(time, time));
    }
  }
}
