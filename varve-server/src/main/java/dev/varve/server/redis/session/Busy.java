package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.FrozenContext;
import dev.varve.server.command.Handler;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.FrozenView;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Answers other clients from inside a long script. It runs `SCRIPT KILL` and its like, and short
/// reads of other keys. After `busy-reply-threshold` it rejects other commands.
final class Busy {
  /// A script that ends sooner interrupts nobody's wait.
  static final long QUIET_MILLIS = 5;

  static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(QUIET_MILLIS);

  private static final long PAUSE_NANOS_MIN = 1_000_000;
  private static final long READ_BYTES_MAX = 1 << 20;

  /// Connections that wait for the shard's thread to register them. Any thread may add one.
  final Queue<ClientSession> arriving = new ConcurrentLinkedQueue<>();

  private final RedisService service;
  private long servedAt = System.nanoTime();
  private long pauseNanos;
  private final Set<ClientSession> failed = new HashSet<>();
  private @Nullable FrozenView snapshot;
  private @Nullable Databases before;

  Busy(RedisService service) {
    this.service = service;
  }

  static Reply refusal(ScriptRun run) {
    return Reply.error(
        "BUSY Redis is busy running a script. You can only call "
            + (run.program.function() ? "FUNCTION" : "SCRIPT")
            + " KILL or SHUTDOWN NOSAVE.");
  }

  /// Registers the new connections.
  void admit() {
    for (ClientSession session = arriving.poll(); session != null; session = arriving.poll()) {
      session.opened();
    }
  }

  void serve(ScriptRun run, long millis) {
    if (millis < QUIET_MILLIS || System.nanoTime() - servedAt < pauseNanos) {
      return;
    }
    long began = System.nanoTime();
    admit();
    boolean rejects = millis >= service.config().number(Setting.BUSY_REPLY_THRESHOLD);
    for (ClientSession session : service.sessions.values()) {
      if (session.loggedIn) {
        session.answerAtOnce(args -> answer(session, args, run, rejects && !run.killed));
      }
    }
    servedAt = System.nanoTime();
    pauseNanos = Math.clamp(4 * (servedAt - began), PAUSE_NANOS_MIN, 2 * QUIET_NANOS);
  }

  /// Releases the snapshot of a script that has ended.
  void scriptEnded() {
    failed.clear();
    if (snapshot != null) {
      snapshot.close();
      snapshot = null;
      before = null;
    }
  }

  /// Answers from the data as of the last commit, which orders the read before the script. Returns
  /// null if the request must wait.
  private @Nullable Reply readBefore(ScriptRun run, Call call) {
    Command<?> command = call.entry.command();
    if (!command.has(Flag.READONLY)
        || !command.has(Flag.FAST)
        || !call.entry.isShort()
        || !(command.handler() instanceof Handler handler)
        || !isPlainRead(call)
        || command.keys().find(call.args).stream()
            .anyMatch(use -> run.declares(call.args.get(use.index())))) {
      return null;
    }
    long began = System.nanoTime();
    try {
      service.dispatcher.authorize(call);
      service.following.check(call);
      if (before == null) {
        snapshot = snapshot == null ? service.shard.view().freeze() : snapshot;
        before = Databases.ofSnapshot(snapshot, new DataUpgrade(), READ_BYTES_MAX, _ -> {});
      }
      before.begin(System.currentTimeMillis());
      service.lookups.observe(before, command, call.session.touches);
      Reply reply =
          handler.run(new FrozenContext(before, call.selected(), call.resp3()), call.args);
      call.entry.stats().record(System.nanoTime() - began, reply instanceof Reply.Failure);
      return reply;
    } catch (RuntimeException e) {
      failed.add(call.session); // Its ordinary run will report the error.
      return null;
    }
  }

  /// Returns whether a read needs nothing but data that is known to be durable and current. A
  /// client without pending replies may still have a write in the open batch, after `CLIENT REPLY`.
  private boolean isPlainRead(Call call) {
    ClientSession session = call.session;
    return service.routing == null
        && service.shard.isSettled()
        && session.silencedBatch != service.shard.batchNumber()
        && service.monitors.isEmpty()
        && !service.notifications.wants(EventClass.KEY_MISS)
        && !service.dispatcher.isPaused(session, call.args)
        && session.multi == null
        && session.tracker == null
        && session.subscriptions == 0;
  }

  /// Returns the reply to a request, or null to leave it for later.
  private @Nullable Reply answer(ClientSession session, Args args, ScriptRun run, boolean rejects) {
    CommandTable.Entry entry = service.commands.find(args);
    String name = entry != null && entry.command().accepts(args.size()) ? entry.name() : "";
    boolean control =
        rejects
            ? name.matches("(script|function)\\|(kill|stats)|shutdown|multi")
            : name.equals(run.program.function() ? "function|kill" : "script|kill");
    if (entry != null && control && session.multi == null) {
      Call call = new Call(session, entry, args);
      try {
        service.dispatcher.authorize(call);
        if (name.equals("shutdown")) {
          run.killed = true;
          return null;
        }
        return entry.action().run(call, args);
      } catch (CommandException e) {
        return e.reply();
      }
    } else if (!rejects && entry != null && !name.isEmpty() && !failed.contains(session)) {
      return readBefore(run, new Call(session, entry, args));
    } else if (!rejects || name.matches("auth|hello|discard|quit|reset")) {
      return null;
    } else if (session.multi != null && name.equals("exec")) {
      service.multiExec.discard(session);
      return MultiExec.aborted(refusal(run));
    } else if (session.multi != null) {
      session.multi.broken = true;
    }
    return refusal(run);
  }
}
