package dev.varve.cluster.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.Linearizability;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.datatype.Slots;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.partition.Ownership;
import dev.varve.server.partition.Request;
import dev.varve.server.partition.Transfer;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.shard.ClientLatency;
import dev.varve.server.shard.NotCommittedException;
import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.simulation.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A shard whose leader runs the server's own [Transfer], [Ownership] and [Databases].
final class SimulatedShard {
  /// What a replica has applied. Only shard 0 has a layout and removed nodes.
  static final class State {
    final MapView data = new MapView();
    final Set<Integer> removed = new TreeSet<>();
    final Set<Integer> voters = new TreeSet<>();
    final Set<Integer> gone = new TreeSet<>();
    Layout layout = Layout.INITIAL;

    /// The slot map of the SQL rows.
    List<LayoutStatus.Range> rows = Layout.INITIAL.slots();

    @Nullable Leader leader;
  }

  final int id;
  final ReplicatedLog<Consumer<State>> log;

  /// The result of all committed entries.
  final State truth = new State();

  private final Simulation run;
  private final Map<Node, State> replicas = new HashMap<>();
  private final Runnable onOwnerChange;
  private long committed;

  SimulatedShard(Simulation run, int id, List<Node> nodes, Runnable onOwnerChange) {
    this.run = run;
    this.id = id;
    this.onOwnerChange = onOwnerChange;
    log = new ReplicatedLog<>(run, nodes, this::start);
  }

  State on(Node node) {
    return replicas.get(node);
  }

  private ReplicatedLog.Machine<Consumer<State>> start(Node node) {
    State state = new State();
    replicas.put(node, state);
    return new ReplicatedLog.Machine<>() {
      @Override
      public void apply(long index, Consumer<State> entry) {
        entry.accept(state);
        if (index > committed) {
          committed = index;
          Layout before = truth.layout;
          List<byte[]> slots = List.copyOf(truth.data.map("slots").values());
          entry.accept(truth);
          if (before != truth.layout
              || !truth.data.map("slots").values().stream().allMatch(slots::contains)) {
            onOwnerChange.run();
          }
        }
      }

      @Override
      public void lead(long term) {
        state.leader = new Leader(node, state.data.copy());
      }

      @Override
      public void follow() {
        state.leader = null;
      }
    };
  }

  /// Runs a request on the node that the caller takes for the leader.
  <T> CompletableFuture<T> call(
      SimulatedTasks caller, Function<Leader, CompletableFuture<T>> request) {
    Node to = log.leaderKnownTo(caller.node()).orElse(caller.node());
    return caller.call(
        to,
        Duration.ofSeconds(1),
        () -> {
          try {
            return on(to).leader == null ? rejected() : request.apply(on(to).leader);
          } catch (NotCommittedException | CommandException e) {
            return CompletableFuture.failedFuture(e);
          }
        });
  }

  private static <T> CompletableFuture<T> rejected() {
    return CompletableFuture.failedFuture(new NotCommittedException("try again"));
  }

  /// The memory of a leader, which evaluates requests on top of its uncommitted writes.
  final class Leader implements Transfer.Surroundings {
    private final Node node;
    private final MapView view;
    private final Databases databases;
    private final Ownership ownership;
    private final Transfer transfer;
    private final Set<Integer> lockedSlots = new HashSet<>();

    Leader(Node node, MapView view) {
      this.node = node;
      this.view = view;
      databases = new Databases(view, KeyListener.NONE, 1 << 20);
      ownership = new Ownership(view, id);
      // As with real data, a chunk takes several pages, and its digest covers only the beginning.
      transfer = new Transfer(databases, ownership, this, new Transfer.Sizes(1, 1));
    }

    CompletableFuture<Packet.Reader> answer(Request kind, Packet.Reader in) {
      databases.begin(node.currentTimeMillis());
      Packet out =
          kind == Request.IN_DOUBT
              ? Request.done().reply(Reply.EMPTY)
              : transfer.handle(kind, in).integer(run.pick(List.of(ClientLatency.IDLE, 100)));
      Packet.Reader result = new Packet.Reader(out.toBytes());
      var _ = result.code();
      return commit(result);
    }

    /// Returns a key's value, and replaces it unless `value` is null. Some calls are transactions,
    /// which hold a lock for a time before they write.
    CompletableFuture<String> swap(byte[] key, @Nullable String value) {
      int slot = Slots.of(key);
      if (!ownership.serves(slot) || lockedSlots.contains(slot)) {
        return rejected();
      }
      if (run.chance(0.8)) {
        return swapNow(key, value);
      }
      lockedSlots.add(slot);
      CompletableFuture<Boolean> released = new CompletableFuture<>();
      node.after(run.millis(10, 400), () -> released.complete(lockedSlots.remove(slot)));
      return released.thenCompose(_ -> on(node).leader == this ? swapNow(key, value) : rejected());
    }

    private CompletableFuture<String> swapNow(byte[] key, @Nullable String value) {
      databases.begin(node.currentTimeMillis());
      StringValue stored = new StringValue(databases.get(0).entry(key));
      String old = stored.exists() ? new String(stored.bytes(), UTF_8) : Linearizability.INITIAL;
      if (value != null) {
        stored.set(value.getBytes(UTF_8));
      }
      return commit(old);
    }

    private <T> CompletableFuture<T> commit(T result) {
      List<MapView.Write> writes = view.takeWrites();
      return SimulatedTasks.asProposal(
              writes.isEmpty()
                  ? log.confirm(node)
                  : log.propose(node, state -> writes.forEach(state.data::apply)))
          .thenApply(_ -> result);
    }

    @Override
    public boolean isLocked(IntPredicate slots) {
      return lockedSlots.stream().anyMatch(slots::test);
    }

    @Override
    public boolean isFlushing() {
      return false;
    }

    @Override
    public void servedSlotsChanged(boolean gaveUp) {}
  }
}
