package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KillRigTest {
  @Test
  void a_slow_writer_is_killed_only_after_a_commit_that_counts() {
    AtomicInteger kills = new AtomicInteger();
    Stream<String> output =
        Stream.of(KillWriter.MET + " 1", KillWriter.SHARED + " 1", "0 1", "0 2", "0 3")
            .takeWhile(_ -> kills.get() == 0);

    KillAnswers answers = KillRig.read(output.iterator(), kills::incrementAndGet, new Findings());

    assertEquals(Map.of(0, 1L), answers.commits());
    assertEquals(1, kills.get());
  }
}
