package dev.varve.sql.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.kv.ExpiryClock;
import dev.varve.kv.UsageException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstExpiryClockTest {
  private static final long DAY = 86_400_000;

  private static ExpiryClock read(String stored) {
    return new ExpiryClock(0, FirstExpiryClock.convert(HexFormat.of().parseHex(stored)), 0);
  }

  @Test
  void a_jump_from_the_trusted_time_is_found_again() {
    ExpiryClock clock = read("0100000000000003e88000000000000000");
    clock.advance(DAY, 0);
    assertEquals(List.of(new ExpiryClock.Hold(1000, DAY, DAY)), clock.holds());
  }

  @Test
  void another_version_is_rejected() {
    assertThrows(UsageException.class, () -> read("0400000000000003e88000000000000000"));
  }
}
