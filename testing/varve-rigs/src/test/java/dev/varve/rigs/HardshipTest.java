package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HardshipTest {
  @Test
  void the_first_task_of_a_thread_has_the_whole_stack() {
    for (int seed = 0; seed < 100; seed++) {
      assertFalse(runsDeep(Hardship.STACK.executor(new SplittableRandom(seed))), "seed " + seed);
    }
  }

  @Test
  void some_later_tasks_run_at_the_end_of_the_stack() {
    Executor executor = Hardship.STACK.executor(new SplittableRandom(1));
    assertTrue(IntStream.range(0, 100).anyMatch(_ -> runsDeep(executor)));
  }

  private static boolean runsDeep(Executor executor) {
    int[] frames = {0};
    try {
      executor.execute(() -> frames[0] = new Throwable().getStackTrace().length);
    } catch (StackOverflowError e) {
      return true;
    }
    return frames[0] > 500;
  }
}
