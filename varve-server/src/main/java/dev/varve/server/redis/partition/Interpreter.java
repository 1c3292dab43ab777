package dev.varve.server.redis.partition;

import dev.varve.kv.ByteSize;
import dev.varve.kv.LimitException;
import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Handler;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.KeyEvent;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.PendingView;
import java.util.ArrayList;
import java.util.List;

/// Runs the operations of one step.
final class Interpreter implements Context {
  private final Partition partition;
  private final Hold hold;
  private final boolean resp3;
  private int database;
  private long blockMillis;
  private List<byte[]> retry = List.of();

  Interpreter(Partition partition, Hold hold, boolean resp3) {
    this.partition = partition;
    this.hold = hold;
    this.resp3 = resp3;
  }

  /// Runs the operations after the transaction's earlier ones, then undoes all writes and keeps
  /// them in the hold.
  List<Operation.Result> tentatively(List<Operation> operations) {
    List<Operation.Result> results = new ArrayList<>();
    if (operations.isEmpty()) {
      return results;
    }
    PendingView view = partition.shard().view();
    int savepoint = view.savepoint();
    long bytesBefore = view.bytes();
    try {
      hold.record(databases(), () -> operations.forEach(operation -> results.add(run(operation))));
      if (view.bytes() - bytesBefore > partition.intentBytesMax) {
        throw new LimitException(
            "a transaction across shards may write at most "
                + ByteSize.ofBytes(partition.intentBytesMax).rounded()
                + " to each");
      }
    } finally {
      if (view.savepoint() != savepoint) {
        view.rollback(savepoint);
      }
      databases().begin(hold.millis);
    }
    return results;
  }

  private Operation.Result run(Operation operation) {
    Args args = operation.args();
    database = operation.database();
    databases().begin(hold.millis);
    return switch (operation.kind()) {
      case COMMAND -> command(operation);
      case QUIET_COMMAND -> databases().quietly(() -> command(operation));
      case EVENT -> {
        databases()
            .announce(
                new KeyEvent(
                    EventClass.of(args.get(1)[0]),
                    args.text(2),
                    new DatabaseKey(database, args.get(0))));
        yield new Operation.Result(Reply.OK);
      }
      case STAMP -> new Operation.Result(Reply.of(stamp(args.get(0))));
      case CHECK -> {
        if (stamp(args.get(0)) != args.integer(1)) {
          throw new CommandException(Operation.CHANGED);
        }
        yield new Operation.Result(Reply.OK);
      }
      case FLUSH -> {
        if (partition.ownership.move().role() != Ownership.Role.NONE) {
          throw CommandException.error("slots are migrating; wait for that to end, or cancel it");
        }
        hold.flushed |= 1 << database;
        yield new Operation.Result(Reply.OK);
      }
    };
  }

  private long stamp(byte[] key) {
    return partition.stamps().of(new DatabaseKey(database, key), databases());
  }

  private Operation.Result command(Operation operation) {
    Handler handler = partition.host.handler(operation.args());
    if (handler == null) {
      throw CommandException.error(
          "a node does not have the command '" + operation.args().word(0) + "'");
    }
    if (!hold.id.equals(Hold.DRY_RUN) && database != Databases.INTERNAL) {
      partition.host.admit(partition, operation.args());
    }
    int savepoint = partition.shard().view().savepoint();
    blockMillis = -1;
    retry = List.of();
    try {
      Reply reply = handler.run(this, operation.args());
      return new Operation.Result(reply, blockMillis, retry);
    } catch (CommandException e) {
      if (operation.vital()) {
        throw e;
      }
      partition.shard().view().rollback(savepoint);
      return new Operation.Result(e.reply());
    }
  }

  @Override
  public Databases databases() {
    return partition.databases();
  }

  @Override
  public int selected() {
    return database;
  }

  @Override
  public boolean resp3() {
    return resp3;
  }

  @Override
  public boolean mayReadAllKeys() {
    throw Partition.patternsUnsupported();
  }

  @Override
  public void block(List<byte[]> keys, long timeoutMillis, Args again) {
    blockMillis = timeoutMillis;
    retry = again.from(0);
  }

  @Override
  public long streamTrimUnit() {
    return partition.host.config().number(Setting.STREAM_NODE_MAX_ENTRIES);
  }

  @Override
  public boolean isRetry() {
    return false;
  }
}
