package dev.varve.server.session;

import dev.varve.server.command.Args;
import dev.varve.server.config.Setting;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Answers other clients from inside a long script. It runs `SCRIPT KILL` and its like, and after
/// `busy-reply-threshold` rejects other commands.
final class Busy {
  /// A script that ends sooner interrupts nobody's wait.
  static final long QUIET_MILLIS = 5;

  static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(QUIET_MILLIS);

  /// Connections that wait for the shard's thread to register them. Any thread may add one.
  final Queue<Session> arriving = new ConcurrentLinkedQueue<>();

  private final Service service;
  private long servedAt = System.nanoTime();

  Busy(Service service) {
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
    for (Session session = arriving.poll(); session != null; session = arriving.poll()) {
      session.opened();
    }
  }

  void serve(ScriptRun run, long millis) {
    if (millis < QUIET_MILLIS || System.nanoTime() - servedAt < 2 * QUIET_NANOS) {
      return;
    }
    admit();
    boolean rejects = millis >= service.config().number(Setting.BUSY_REPLY_THRESHOLD);
    for (Session session : service.sessions.values()) {
      if (session.loggedIn) {
        session.answerAtOnce(args -> answer(session, args, run, rejects && !run.killed));
      }
    }
    servedAt = System.nanoTime();
  }

  /// Returns the reply to a request, or null to leave it for later.
  private @Nullable Reply answer(Session session, Args args, ScriptRun run, boolean rejects) {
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
    } else if (!rejects || name.matches("auth|hello|discard|quit|reset")) {
      return null;
    } else if (session.multi != null && name.equals("exec")) {
      service.transactions.discard(session);
      return Transactions.aborted(refusal(run));
    } else if (session.multi != null) {
      session.multi.broken = true;
    }
    return refusal(run);
  }
}
