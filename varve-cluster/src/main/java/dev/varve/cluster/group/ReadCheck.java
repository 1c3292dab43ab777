package dev.varve.cluster.group;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Receives the result of a read index request once, or a failure after a time limit. JRaft's own
/// timer for these requests wakes every millisecond, which costs an idle node 3% of a core.
final class ReadCheck extends ReadIndexClosure {
  private static final long NO_TIMEOUT = -1;
  private static final Timer TIMER =
      new HashedWheelTimer(
          Thread.ofPlatform().daemon().name("varve-read-timer").factory(),
          100,
          TimeUnit.MILLISECONDS);

  private final Consumer<Boolean> result;
  private final Timeout timeout;

  ReadCheck(Duration limit, Consumer<Boolean> result) {
    super(NO_TIMEOUT);
    this.result = result;
    timeout = TIMER.newTimeout(_ -> result.accept(false), limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void run(Status status, long index, byte[] context) {
    if (timeout.cancel()) {
      result.accept(status.isOk());
    }
  }
}
