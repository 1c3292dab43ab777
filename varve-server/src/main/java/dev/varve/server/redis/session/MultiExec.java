package dev.varve.server.redis.session;

import dev.varve.kv.LimitException;
import dev.varve.server.command.Args;
import dev.varve.server.command.Errors;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Keys;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.PendingView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `MULTI`, `EXEC` and `WATCH`. All writes of a transaction are in one batch.
final class MultiExec {
  /// The queued commands of a session.
  static final class Multi {
    final List<Call> calls = new ArrayList<>();
    boolean broken;
    long bytes;

    void checkAccepts(Call call) {
      long limit = call.service.config().number(Setting.MAX_MULTI_COMMANDS);
      if (call.entry.command().has(Flag.NO_MULTI)) {
        throw notAllowed();
      } else if (calls.size() >= limit) {
        throw CommandException.error(
            "a transaction is limited to " + limit + " commands by max-multi-commands");
      }
    }

    void add(Call call, long size) {
      call.inTransaction = true;
      call.route = Route.ANYWHERE;
      calls.add(call);
      bytes += size;
      call.session.account.add(size);
    }

    boolean writes() {
      return calls.stream()
          .anyMatch(call ->
              call.entry.command().has(Flag.WRITE)
                  || call.service.scripting.mayWrite(call.entry, call.args));
    }
  }

  /// What a session saw when it began watching.
  ///
  /// @param existing the watched keys that existed; expiry changes a key without a write
  private record Watch(long discards, Set<DatabaseKey> existing) {}

  private final SessionIndex<DatabaseKey> watchers = new SessionIndex<>(DatabaseKey::heapBytes);
  private final Map<ClientSession, Watch> watches = new HashMap<>();
  private final Set<ClientSession> invalidated = new HashSet<>();

  static void addTo(CommandTable table) {
    String traits = "fast @transaction";
    table.add(
        "multi",
        1,
        traits + " never_queued",
        "Starts a transaction.",
        (call, _) -> {
          if (call.session.multi != null) {
            throw CommandException.error("MULTI calls can not be nested");
          }
          call.session.multi = new Multi();
          return Reply.OK;
        });
    table.addStored(
        "exec",
        1,
        "skip_slowlog @transaction never_queued",
        Keys.NONE,
        "Runs the queued commands atomically.",
        (call, _) -> call.service.multiExec.exec(call));
    table.add(
        "discard",
        1,
        traits + " never_queued",
        "Abandons the transaction.",
        (call, _) -> {
          requireMulti(call.session, "DISCARD");
          call.service.multiExec.discard(call.session);
          return Reply.OK;
        });
    table.addStored(
        "watch key [key ...]",
        -2,
        traits + " never_queued",
        Keys.range(1, -1, 1, Keys.Access.ANY),
        "Makes the next EXEC fail if one of the keys changes.",
        (call, args) -> call.service.multiExec.watch(call, args));
    table.add(
        "unwatch",
        1,
        traits,
        "Stops watching all keys.",
        (call, _) -> {
          call.service.multiExec.unwatch(call.session);
          return Reply.OK;
        });
  }

  static CommandException notAllowed() {
    return CommandException.error("Command not allowed inside a transaction");
  }

  static Reply aborted(Reply error) {
    return Reply.error(
        "EXECABORT Transaction discarded because of: "
            + ((Reply.Failure) error).text().replaceFirst("^ERR ", ""));
  }

  private static Multi requireMulti(ClientSession session, String command) {
    if (session.multi == null) {
      throw CommandException.error(command + " without MULTI");
    }
    return session.multi;
  }

