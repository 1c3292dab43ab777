package dev.varve.server.redis.session;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.flow.Buffers;
import dev.varve.server.flow.Flow;
import dev.varve.server.login.Identity;
import dev.varve.server.redis.transaction.Priority;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.ScriptSession;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.Shard;
import java.net.InetSocketAddress;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The state of one client and its queue of requests.
///
/// @threads the public methods up to [#disconnected], and [#isIdle], are for the transport's
///   thread; the rest is for the shard's
public final class ClientSession {

  static final long TURN_NANOS = 2_000_000;

  /// Stands in for a request until the shard has registered the session.
  private static final int OPENING = 1;

  /// A reply of this size is never refused, since the error would be no smaller.
  private static final int SMALL_REPLY_BYTES = 256;

  /// Requests that arrived together.
  private record Pipeline(Deque<Args> requests, long bytes, long receivedAt) {}

  final RedisService service;
  final long id;
  final InetSocketAddress remote;
  final InetSocketAddress local;
  final Buffers.Account account;
  final Flow flow;
  final ReplyQueue replies;
  final long createdAt = System.nanoTime();

  public String user = User.DEFAULT;
  volatile boolean loggedIn;

  /// Whether [#user] names a SQL role, which has no ACL user.
  boolean isSqlRole;

  long anonymousSince = createdAt;
  long activeAt = createdAt;
  String name = "";
  String libraryName = "";
  String libraryVersion = "";
  String lastCommand = "NULL";
  int database;
  boolean resp3;

  /// Whether `READONLY` allows reads from a follower.
  public boolean staleReads;

  /// In a cluster, the versions of the watched keys.
  final Map<DatabaseKey, Long> stamps = new HashMap<>();

  public Priority priority = Priority.NORMAL;

  /// The name under which the next write is applied only once.
  public byte @Nullable [] requestId;

  /// When routing began to hold the next command, or 0.
  long heldSince;

  /// How many of the coming replies `CLIENT REPLY` suppresses.
  long repliesToSkip;

  /// The batch of the last command whose reply was suppressed.
  long silencedBatch = -1;

  MultiExec.@Nullable Multi multi;
  Blocking.@Nullable Wait blocked;
  public @Nullable Pager pager;
  @Nullable ScriptSession sql;
  @Nullable Tracker tracker;

  /// The reads that other threads have done for the next request.
  @Nullable Fetch fetch;

  /// Keys of the current request that a tracking client must not cache.
  final Set<String> uncached = new LinkedHashSet<>(0);

  /// False after `CLIENT NO-TOUCH`.
  boolean touches = true;

  int subscriptions;

  /// Whether the current command continues on a worker thread.
  boolean offloaded;

  /// What `REPLCONF` has set.
  public boolean takesMarkedFile;

  public boolean wantsFunctionsOnly;

  /// Whether to close after the current command's reply.
  public boolean quitting;

  /// How many pipelines [ParallelReader] leaves alone. Only the transport's thread uses it.
  int ordinaryPipelines;

  /// Whether the last turn has left nothing that changes how a read runs or replies.
  private volatile boolean plain;

  private final Transport transport;
  private final Queue<Pipeline> pipelines = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  private final Runnable turn = this::runQueuedTurn;

  /// Null on a standalone server.
  private final @Nullable ShardTurn shardTurn;

  /// Whether the last command was one that an event loop does not run.
  private volatile boolean slow;

  private volatile @Nullable List<Reply> farewell;
  private volatile @Nullable Streaming streaming;
  private @Nullable Pipeline current;
  private long waitingSince;
  private long partialBytes;
  private boolean ended;

  ClientSession(
      RedisService service,
      long id,
      Transport transport,
      InetSocketAddress remote,
      InetSocketAddress local) {
    this.service = service;
    this.id = id;
    this.transport = transport;
    this.remote = remote;
    this.local = local;
    this.account =
        service.server.buffers.open(limit -> {
          service.stats().evictedClients.increment();
          service.server.audit.record(
              "limit", user, Texts.address(remote), limit.key(), "disconnected");
          logDisconnection(
              limit.key() + " is exceeded by its requests, unread replies or subscriptions");
          transport.abort();
        });
    this.flow = new Flow(account);
    this.replies = new ReplyQueue(this, transport);
    shardTurn = service.partitions == null ? null : new ShardTurn(this, service.partitions);
    flow.addInput(OPENING);
  }

  public boolean isLoggedIn() {
    return loggedIn;
  }

  /// Returns whether to parse another request. If not, wait for [Transport#resumeInput].
  public boolean acceptsInput() {
    return !account.isClosed() && flow.acceptsInput(this::isLoggedIn);
  }

