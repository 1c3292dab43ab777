package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Args;
import dev.varve.server.command.Errors;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Numbers;
import dev.varve.server.command.Texts;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.redis.transaction.Coordinator;
import dev.varve.server.redis.transaction.Script;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Passes commands to the node's coordinator, and suspends their sessions meanwhile.
final class Spreading {
  private final RedisService service;
  private final Partitions partitions;
  private final Coordinator coordinator;

  Spreading(RedisService service, Partitions partitions) {
    this.service = service;
    this.partitions = partitions;
    coordinator = partitions.coordinator;
  }

  /// Starts a command. Returns a placeholder unless it fails at once.
  Reply start(Call call) {
    ClientSession session = call.session;
    int database = session.database;
    Args args = call.args;
    return switch (call.entry.name()) {
      case "exec" -> exec(call);
      case "watch" ->
          call.await(
              coordinator.submit(
                  session.priority, () -> coordinator.stamps(database, args.from(1))),
              stamps -> {
                stamps.forEach((key, stamp) -> MultiExec.stamp(session, key, stamp));
                return Reply.OK;
              });
      case "publish", "spublish" -> call.await(coordinator.publish(args), reply -> reply);
      case "flushdb" -> flush(call, database, database + 1);
      case "flushall" -> flush(call, 0, Databases.COUNT);
      case "dbsize", "keys", "randomkey", "scan" -> {
        Set<Integer> led = partitions.led().stream().map(Partition::id).collect(Collectors.toSet());
        yield submit(call, () -> partitions.whole().survey(database, args, led));
      }
      default -> single(call);
    };
  }

  private Reply submit(Call call, Supplier<Reply> work) {
    return call.await(coordinator.submit(call.session.priority, work), reply -> reply);
  }

  private Reply flush(Call call, int first, int end) {
    if (call.args.size() != (call.args.is(1, "sync") || call.args.is(1, "async") ? 2 : 1)) {
      throw CommandException.syntax();
    }
    return submit(call, () -> partitions.whole().flush(first, end));
  }

  private Reply single(Call call) {
    ClientSession session = call.session;
    if (Routing.keys(call.entry, call.args).isEmpty()) {
      return withoutKeys(call);
    }
    Script script =
        new Script(
            List.of(new Script.Line(call.entry.command(), session.database, call.args)),
            Map.of(),
            call.entry.command().has(Flag.WRITE) ? session.requestId : null,
            session.resp3,
            true);
    AtomicBoolean waited = new AtomicBoolean();
    Runnable waits =
        () -> {
          waited.set(true);
          service.stats().blockedClients.incrementAndGet();
        };
    CompletableFuture<List<Reply>> replies =
        coordinator.run(script, session.priority, session::hasLeft, waits);
    var _ =
        replies.whenComplete((_, _) -> {
          if (waited.get()) {
            service.stats().blockedClients.decrementAndGet();
          }
        });
    return call.await(replies, List::getFirst);
  }

  /// A command whose keys cannot be found is malformed, and its handler says how.
  private Reply withoutKeys(Call call) {
    if (!call.entry.command().keys().movable()) {
      throw CommandException.error("'" + call.entry.name() + "' is not supported across shards");
    }
    return call.await(
        partitions.first.dryRun(
            List.of(new Operation(Operation.Kind.COMMAND, 0, call.args, false)), false),
        rehearsal ->
            rehearsal.results().getFirst().reply() instanceof Reply.Failure error
                ? error
                : CommandException.syntax().reply());
  }

  private Reply exec(Call exec) {
    ClientSession session = exec.session;
    MultiExec.Multi multi = requireNonNull(session.multi);
    Map<DatabaseKey, Long> stamps = Map.copyOf(session.stamps);
    service.multiExec.discard(session);
    List<Script.Line> lines = new ArrayList<>();
    int database = session.database;
    for (Call call : multi.calls) {
      service.dispatcher.authorize(call);
      if (Routing.isData(call.entry) && !Routing.keys(call.entry, call.args).isEmpty()) {
        lines.add(new Script.Line(call.entry.command(), database, call.args));
        if (session.tracker != null && call.entry.command().has(Flag.READONLY)) {
          service.tracking.read(call, session.tracker);
        }
        if (!service.monitors.isEmpty()) {
          service.monitors.show(call, Texts.address(session.remote));
        }
      } else if (Routing.isReplicated(call.entry) && !isPublish(call)) {
        return MultiExec.aborted(
            Reply.error(
                "'" + call.entry.name() + "' cannot be part of a transaction across shards"));
      } else if (call.entry.name().equals("select") && Numbers.isLong(call.args.get(1))) {
        long index = call.args.integer(1);
        database = index >= 0 && index < Databases.COUNT ? (int) index : database;
      }
    }
    Script script =
        new Script(lines, stamps, multi.writes() ? session.requestId : null, session.resp3, false);
    CompletableFuture<List<Reply>> replies =
        coordinator
            .run(script, session.priority, session::hasLeft)
            .thenCompose(data -> publish(multi, data));
    return exec.await(replies.handle((_, _) -> true), _ -> finish(multi, replies));
  }

  static boolean isPublish(Call call) {
    return call.entry.name().endsWith("publish");
  }

  /// Sends the messages of a committed transaction, and merges their replies with the others.
  private CompletableFuture<List<Reply>> publish(MultiExec.Multi multi, List<Reply> data) {
    Iterator<Reply> rest = data.iterator();
    List<CompletableFuture<Reply>> all =
        multi.calls.stream()
            .filter(call -> Routing.isReplicated(call.entry))
            .map(call ->
                isPublish(call)
                    ? coordinator.publish(call.args)
                    : CompletableFuture.completedFuture(rest.next()))
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  /// Runs the commands that concern only this node.
  private Reply finish(MultiExec.Multi multi, CompletableFuture<List<Reply>> outcome) {
    if (outcome.isCompletedExceptionally()) {
      Reply.Failure error = (Reply.Failure) Errors.reply(outcome.exceptionNow());
      if (error.text().equals(Operation.CHANGED)) {
        return Reply.NULL_ARRAY;
      }
      return error.text().matches("(TRYAGAIN|UNCERTAIN) .*") ? error : MultiExec.aborted(error);
    }
    Iterator<Reply> remote = outcome.resultNow().iterator();
    return Reply.array(
        multi.calls.stream()
            .map(call ->
                Routing.isReplicated(call.entry)
                    ? remote.next()
                    : service.dispatcher.runAlone(call))
            .toList());
  }
}
