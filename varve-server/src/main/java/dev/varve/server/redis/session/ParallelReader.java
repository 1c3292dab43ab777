package dev.varve.server.redis.session;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.FrozenContext;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.FrozenView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Lets an event loop answer reads from a snapshot of the store while another thread evaluates
/// commands. The snapshot has every acknowledged write, and the replies wait until it is durable.
///
/// A read that fails here, for any reason, is left to the ordinary path.
///
/// @threads one event loop, or the shard's thread for [Busy]
public final class ParallelReader {
  private static final long READ_BYTES_MAX = 1 << 20;
  private static final long TURN_NANOS = 2_000_000;

  /// After a failed read, this many of the session's next pipelines take the ordinary path.
  private static final int PIPELINES_AFTER_FAILURE = 64;

  private record Snapshot(FrozenView view, Databases databases, CompletableFuture<?> durable) {}

  private final RedisService service;
  private final long replayBytesMax;
  private @Nullable Snapshot snapshot;

  /// @param replayBytesMax the heap up to which a snapshot replays the logs of hot values
  public ParallelReader(RedisService service, long replayBytesMax) {
    this.service = service;
    this.replayBytesMax = replayBytesMax;
  }

  /// Answers and removes the reads at the start of `requests`, if they would otherwise wait. If it
  /// returns true, the caller must call [#release] before it next waits for input.
  public boolean answer(ClientSession session, Deque<Args> requests) {
    if ((service.shard.isBusy() ? 1 : 0) < service.tuning.get(Threshold.PARALLEL_READ_LOAD)
        || !session.isBetweenPlainCommands()
        || !isAllowed()
        || admit(session, requests.element()) == null) {
      return false;
    }
    if (session.ordinaryPipelines > 0) {
      session.ordinaryPipelines--;
      return false;
    }
    long began = System.nanoTime();
    Output output = new Output(null, Output.OnFailure.REPLACE, session.resp3);
    Snapshot source = null;
    try {
      source = current();
      // The snapshot may be newer than the first check.
      if (isAllowed()) {
        read(session, requests, source.databases, output);
      }
    } catch (RuntimeException | OutOfMemoryError _) {
      session.ordinaryPipelines = PIPELINES_AFTER_FAILURE;
    }
    if (source == null || output.replies().isEmpty()) {
      release();
      return false;
    }
    assert service.tuning.marks.hit(Threshold.PARALLEL_READ_LOAD);
    session.replies.sendWhen(source.durable, output, began);
    return true;
  }

  /// Answers one read for [Busy], on the shard's thread. Returns null if it must wait.
  @Nullable Reply answerAtOnce(ClientSession session, Args args) {
    Snapshot source = session.isPlain() && isUnobserved() ? current() : null;
    Output output = new Output(null, Output.OnFailure.KEEP, session.resp3);
    if (source != null && source.durable.state() == Future.State.SUCCESS) {
      read(session, new ArrayDeque<>(List.of(args)), source.databases, output);
      service.readTallies.record();
    }
    return output.replies().isEmpty() ? null : output.replies().getFirst();
  }

  private boolean isAllowed() {
    ScriptRun script = service.scripting.running;
    return isUnobserved()
        && service.shard.canReadApplied()
        && !service.readTallies.isFull()
        && (script == null || script.millis() < Busy.QUIET_MILLIS);
  }

  /// Returns whether reads have no effects but statistics, and the store alone has their answers.
  private boolean isUnobserved() {
    return service.routing == null
        && service.monitors.isEmpty()
        && !service.notifications.wants(EventClass.KEY_MISS)
        && !service.dispatcher.hasPause()
        && !service.following.isActive();
  }

  private @Nullable Call admit(ClientSession session, Args args) {
    CommandTable.Entry entry = service.commands.find(args);
    if (entry == null) {
      return null;
    }
    Command<?> command = entry.command();
    User user = service.users.cached(session.user);
    return command.has(Flag.READONLY)
            && !command.has(Flag.BLOCKING)
            && entry.isShort()
            && command.handler() instanceof Handler
            && command.accepts(args.size())
            && command.keys() != Keys.NONE
            && user != null
            && user.check(command, args) == null
        ? new Call(session, entry, args)
        : null;
  }

  private void read(
      ClientSession session, Deque<Args> requests, Databases databases, Output output) {
    ReadTallies.Tally tally = new ReadTallies.Tally();
    FrozenContext context = new FrozenContext(databases, session.database, session.resp3);
    long millis = System.currentTimeMillis();
    long began = System.nanoTime();
    long now = began;
    try {
      while (!requests.isEmpty()
          && now - began < TURN_NANOS
          && session.flow.hasRoomAfter(output.bytes)) {
        Call call = admit(session, requests.element());
        if (call == null || !(call.entry.command().handler() instanceof Handler handler)) {
          return;
        }
        databases.begin(millis);
        databases.reportAccess(tally.begin(call));
        Reply reply = handler.run(context, call.args);
        long ended = System.nanoTime();
        tally.end(call, reply, ended - now);
        now = ended;
        output.replies().add(reply);
        output.bytes += ReplyEncoder.size(reply);
        requests.remove();
      }
    } finally {
      if (!output.replies().isEmpty()) {
        service.readTallies.add(tally);
      }
    }
  }

  private Snapshot current() {
    Snapshot last = snapshot;
    if (last != null && last.view.isCurrent()) {
      return last;
    }
    release();
    FrozenView view = service.shard.applied();
    try {
      Databases databases =
          Databases.ofSnapshot(view, new DataUpgrade(), READ_BYTES_MAX, this::requireShortReplay);
      Snapshot opened = new Snapshot(view, databases, service.shard.whenAppliedIsDurable());
      snapshot = opened;
      return opened;
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  private void requireShortReplay(long bytes) {
    if (bytes > replayBytesMax) {
      throw new IllegalStateException("the change log is too long to replay for a snapshot");
    }
  }

  /// Closes the snapshot, which later reads would otherwise share.
  public void release() {
    if (snapshot != null) {
      snapshot.view.close();
      snapshot = null;
    }
  }
}
