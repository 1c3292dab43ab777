package dev.varve.server.redis.session;

import dev.varve.kv.CorruptionException;
import dev.varve.server.auth.Denial;
import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Errors;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Streamable;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.CacheMiss;
import dev.varve.server.writepath.Shard;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks a request, runs its command atomically, and records it in statistics and logs.
final class Dispatcher {
  /// A larger request gets its own batch, so that its rejection fails no other command.
  static final int SHARED_BATCH_BYTES = 256 << 10;

  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long CLOCK_NANOS = 20_000;
  private static final Reply QUEUED = new Reply.Simple("QUEUED");

  private final RedisService service;
  private final Lookups lookups;
  private final Set<ClientSession> paused = new HashSet<>();
  private long clockReadAt;
  private long clockMillis;
  private volatile long pausedUntil;
  private boolean pausesReads;
  private @Nullable ClientSession running;

  /// @param lookups the service's, or others for a shard's own evaluator
  Dispatcher(RedisService service, Lookups lookups) {
    this.service = service;
    this.lookups = lookups;
  }

  /// Returns the session whose command is being evaluated, or null.
  @Nullable ClientSession running() {
    return running;
  }

  /// Returns whether a request may run so long, or wait, that an event loop must not run it.
  static boolean isSlow(ClientSession session, CommandTable.@Nullable Entry entry) {
    if (entry == null || entry.isShort()) {
      return false;
    }
    return session.multi == null
        || (entry.command().rules().neverQueued()
            && !session.multi.calls.stream().allMatch(queued -> queued.entry.isShort()));
  }

  /// Runs a request.
  ///
  /// @param entry what [CommandTable#find] returns for `args`
  /// @param began the [System#nanoTime] of a moment ago, or 0
  /// @return the same for the next request, which saves a pipeline most readings of the clock
  long dispatch(ClientSession session, CommandTable.@Nullable Entry entry, Args args, long began) {
    long bytes = RequestParser.size(args);
    Fetch fetch = session.fetch;
    session.fetch = null;
    Call call = admit(session, entry, args);
    Shard shard = call == null ? service.shard : call.shard();
    long batch = shard.batchNumber();
    long activeBefore = session.activeAt;
    if (bytes > SHARED_BATCH_BYTES) {
      shard.submit();
    }
    if (call != null) {
      if (session.multi != null && !call.entry.command().rules().neverQueued()) {
        session.multi.add(call, bytes);
        session.reply(QUEUED, Output.OnFailure.KEEP);
      } else {
        boolean delayed =
            bytes > SHARED_BATCH_BYTES || service.config().number(Setting.MAXMEMORY) > 0;
        call.began = delayed ? 0 : began;
        if (!evaluate(call, fetch)) {
          return 0;
        }
      }
    }
    Tracker tracker = session.tracker;
    if (tracker != null
        && session.multi == null
        && !(args.is(0, "client") && args.is(1, "caching"))) {
      tracker.overridden = false;
    }
    service.pubSub.deliverPublished();
    shard.endCommand();
    boolean served = service.blocking.serveReady();
    if (bytes > SHARED_BATCH_BYTES) {
      shard.submit();
    }
    boolean justEnded = !served && batch == shard.batchNumber() && activeBefore != session.activeAt;
    return justEnded && entry != null && entry.isShort() ? session.activeAt : 0;
  }

  /// Runs a data command that a [ShardTurn] has admitted.
  void dispatchInShard(Call call) {
    ClientSession session = call.session;
    Fetch fetch = session.fetch;
    session.fetch = null;
    session.lastCommand = call.entry.name();
    boolean large = RequestParser.size(call.args) > SHARED_BATCH_BYTES;
    if (large) {
      call.shard().submit();
    }
    if (evaluate(call, fetch)) {
      call.shard().endCommand();
      if (large) {
        call.shard().submit();
      }
    }
  }

