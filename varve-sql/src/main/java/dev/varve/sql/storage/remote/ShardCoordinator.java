package dev.varve.sql.storage.remote;

import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Sequencer;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardOrder;
import dev.varve.sql.shard.SlotLocks;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.ShardWork;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.txn.LockMode;
import java.time.Instant;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What the leader of shard 0 knows about the transactions on data shards.
///
/// @threads safe
public final class ShardCoordinator extends Coordinator {
  private static final byte[] GENERATION = {'g'};

  /// A cut for a backup or a standby site keeps commits out for at most this long.
  private static final long HOLD_SECONDS = 5;

  /// Bounds the views that a data shard retains, and the size of an agenda.
  private static final int SNAPSHOTS_MAX = 10_000;

  public final ShardLink link;
  final ShardOrder order = new ShardOrder();
  final Sequencer sequencer = new Sequencer(SNAPSHOTS_MAX);
  final SlotLocks slotLocks;

  /// Its monitor orders the changes of the slot map.
  final SlotMoves moves = new SlotMoves();

  final Permits permits = new Permits(this);

  final AtomicLong lastId = new AtomicLong();
  private final Map<Long, ShardOrder.Turn> holds = new ConcurrentHashMap<>();
  private final Fencing fencing = new Fencing(this);
  private volatile long generation;

  /// Creates the coordinator of a store.
  public ShardCoordinator(SqlStore store, ShardLink link) {
    super(store, link);
    this.link = link;
    slotLocks = new SlotLocks(store.lockWaits);

    sequencer.inherit(slots.dataShards());
  }

  @Override
  public boolean isSharded() {
    // A slot map is visible shortly before it is assigned here.
    return generation != 0 || slots.shards().size() > 1;
  }

  /// Sends a shard its agenda. If that is lost, the next message brings one, or the shard asks.
  CompletableFuture<?> announce(int shard) {
    MessageWriter request = new MessageWriter().code(ShardMessage.AGENDA);
    return transmit(shard, request.bytes(sequencer.agenda(shard).encode()).toBytes())
        .thenAccept(reply -> {
          if (reply.length > 0) {
            sequencer.acknowledge(shard, Tick.read(new MessageReader(reply)));
          }
        })
        .exceptionally(_ -> null);
  }

  @Override
  public ShardWork open(StatementContext context) {
    return new RemoteWork(context, () -> new LeaderStatement(context, this));
  }

  @Override
  byte[] agenda(int shard) {
    return sequencer.agenda(shard).encode();
  }

  @Override
  public Runnable exclude(SqlTransaction transaction, Space rows, LockMode mode, boolean wait) {
    return permits.exclude(transaction, rows, mode, wait);
  }

  /// Returns a number above that of every earlier coordinator. It follows the clock where it can,
  /// so that it also rises after shard 0 was restored.
  @Override
  long generation() {
    if (generation == 0) {
      store.committer.serially(() -> {
        if (generation == 0) {
          long next = Math.max(storedGeneration(store.storage.store()) + 1, now());
          store.committer.write(putGeneration(new WriteBatch(), records(), next).markFreesSpace());
          sequencer.start(next, Decisions.read(store.storage.store()));
          generation = next;
        }
      });
    }
    return generation;
  }

  private static long now() {
    return Instant.now().toEpochMilli();
  }

  public static long storedGeneration(Store store) {
    return storedHorizon(store).generation();
  }

  /// Returns the last result of `ApplyOrder.horizon` that a data shard has stored.
  public static Tick storedHorizon(Store store) {
    return store
        .findLayerKeyspace(Storage.LAYER, SlotMap.KEYSPACE)
        .map(records -> records.get(GENERATION))
        .map(MessageReader::new)
        .map(in -> new Tick(in.number(), in.hasMore() ? in.number() : 0))
        .orElse(Tick.ZERO);
  }

  public static WriteBatch putHorizon(WriteBatch batch, Keyspace records, Tick horizon) {
    return batch.put(records, GENERATION, horizon.writeTo(new MessageWriter()).toBytes());
  }

