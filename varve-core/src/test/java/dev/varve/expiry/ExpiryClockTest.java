package dev.varve.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.ExpiryClock;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpiryClockTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final long START = 20_000 * DAY;

  private long lifetime = 7 * DAY;
  private ExpiryClock clock = new ExpiryClock(lifetime, null, START);
  private long running;

  private void restart(long now) {
    clock = new ExpiryClock(lifetime, clock.encode(), now);
    running = 0;
    clock.advance(now, 0);
  }

  private void read(long now, long elapsed) {
    running += elapsed;
    clock.advance(now, 1_000_000 * running);
  }

  private boolean isDue(long deadline) {
    return deadline <= clock.now()
        && clock.holds().stream()
            .noneMatch(hold -> hold.after() < deadline && deadline <= hold.through());
  }

  @Test
  void steady_time_and_short_gaps_hold_nothing() {
    for (long now = START; now < START + 30 * DAY; now += DAY) {
      restart(now);
      read(now + HOUR, HOUR);
      assertEquals(List.of(), clock.holds());
    }
  }

  @Test
  void no_jump_of_a_running_clock_shortens_a_lifetime() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      restart(START);
      long deadline = START + lifetime;
      for (long real = 0; real + DAY < lifetime; real += 3 * HOUR) {
        read(random.nextLong(2 * START), 3 * HOUR);
        assertFalse(isDue(deadline));
      }
      read(3 * START, 3 * lifetime);
      assertTrue(isDue(deadline));
    }
  }

  @Test
  void running_clock_that_returns_a_little_ahead_shortens_no_lifetime() {
    for (long ahead : List.of(60_000L, HOUR, DAY)) {
      clock = new ExpiryClock(lifetime, null, START);
      restart(START);
      read(0, HOUR);
      if (ahead != HOUR) {
        restart(0);
      }
      read(START + 2 * HOUR + ahead, HOUR);
      read(START + lifetime - 1 + ahead, lifetime - 1 - 2 * HOUR);
      assertFalse(isDue(START + lifetime), ahead + " ms ahead");
      read(START + lifetime + ahead, 1);
      assertTrue(isDue(START + lifetime), ahead + " ms ahead");
    }
  }

  @Test
  void device_that_runs_briefly_each_month_deletes_within_five_runs() {
    for (int run = 1; run <= 5; run++) {
      restart(START + 30 * DAY * run);
      assertEquals(run == 5, isDue(START + lifetime));
    }
  }

  @Test
  void device_that_starts_in_1970_each_day_deletes_on_time() {
    for (int day = 1; day <= 8; day++) {
      restart(0);
      read(START + day * DAY, 10_000);
      assertEquals(day >= 7, isDue(START + lifetime), "day " + day);
    }
  }

  @Test
  void jumps_do_not_prolong_the_hold_on_varying_lifetimes() {
    lifetime = 0;
    boolean deleted = false;
    for (int day = 1; day <= 30; day++) {
      restart(0);
      read(START + day * DAY, 10_000);
      read(START + day * DAY + HOUR, HOUR);
      deleted |= isDue(START);
    }
    assertTrue(deleted);
  }

  @Test
  void the_format_is_that_of_its_page_and_others_are_rejected() throws IOException {
    String page = Files.readString(Path.of("../docs/format/expiry.md")).replace(" ", "");
    clock = new ExpiryClock(0, HexFormat.of().parseHex("0300000000000003e8"), 0);
    read(DAY, 0);
    assertEquals(List.of(new ExpiryClock.Hold(1000, DAY, DAY)), clock.holds());
    assertTrue(page.contains(HexFormat.of().formatHex(clock.encode())));
    assertEquals(clock.holds(), new ExpiryClock(0, clock.encode(), 0).holds());
    assertThrows(UsageException.class, () -> new ExpiryClock(0, new byte[9], 0));
    assertThrows(UsageException.class, () -> new ExpiryClock(0, new byte[0], 0));
  }
}
