package dev.varve.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupRetentionTest {
  @Test
  void age_needs_a_clear_unit() {
    BackupRetention last = BackupRetention.ofLast(1);
    for (String age : List.of("30", "6M", "6m", "6 m")) {
      assertThrows(UsageException.class, () -> last.withNewerThan(age), age);
    }
    assertEquals(Duration.ofMinutes(6), last.withNewerThan("6min").newerThan());
    assertEquals(Duration.ofDays(30), last.withNewerThan("30d").newerThan());
  }
}