  /// Returns the call, or null after replying why it may not run.
  private @Nullable Call admit(
      ClientSession session, CommandTable.@Nullable Entry entry, Args args) {
    try {
      if (entry == null) {
        if (args.is(0, "post") || args.is(0, "host:")) {
          // A web page can make a browser send commands in the body of an HTTP request.
          session.end();
        }
        throw service.commands.unknown(args);
      }
      session.lastCommand = entry.name();
      Call call = new Call(session, entry, args);
      check(call);
      return call;
    } catch (CommandException e) {
      reject(session, entry, e);
      return null;
    }
  }

  private void check(Call call) {
    ClientSession session = call.session;
    Command<?> command = call.entry.command();
    if (!command.accepts(call.args.size())) {
      throw CommandException.arity(command.name());
    }
    authorize(call);
    if (session.multi != null && !command.rules().neverQueued()) {
      session.multi.checkAccepts(call);
    }
    if (session.subscriptions > 0 && !session.resp3 && !command.rules().whileSubscribed()) {
      throw CommandException.error(
          "Can't execute '"
              + command.name()
              + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in"
              + " this context");
    }
    if (service.routing != null) {
      service.routing.check(call);
    }
    if (service.config().number(Setting.MAXMEMORY) > 0) {
      checkCapacity(call);
    }
  }

  private void checkCapacity(Call call) {
    if (call.route instanceof Route.Local local && service.partitions != null) {
      service.partitions.makeRoom(local.partition());
    } else if (service.routing == null) {
      var _ = service.capacity.makeRoom();
    } else {
      return;
    }
    call.capacity().check(call.entry.command());
    if (call.session.multi != null && call.entry.name().equals("exec")) {
      call.session.multi.calls.forEach(queued -> call.capacity().check(queued.entry.command()));
    }
  }

  void authorize(Call call) {
    User user = call.session.loggedIn ? service.users.find(call.session.user) : null;
    if (user == null) {
      if (!call.entry.command().has(Flag.NO_AUTH)) {
        throw new CommandException("NOAUTH Authentication required.");
      }
      return;
    }
    Denial denial = user.check(call.entry.command(), call.args);
    if (denial != null) {
      service.denials.denied(call, denial);
      throw new CommandException("NOPERM " + denial.message(user.name()));
    }
  }

  private void reject(
      ClientSession session, CommandTable.@Nullable Entry entry, CommandException error) {
    Reply reply = error.reply();
    if (session.multi != null) {
      session.multi.broken = true;
    }
    if (entry != null) {
      entry.stats().recordRejection();
      if (entry.name().equals("exec")) {
        service.multiExec.discard(session);
        reply = Routing.isRedirection(reply) ? reply : MultiExec.aborted(reply);
      }
    }
    session.reply(reply, Output.OnFailure.KEEP);
  }

  /// Returns false if the request must run again, after other threads have read its data.
  private boolean evaluate(Call call, @Nullable Fetch earlier) {
    call.mayStream = call.session.canStream();
    long hits = lookups.hits;
    long misses = lookups.misses;
    call.fetched = Fetch.known(call, earlier);
    Reply reply;
    try {
      reply = runAlone(call);
    } catch (CacheMiss miss) {
      lookups.hits = hits;
      lookups.misses = misses;
      call.session.putBack(call.args);
      call.session.fetch = Fetch.start(call, miss, earlier);
      return false;
    } finally {
      call.fetched = null;
      call.shard().view().proceed();
    }
    if (call.session.requestId != null
        && (call.entry.command().has(Flag.WRITE) || call.entry.name().equals("exec"))) {
      call.session.requestId = null;
    }
    if (call.blockOn != null) {
      service.blocking.suspend(call, call.blockOn);
    } else if (call.stream != null) {
      call.session.stream(call.stream, call.shard());
    } else if (!call.session.offloaded) {
      call.session.reply(reply, call.entry.onFailure(), call.replyShard());
    }
    return true;
  }

