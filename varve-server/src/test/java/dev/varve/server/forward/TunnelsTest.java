package dev.varve.server.forward;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Change;
import dev.varve.server.cluster.Following;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class TunnelsTest {
  /// Fewer than the seconds after which the transport fails a call.
  private static final int TICKS = 5;

  /// Connects two nodes, and lists the calls that the leader does not answer at once.
  private static final class Wire implements Following, Following.Link {
    final BlockingQueue<CompletableFuture<byte[]>> waiting = new LinkedBlockingQueue<>();
    private Link handler;

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
      CompletableFuture<byte[]> answer = handler.call(request);
      if (!answer.isDone()) {
        waiting.add(answer);
      }
      return answer;
    }

    @Override
    public Link leader() {
      return this;
    }

    @Override
    public void serve(Link served) {
      handler = served;
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String readRefusal() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void onApply(BiConsumer<List<Change>, Runnable> applier) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void input_waits_behind_a_long_statement_without_a_call_timing_out() throws Exception {
    Wire wire = new Wire();
    CompletableFuture<ServedTunnel> served = new CompletableFuture<>();
    byte[] input = {1, 2, 3, 4};
    try (Tunnels leader = new Tunnels(wire, () -> true);
        Tunnels follower = new Tunnels(wire, () -> false)) {
      leader.serve(Tunnels.Kind.POSTGRESQL, served::complete);
      Tunnel tunnel = follower.open(Tunnels.Kind.POSTGRESQL, new byte[0]);
      FutureTask<Void> client =
          new FutureTask<>(
              () -> {
                try (OutputStream out = tunnel.output()) {
                  for (byte value : input) {
                    out.write(value);
                  }
                }
                return null;
              });
      Thread.ofPlatform().daemon().start(client);
      for (int round = 0; round < 5; round++) {
        CompletableFuture<byte[]> call = wire.waiting.take();
        for (int tick = 0; tick < TICKS && !call.isDone(); tick++) {
          follower.tick();
          leader.tick();
        }
        assertTrue(call.isDone());
      }
      assertArrayEquals(input, served.join().getInputStream().readAllBytes());
      client.get();
    }
  }
}
