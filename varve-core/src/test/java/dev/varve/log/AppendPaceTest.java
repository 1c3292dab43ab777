package dev.varve.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.log.LogRecovery.ReplayFrom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AppendPaceTest implements Clock {
  private static final long SLOW = 5_000_000;
  private static final long FAST = 1000;

  private final MemoryFileSystem fs = LogFixture.fileSystem();
  private final List<String> appended = new ArrayList<>();
  private long now = 1;
  private int writes;

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  private LogFixture open() throws IOException {
    LogFixture log =
        new LogFixture(
            new FaultFileSystem(fs, op -> writes += op.kind() == FileOperation.Kind.WRITE ? 1 : 0),
            LogFixture.DIRECTORY,
            LogFixture.options(1, 1 << 20),
            ReplayFrom.BEGIN,
            new InlineBackground(),
            this);
    log.log.begin();
    return log;
  }

  @Test
  void only_a_lane_that_fills_segments_quickly_prepares_the_next_at_once() {
    AppendPace pace = new AppendPace(this);
    assertFalse(pace.beginSegment());
    now += 1_000_000_000;
    assertTrue(pace.beginSegment());
    now += 8_000_000_000L;
    assertFalse(pace.beginSegment());
  }

  /// Returns how many of the records took a system call.
  private int append(LogFixture log, int records, long nanosEach) throws IOException {
    int before = writes;
    for (int i = 0; i < records; i++) {
      now += nanosEach;
      appended.add("record " + appended.size());
      log.append(0, appended.getLast());
      if (appended.size() % 10 == 0) {
        log.log.syncNow();
      }
    }
    return writes - before;
  }

  @Test
  void a_slow_writer_never_dirties_the_mapping() throws IOException {
    try (LogFixture log = open()) {
      assertEquals(2000, append(log, 2000, SLOW));
    }
  }

  @Test
  void a_fast_writer_needs_no_system_calls_until_it_slows_down() throws IOException {
    try (LogFixture log = open()) {
      assertTrue(append(log, 300, FAST) <= AppendPace.WINDOW_RECORDS);
      assertEquals(0, append(log, 2000, FAST));
      assertTrue(append(log, 100, SLOW) >= 70);
      assertEquals(500, append(log, 500, SLOW));
    }
  }

  @Test
  void a_kill_loses_nothing_across_changes_of_pace() throws IOException {
    LogFixture log = open();
    for (int round = 0; round < 6; round++) {
      append(log, 603, round % 2 == 0 ? FAST : SLOW);
      MemoryFileSystem killed = fs.crash(new CrashImage(round, CrashImage.Mode.ALL));
      try (LogFixture again = LogFixture.open(killed, LogFixture.options(1, 1 << 20))) {
        assertEquals(appended, again.payloads);
      }
    }
  }
}