  /// Returns whether to keep reading although [#acceptsInput] is false, because the client may not
  /// read its replies before it has sent everything. If not, wait for [Transport#resumeInput].
  public boolean readsAhead() {
    return loggedIn && !account.isClosed() && flow.readsAhead();
  }

  /// Reports the memory of the input that was read ahead.
  public void readAhead(long bytes) {
    flow.setUnparsed(bytes);
  }

  /// Logs that the connection is closed for a limit. The reason must not quote the client.
  public void logDisconnection(String reason) {
    service.disconnections.report(remote, reason);
  }

  /// Takes over one or more requests, which wait for [#schedule] or [#evaluate].
  public void enqueue(Deque<Args> requests) {
    long bytes = 0;
    for (Args request : requests) {
      bytes += RequestParser.size(request);
    }
    if (shardTurn != null) {
      shardTurn.expect(requests.element());
    }
    flow.addInput(bytes);
    pipelines.add(new Pipeline(requests, bytes, System.nanoTime()));
  }

  /// Reports how much received input is not queued yet.
  public void buffered(long bytes) {
    if (bytes != partialBytes) {
      account.add(bytes - partialBytes);
      partialBytes = bytes;
    }
  }

  /// Has the shard evaluate the queued requests.
  public void schedule() {
    if (!scheduled.getAndSet(true)) {
      service.shard.execute(turn);
    }
  }

  /// Like [#schedule], but evaluates short commands on the calling thread if the shard is free. If
  /// it returns true, the caller must call [RedisService#endRound] once it has no more input.
  public boolean evaluate() {
    if ((shardTurn != null && shardTurn.start())
        || (!slow && service.tryRunShort(() -> runTurn(true)))) {
      return true;
    }
    schedule();
    return shardTurn != null;
  }

  /// Answers the queued requests, sends `lastReplies` and closes. A blocking command is abandoned.
  public void endInput(List<Reply> lastReplies) {
    farewell = lastReplies;
    schedule();
  }

  /// Reports the memory that an output takes now that it is encoded.
  public void encoded(Output sent, long bytes) {
    if (bytes < sent.bytes) {
      flow.addOutput(bytes - sent.bytes);
      sent.bytes = bytes;
      if (flow.isStalled()) {
        schedule();
      }
    }
  }

  /// Reports that an output has left the process.
  public void written(Output sent) {
    flow.addOutput(-sent.bytes);
    if (sent.streaming != null) {
      sent.streaming.pageWritten();
    }
    if (flow.isStalled() || streaming != null) {
      schedule();
    }
  }

  /// Reports, exactly once, that the connection is closed.
  public void disconnected() {
    account.close();
    service.stats().connectedClients.decrementAndGet();
    service.shard.execute(() -> {
      release();
      service.sessions.remove(id);
    });
  }

  void opened() {
    service.sessions.put(id, this);
    logOut();
    Identity known = transport.identity();
    if (known != null) {
      loggedIn = known.holdsNow();
      user = loggedIn ? known.storedName() : user;
    }
    flow.addInput(-OPENING);
    schedule();
  }

  /// Logs in as the user that a verified certificate names, if that one is enabled, and then
  /// continues. Any thread may call this.
  public void logInByCertificate(@Nullable String name, Runnable then) {
    if (name == null) {
      then.run();
      return;
    }
    service.shard.execute(() -> {
      User found = service.users.find(Texts.wire(name));
      if (found != null && found.isEnabled()) {
        user = found.name();
        loggedIn = true;
        audit("login", "certificate", "ok");
      }
      then.run();
    });
  }

  /// Returns to the default user, who needs a login if there is a password.
  void logOut() {
    User initial = service.users.find(User.DEFAULT);
    if (loggedIn) {
      anonymousSince = System.nanoTime();
    }
    user = User.DEFAULT;
    requestId = null;
    priority = Priority.NORMAL;
    loggedIn = initial != null && initial.isOpen();
    closePager();
  }

  private void runQueuedTurn() {
    scheduled.set(false);
    runTurn(false);
  }

  private void runTurn(boolean onEventLoop) {
    try {
      evaluateRequests(onEventLoop);
    } catch (RuntimeException | Error e) {
      kill(null); // A reply may be missing, so later ones could be taken for it.
      throw e;
    }
  }

