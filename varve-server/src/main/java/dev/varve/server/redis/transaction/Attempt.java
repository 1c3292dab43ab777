package dev.varve.server.redis.transaction;

import static java.util.Objects.requireNonNull;

import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.redis.partition.Step;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.NotCommittedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// One attempt at a transaction, as its coordinator drives it. Its methods block, but only through
/// the `waiter` that it is given.
///
/// They throw [NotCommittedException] if another attempt may succeed, and [CommandException] if the
/// transaction has failed or, with the code `UNCERTAIN`, if its outcome is unknown.
public final class Attempt {
  /// The transaction's share of one shard.
  private static final class Part {
    final int shard;
    final List<byte[]> keys = new ArrayList<>();
    final List<Operation> queued = new ArrayList<>();
    final List<Operation.Result> results = new ArrayList<>();
    boolean known;
    boolean locked;

    Part(int shard) {
      this.shard = shard;
    }
  }

  final UUID id;
  private final Consumer<CompletableFuture<?>> waiter;
  private final Sharding sharding;
  private final boolean resp3;
  private final NavigableMap<Integer, Part> parts = new TreeMap<>();
  private final Map<Integer, Integer> shardBySlot = new HashMap<>();
  private final Part home;
  private boolean ended;

  /// Creates a transaction that locks `keys`, and the whole of each of `shards`.
  ///
  /// @param waiter acts like [Request#await]
  public Attempt(
      UUID id,
      Sharding sharding,
      Consumer<CompletableFuture<?>> waiter,
      List<byte[]> keys,
      List<Integer> shards,
      boolean resp3) {
    this.id = id;
    this.waiter = waiter;
    this.sharding = sharding;
    this.resp3 = resp3;
    shards.forEach(shard -> parts.put(shard, new Part(shard)));
    for (byte[] key : keys) {
      int shard = shardBySlot.computeIfAbsent(Slots.of(key), sharding::shardOf);
      parts.computeIfAbsent(shard, Part::new).keys.add(key);
    }
    // A home on this node saves two messages. Locking a whole shard does not keep it from being
    // deleted, so only shard 0 is then sure to keep the decision.
    home =
        parts.values().stream()
            .filter(part -> shards.isEmpty() ? isLocal(part) : part.shard == 0)
            .findFirst()
            .orElse(parts.lastEntry().getValue());
  }

  private boolean isLocal(Part part) {
    return sharding.remoteLeader(part.shard) == null;
  }

  Set<Integer> shards() {
    return parts.keySet();
  }

  public int shardOf(byte[] key) {
    return requireNonNull(shardBySlot.get(Slots.of(key)));
  }

  /// Queues an operation. Its result is available after [#flush], [#release] or [#commit].
  public Supplier<Operation.Result> add(int shard, Operation operation) {
    Part part = requireNonNull(parts.get(shard));
    int index = part.results.size() + part.queued.size();
    part.queued.add(operation);
    return () -> part.results.get(index);
  }

  /// Takes all locks and runs the queued operations.
  public void flush() {
    keep(parts.values());
  }

  private void keep(Collection<Part> ascending) {
    for (Part part : ascending) {
      if (!part.locked || !part.queued.isEmpty()) {
        await(send(part, Step.End.KEEP, List.of()));
      }
    }
  }

  /// Ends a transaction that writes nothing, and confirms its reads.
  public void release() {
    Part last = parts.lastEntry().getValue();
    Collection<Part> earlier = parts.headMap(last.shard).values();
    if (!last.locked && earlier.stream().allMatch(this::isLocal)) {
      // The last shard locks, reads and confirms in one message, while the others hold their locks.
      keep(earlier);
      await(send(last, Step.End.RELEASE, List.of()));
      awaitAll(earlier, Step.End.RELEASE);
    } else {
      keep(earlier.isEmpty() ? List.of() : parts.values());
      awaitAll(parts.values(), Step.End.RELEASE);
    }
    ended = true;
  }

  public void commit() {
    List<Part> others = parts.values().stream().filter(part -> part != home).toList();
    if (!others.isEmpty()) {
      // The last locks can be taken by the steps that follow, still in ascending order.
      keep(
          parts.headMap(others.getLast().shard).values().stream()
              .filter(part -> !part.locked)
              .toList());
      if (!home.known) {
        await(send(home, Step.End.REGISTER, List.of()));
      }
      sharding.reached("locked");
      awaitAll(others, Step.End.PREPARE);
      sharding.reached("all-prepared");
    }
    try {
      waiter.accept(send(home, Step.End.COMMIT, others.stream().map(part -> part.shard).toList()));
    } catch (NotCommittedException | CommandException e) {
      throw e;
    } catch (RuntimeException e) {
      ended = true; // Only the home can tell the other shards now.
      throw new CommandException(
          "UNCERTAIN the command may or may not have taken effect: a shard's leader was lost");
    }
    ended = true;
    if (!others.isEmpty()) {
      sharding.reached("committed");
    }
  }

  private void awaitAll(Collection<Part> targets, Step.End end) {
    List<CompletableFuture<?>> sent = new ArrayList<>();
    targets.forEach(part -> sent.add(send(part, end, List.of())));
    sent.forEach(this::await);
  }

  /// Before the decision, a request with an unknown outcome merely fails the attempt.
  <T> T await(CompletableFuture<T> response) {
    try {
      waiter.accept(response);
      return response.resultNow();
    } catch (NotCommittedException | CommandException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new NotCommittedException("a shard's leader did not respond");
    }
  }

  private CompletableFuture<?> send(Part part, Step.End end, List<Integer> others) {
    List<Operation> operations = end == Step.End.REGISTER ? List.of() : part.queued;
    Packet request =
        new Step(
                id,
                home.shard,
                !part.known,
                part.known ? List.of() : part.keys,
                operations,
                resp3,
                end,
                others)
            .to(part.shard);
    part.known = true;
    if (end == Step.End.REGISTER) {
      return Request.send(sharding, request);
    }
    part.locked = true;
    part.queued.clear();
    return Request.send(sharding, request)
        .thenAccept(in -> part.results.addAll(in.list(() -> Operation.Result.read(in))));
  }

  /// Releases the locks of an attempt that has certainly not committed. A shard that misses this
  /// finds out from the home.
  public void abortUnlessEnded() {
    for (Part part : parts.values()) {
      if (!ended && part.known) {
        var _ = Request.send(sharding, Request.FINISH.to(part.shard).id(id).flag(false));
      }
    }
  }

  /// May be called from any thread.
  public void heartbeat() {
    for (int shard : parts.keySet()) {
      var _ = Request.send(sharding, Request.HEARTBEAT.to(shard).id(id));
    }
  }
}
