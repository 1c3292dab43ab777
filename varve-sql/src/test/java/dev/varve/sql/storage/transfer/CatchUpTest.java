package dev.varve.sql.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.storage.transfer.CatchUp.Round;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpTest {
  /// Each round is `rows:KiB`. All must be copied, and asking for another one fails.
  @ParameterizedTest
  @CsvSource({
    "256:256, 0",
    "257:1 1:1, 1",
    "1:257 1:1, 1",
    "9000:9000 3000:3000 1000:1000 10:10, 3",
    "9000:8000 9000:6000, 2",
    "9000:8000 9000:5999 9000:9000, 3"
  })
  void rounds_end_when_they_are_short_or_stop_shrinking(String sizes, int longRounds) {
    Queue<Round> rounds = new ArrayDeque<>();
    Arrays.stream(sizes.split(" ", -1))
        .map(size -> size.split(":", -1))
        .forEach(
            size -> rounds.add(new Round(Long.parseLong(size[0]), Long.parseLong(size[1]) << 10)));
    AtomicInteger reported = new AtomicInteger();
    assertEquals(longRounds > 0, CatchUp.approach(rounds::remove, reported::incrementAndGet));
    assertEquals(0, rounds.size());
    assertEquals(longRounds, reported.get());
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2", "1000, 3"})
  void waits_for_writers_are_bounded(int largeCommits, int expectedWaits) {
    AtomicInteger waits = new AtomicInteger();
    CatchUp.outwaitWriters(waits::incrementAndGet, () -> waits.get() <= largeCommits);
    assertEquals(expectedWaits, waits.get());
  }
}
