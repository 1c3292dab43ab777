package dev.varve.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Clock;
import dev.varve.base.FailureLatch;
import dev.varve.base.InlineBackground;
import dev.varve.format.StoreFileName;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each check by which log recovery tells corruption from a torn tail.
final class RecoveryGuardsTest {
  private static final LogOptions OPTIONS = LogFixture.options(1, 4096);
  private static final int COMMITS = 10;

  /** A killed log with three synced commits in each of segments 1 to 3 and one in segment 4. */
  private static MemoryFileSystem killed(String letter) throws IOException {
    MemoryFileSystem fs = LogFixture.fileSystem();
    try (LogFixture log = LogFixture.open(fs, OPTIONS)) {
      for (int i = 0; i < COMMITS; i++) {
        log.append(0, letter.repeat(1000));
        log.log.syncNow();
      }
      return fs.kill();
    }
  }

  private static Path segment(int lane, long number) {
    return LogFixture.DIRECTORY.resolve(StoreFileName.segment(lane, number));
  }

  private static MemoryFileSystem killedWithSegmentsUpTo(int last) throws IOException {
    MemoryFileSystem fs = killed("a");
    for (int number = last + 1; fs.exists(segment(0, number)); number++) {
      fs.delete(segment(0, number));
    }
    return fs;
  }

  private static void assertCorrupt(FileSystem fs, LogRecovery.ReplayFrom from, String text) {
    CorruptionException e =
        assertThrows(
            CorruptionException.class,
            () -> new LogFixture(fs, OPTIONS, from, new InlineBackground()));
    assertTrue(e.toString().contains(text), e.toString());
  }

  private static void assertCorrupt(FileSystem fs, String text) {
    assertCorrupt(fs, LogRecovery.ReplayFrom.BEGIN, text);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void missing_newest_segments_are_corruption(int last) throws IOException {
    assertCorrupt(killedWithSegmentsUpTo(last), "the next log segment");
  }

  @Test
  void history_segments_do_not_hide_missing_ones() throws IOException {
    assertCorrupt(
        killedWithSegmentsUpTo(2),
        new LogRecovery.ReplayFrom(6, 6, List.of(3L), List.of(1L), 1),
        StoreFileName.segment(0, 3));
  }

  @Test
  void salvage_reports_missing_newest_segments() throws IOException {
    LogEnvironment env =
        new LogEnvironment(
            killedWithSegmentsUpTo(2),
            LogFixture.DIRECTORY,
            LogFixture.STORE,
            Clock.SYSTEM,
            new InlineBackground(),
            new FailureLatch());
    List<String> losses = new ArrayList<>();
    LogSalvage.salvage(env, 0, (_, _, _, _, _) -> {}, losses::add);
    assertEquals(
        List.of("the log segments after " + StoreFileName.segment(0, 2) + " are missing"), losses);
  }

  @Test
  void a_next_segment_whose_records_were_not_synced_is_a_torn_tail() throws IOException {
    MemoryFileSystem fs = killedWithSegmentsUpTo(4);
    byte[] last = fs.bytes(segment(0, 4));
    Arrays.fill(last, SegmentHeader.SIZE, last.length, (byte) 0);
    fs.replaceBytes(segment(0, 4), last);
    for (int expected = COMMITS - 1; expected <= COMMITS; expected++) {
      try (LogFixture log = LogFixture.open(fs, OPTIONS)) {
        assertEquals(expected, log.recovered.lastSequence());
        assertEquals(0, log.recovered.tailBytesDropped());
        log.append(0, "more");
      }
    }
  }

  @Test
  void a_segment_of_a_diverged_copy_is_corruption() throws IOException {
    MemoryFileSystem fs = killed("a");
    fs.replaceBytes(segment(0, 2), killed("b").bytes(segment(0, 2)));
    assertCorrupt(fs, "the last record to be 3");
  }

  @Test
  void a_commit_in_two_lanes_is_corruption() throws IOException {
    List<MemoryFileSystem> copies = List.of(LogFixture.fileSystem(), LogFixture.fileSystem());
    for (int lane = 0; lane < 2; lane++) {
      try (LogFixture log = LogFixture.open(copies.get(lane), LogFixture.options(2, 4096))) {
        log.append(lane, "first");
      }
    }
    copies.getFirst().replaceBytes(segment(1, 1), copies.getLast().bytes(segment(1, 1)));
    assertCorrupt(copies.getFirst(), "commit 1 a second time");
  }

  @Test
  void durable_commits_without_any_segment_are_corruption() {
    assertCorrupt(
        LogFixture.fileSystem(), new LogRecovery.ReplayFrom(0, 1, List.of()), "no segment");
  }
}
