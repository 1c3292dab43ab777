package dev.varve.cluster.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.cluster.Request;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.redis.transaction.Attempt;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.simulation.Node;
import dev.varve.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A client's transaction on some keys, which a fiber drives through the server's [Attempt].
final class SimulatedTransaction {
  private final Simulation run;
  private final Node node;
  private final Map<Integer, byte[]> keys;
  private final Attempt attempt;
  private boolean open = true;

  /// @param keys by their numbers; none to lock all shards, as a backup does
  SimulatedTransaction(SimulatedHost host, Map<Integer, byte[]> keys) {
    this.keys = keys;
    run = host.tasks.run();
    node = host.tasks.node();
    List<Integer> whole =
        keys.isEmpty()
            ? Stream.concat(Stream.of(0), host.layout().shards().stream().map(each -> each.id()))
                .toList()
            : List.of();
    attempt =
        new Attempt(
            new UUID(0, host.tasks.uniqueId()),
            host.sharding,
            future -> Request.await(host.tasks.done(future)),
            List.copyOf(keys.values()),
            whole,
            false);
  }

  void run(AppendHistory history) {
    double writes = run.pick(List.of(0.0, 0.5, 1.0, 1.0));
    Set<Integer> written = new TreeSet<>(keys.keySet());
    written.removeIf(_ -> !run.chance(writes));
    AppendHistory.Transaction noted = history.begin(run.now(), written);
    sendHeartbeats();
    try {
      Map<Integer, Supplier<Operation.Result>> results = new TreeMap<>();
      keys.forEach((number, key) -> results.put(number, add(key, noted.suffix(number))));
      if (written.isEmpty()) {
        attempt.release();
      } else {
        attempt.commit();
      }
      Map<Integer, String> read = new TreeMap<>();
      results.forEach((number, result) ->
          read.put(number, new String(((Reply.Bulk) result.get().reply()).bytes(), UTF_8)));
      noted.succeeded(run.now(), read);
    } catch (NotCommittedException _) {
      noted.failed();
    } catch (CommandException e) {
      run.check(e.getMessage().startsWith("UNCERTAIN"), e::getMessage);
    }
    open = false;
    attempt.abortUnlessEnded();
  }

  /// Some commands need their result before the next, and hold the locks for a time.
  private Supplier<Operation.Result> add(byte[] key, String suffix) {
    Supplier<Operation.Result> result =
        attempt.add(attempt.shardOf(key), Operation.of(Operation.Kind.COMMAND, 0, key, suffix));
    if (run.chance(0.15)) {
      attempt.flush();
      node.sleep(run.millis(5, 400));
    }
    return result;
  }

  private void sendHeartbeats() {
    node.after(
        Duration.ofMillis(400),
        () -> {
          if (open) {
            attempt.heartbeat();
            sendHeartbeats();
          }
        });
  }
}
