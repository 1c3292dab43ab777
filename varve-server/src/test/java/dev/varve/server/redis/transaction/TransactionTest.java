package dev.varve.server.redis.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.partition.Step;
import dev.varve.server.reply.Packet;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// The messages that a coordinator sends. The key `b` is in shard 1, and `a` in shard 2.
final class TransactionTest {
  private static final List<byte[]> KEYS = List.of(new byte[] {'a'}, new byte[] {'b'});

  private final List<String> steps = new ArrayList<>();

  private Sharding leading(int local) {
    return (Sharding)
        Proxy.newProxyInstance(
            Sharding.class.getClassLoader(),
            new Class<?>[] {Sharding.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "shardOf" -> (int) arguments[0] < Slots.COUNT / 2 ? 1 : 2;
                  case "remoteLeader" -> (int) arguments[0] == local ? null : "other";
                  case "send" -> answer((byte[]) arguments[1]);
                  default -> null;
                });
  }

  private CompletableFuture<byte[]> answer(byte[] request) {
    Packet.Reader in = new Packet.Reader(request);
    assertEquals(Request.STEP, Request.read(in));
    steps.add(in.integer() + " " + Step.read(in).end());
    return CompletableFuture.completedFuture(
        new Packet().code(0).list(List.of(), _ -> {}).toBytes());
  }

  /// A shard without slots can be deleted at any time, and its decision would go with it.
  @Test
  void the_first_shard_decides_a_transaction_on_whole_shards() {
    new Attempt(new UUID(0, 1), leading(2), Request::await, List.of(), List.of(0, 1, 2), false)
        .commit();
    assertEquals("0 COMMIT", steps.getLast());
  }

  @Test
  void a_write_sends_one_message_to_the_other_node() {
    new Attempt(new UUID(0, 1), leading(1), Request::await, KEYS, List.of(), false).commit();
    assertEquals(List.of("1 KEEP", "2 PREPARE", "1 COMMIT"), steps);
  }

  @Test
  void a_read_holds_its_earlier_locks_until_it_has_the_last() {
    new Attempt(new UUID(0, 1), leading(1), Request::await, KEYS, List.of(), false).release();
    assertEquals(List.of("1 KEEP", "2 RELEASE", "1 RELEASE"), steps);
    steps.clear();
    new Attempt(new UUID(0, 1), leading(2), Request::await, KEYS, List.of(), false).release();
    assertEquals(List.of("1 KEEP", "2 KEEP", "1 RELEASE", "2 RELEASE"), steps);
  }
}
