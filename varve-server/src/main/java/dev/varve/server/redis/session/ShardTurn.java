package dev.varve.server.redis.session;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Flag;
import dev.varve.server.config.Setting;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.writepath.Shard;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Runs a session's data commands on the evaluators of their shards. It moves from shard to shard
/// as the commands require, and leaves the session to the node's evaluator at a command that
/// involves more than one shard and one session.
///
/// @threads [#expect] and [#start] are for the transport's thread; one thread at a time runs the
///   turn
final class ShardTurn {
  private final ClientSession session;
  private final RedisService service;
  private final Partitions partitions;
  private final Runnable task = this::evaluate;

  /// The calls of [#start] that the running turn must answer, or 0 if none runs.
  private final AtomicInteger starts = new AtomicInteger();

  private @Nullable Partition expected;

  /// Where the turn continues, or null for the node's evaluator.
  private @Nullable Partition next;

  private boolean idle;
  private long began;

  ShardTurn(ClientSession session, Partitions partitions) {
    this.session = session;
    this.partitions = partitions;
    service = session.service;
  }

  /// Notes the first of some new requests, in whose shard a new turn starts.
  void expect(Args request) {
    expected =
        partitions.isSharded() && !service.isRunningScript()
            ? routing().presumedHome(keys(service.commands.find(request), request))
            : null;
  }

  /// Returns false if the caller must pass the session to the node's evaluator.
  boolean start() {
    if (expected == null || !service.tuning.allows(Shortcut.EVENT_LOOP_EVALUATION)) {
      return false;
    }
    if (starts.getAndIncrement() > 0) {
      return true;
    }
    next = expected;
    return run(false);
  }

  /// Likewise returns false for the node's evaluator.
  private boolean run(boolean onOwnThread) {
    began = System.nanoTime();
    for (boolean waits = onOwnThread; next != null; waits = false) {
      Shard shard = next.shard();
      int answered = starts.get();
      if (isOver() || !shard.runAlone(task, waits)) {
        if (shard.executeAlone(this::resume)) {
          return true;
        }
        break;
      }
      if (idle && starts.compareAndSet(answered, 0)) {
        return true;
      }
    }
    starts.set(0);
    return false;
  }

  private void resume() {
    if (!run(true)) {
      session.schedule();
    }
  }

  private boolean isOver() {
    return session.activeAt - began > ClientSession.TURN_NANOS;
  }

  /// Runs the commands of one shard.
  private void evaluate() {
    Partition here = Objects.requireNonNull(next);
    next = null;
    idle = false;
    if (!isUnobserved() || !here.stillLeads()) {
      return;
    }
    Dispatcher dispatcher = partitions.dispatcher(here);
    try {
      Partition following = here;
      while (following == here && !isOver() && !session.isIdle()) {
        following = step(here, dispatcher);
      }
      idle = session.endTurnInShard();
      next = following;
    } catch (RuntimeException | Error e) {
      session.abandon();
      throw e;
    }
  }

  /// Returns whether no client or policy needs to hear of each command or key.
  private boolean isUnobserved() {
    return service.monitors.isEmpty()
        && service.tracking.clients() == 0
        && !service.notifications.isOn()
        && !service.dispatcher.hasPause()
        && !service.accesses.isOn()
        && service.config().number(Setting.MAXMEMORY) == 0;
  }

  /// Runs the next command if it belongs here, and returns where the turn continues.
  private @Nullable Partition step(Partition here, Dispatcher dispatcher) {
    Args args = session.nextPlainRequest();
    CommandTable.Entry entry = args == null ? null : service.commands.find(args);
    if (args == null || entry == null) {
      return null;
    }
    List<byte[]> keys = keys(entry, args);
    Partition home = routing().presumedHome(keys);
    if (home != here) {
      return home;
    }
    User user = service.users.cached(session.user);

    if (user == null || user.check(entry.command(), args) != null) {
      return null;
    }
    for (byte[] key : keys) {
      if (service.blocking.isAwaitedAnywhere(key)) {
        return null;
      }
    }
    if (!(routing().within(here, entry, keys) instanceof Route.Local route)) {
      return null;
    }
    Call call = new Call(session, entry, session.takeRequest());
    call.route = route;
    session.heldSince = 0;
    dispatcher.dispatchInShard(call);
    return here;
  }

  /// Returns the keys of a data command that never blocks, and none for any other request.
  private static List<byte[]> keys(CommandTable.@Nullable Entry entry, Args args) {
    return entry != null
            && Routing.isData(entry)
            && entry.isShort()
            && entry.command().accepts(args.size())
            && !entry.command().has(Flag.BLOCKING)
        ? Routing.keys(entry, args)
        : List.of();
  }

  private Routing routing() {
    return Objects.requireNonNull(service.routing);
  }
}
