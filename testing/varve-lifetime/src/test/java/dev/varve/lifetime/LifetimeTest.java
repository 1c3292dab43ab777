package dev.varve.lifetime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag("acceptance")
final class LifetimeTest {
  @Test
  @Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void two_minutes_of_maintenance_and_faults_lose_nothing(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    Path archive = Path.of(System.getProperty("varve.archive"));
    assertEquals(
        List.of(),
        Lifetime.run(
            new Plan(2, 1, false, 128, null, "-ea -XX:TieredStopAtLevel=1"),
            archive,
            directory,
            Path.of("target/lifetime.png")));
  }
}