  private void evaluateRequests(boolean onEventLoop) {
    List<Reply> lastReplies = farewell;
    continueStream();
    service.readTallies.record();
    long began = System.nanoTime();
    long now = began;
    int announced = 0;
    for (int count = 0; canEvaluate(); count++) {
      Pipeline pipeline = pipelines.element();
      CommandTable.Entry entry = service.commands.find(pipeline.requests.element());
      boolean isSlow = Dispatcher.isSlow(this, entry);
      if (isSlow != slow) {
        slow = isSlow;
      }
      if (isSlow && onEventLoop) {
        schedule();
        break;
      }
      if (service.tuning.exceeds(Threshold.TURN_COMMANDS, count + 1L)
          || activeAt - began > TURN_NANOS) {
        if (onEventLoop) {
          transport.resumeInput();
        } else {
          schedule();
        }
        break;
      }
      if (isSlow) {
        service.readTallies.record();
      }
      if (--announced <= 0 && pipeline.requests.size() > 2) {
        announced = service.lookahead.announce(this, pipeline.requests);
      }
      now = service.dispatcher.dispatch(this, entry, takeRequest(), now);
    }
    replies.count();
    plain = isIdle() && isPlain();
    if (lastReplies != null && (blocked != null || isIdle())) {
      lastReplies.forEach(reply -> send(reply, Output.OnFailure.KEEP));
      end();
    } else if (flow.shouldResumeInput(loggedIn, blocked != null)) {
      transport.resumeInput();
    }
  }

  /// Returns whether nothing changes how a read runs or replies. After `CLIENT REPLY`, a client
  /// without pending replies may still have a write in the open batch.
  boolean isPlain() {
    return !ended
        && multi == null
        && tracker == null
        && subscriptions == 0
        && repliesToSkip == 0
        && silencedBatch != service.shard.batchNumber();
  }

  /// Makes the current request the next one again. It waits until its `fetch` is done.
  void putBack(Args request) {
    if (current != null) {
      current.requests.addFirst(request);
      current = null;
    }
  }

  /// Answers requests while another session's script holds the thread, until `answer` returns null.
  void answerAtOnce(Function<Args, @Nullable Reply> answer) {
    while (current == null && isOpen() && !isIdle() && replies.isEmpty() && flow.acceptsOutput()) {
      Pipeline pipeline = pipelines.element();
      Reply reply = answer.apply(pipeline.requests.element());
      if (reply == null) {
        break;
      }
      current = pipeline;
      pipeline.requests.remove();
      reply(reply, Output.OnFailure.KEEP, null);
      replies.count();
      replies.deliverFirst(pipeline.receivedAt);
    }
    if (flow.shouldResumeInput(loggedIn, blocked != null)) {
      transport.resumeInput();
    }
  }

  private boolean canEvaluate() {
    Args next = nextRequest();
    return next != null && !service.dispatcher.isPaused(this, next);
  }

  /// Returns the request that the session is ready for, if any.
  private @Nullable Args nextRequest() {
    Pipeline next = pipelines.peek();
    return flow.acceptsOutput()
            && next != null
            && current == null
            && (fetch == null || fetch.isDone())
            && isOpen()
        ? next.requests.element()
        : null;
  }

  /// Likewise, but returns null if the session's state changes how a data command runs.
  @Nullable Args nextPlainRequest() {
    return loggedIn
            && multi == null
            && requestId == null
            && subscriptions == 0
            && !quitting
            && farewell == null
        ? nextRequest()
        : null;
  }

  /// Makes the next request the current one.
  Args takeRequest() {
    Pipeline pipeline = pipelines.element();
    current = pipeline;
    waitingSince = pipeline.receivedAt;
    return pipeline.requests.remove();
  }

  /// Ends a step of a [ShardTurn], and returns whether all requests are answered.
  boolean endTurnInShard() {
    replies.count();
    if (flow.shouldResumeInput(loggedIn, blocked != null)) {
      transport.resumeInput();
    }
    return isIdle();
  }

  /// Like [#kill], on a shard's own evaluator. The node's releases the rest on the disconnection.
  void abandon() {
    ended = true;
    transport.abort();
  }

  boolean isOpen() {
    return !ended && !account.isClosed();
  }

  /// Returns whether no request is queued or running.
  public boolean isIdle() {
    return pipelines.isEmpty();
  }

  /// Returns whether all requests are answered and the transport's thread may answer a read itself.
  boolean isBetweenPlainCommands() {
    // A turn clears the flag before it removes its last request.
    return isIdle() && plain && loggedIn && replies.isEmpty();
  }

  /// Returns whether the client has closed its side. Any thread may ask.
  boolean hasLeft() {
    return farewell != null || account.isClosed();
  }

  void reply(Reply reply, Output.OnFailure onFailure) {
    boolean sharded = service.partitions != null && service.partitions.isSharded();
    reply(reply, onFailure, sharded && onFailure == Output.OnFailure.KEEP ? null : service.shard);
  }