  public static WriteBatch putGeneration(WriteBatch batch, Keyspace records, long value) {
    return batch.put(records, GENERATION, new MessageWriter().number(value).toBytes());
  }

  @Override
  public ReadView view(SqlTransaction transaction) {
    if (!isSharded()) {
      ReadView view = store.view();
      if (!isSharded()) {
        return view;
      }
      view.release();
    }
    if (!store.committer.isSerial()) {
      fencing.beforeSnapshot();
    }
    return atNextTick(view -> {
      view.numbered(sequencer.open(decisionsIn(view)));
      return view;
    });
  }

  /// Passes a new snapshot of shard 0 to an action, under the sequencer's monitor.
  <T> T atNextTick(Function<ReadView, T> action) {
    while (true) {
      synchronized (sequencer) {
        ReadView view = store.tryView();
        if (view != null) {
          return action.apply(view);
        }
      }
      store.committer.awaitCurrent();
    }
  }

  Predicate<Tick> decisionsIn(ReadView view) {
    return id -> view.atSnapshot(records()).contains(Decisions.key(id));
  }

  /// Answers a request from a data shard, or for a cut. It may block.
  public byte[] answer(byte[] request) {
    MessageReader in = new MessageReader(request);
    MessageWriter out = new MessageWriter();
    switch (in.code()) {
      case ShardMessage.AGENDA -> {
        var _ = generation();
        out.raw(sequencer.agenda(in.integer()).encode());
      }
      case ShardMessage.ALIVE -> {
        while (in.hasMore()) {
          long asked = in.number();
          out.flag(active.containsKey(in.number()) && asked == generation);
        }
        // A deposed coordinator knows nothing of its successor's transactions.
        link.confirmReads();
      }
      case ShardMessage.PERMIT -> out.raw(permits.issue(in.integer()));
      case ShardMessage.HOLD -> out.number(hold());
      case ShardMessage.RELEASE -> {
        out.flag(release(in.number()));
        link.confirmReads();
      }
      default -> throw new IllegalArgumentException("unknown request");
    }
    return out.toBytes();
  }

  /// Answers for a cut without a database, if no transaction has ever used a data shard. A cut is
  /// then valid if that is still so at its end. Otherwise returns null.
  public static byte @Nullable [] answerIfUnused(Store store, byte[] request) {
    if (storedGeneration(store) != 0) {
      return null;
    }
    MessageReader in = new MessageReader(request);
    return switch (in.code()) {
      case ShardMessage.HOLD -> new MessageWriter().number(0).toBytes();
      case ShardMessage.RELEASE -> new MessageWriter().flag(in.number() == 0).toBytes();
      default -> null;
    };
  }

  /// This includes a shard that is getting its first slots, and is not in the map yet.
  private static BitSet allShards() {
    BitSet all = new BitSet();
    all.set(1, 1 << 16);
    return all;
  }

  private long hold() {
    long token = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    holds.put(token, order.take(ShardOrder.Kind.CUT, allShards(), new Interrupts()));
    CompletableFuture.delayedExecutor(HOLD_SECONDS, TimeUnit.SECONDS, Runnable::run)
        .execute(() -> release(token));
    return token;
  }

  private boolean release(long token) {
    ShardOrder.Turn turn = holds.remove(token);
    if (turn != null) {
      turn.close();
    }
    return turn != null;
  }

  /// Runs an action on any node while no transaction commits on a data shard. States of the shards
  /// that it takes then agree: each intent among them is decided by the records of shard 0.
  ///
  /// @param coordinator passes a request to [#answer]
  /// @return null if commits could not be kept out for the whole action
  public static <T> @Nullable T betweenCommits(
      UnaryOperator<byte[]> coordinator, Supplier<T> action) {
    byte[] token = coordinator.apply(new byte[] {ShardMessage.HOLD});
    if (token.length == 0) {
      return null;
    }
    T result;
    byte[] held;
    try {
      result = action.get();
    } finally {
      held = coordinator.apply(new MessageWriter().code(ShardMessage.RELEASE).raw(token).toBytes());
    }
    return held.length > 0 && held[0] != 0 ? result : null;
  }
}
