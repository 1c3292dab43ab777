package dev.varve.server.redis.transaction;

import static java.util.Objects.requireNonNull;

import dev.varve.server.cluster.Request;
import dev.varve.server.command.Args;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyEvent;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a [Script] in an [Attempt].
///
/// A command whose keys are in one shard runs there. One that treats its keys independently is
/// split. Any other runs on this node, on copies of its keys, and the changed ones are sent back.
final class Execution {
  private static final long REMEMBER_MILLIS = TimeUnit.HOURS.toMillis(24);

  private final Script script;
  private final Attempt transaction;
  private final Partition scratch;

  Execution(Script script, Attempt transaction, Partition scratch) {
    this.script = script;
    this.transaction = transaction;
    this.scratch = scratch;
  }

  List<Operation.Result> run() {
    byte[] id = script.requestId();
    List<Operation.Result> remembered = id == null ? null : recall(id);
    if (remembered != null) {
      return remembered;
    }
    script
        .watches()
        .forEach((key, stamp) ->
            add(key.key(), Operation.of(Operation.Kind.CHECK, key.database(), key.key(), stamp)));
    List<Supplier<Operation.Result>> results = script.lines().stream().map(this::add).toList();
    if (id != null) {
      transaction.flush();
      remember(id, results.stream().map(Supplier::get).toList());
    }
    if (script.writes()) {
      transaction.commit();
    } else {
      transaction.release();
    }
    return results.stream().map(Supplier::get).toList();
  }

  private @Nullable List<Operation.Result> recall(byte[] id) {
    Supplier<Operation.Result> stored = add(id, command(Databases.INTERNAL, "get", id));
    transaction.flush();
    if (!(stored.get().reply() instanceof Reply.Bulk bulk)) {
      return null;
    }
    transaction.release();
    Packet.Reader in = new Packet.Reader(bulk.bytes());
    if (in.number() != script.checksum()) {
      throw CommandException.error("this request id was used for a different command");
    }
    return in.list(() -> new Operation.Result(in.reply()));
  }

  private void remember(byte[] id, List<Operation.Result> results) {
    if (!script.blocking() || results.getFirst().blockMillis() < 0) {
      Packet out = new Packet().number(script.checksum());
      out.list(results, result -> out.reply(result.reply()));
      add(id, command(Databases.INTERNAL, "set", id, out.toBytes(), "px", REMEMBER_MILLIS));
    }
  }

  private static Operation command(int database, Object... words) {
    return Operation.of(Operation.Kind.COMMAND, database, words);
  }

  private Supplier<Operation.Result> add(byte[] key, Operation operation) {
    return transaction.add(transaction.shardOf(key), operation);
  }

  private static Operation quiet(Operation command) {
    return new Operation(
        Operation.Kind.QUIET_COMMAND, command.database(), command.args(), command.vital());
  }

  private static Operation unchanged(Script.Line line) {
    return new Operation(Operation.Kind.COMMAND, line.database(), line.args(), false);
  }

  private Supplier<Operation.Result> add(Script.Line line) {
    List<byte[]> keys = line.keys();
    if (keys.stream().map(transaction::shardOf).distinct().count() == 1) {
      return add(keys.getFirst(), unchanged(line));
    }
    Supplier<Reply> reply;
    switch (line.command().name()) {
      case "del", "unlink", "exists", "touch" -> {
        Collection<Supplier<Operation.Result>> counts = split(line, 1).values();
        reply =
            () ->
                Reply.of(
                    counts.stream()
                        .mapToLong(count -> ((Reply.Int) count.get().reply()).value())
                        .sum());
      }
      case "mget" -> {
        Map<Integer, Supplier<Operation.Result>> pieces = split(line, 1);
        reply = () -> interleave(keys, pieces);
      }
      case "mset" -> {
        if (line.args().size() % 2 == 0) {
          return constant(new Operation.Result(CommandException.arity("mset").reply()));
        }
        var _ = split(line, 2);
        reply = () -> Reply.OK;
      }
      case "blpop", "brpop", "bzpopmin", "bzpopmax" -> {
        return constant(popFirst(line));
      }
      default -> {
        return constant(onCopies(line));
      }
    }
    return () -> new Operation.Result(reply.get());
  }

  private static Supplier<Operation.Result> constant(Operation.Result result) {
    return () -> result;
  }

  /// Sends each shard the command with its own keys, each of which has `width` arguments.
  private Map<Integer, Supplier<Operation.Result>> split(Script.Line line, int width) {
    Args args = line.args();
    Map<Integer, List<byte[]>> words = new HashMap<>();
    for (int at = 1; at < args.size(); at += width) {
      words
          .computeIfAbsent(
              transaction.shardOf(args.get(at)), _ -> new ArrayList<>(args.slice(0, 1)))
          .addAll(args.slice(at, at + width));
    }
    Map<Integer, Supplier<Operation.Result>> pieces = new HashMap<>();
    words.forEach((shard, piece) ->
        pieces.put(shard, transaction.add(shard, command(line.database(), piece.toArray()))));
    return pieces;
  }

