package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ReclaimPaceTest {
  private final ReclaimPace pace = new ReclaimPace(0);
  private long applied;
  private long usedBytes = 1 << 30;

  private List<Integer> attempts(int fromSecond, int toSecond) {
    List<Integer> seconds = new ArrayList<>();
    for (int second = fromSecond; second < toSecond; second++) {
      if (pace.begin(TimeUnit.SECONDS.toNanos(second), applied, usedBytes)) {
        applied++;
        seconds.add(second);
      }
    }
    return seconds;
  }

  @Test
  void attempts_become_rare_until_an_entry_arrives_or_the_size_changes() {
    assertEquals(List.of(0, 5, 15, 35, 75, 155, 315, 635, 1235, 1835), attempts(0, 2000));
    applied++;
    assertEquals(List.of(2000, 2005, 2015, 2035), attempts(2000, 2050));
    usedBytes += usedBytes / 10;
    assertEquals(List.of(2050, 2055, 2065), attempts(2050, 2070));
  }
}
