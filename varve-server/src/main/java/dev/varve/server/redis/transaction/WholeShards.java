package dev.varve.server.redis.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Store;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.command.Args;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.partition.Image;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.sql.storage.remote.ShardCoordinator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The operations that lock whole shards. All methods block.
public record WholeShards(Coordinator coordinator) {
  /// The log index and the slots of each shard at a [cut][#cutWithSlots()].
  public record Cut(Map<Integer, Long> indexes, Map<Integer, BitSet> slots) {}

  private Sharding sharding() {
    return coordinator.sharding;
  }

  private <T> T onAll(Function<Attempt, T> body) {
    return coordinator.attempt(
        () -> coordinator.newAttempt(List.of(), sharding().shards(), false), body);
  }

  /// Empties the databases from `first` up to, but excluding, `end` in all shards, atomically.
  public Reply flush(int first, int end) {
    return onAll(transaction -> {
      for (int shard : transaction.shards()) {
        IntStream.range(first, end)
            .forEach(
                database -> transaction.add(shard, Operation.of(Operation.Kind.FLUSH, database)));
      }
      transaction.commit();
      return Reply.OK;
    });
  }

  /// Runs `DBSIZE`, `KEYS`, `RANDOMKEY` or `SCAN` on the slots of the `led` shards.
  public Reply survey(int database, Args args, Set<Integer> led) {
    if (args.is(0, "scan")) {
      return scan(database, args, led);
    }
    List<Reply> keys = new ArrayList<>();
    long count = 0;
    for (int shard : led) {
      Reply reply = query(shard, database, args);
      count += reply instanceof Reply.Int(long size) ? size : 0;
      (reply instanceof Reply.Array(List<Reply> items) ? items : List.of(reply))
          .stream()
              .filter(key ->
                  key instanceof Reply.Bulk bulk
                      && sharding().shardOf(Slots.of(bulk.bytes())) == shard)
              .forEach(keys::add);
    }
    return switch (args.word(0)) {
      case "dbsize" -> Reply.of(count);
      case "keys" -> Reply.array(keys);
      default ->
          keys.isEmpty() ? Reply.NULL : keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
    };
  }

  /// A cursor is a slot and a position in it, so it stays valid when slots move.
  private Reply scan(int database, Args args, Set<Integer> led) {
    if (!Numbers.isLong(args.get(1)) || args.integer(1) < 0) {
      throw CommandException.error("invalid cursor");
    }
    long cursor = args.integer(1);
    List<LayoutStatus.Range> rest =
        sharding().slots().stream()
            .filter(range -> led.contains(range.shard()) && range.last() >= cursor >>> 32)
            .toList();
    if (rest.isEmpty()) {
      return Reply.array(Reply.bulk("0"), Reply.EMPTY);
    }
    LayoutStatus.Range range = rest.getFirst();
    byte[][] words = args.from(0).toArray(byte[][]::new);
    words[1] = Long.toString(Math.max(cursor, (long) range.first() << 32)).getBytes(UTF_8);
    List<Reply> page = ((Reply.Array) query(range.shard(), database, new Args(words))).items();
    long next = Long.parseLong(new String(((Reply.Bulk) page.getFirst()).bytes(), UTF_8));
    if (next == 0 || next >>> 32 > range.last()) {
      next = rest.size() == 1 ? 0 : (range.last() + 1L) << 32;
    }
    return Reply.array(
        Reply.bulk(Long.toString(next)),
        Reply.array(
            ((Reply.Array) page.getLast())
                .items().stream()
                    .filter(key -> Slots.of(((Reply.Bulk) key).bytes()) <= range.last())
                    .toList()));
  }

  /// The lock makes the query wait for transactions that have committed but not yet finished.
  private Reply query(int shard, int database, Args args) {
    return coordinator.attempt(
        () -> coordinator.newAttempt(List.of(), List.of(shard), false),
        transaction -> {
          Supplier<Operation.Result> result =
              transaction.add(shard, new Operation(Operation.Kind.COMMAND, database, args, true));
          transaction.release();
          return result.get().reply();
        });
  }

  /// Passes such indexes to `whileLocked`, and returns its result once the locks have proved to be
  /// held throughout. It is called again after a [NotCommittedException].
  public <T> T cut(Function<Map<Integer, Long>, T> whileLocked) {
    return onAll(transaction -> pin(transaction, false, whileLocked.compose(Cut::indexes)));
  }

  /// Returns a log index of each shard, such that every transaction is before or after all of them,
  /// and the one owner of every slot.
  public Cut cutWithSlots() {
    return onAll(transaction -> pin(transaction, false, cut -> cut));
  }

  private <T> T pin(Attempt transaction, boolean keep, Function<Cut, T> whileLocked) {
    transaction.flush();
    // No SQL commits in a cluster that cannot write.
    T result =
        sharding().writeRefusal() == null
            ? ShardCoordinator.betweenCommits(
                message -> transaction.await(Request.sendSql(sharding(), 0, message)),
                () -> whileLocked.apply(pinLocked(transaction, keep)))
            : whileLocked.apply(pinLocked(transaction, keep));
    if (result == null) {
      throw new NotCommittedException("SQL commits could not be held back");
    }
    transaction.release();
    return result;
  }

  private Cut pinLocked(Attempt transaction, boolean keep) {
    Map<Integer, CompletableFuture<Packet.Reader>> asked = new TreeMap<>();
    transaction
        .shards()
        .forEach(shard ->
            asked.put(
                shard,
                Request.send(sharding(), Request.PIN.to(shard).id(transaction.id).flag(keep))));
    Map<Integer, Long> indexes = new TreeMap<>();
    Map<Integer, BitSet> owners = new TreeMap<>();
    BitSet owned = new BitSet();
    int claims = 0;
    for (var each : asked.entrySet()) {
      Packet.Reader in = transaction.await(each.getValue());
      indexes.put(each.getKey(), in.number());
      BitSet slots = BitSet.valueOf(in.bytes());
      claims += slots.cardinality();
      owned.or(slots);
      owners.put(each.getKey(), slots);
    }
    if (claims != Slots.COUNT || owned.cardinality() != Slots.COUNT) {
      throw new NotCommittedException("a slot is moving");
    }
    return new Cut(indexes, owners);
  }

  /// Replaces the keys in a store with those of the whole cluster at one instant.
  public void copyTo(Store store) {
    try (Image target = new Image(store, 0)) {
      onAll(transaction -> {
        try {
          Queue<Integer> unread =
              new ArrayDeque<>(pin(transaction, true, cut -> cut.indexes.keySet()));
          target.clear();
          // Taking turns keeps every pin in use.
          while (!unread.isEmpty()) {
            int shard = unread.remove();
            byte[] page =
                transaction
                    .await(
                        Request.send(sharding(), Request.PINNED_PAGE.to(shard).id(transaction.id)))
                    .bytes();
            target.add(page);
            if (page.length > 0) {
              unread.add(shard);
            }
          }
          return true;
        } finally {
          for (int shard : transaction.shards()) {
            var _ = Request.send(sharding(), Request.UNPIN.to(shard).id(transaction.id));
          }
        }
      });
    }
  }
}
