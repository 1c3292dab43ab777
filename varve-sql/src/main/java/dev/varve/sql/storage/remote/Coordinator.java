package dev.varve.sql.storage.remote;

import dev.varve.kv.Keyspace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardCalls;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.ShardWork;
import dev.varve.sql.storage.SqlStore;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A database whose transactions have branches on data shards.
///
/// @threads safe
public abstract sealed class Coordinator implements Feature, ShardWork.Source
    permits ShardCoordinator, Deputy {
  private record Digest(Schema schema, byte[] value) {}

  public final SqlStore store;

  /// The transactions that have branches or open results, by id.
  final Map<Long, Branches> active = new ConcurrentHashMap<>();

  public volatile SlotMap slots;

  private final Map<Integer, MessageWriter> finished = new ConcurrentHashMap<>();

  final ShardCalls calls;
  private volatile @Nullable Digest digest;

  Coordinator(SqlStore store, ShardCalls calls) {
    this.store = store;
    this.calls = calls;
    slots = SlotMap.read(store.storage.store());
  }

  /// Returns the generation that its requests carry.
  abstract long generation();

  /// Returns the encoded agenda for a request to a shard, or null if it carries none.
  abstract byte @Nullable [] agenda(int shard);

  CompletableFuture<byte[]> transmit(int shard, byte[] request) {
    try {
      return calls.send(shard, request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  Keyspace records() {
    return store.keyspace(SlotMap.KEYSPACE);
  }

  /// Notes a transaction whose branch a shard can drop.
  void finished(int shard, long id) {
    finished.compute(shard, (_, ids) -> (ids == null ? new MessageWriter() : ids).number(id));
  }

  byte[] takeFinished(int shard) {
    MessageWriter ids = finished.remove(shard);
    return ids == null ? ShardMessage.EMPTY : ids.toBytes();
  }

  /// Returns the slot map of a snapshot.
  SlotMap slotsAt(ReadView view) {
    SlotMap latest = slots;
    byte[] stored = view.atSnapshot(records()).get(SlotMap.KEY);
    return Arrays.equals(stored, latest.encoded) ? latest : SlotMap.decode(stored);
  }

  /// Returns what identifies a snapshot's catalog on every node.
  byte[] catalogAt(ReadView view) {
    Digest known = digest;
    if (known == null || known.schema != view.schema) {
      digest = known = new Digest(view.schema, view.catalogDigest());
    }
    return known.value;
  }
}