  /// Runs a command outside a transaction. Any failure undoes it and becomes its reply.
  Reply runAlone(Call call) {
    ClientSession outer = running;
    running = call.session;
    try {
      return run(call, millisAt(call.began));
    } catch (CacheMiss miss) {
      throw miss;
    } catch (RuntimeException | Error e) {
      call.blockOn = null;
      synchronized (service.lookups) {
        call.entry.stats().record(0, true);
      }
      return undo(call, e);
    } finally {
      running = outer;
    }
  }

  /// Returns the time of day, which is read again only after a short while or if `nanos` is 0.
  private long millisAt(long nanos) {
    if (nanos == 0 || clockReadAt == 0 || nanos - clockReadAt > CLOCK_NANOS) {
      clockReadAt = nanos;
      clockMillis = System.currentTimeMillis();
    }
    return clockMillis;
  }

  private Reply undo(Call call, Throwable failure) {
    call.shard().view().rollback(0);
    return errorReply(failure);
  }

  Reply errorReply(Throwable failure) {
    if (service.routing != null && failure instanceof CorruptionException corruption) {
      service.routing.cluster.reportCorruption(corruption);
    }
    return Errors.reply(failure);
  }

  /// A full store accepts a write without `DENYOOM` if it removes something.
  private static Reply runHere(Call call) {
    if (call.mayStream && call.entry.command().handler() instanceof Streamable handler) {
      return ReplyStream.run(call, handler);
    }
    return call.entry.command().has(Flag.WRITE) && !call.entry.command().has(Flag.DENYOOM)
        ? call.shard()
            .view()
            .removing(
                call.entry.command().rules().removes(),
                () -> call.entry.action().run(call, call.args))
        : call.entry.action().run(call, call.args);
  }

  /// Runs a command. Errors of the command become its reply; errors of the store are thrown.
  Reply run(Call call, long nowMillis) {
    Command<?> command = call.entry.command();
    boolean monitored = !service.monitors.isEmpty();
    int savepoint = call.shard().view().savepoint();
    long began = call.began == 0 ? System.nanoTime() : call.began;
    call.began = 0;
    Reply reply;
    try {
      if ((call.inTransaction && call.script == null) || call.retry) {
        authorize(call); // The rules may have changed while it waited.
      }
      if (service.routing != null) {
        service.routing.checkCurrent(call);
      }
      service.following.check(call);
      if (call.inTransaction && call.script == null) {
        call.capacity().check(command);
      }
      if (monitored && !command.name().equals("exec")) {
        show(call);
      }
      call.databases().begin(nowMillis);
      call.shard().view().reportMisses(call.fetched);
      lookups.observe(call.databases(), command, call.session.touches);
      reply =
          call.route instanceof Route.Spread && service.spreading != null
              ? service.spreading.start(call)
              : runHere(call);
      if (call.entry.command().has(Flag.WRITE)
          && !call.inTransaction
          && !call.session.canReply(ReplyEncoder.size(reply))) {
        throw new CommandException(
            "OOM the reply exceeds max-client-buffer or max-total-buffer; nothing was changed");
      }
    } catch (CommandException e) {
      call.shard().view().rollback(savepoint);
      reply = e.reply();
    }
    call.shard().view().proceed();
    if (call.session.tracker != null
        && command.has(Flag.READONLY)
        && !Scripting.runsScript(call.entry)) {
      service.tracking.read(call, call.session.tracker);
    }
    if (monitored && command.name().equals("exec")) {
      show(call);
    }
    call.session.activeAt = System.nanoTime();
    long nanos = call.session.activeAt - began;
    if (call.session.offloaded) {
      call.handlerNanos = nanos;
      return reply;
    }
    if (call.blockOn == null) {
      account(call, nanos, reply instanceof Reply.Failure);
    }
    audit(call, reply);
    return reply;
  }

  /// Adds a command that has ended to the statistics and the logs of slow commands.
  void account(Call call, long nanos, boolean failed) {
    if (lookups == service.lookups) {
      record(call, nanos, failed);
      return;
    }
    // The evaluators of several shards can be here at once.
    synchronized (service.lookups) {
      record(call, nanos, failed);
      service.lookups.add(lookups.hits, lookups.misses, List.of());
      service.shardCommands++;
    }
    lookups.hits = 0;
    lookups.misses = 0;
  }