  private Reply watch(Call call, Args args) {
    ClientSession session = call.session;
    if (session.multi != null) {
      throw CommandException.error("WATCH inside MULTI is not allowed");
    }
    if (call.route instanceof Route.Local local) {
      for (byte[] name : args.from(1)) {
        DatabaseKey key = new DatabaseKey(session.database, name);
        stamp(session, key, local.partition().stamps().of(key, call.databases()));
      }
      return Reply.OK;
    }
    Watch watch =
        watches.computeIfAbsent(
            session, _ -> new Watch(session.service.shard.view().discards(), new HashSet<>()));
    for (byte[] name : args.from(1)) {
      DatabaseKey key = new DatabaseKey(session.database, name);
      boolean exists = key.existsIn(session.service.databases);
      if (watchers.add(key, session) && exists) {
        watch.existing.add(key);
      }
    }
    return Reply.OK;
  }

  private Reply exec(Call exec) {
    ClientSession session = exec.session;
    Multi multi = requireMulti(session, "EXEC");
    if (multi.bytes > Dispatcher.SHARED_BATCH_BYTES) {
      exec.shard().submit();
    }
    long now = System.currentTimeMillis();
    try {
      if (multi.broken) {
        return Reply.error("EXECABORT Transaction discarded because of previous errors.");
      }
      return watchHolds(session, now) && stampsHold(exec)
          ? runAll(exec, multi.calls, now)
          : Reply.NULL_ARRAY;
    } finally {
      discard(session);
    }
  }

  /// Runs the commands. A limit or a storage error undoes all of them.
  private static Reply runAll(Call exec, List<Call> calls, long now) {
    RedisService service = exec.service;
    List<Reply> replies = new ArrayList<>(calls.size());
    long bytes = ReplyEncoder.size(Reply.NULL_ARRAY);
    PendingView.Compound compound = exec.shard().view().beginCompound();
    try {
      for (Call call : calls) {
        call.route = exec.route;
        replies.add(service.dispatcher.run(call, now));
        compound.endCommand();
        bytes += ReplyEncoder.size(replies.getLast());
        if (!exec.session.canReply(bytes)) {
          throw new LimitException("its replies exceed max-client-buffer or max-total-buffer");
        }
      }
    } catch (RuntimeException | Error e) {
      exec.shard().view().rollback(0);
      service.pubSub.dropPublished();
      return aborted(Errors.reply(e));
    }
    return Reply.array(replies);
  }

  private static boolean stampsHold(Call exec) {
    return !(exec.route instanceof Route.Local local)
        || exec.session.stamps.entrySet().stream()
            .allMatch(each ->
                local.partition().stamps().of(each.getKey(), exec.databases()) == each.getValue());
  }

  private boolean watchHolds(ClientSession session, long now) {
    Watch watch = watches.get(session);
    if (watch == null) {
      return true;
    }
    Databases databases = session.service.databases;
    databases.begin(now);
    return !invalidated.contains(session)
        && watch.discards == session.service.shard.view().discards()
        && watchers.keysOf(session).stream()
            .allMatch(key -> key.existsIn(databases) == watch.existing.contains(key));
  }

  void discard(ClientSession session) {
    if (session.multi != null) {
      session.account.add(-session.multi.bytes);
      session.multi = null;
    }
    unwatch(session);
  }

  private void unwatch(ClientSession session) {
    session.stamps.keySet().forEach(key -> session.account.add(-key.heapBytes()));
    session.stamps.clear();
    watchers.removeAll(session);
    watches.remove(session);
    invalidated.remove(session);
  }

  int watchers() {
    return watches.size();
  }

  void changed(int database, byte[] key) {
    if (!watches.isEmpty()) {
      invalidated.addAll(watchers.sessionsOf(new DatabaseKey(database, key)));
    }
  }

  void replaced(int database) {
    watches.forEach((session, watch) -> {
      if (watch.existing.stream().anyMatch(key -> key.database() == database)) {
        invalidated.add(session);
      }
    });
  }

  /// Notes the version of a key that a client of a cluster watches.
  static void stamp(ClientSession session, DatabaseKey key, long stamp) {
    if (session.isOpen() && session.stamps.putIfAbsent(key, stamp) == null) {
      session.account.add(key.heapBytes());
    }
  }
}
