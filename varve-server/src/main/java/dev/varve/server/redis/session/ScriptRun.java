package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.Denial;
import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.redis.script.Caller;
import dev.varve.server.redis.script.Program;
import dev.varve.server.redis.script.ScriptFlag;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.PendingView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One run of a script. Its commands take the dispatcher's common path, at the script's time.
final class ScriptRun implements Caller {
  /// Commands and containers that concern the connection, which a script does not have.
  private static final Set<String> CONNECTION =
      Set.of(
          "acl",
          "auth",
          "client",
          "config",
          "hello",
          "readonly",
          "readwrite",
          "role",
          "sql",
          "unwatch");

  /// Heap bytes of a published message for each of its receivers.
  private static final int DELIVERY_BYTES = 32;

  final Call outer;
  final Program program;

  /// The protocol of the current command.
  boolean resp3;

  boolean killed;
  private final RedisService service;
  private final boolean readOnly;
  private final long began = System.nanoTime();
  private final long now;
  private final List<byte[]> declared;
  private final PendingView.Compound compound;
  private final List<Args> deferred = new ArrayList<>();
  private long deferredBytes;
  private boolean wrote;

  /// The latest error of a command. It counts only once if the script passes it on.
  private @Nullable String uncounted;

  ScriptRun(Call outer, Program program, List<byte[]> declared) {
    this.outer = outer;
    this.program = program;
    this.declared = declared;

    service = outer.service;
    readOnly = outer.entry.command().has(Flag.READONLY) || program.has(ScriptFlag.NO_WRITES);
    now = outer.db().now();
    compound = outer.shard().view().beginCompound();
  }