  /// Completes the current request. The reply waits for the open batch of `shard`, if given.
  void reply(Reply reply, Output.OnFailure onFailure, @Nullable Shard shard) {
    if (reply instanceof Reply.Failure failure) {
      service.stats().recordError(failure.text());
    }
    releaseRequest();
    boolean skipped = repliesToSkip > 0;
    repliesToSkip -= skipped ? 1 : 0;
    // The confirmations of subscriptions are messages, which `CLIENT REPLY` does not silence.
    if (!skipped || reply instanceof Reply.Push || reply instanceof Reply.Sequence) {
      replies.append(reply, onFailure, shard);
    } else if (shard != null) {
      silencedBatch = shard.batchNumber();
    }
    endRequest();
  }

  private void releaseRequest() {
    if (current != null && current.requests.isEmpty()) {
      plain = false;
      pipelines.poll();
      flow.addInput(-current.bytes);
    }
  }

  private void endRequest() {
    current = null;
    if (!uncached.isEmpty()) {
      service.tracking.revokeUncached(this);
    }
    if (quitting) {
      end();
    }
  }

  boolean canStream() {
    return repliesToSkip == 0 && transport.takesPages();
  }

  boolean isStreaming() {
    return streaming != null;
  }

  /// Answers the current request in pages, once the open batch of `shard` has committed.
  void stream(ReplyStream reply, Shard shard) {
    Streaming started = new Streaming(this, reply, new Output(null, Output.OnFailure.KEEP, resp3));
    replies.reserve(started.place);
    streaming = started;
    flow.setStreaming(true);
    shard.afterCommit(failure -> {
      started.settled(failure);
      schedule();
    });
  }

  private void continueStream() {
    Streaming running = streaming;
    if (running != null && replies.isNext(running.place) && running.advance(this::sendPage)) {
      closeStream();
      releaseRequest();
      replies.deliver(running.place, waitingSince, null);
      endRequest();
    }
  }

  private void sendPage(Output page) {
    activeAt = System.nanoTime();
    flow.addOutput(page.bytes);
    transport.send(page);
  }

  /// Returns whether there was a stream.
  private boolean closeStream() {
    Streaming running = streaming;
    if (running != null) {
      streaming = null;
      flow.setStreaming(false);
      running.close();
    }
    return running != null;
  }

  /// Returns whether the current request may have a reply of this size without a disconnect.
  boolean canReply(long bytes) {
    long released =
        (current != null && current.requests.isEmpty() ? current.bytes : 0)
            + (multi == null ? 0 : multi.bytes);
    return bytes <= SMALL_REPLY_BYTES
        || repliesToSkip > 0
        || account.fits(bytes + replies.uncountedBytes() - released);
  }

  /// Completes a request that was blocked or offloaded. Its wait does not count as latency.
  void resume(Reply reply, Output.OnFailure onFailure, @Nullable Shard shard) {
    activeAt = System.nanoTime();
    waitingSince = activeAt;
    offloaded = false;
    reply(reply, onFailure, shard);
    if (ended) {
      closePager();
    }
    schedule();
  }

  /// Sends a reply or message once the open batch is durable.
  void send(Reply reply, Output.OnFailure onFailure) {
    send(reply, onFailure, service.shard);
  }

  /// Sends a message once the open batch of `shard`, if given, is durable.
  void send(Reply reply, Output.OnFailure onFailure, @Nullable Shard shard) {
    replies.append(reply, onFailure, shard);
    replies.count();
  }

  /// Returns since when the client has waited for a reply that is added now.
  long waitingSince() {
    return current == null ? System.nanoTime() : waitingSince;
  }

  /// Closes the connection after the replies so far.
  public void end() {
    if (!ended) {
      replies.open(Output.OnFailure.KEEP, service.shard).last = true;
      release();
    }
  }

  /// Closes the connection: at once, or after the reply if `by` is this session.
  public void kill(@Nullable ClientSession by) {
    if (by == this) {
      quitting = true;
    } else {
      release();
      transport.abort();
    }
  }

  private void release() {
    ended = true;
    plain = false;
    pipelines.clear();
    service.multiExec.discard(this);
    service.blocking.cancel(this);
    service.pubSub.unsubscribeAll(this);
    service.tracking.disable(this);
    service.monitors.remove(this);
    if (closeStream()) {
      transport.abort(); // Part of a reply is missing.
    }
    SqlCommands.close(this);
    closePager();
  }

  /// Closes the open scan or feed, unless a worker is using it.
  public void closePager() {
    if (pager != null && !offloaded) {
      pager.close();
      pager = null;
    }
  }

  public void audit(String event, String detail, String outcome) {
    service.server.audit.record(event, user, Texts.address(remote), detail, outcome);
  }
}
