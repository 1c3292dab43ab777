package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardOrder;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The participant's side of the two-phase commit.
///
/// A branch stores its finished batch as an *intent*, and keeps the commit lock until it knows the
/// decision. The batch therefore stays valid, whatever it contains, and a shard has at most one
/// intent.
///
/// @threads safe
final class Intents {
  private static final byte[] KEY = {'i'};
  private static final int FORMAT = 1;
  private static final int KEYSPACE = 1;
  private static final int PUT = 2;
  private static final int DELETE = 3;
  private static final int DELETE_RANGE = 4;
  private static final long ASK_MILLIS = 200;

  private record Waiting(long generation, long id, BlockingQueue<Integer> outcomes) {}

  /// The number of branches that are committing in two phases.
  final AtomicInteger unapplied = new AtomicInteger();

  private final Storage storage;
  private final ShardLink link;
  private volatile @Nullable Waiting waiting;

  Intents(Storage storage, ShardLink link) {
    this.storage = storage;
    this.link = link;
  }

  /// Stores an intent, and applies it or throws once the coordinator has decided. The caller holds
  /// the commit lock.
  CompletableFuture<Void> commit(long generation, long id, WriteBatch batch, Runnable stored) {
    Keyspace records = storage.keyspace(SlotMap.KEYSPACE);
    // A later leader must reject the coordinators before one that has moved rows or changed tables.
    ShardCoordinator.putGeneration(batch, records, generation);
    WriteBatch intent = new WriteBatch().put(records, KEY, encode(generation, id, batch));
    link.check(batch.delete(records, KEY));
    Waiting own = new Waiting(generation, id, new LinkedBlockingQueue<>());
    waiting = own;
    storage.commit(batch.freesSpace() ? intent.markFreesSpace() : intent, false).join();
    link.reached("sql-intent");
    stored.run();
    if (!resolve(own, records, batch)) {
      throw new SqlException(SqlState.SERIALIZATION_FAILURE, "the transaction was rolled back");
    }
    return CompletableFuture.completedFuture(null);
  }

  /// Passes on what the coordinator has sent. An unknown outcome makes the shard ask.
  void decided(long generation, long id, int outcome) {
    Waiting current = waiting;
    if (current != null && current.generation == generation && current.id == id) {
      current.outcomes.add(outcome);
    }
  }

  void recover() {
    Keyspace records =
        storage.store().findLayerKeyspace(Storage.LAYER, SlotMap.KEYSPACE).orElse(null);
    byte[] stored = records == null ? null : records.get(KEY);
    if (records != null && stored != null) {
      MessageReader in = open(stored);
      Waiting left = new Waiting(in.number(), in.number(), new LinkedBlockingQueue<>());
      left.outcomes.add(ShardMessage.UNDECIDED);
      var _ = resolve(left, records, decode(storage, in).delete(records, KEY));
    }
  }

  /// Resolves the intent in a store that belongs to no cluster.
  ///
  /// @param committed tests a [ShardCoordinator#decision]
  static void settle(Storage storage, Predicate<byte[]> committed) {
    Keyspace records = storage.keyspace(SlotMap.KEYSPACE);
    byte[] stored = records.get(KEY);
    if (stored != null) {
      MessageReader in = open(stored);
      boolean applies = committed.test(ShardCoordinator.decision(in.number(), in.number()));
      storage
          .store()
          .write((applies ? decode(storage, in) : new WriteBatch()).delete(records, KEY));
    }
  }

  /// Returns whether the batch was applied. After a failure nothing else may commit in this term.
  private boolean resolve(Waiting intent, Keyspace records, WriteBatch batch) {
    try {
      boolean committed = awaitDecision(intent);
      link.reached("sql-resolving");
      WriteBatch outcome = committed ? batch : new WriteBatch().delete(records, KEY);
      storage.commit(outcome.markFreesSpace(), false).join();
      return committed;
    } catch (RuntimeException | Error e) {
      link.resign();
      throw new SqlException(
          SqlState.IO_ERROR, "cannot resolve a transaction: " + e.getMessage(), e);
    }
  }

  private boolean awaitDecision(Waiting intent) {
    byte[] question =
        new MessageWriter()
            .code(ShardMessage.RESOLVE)
            .number(link.shard())
            .number(intent.generation)
            .number(intent.id)
            .toBytes();
    try {
      while (link.isCurrent()) {
        Integer outcome = intent.outcomes.poll(ASK_MILLIS, TimeUnit.MILLISECONDS);
        if (outcome != null && outcome != ShardMessage.UNDECIDED) {
          return outcome == ShardMessage.COMMITTED;
        }
        var _ =
            link.send(ShardAccess.LOCAL, question)
                .thenAccept(
                    reply -> {
                      if (reply.length > 0 && reply[0] != ShardMessage.UNDECIDED) {
                        intent.outcomes.add((int) reply[0]);
                      }
                    });
      }
    } catch (InterruptedException e) {
      throw ShardOrder.interrupted(e);
    }
    throw new SqlException(SqlState.ADMIN_SHUTDOWN, "this node no longer leads the shard");
  }

  static byte[] encode(long generation, long id, WriteBatch batch) {
    MessageWriter out = new MessageWriter().code(FORMAT).number(generation).number(id);
    String keyspace = "";
    for (Change change : batch.changes()) {
      if (!change.keyspace().equals(keyspace)) {
        keyspace = change.keyspace();
        out.code(KEYSPACE).text(keyspace.substring(keyspace.lastIndexOf(':') + 1));
      }
      switch (change) {
        case Change.Put put -> out.code(PUT).bytes(put.key()).bytes(put.value());
        case Change.Delete delete -> out.code(DELETE).bytes(delete.key());
        case Change.DeleteRange(String _, KeyRange range) ->
            out.code(DELETE_RANGE).bytes(range.from()).bytes(range.to());
        default -> throw new IllegalArgumentException("cannot prepare " + change);
      }
    }
    return out.toBytes();
  }

  private static MessageReader open(byte[] stored) {
    MessageReader in = new MessageReader(stored);
    if (in.code() != FORMAT) {
      throw new UsageException(
          "a newer version of Varve prepared a transaction; upgrade this node");
    }
    return in;
  }

  private static WriteBatch decode(Storage storage, MessageReader in) {
    WriteBatch batch = new WriteBatch();
    for (Keyspace keyspace = null; in.hasMore(); ) {
      switch (in.code()) {
        case KEYSPACE -> keyspace = storage.keyspace(in.text());
        case PUT -> batch.put(requireNonNull(keyspace), in.bytes(), in.bytes());
        case DELETE -> batch.delete(requireNonNull(keyspace), in.bytes());
        default ->
            batch.deleteRange(
                requireNonNull(keyspace), range(in.optionalBytes(), in.optionalBytes()));
      }
    }
    return batch;
  }

  private static KeyRange range(byte @Nullable [] from, byte @Nullable [] to) {
    KeyRange tail = from == null ? KeyRange.all() : KeyRange.atLeast(from);
    return to == null ? tail : tail.intersect(KeyRange.lessThan(to));
  }
}
