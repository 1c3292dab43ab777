package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("acceptance")
final class FlightRecorderTest {
  @Test
  void the_threads_of_a_node_can_be_sampled(@TempDir Path root) {
    AtomicBoolean sampled = new AtomicBoolean();
    try (TestCluster cluster = new TestCluster(root);
        RecordingStream recording = new RecordingStream()) {
      cluster.add(0, false);
      recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(20));
      recording.onEvent("jdk.ExecutionSample", _ -> sampled.set(true));
      recording.startAsync();
      long end = System.nanoTime() + Nodes.PATIENCE.toNanos();
      for (int i = 0; !sampled.get() && System.nanoTime() < end; i++) {
        assertTrue(BigInteger.valueOf(i).nextProbablePrime().signum() > 0);
      }
    }
    assertTrue(sampled.get());
  }
}
