package dev.varve.cli.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.DiskSpace;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class DiskWatchTest {
  /// Fills 10,000 MiB at 1 MiB a second, and returns the warnings by the MiB that were left.
  private static NavigableMap<Long, String> warnings(boolean capped) {
    DiskWatch watch = new DiskWatch(capped);
    NavigableMap<Long, String> warnings = new TreeMap<>();
    for (long second = 0; second < 10_000; second++) {
      long left = 10_000 - second;
      DiskSpace disk = new DiskSpace(10_000L << 20, second << 20, 0, left << 20);
      String warning = watch.check(disk, second * 1_000_000_000);
      if (warning != null) {
        warnings.put(left, warning);
      }
    }
    return warnings;
  }

  @Test
  void it_warns_an_hour_ahead_and_whenever_half_of_the_rest_is_gone() {
    NavigableMap<Long, String> warnings = warnings(false);
    assertEquals(3599, warnings.lastKey());
    assertEquals(1799, warnings.lowerKey(3599L));
    assertTrue(warnings.lastEntry().getValue().contains("3599 MiB are left, for about 60 min"));
  }

  @Test
  void a_capped_recording_is_judged_by_the_space_alone() {
    assertEquals(2499, warnings(true).lastKey());
  }
}
