package dev.varve.sql.storage.shard;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.Agenda;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardOrder;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// Waits for the outcomes of intents, and asks the coordinator for those that do not arrive.
///
/// @threads safe
record Outcomes(ShardLink link) {
  private static final long ASK_MILLIS = 200;

  /// Returns a future's result, or throws when the term ends. Runs `meanwhile` periodically.
  <T> T await(CompletableFuture<T> future, Runnable meanwhile) {
    try {
      while (future.isDone() || link.isCurrent()) {
        try {
          return future.get(ASK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          meanwhile.run();
        }
      }
    } catch (InterruptedException e) {
      throw ShardOrder.interrupted(e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
    throw new SqlException(SqlState.ADMIN_SHUTDOWN, "this node no longer leads the shard");
  }

  /// Passes the shard's agenda to `receiver`, if the coordinator answers.
  void askForAgenda(Consumer<Agenda> receiver) {
    var _ =
        ask(ShardMessage.AGENDA)
            .thenAccept(reply -> {
              if (reply.length > 0) {
                receiver.accept(Agenda.decode(reply));
              }
            });
  }

  /// Returns an encoded permit, or no bytes if the coordinator gives none.
  CompletableFuture<byte[]> askForPermit() {
    return ask(ShardMessage.PERMIT);
  }

  private CompletableFuture<byte[]> ask(int kind) {
    return link.send(
        ShardAccess.LOCAL, new MessageWriter().code(kind).number(link.shard()).toBytes());
  }

  /// Resolves the intents that earlier leaders have left in a closed database.
  void recover(Storage storage) {
    List<StoredIntent> left = StoredIntent.readAll(storage);
    if (left.isEmpty()) {
      return;
    }
    List<Tick> ids = left.stream().map(StoredIntent::id).toList();
    CompletableFuture<Agenda> complete = new CompletableFuture<>();
    Consumer<Agenda> receiver =
        agenda -> {
          if (agenda.resolves(ids)) {
            complete.complete(agenda);
          }
        };
    askForAgenda(receiver);
    Agenda agenda = await(complete, () -> askForAgenda(receiver));
    Tick horizon = agenda.horizonAfter(ids, ShardCoordinator.storedHorizon(storage.store()));
    for (StoredIntent intent : left) {
      intent.resolve(
          storage,
          link,
          agenda.hasCommitted(intent.id()),
          batch ->
              commit(
                  ShardCoordinator.putHorizon(batch, storage.keyspace(SlotMap.KEYSPACE), horizon)));
    }
  }

  private void commit(WriteBatch batch) {
    link.reached("sql-resolving");
    link.commitDecided(batch);
  }
}
