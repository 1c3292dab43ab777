package dev.varve.server.redis.partition;

import dev.varve.server.cluster.Sharding;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Shard;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Connects a [Participant] to the thread, the commands and the clocks of a real server.
record TransactionHost(Partition partition) implements Participant.Surroundings {
  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public Sharding sharding() {
    return partition.host.sharding();
  }

  @Override
  public boolean leads() {
    return partition.leads();
  }

  @Override
  public void later(Runnable task) {
    partition.later(task);
  }

  @Override
  public void afterCommit(Shard.Completion completion) {
    partition.shard().afterCommit(completion);
  }

  @Override
  public void afterLateCommit(Shard.Completion completion) {
    partition.shard().afterLateCommit(completion);
  }

  @Override
  public void undo() {
    partition.shard().view().rollback(0);
  }

  @Override
  public Reply errorReply(Throwable failure) {
    return partition.host.errorReply(failure);
  }

  @Override
  public List<Operation.Result> evaluate(Hold hold, Step step) {
    return new Interpreter(partition, hold, step.resp3()).tentatively(step.operations());
  }

  @Override
  public boolean canAddData(Operation operation) {
    return switch (operation.kind()) {
      case COMMAND, QUIET_COMMAND -> partition.host.canAddData(operation.args());
      case STAMP, CHECK, FLUSH, EVENT -> false;
    };
  }

  @Override
  public void evenIfFull(Runnable work) {
    var _ =
        partition
            .shard()
            .view()
            .removing(
                true,
                () -> {
                  work.run();
                  return true;
                });
  }

  @Override
  public void keysLocked(List<byte[]> keys) {
    if (partition.load().count() && !keys.isEmpty()) {
      partition.load().sample(keys.get(ThreadLocalRandom.current().nextInt(keys.size())));
    }
  }

  @Override
  public void keysReleased() {
    partition.host.keysReleased();
  }
}
