package dev.varve.cluster.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.datatype.Slots;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.redis.partition.Hold;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.redis.partition.Ownership;
import dev.varve.server.redis.partition.Participant;
import dev.varve.server.redis.partition.Responses;
import dev.varve.server.redis.partition.Step;
import dev.varve.server.redis.partition.Transfer;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.ClientLatency;
import dev.varve.server.writepath.CommitFailure;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.server.writepath.Shard;
import dev.varve.simulation.Node;
import dev.varve.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;

/// One term of a shard's leader, which runs the server's own [Participant], [Transfer] and
/// [Databases] on top of its uncommitted writes.
final class SimulatedLeader implements Transfer.Surroundings, Participant.Surroundings {
  final Participant participant;
  private final SimulatedShard shard;
  private final SimulatedHost host;
  private final Simulation run;
  private final Node node;
  private final MapView view;
  private final Databases databases;
  private final Ownership ownership;
  private final Transfer transfer;
  private final Responses responses = new Responses(this);
  private final List<Shard.Completion> completions = new ArrayList<>();

  SimulatedLeader(SimulatedShard shard, SimulatedHost host) {
    this.shard = shard;
    this.host = host;
    run = host.tasks.run();
    node = host.tasks.node();
    view = shard.on(node).data.copy();
    databases = new Databases(view, new DataUpgrade(), KeyListener.NONE, 1 << 20);
    ownership = new Ownership(view, shard.id);
    // As with real data, a chunk takes several pages, and its digest covers only the beginning.
    transfer = new Transfer(databases, ownership, this, new Transfer.Sizes(1, 1));
    participant = new Participant(shard.id, view, databases, ownership, this);
    participant.load();
    node.execute(this::tick);
  }

  private void tick() {
    if (leads()) {
      participant.tick(true);
      submit();
      node.after(Duration.ofMillis(200), this::tick);
    }
  }

  CompletableFuture<byte[]> answer(Request kind, Packet.Reader in) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    databases.begin(node.currentTimeMillis());
    responses.guarded(
        response,
        () -> {
          switch (kind) {
            case STEP, FINISH, RESOLVE, HEARTBEAT, IN_DOUBT ->
                participant.handle(kind, in, response);
            default ->
                responses.respond(
                    response,
                    transfer.handle(kind, in).integer(run.pick(List.of(ClientLatency.IDLE, 100))));
          }
        });
    return response;
  }

  /// Runs a command outside any transaction: returns a key's value, and appends to it.
  CompletableFuture<String> append(byte[] key, String suffix) {
    if (!ownership.serves(Slots.of(key)) || participant.holds(key)) {
      return SimulatedShard.rejected();
    }
    String old = append(databases, key, suffix);
    CompletableFuture<String> result = new CompletableFuture<>();
    afterCommit(failure -> {
      var _ =
          failure == null ? result.complete(old) : result.completeExceptionally(failure.cause());
    });
    return result;
  }

  private String append(Databases target, byte[] key, String suffix) {
    target.begin(node.currentTimeMillis());
    StringValue stored = new StringValue(target.get(0).entry(key));
    String old = stored.exists() ? new String(stored.bytes(), UTF_8) : "";
    if (!suffix.isEmpty()) {
      stored.set((old + suffix).getBytes(UTF_8));
    }
    return old;
  }

  /// An operation's arguments are those of [#append].
  @Override
  public List<Operation.Result> evaluate(Hold hold, Step step) {
    List<Operation.Result> results = new ArrayList<>();
    if (!step.operations().isEmpty()) {
      Databases trial = new Databases(view.copy(), new DataUpgrade(), KeyListener.NONE, 1 << 20);
      hold.record(
          trial,
          () -> {
            for (Operation each : step.operations()) {
              results.add(
                  new Operation.Result(
                      Reply.bulk(append(trial, each.args().get(0), each.args().text(1)))));
            }
          });
    }
    return results;
  }

  @Override
  public void afterCommit(Shard.Completion completion) {
    completions.add(completion);
    node.after(run.millis(0.01, 2), this::submit);
  }

  @Override
  public void afterLateCommit(Shard.Completion completion) {
    completions.add(completion);
    node.after(Duration.ofMillis(10), this::submit);
  }

  private void submit() {
    List<MapView.Write> writes = view.takeWrites();
    List<Shard.Completion> waiting = List.copyOf(completions);
    completions.clear();
    if (!writes.isEmpty() || !waiting.isEmpty()) {
      var _ =
          propose(writes)
              .whenComplete((_, error) -> {
                Throwable cause = error instanceof CompletionException ? error.getCause() : error;
                CommitFailure failure =
                    cause == null
                        ? null
                        : new CommitFailure(cause, !(cause instanceof NotCommittedException));
                waiting.forEach(each -> each.complete(failure));
              });
    }
  }

  private CompletableFuture<Long> propose(List<MapView.Write> writes) {
    if (!leads()) {
      return SimulatedShard.rejected();
    }
    return SimulatedTasks.asProposal(
        writes.isEmpty()
            ? shard.log.confirm(node)
            : shard.log.propose(node, state -> writes.forEach(state.data::apply)));
  }

  @Override
  public Reply errorReply(Throwable failure) {
    if (!(failure instanceof CommandException)) {
      run.fail(failure);
    }
    return Reply.error("ERR " + failure);
  }

  /// The requests that fail here have written nothing.
  @Override
  public void undo() {}

  @Override
  public boolean leads() {
    return shard.on(node).leader == this;
  }

  @Override
  public void later(Runnable task) {
    node.execute(task);
  }

  @Override
  public long nanoTime() {
    return node.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return node.currentTimeMillis();
  }

  @Override
  public Sharding sharding() {
    return host.sharding;
  }

  @Override
  public boolean canAddData(Operation operation) {
    return true;
  }

  @Override
  public void evenIfFull(Runnable work) {
    work.run();
  }

  @Override
  public boolean isLocked(IntPredicate slots) {
    return participant.holdsAny(slots);
  }

  @Override
  public boolean isFlushing() {
    return false;
  }

  @Override
  public void keysLocked(List<byte[]> keys) {}

  @Override
  public void keysReleased() {}

  @Override
  public void servedSlotsChanged(boolean gaveUp) {}
}
