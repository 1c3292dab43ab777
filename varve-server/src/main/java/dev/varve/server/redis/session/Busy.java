package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.config.Setting;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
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

  /// Connections that wait for the shard's thread to register them. Any thread may add one.
  final Queue<ClientSession> arriving = new ConcurrentLinkedQueue<>();

  private final RedisService service;
  private long servedAt = System.nanoTime();
  private long pauseNanos;
  private final Set<ClientSession> failed = new HashSet<>();
  private final ParallelReader reader;

  Busy(RedisService service) {
    this.service = service;
    reader = new ParallelReader(service, Long.MAX_VALUE);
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
    reader.release();
  }

  /// Answers from the data as of the last commit, which orders the read before the script. Returns
  /// null if the request must wait.
  private @Nullable Reply readBefore(
      ScriptRun run, ClientSession session, Command<?> command, Args args) {
    try {
      return command.has(Flag.FAST)
              && command.keys().find(args).stream()
                  .noneMatch(use -> run.declares(args.get(use.index())))
          ? reader.answerAtOnce(session, args)
          : null;
    } catch (RuntimeException e) {
      failed.add(session); // Its ordinary run will report the error.
      return null;
    }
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
      return readBefore(run, session, entry.command(), args);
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