  long millis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
  }

  boolean declares(byte[] key) {
    return declared.stream().anyMatch(each -> Arrays.equals(each, key));
  }

  /// Runs the script. An exception means that the caller must undo its writes.
  Reply execute(List<byte[]> arguments) {
    checkFlags();
    ClientSession session = outer.session;
    int database = session.database;
    int published = service.pubSub.mark();
    try {
      Reply reply = service.scripting.engine.run(program, declared, arguments, this);
      if (!outer.inTransaction && !session.canReply(ReplyEncoder.size(reply))) {
        throw new CommandException(
            "OOM the reply exceeds max-client-buffer or max-total-buffer; nothing was changed");
      }
      if (uncounted != null
          && !(reply instanceof Reply.Failure(String text) && text.startsWith(uncounted))) {
        countError();
      }
      deferred.forEach(message -> service.scripting.messages.add(outer, message));
      return reply;
    } catch (RuntimeException | Error e) {
      service.pubSub.dropSince(published);
      if (program.function()) {
        service.scripting.functions.unload();
      }
      throw e;
    } finally {
      session.database = database;
    }
  }

  private void checkFlags() {
    if (program.has(ScriptFlag.NO_CLUSTER) && service.routing != null) {
      throw CommandException.error("Can not run script on cluster, 'no-cluster' flag is set.");
    } else if (program.declared() && !program.has(ScriptFlag.NO_WRITES)) {
      if (readOnly) {
        throw CommandException.error(
            "Can not execute a script with write flag using *_ro command.");
      }
      String refusal =
          !program.has(ScriptFlag.ALLOW_OOM) && outer.capacity().isFull()
              ? Capacity.FULL
              : writeRefusal();
      if (refusal != null) {
        throw new CommandException(refusal);
      }
    }
  }

  private @Nullable String writeRefusal() {
    return service.partitions == null
        ? service.following.writeRefusal()
        : service.partitions.sharding().writeRefusal();
  }

  @Override
  public void poll() {
    long millis = millis();
    long limit = service.config().number(Setting.SCRIPT_TIMEOUT);
    service.scripting.busy.serve(this, millis);
    if (killed) {
      throw CommandException.error(
          "Script killed by user with "
              + (program.function() ? "FUNCTION" : "SCRIPT")
              + " KILL; nothing was changed");
    } else if (limit > 0 && millis > limit) {
      throw CommandException.error(
          "the script ran longer than script-timeout ("
              + service.config().text(Setting.SCRIPT_TIMEOUT)
              + "); nothing was changed");
    } else if (millis > Busy.QUIET_MILLIS && service.server.stopRequest().isDone()) {
      throw CommandException.error("the server is stopping; the script changed nothing");
    }
  }

  @Override
  public Reply permits(Args args) {
    checkSize(args);
    CommandTable.Entry entry = service.commands.find(args);
    if (entry == null) {
      return Reply.error("ERR Invalid command passed to redis.acl_check_cmd()");
    } else if (!entry.command().accepts(args.size())) {
      return Reply.error("ERR Wrong number of args for redis.acl_check_cmd()");
    }
    User user = service.users.find(outer.session.user);
    return Reply.of(user != null && user.check(entry.command(), args) == null);
  }

  @Override
  public Reply call(Args args, boolean wantsResp3) {
    checkSize(args);
    Reply reply = dispatch(args, wantsResp3);
    if (reply instanceof Reply.Failure(String text)) {
      countError();
      uncounted = text;
    }
    return reply;
  }

  /// A script can repeat one string many times without using memory, but a command copies each.
  private void checkSize(Args args) {
    if (RequestParser.size(args) > service.config().number(Setting.MAX_CLIENT_BUFFER)) {
      throw new CommandException(
          "OOM a command of the script exceeds max-client-buffer; nothing was changed");
    }
  }

  private void countError() {
    if (uncounted != null) {
      service.stats().recordError(uncounted);
    }
  }

  private Reply dispatch(Args args, boolean wantsResp3) {
    CommandTable.Entry entry = service.commands.find(args);
    if (entry == null) {
      return Reply.error("ERR Unknown Redis command called from script");
    }
    Call call = new Call(outer.session, entry, args);
    call.inTransaction = true;
    call.script = this;
    call.route = outer.route;
    call.term = outer.term;
    resp3 = wantsResp3;
    String refusal = refusal(call);
    if (refusal != null) {
      entry.stats().recordRejection();
      return Reply.error(refusal);
    }

    if (Spreading.isPublish(call) && outer.shard() != service.shard) {
      return defer(args);
    }
    wrote |= entry.command().has(Flag.WRITE);
    int published = service.pubSub.mark();
    Reply reply = service.dispatcher.run(call, now);
    long receivers = (long) service.pubSub.mark() - published;
    if (receivers > 0) {
      compound.addMessage(ScriptMessages.size(args) + receivers * DELIVERY_BYTES);
    }
    compound.endCommand();
    if (outer.session.activeAt - began > Busy.QUIET_NANOS) {
      poll(); // One command can take as long as many steps.
    }
    return reply;
  }

  private Reply defer(Args message) {
    Reply receivers = service.scripting.messages.admit(outer, message, deferredBytes);
    deferred.add(message);
    deferredBytes += ScriptMessages.size(message);
    return receivers;
  }

  /// Returns why a command may not run, or null.
  private @Nullable String refusal(Call call) {
    Command<?> command = call.entry.command();
    if (!command.accepts(call.args.size())) {
      return "ERR Wrong number of args calling Redis command from script";
    } else if (!Routing.isData(call.entry) && isForbidden(call.entry)) {
      return "ERR This Redis command is not allowed from script";
    }
    User user = service.users.find(call.session.user);
    Denial denial = user == null ? null : user.check(command, call.args);
    if (user != null && denial != null) {
      service.denials.denied(call, denial);
      return "ERR ACL failure in script: " + denial.message(user.name());
    } else if (command.has(Flag.WRITE)
        ? readOnly || writeRefusal() != null
        : readOnly && Spreading.isPublish(call)) {
      return readOnly
          ? "ERR Write commands are not allowed from read-only scripts."
          : writeRefusal();
    } else if (command.has(Flag.DENYOOM)
        && !program.declared()
        && !wrote
        && outer.capacity().isFull()) {
      return Capacity.FULL; // A script that has begun to write may finish.
    }
    return outer.route instanceof Route.Local local ? refusalIn(local.partition(), call) : null;
  }

  private static boolean isForbidden(CommandTable.Entry entry) {
    Command<?> command = entry.command();
    return command.has(Flag.NOSCRIPT)
        || command.has(Flag.ADMIN)
        || command.has(Flag.NO_MULTI)
        || command.rules().neverQueued()
        || (command.rules().whileSubscribed() && !entry.name().equals("ping"))
        || CONNECTION.contains(CommandTable.container(entry.name()));
  }

  /// A script may use any key of its shard, declared or not.
  private @Nullable String refusalIn(Partition partition, Call call) {
    String name = call.entry.name();
    if (!Routing.isData(call.entry)) {
      return partition.id() != 0
              && Routing.isReplicated(call.entry)
              && !Spreading.isPublish(call)
              && !name.startsWith("wait")
          ? "ERR a script can use '" + name + "' only in shard 0"
          : null;
    }
    List<byte[]> keys = Routing.keys(call.entry, call.args);
    Partitions partitions = requireNonNull(service.partitions);
    if (keys.isEmpty()
        && call.entry.command().has(Flag.WRITE)
        && !call.entry.command().keys().movable()) {
      return partitions.isSharded() || partition.hasLocks() || !partition.ownsEverything()
          ? "ERR a script cannot use '" + name + "' in a sharded cluster"
          : null;
    }
    for (byte[] key : keys) {
      if (!partition.isAvailable(key)) {
        int slot = Slots.of(key);
        if (!partition.serves(slot) && partitions.sharding().shardOf(slot) != partition.id()) {
          return "ERR Script attempted to access a non local key in a cluster node";
        }
        throw new CommandException(
            "TRYAGAIN the script had no effect: a transaction or a migration holds a key that it"
                + " did not declare");
      }
    }
    return null;
  }
}