  private void record(Call call, long nanos, boolean failed) {
    call.entry.stats().record(nanos, failed);
    service.slowLog.offer(call, nanos);
    if (nanos >= MILLISECOND_NANOS) {
      service.latency.offer(
          call.entry.command().has(Flag.FAST) ? "fast-command" : "command", nanos);
    }
  }

  private void show(Call call) {
    service.monitors.show(call, call.script != null ? "lua" : Texts.address(call.session.remote));
  }

  /// Finishes an offloaded command that spent `awayNanos` on other threads.
  void resume(Call call, long awayNanos, Supplier<Reply> finish) {
    long began = System.nanoTime();
    call.session.offloaded = false;
    Reply reply;
    try {
      reply = finish.get();
      if (service.routing != null) {
        service.routing.checkResumed(call);
      }
    } catch (RuntimeException | Error e) {
      reply = undo(call, e);
    }
    long nanos = call.handlerNanos + awayNanos + (System.nanoTime() - began);
    // PostgreSQL connections add to the counters of SQL RUN from their own threads.
    synchronized (call.entry.stats()) {
      call.entry.stats().record(nanos, reply instanceof Reply.Failure);
    }
    service.slowLog.offer(call, nanos);
    audit(call, reply);
    call.session.resume(
        reply, call.entry.onFailure(), call.route instanceof Route.Spread ? null : call.shard());
  }

  private void audit(Call call, Reply reply) {
    int words = call.entry.command().rules().auditedWords();
    if (words == 0) {
      return;
    }
    String user = call.session.user;
    boolean failed = reply instanceof Reply.Failure;
    // The words of a malformed command may be anything, a password included.
    String detail =
        failed
            ? call.entry.name()
            : String.join(" ", Texts.from(call.args, 0).stream().limit(words).toList());
    call.shard()
        .afterCommit(failure ->
            service.server.audit.record(
                "admin",
                user,
                Texts.address(call.session.remote),
                detail,
                failed || (failure != null && call.entry.onFailure() != Output.OnFailure.KEEP)
                    ? "error"
                    : "ok"));
  }

  /// Holds back writes, or all commands, as `CLIENT PAUSE` does.
  void pause(long millis, boolean reads) {
    pausedUntil =
        Math.max(pausedUntil, System.currentTimeMillis() + Math.min(millis, Integer.MAX_VALUE));
    pausesReads |= reads;
  }

  void unpause() {
    pausedUntil = 0;
    pausesReads = false;
    paused.clear();
    service.sessions.values().forEach(ClientSession::schedule);
  }

  /// Returns whether `CLIENT PAUSE` is in effect. Any thread may ask.
  boolean hasPause() {
    return pausedUntil != 0;
  }

  /// Ends a pause whose time is up, and returns whether one is still in effect.
  boolean checkPause() {
    if (pausedUntil != 0 && System.currentTimeMillis() >= pausedUntil) {
      unpause();
    }
    return pausedUntil != 0;
  }

  boolean isPaused(ClientSession session, Args args) {
    if (service.routing != null && service.routing.holds(session, args)) {
      return true;
    }
    CommandTable.Entry entry = pausedUntil == 0 ? null : service.commands.find(args);
    if (entry == null || !entry.command().accepts(args.size()) || !pauses(session, entry, args)) {
      return false;
    }
    paused.add(session);
    return true;
  }

  /// Counts the clients that `CLIENT PAUSE` holds back.
  long pausedClients() {
    return paused.stream().filter(ClientSession::isOpen).count();
  }

  private boolean pauses(ClientSession session, CommandTable.Entry entry, Args args) {
    if (entry.name().equals("client|unpause")) {
      return false;
    }
    return pausesReads
        || entry.command().has(Flag.WRITE)
        || entry.name().endsWith("publish")
        || service.scripting.mayWrite(entry, args)
        || (entry.name().equals("exec") && session.multi != null && session.multi.writes());
  }
}
