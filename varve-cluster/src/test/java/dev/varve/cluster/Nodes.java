package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.net.TimeLimits;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Helpers for tests that talk to nodes on the loopback interface.
final class Nodes {
  static final String HOST = "127.0.0.1";
  static final Duration PATIENCE = Duration.ofMinutes(3);

  /// Each test JVM uses its own range. Maven numbers them across all modules that are running.
  private static final int FIRST_PORT =
      18_000
          + 2_000 * (Integer.parseInt(System.getProperty("varve.fork", "fork-1").substring(5)) % 7);

  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(Integer.getInteger("varve.port", FIRST_PORT) + new Random().nextInt(500));

  private Nodes() {}

  /// Returns a port below the ephemeral range, so that no client takes it while its node is down.
  static int freePort() {
    try (ServerSocket socket =
        new ServerSocket(NEXT_PORT.incrementAndGet(), 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      return freePort();
    }
  }

  /// Creates the first node if `member` is null, and otherwise one that joins it.
  static NodeFile create(Path path, @Nullable Path member, boolean learner) {
    return create(path, member, learner, "");
  }

  static NodeFile create(Path path, @Nullable Path member, boolean learner, String zone) {
    NodeDirectory directory = new NodeDirectory(path);
    Address address = new Address(HOST, freePort());
    if (member == null) {
      directory.init(new NodeFile(address, freePort(), false, List.of(), zone));
    } else {
      NodeDirectory seed = new NodeDirectory(member);
      directory.join(
          new NodeFile(address, freePort(), learner, List.of(seed.settings().peerAddress()), zone),
          seed.keyFile());
    }
    return directory.settings();
  }

  /// Returns the network of a node that joins whichever cluster it calls first.
  static Network joiningNetwork(ClusterKey key) {
    return new Network(
        key, new Identity(null, _ -> {}), new TimeLimits(Duration.ofSeconds(1)), same -> same);
  }

  static RespClient connect(int port) {
    return RespClient.connect(HOST, port).timeout(PATIENCE);
  }

  /// Renders a reply; an error starts with a minus sign.
  static String text(Reply reply) {
    return switch (reply) {
      case Reply.Simple(String text) -> text;
      case Reply.Failure(String text) -> "-" + text;
      case Reply.Int(long value) -> Long.toString(value);
      case Reply.Bulk bulk -> new String(bulk.bytes(), UTF_8);
      case Reply.Array array -> array.items().stream().map(Nodes::text).toList().toString();
      case Reply.Push push -> text(Reply.array(push.items()));
      default -> "nil";
    };
  }

  static boolean hadNoEffect(String reply) {
    return reply.matches("-(MOVED|TRYAGAIN|CLUSTERDOWN) .*");
  }

  static int movedTo(String reply, int otherwise) {
    return reply.startsWith("-MOVED")
        ? Integer.parseInt(reply.substring(reply.lastIndexOf(':') + 1))
        : otherwise;
  }

  /// Runs an idempotent command on the leader, through redirections and elections.
  static String call(int port, String... command) {
    AtomicReference<String> reply = new AtomicReference<>("");
    await(
        () -> List.of(command) + " returns " + reply,
        () -> {
          try (RespClient client = connect(movedTo(reply.getAndSet(""), port))) {
            reply.set(text(client.call(command)));
            return !hadNoEffect(reply.get()) && !reply.get().startsWith("-UNCERTAIN");
          } catch (UncheckedIOException e) {
            return false;
          }
        });
    return reply.get();
  }

  /// Returns whether all members are online, one leads, and this many vote.
  static boolean isHealthy(List<ReplicaStatus> view, int voters) {
    return view.stream().allMatch(ReplicaStatus::isOnline)
        && view.stream().filter(ReplicaStatus::isLeader).count()
            == view.stream().map(ReplicaStatus::shard).distinct().count()
        && view.stream().filter(each -> each.shard() == 0 && !each.role().equals("learner")).count()
            == voters;
  }

  /// Returns the number of different checksums, once every replica answers.
  static int distinctChecksums(int port) {
    return distinctChecksums(port, 0);
  }

  static int distinctChecksums(int port, int shard) {
    AtomicReference<String> sums = new AtomicReference<>("");
    await(
        sums::get,
        () ->
            sums.updateAndGet(_ -> call(port, "CLUSTER", "CHECKSUMS", "" + shard))
                .matches("\\[\\d+, \\[(\\S+, \\w{16}(, )?)+]]"));
    return (int)
        Pattern.compile("\\w{16}")
            .matcher(sums.get())
            .results()
            .map(MatchResult::group)
            .distinct()
            .count();
  }

  static void await(Supplier<String> state, BooleanSupplier condition) {
    assertTrue(Waits.until(PATIENCE, () -> condition.getAsBoolean() || backOff()), state);
  }

  private static boolean backOff() {
    Waits.pause(Duration.ofMillis(60));
    return false;
  }
}