  private Reply interleave(List<byte[]> keys, Map<Integer, Supplier<Operation.Result>> pieces) {
    Map<Integer, Iterator<Reply>> values = new HashMap<>();
    pieces.forEach((shard, piece) ->
        values.put(shard, ((Reply.Array) piece.get().reply()).items().iterator()));
    return Reply.array(
        keys.stream()
            .map(key -> requireNonNull(values.get(transaction.shardOf(key))).next())
            .toList());
  }

  /// Tries one key after another, so that no collection is copied.
  private Operation.Result popFirst(Script.Line line) {
    Args args = line.args();
    long blockMillis = 0;
    for (byte[] key : line.keys()) {
      Args single = new Args(new byte[][] {args.get(0), key, args.get(args.size() - 1)});
      Supplier<Operation.Result> popped =
          add(key, new Operation(Operation.Kind.COMMAND, line.database(), single, false));
      transaction.flush();
      blockMillis = popped.get().blockMillis();
      if (blockMillis < 0) {
        return popped.get();
      }
    }
    return new Operation.Result(Reply.NULL_ARRAY, blockMillis, args.from(0));
  }

  /// A key's serialized value and expiry time, once the operations have run.
  private record Copy(
      DatabaseKey key, Supplier<Operation.Result> value, Supplier<Operation.Result> expiry) {
    static Copy of(DatabaseKey key, Function<Operation, Supplier<Operation.Result>> queue) {
      return new Copy(
          key,
          queue.apply(command(key.database(), "dump", key.key())),
          queue.apply(command(key.database(), "pexpiretime", key.key())));
    }

    Operation restore() {
      return value.get().reply() instanceof Reply.Bulk payload
          ? command(
              key.database(),
              "restore",
              key.key(),
              Math.max(0, ((Reply.Int) expiry.get().reply()).value()),
              payload.bytes(),
              "replace",
              "absttl")
          : command(key.database(), "del", key.key());
    }

    boolean sameAs(Copy other) {
      return Arrays.deepEquals(
          restore().args().from(0).toArray(), other.restore().args().from(0).toArray());
    }
  }

  private Operation.Result onCopies(Script.Line line) {
    Map<DatabaseKey, Copy> before = new TreeMap<>();
    Set<DatabaseKey> written = new TreeSet<>();
    for (Keys.Use use : line.command().keys().find(line.args())) {
      DatabaseKey key = new DatabaseKey(database(line, use), line.args().get(use.index()));
      before.computeIfAbsent(key, _ -> Copy.of(key, operation -> add(key.key(), operation)));
      if (line.command().has(Flag.WRITE)
          && (use.access() != Keys.Access.READ || line.command().name().equals("xreadgroup"))) {
        written.add(key);
      }
    }
    transaction.flush();
    List<Operation> operations = new ArrayList<>();
    List<Operation.Result> results = new ArrayList<>();
    Function<Operation, Supplier<Operation.Result>> local =
        operation -> {
          int index = operations.size();
          operations.add(operation);
          return () -> results.get(index);
        };
    before.values().forEach(copy -> operations.add(quiet(copy.restore())));
    Supplier<Operation.Result> result = local.apply(unchanged(line));
    List<Copy> after = written.stream().map(key -> Copy.of(key, local)).toList();
    Partition.Rehearsal rehearsal =
        Request.await(scratch.dryRun(operations, script.resp3()).orTimeout(1, TimeUnit.MINUTES));
    results.addAll(rehearsal.results());
    // The shards report the command's own events, not those of copying its result.
    after.stream()
        .filter(copy -> !copy.sameAs(requireNonNull(before.get(copy.key))))
        .forEach(copy -> add(copy.key.key(), quiet(copy.restore())));
    for (KeyEvent event : rehearsal.events()) {
      DatabaseKey key = event.key();
      add(
          key.key(),
          Operation.of(
              Operation.Kind.EVENT,
              key.database(),
              key.key(),
              event.type().letter(),
              event.name()));
    }
    return result.get();
  }

  /// `COPY` can name another database for its destination.
  private static int database(Script.Line line, Keys.Use use) {
    int database = line.database();
    Args args = line.args();
    for (int at = 3;
        line.command().name().equals("copy") && use.index() == 2 && at + 1 < args.size();
        at++) {
      if (args.is(at, "db")) {
        database =
            Numbers.isLong(args.get(at + 1))
                ? Math.clamp(args.integer(at + 1), 0, Databases.COUNT - 1)
                : database;
      }
    }
    return database;
  }
}
