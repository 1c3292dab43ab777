package dev.varve.store.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.store.commit.RewriteWatch.Counts;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewriteWatchTest {
  /// In a period, writers write 1 MB and wait (W) or not (w) while 100 MB are flushed, or wait
  /// while 2 MB are (a).
  @ParameterizedTest
  @CsvSource({"WW, true", "wawWW, true", "W, false", "wwww, false", "aaaa, false", "WwWaW, false"})
  void only_lasting_waits_for_rewritten_leaves_count(String periods, boolean expected) {
    RewriteWatch watch = new RewriteWatch();
    Counts counts = new Counts(0, 0, 0);
    boolean found = false;
    for (int i = 0; i < periods.length(); i++) {
      char period = periods.charAt(i);
      counts =
          new Counts(
              counts.writtenBytes() + 1_000_000,
              counts.flushedLeaves() + (period == 'a' ? 200 : 10_000),
              counts.stalls() + (period == 'w' ? 0 : 5));
      found |= watch.isRewriting(counts, 10_000);
    }
    assertEquals(expected, found);
  }
}
