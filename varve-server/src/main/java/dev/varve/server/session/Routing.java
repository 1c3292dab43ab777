package dev.varve.server.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.auth.User;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.shard.NotCommittedException;
import dev.varve.server.shard.Table;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides whether a cluster's node runs a command, redirects it, or holds it during an election.
///
/// @threads the shard's thread only
final class Routing {
  /// Most clients do not retry `CLUSTERDOWN`, so commands wait this long for a leader.
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MESSAGE_HEADER = 1 + Integer.BYTES;

  final Cluster cluster;
  private final Service service;
  private final Table messages;
  private final Set<Session> held = new LinkedHashSet<>();
  private long messageNumber;
  private long leaderSeenAt = System.nanoTime();
  private long checkedTerm;

  // Read once per command, so that holding and redirecting agree.
  private long observedTerm;
  private boolean leads;
  private boolean fresh;
  private @Nullable String leader;

  Routing(Service service, Cluster cluster) {
    this.service = service;
    this.cluster = cluster;
    messages = service.shard.view().table(Cluster.MESSAGES, KeyspaceOptions.of(EngineKind.ARRAY));
    cluster.onMessages(values -> service.shard.execute(() -> values.forEach(this::deliver)));
  }

  private void observe() {
    observedTerm = service.shard.term();
    leads = cluster.leads(observedTerm);
    leader = leads ? null : cluster.remoteLeader();
    fresh = leads || cluster.isFresh();
  }

  private boolean awaitsLeader() {
    return !leads && leader == null && System.nanoTime() - leaderSeenAt < HOLD_NANOS;
  }

  /// Returns whether the session's next command must wait. Precedes every [#check].
  boolean holds(Session session, Args args) {
    observe();
    CommandTable.Entry entry = awaitsLeader() ? service.commands.find(args) : null;
    if (entry == null || !needsLeader(session, entry)) {
      return false;
    }
    held.add(session);
    return true;
  }

  /// Throws the redirection if this node must not run the command.
  void check(Call call) {
    call.term = service.shard.term();
    if (!mayRun(call)) {
      throw redirection(call);
    }
  }

  /// Aborts a queued or blocked command if leadership was lost since it was admitted.
  void checkDeferred(Call call) {
    if (!mayRun(call)) {
      throw new NotCommittedException("the leader changed");
    }
  }

  private boolean mayRun(Call call) {
    if (observedTerm != service.shard.term()) {
      observe();
    }
    return leads || !needsLeader(call.session, call.entry);
  }

  /// Rejects the result of a worker's read if another leader may have written meanwhile.
  void checkResumed(Call call) {
    if (call.term != service.shard.term()
        && call.entry.command().has(Flag.READONLY)
        && !call.session.staleReads) {
      call.session.closePager();
      throw new NotCommittedException("the leader changed");
    }
  }

  private boolean needsLeader(Session session, CommandTable.Entry entry) {
    Command<?> command = entry.command();
    return switch (entry.name()) {
      case "exec" ->
          session.multi != null
              && session.multi.calls.stream().anyMatch(call -> needsLeader(session, call.entry));
      case "config|set", "acl|getuser", "acl|list", "acl|users", "acl|save" -> false;
      case "cluster|forget", "cluster|promote", "cluster|transfer", "cluster|checksums" -> true;
      default ->
          entry.onFailure() == Output.OnFailure.REPLACE
              && !(session.staleReads
                  && fresh
                  && command.has(Flag.READONLY)
                  && !command.has(Flag.BLOCKING));
    };
  }

  private CommandException redirection(Call call) {
    if (leader == null) {
      return new CommandException(
          "CLUSTERDOWN the command had no effect: this node cannot reach a leader");
    }
    List<Keys.Use> keys = call.entry.command().keys().find(call.args);
    int slot = keys.isEmpty() ? 0 : Slots.of(call.args.get(keys.getFirst().index()));
    return new CommandException("MOVED " + slot + " " + leader);
  }

  static boolean isRedirection(Reply reply) {
    return reply instanceof Reply.Failure(String text) && text.matches("(MOVED|CLUSTERDOWN) .*");
  }

  /// Resumes held sessions and applies changes of leadership and users to the others.
  void tick() {
    observe();
    if (leads || leader != null) {
      leaderSeenAt = System.nanoTime();
    }
    if (awaitsLeader()) {
      return;
    }
    held.forEach(Session::schedule);
    held.clear();
    if (checkedTerm != service.shard.term()) {
      checkedTerm = service.shard.term();
      service.sessions.values().forEach(this::recheck);
      // Another leader may have written the keys that sessions still wait for.
      IntStream.range(0, Databases.COUNT).forEach(service.blocking::replaced);
    }
  }

  private void recheck(Session session) {
    User user = service.users.find(session.user);
    if (user == null || (session.subscriptions > 0 && !service.pubSub.permits(user, session))) {
      session.kill(null);
    } else if (!leads && session.blocked != null) {
      service.blocking.unblock(session, redirection(session.blocked.call()).reply());
    }
  }

  /// Adds a message to the open batch, for the subscribers on other nodes.
  void replicate(PubSub.Kind kind, byte[] channel, byte[] message) {
    messages.put(
        ByteBuffer.allocate(Long.BYTES).putLong(messageNumber++).array(),
        ByteBuffer.allocate(MESSAGE_HEADER + channel.length + message.length)
            .put((byte) (kind == PubSub.Kind.SHARD ? 1 : 0))
            .putInt(channel.length)
            .put(channel)
            .put(message)
            .array());
  }

  private void deliver(byte[] value) {
    int length = ByteBuffer.wrap(value).getInt(1);
    service.pubSub.publish(
        value[0] == 1 ? PubSub.Kind.SHARD : PubSub.Kind.CHANNEL,
        new String(value, MESSAGE_HEADER, length, ISO_8859_1),
        Arrays.copyOfRange(value, MESSAGE_HEADER + length, value.length));
    service.pubSub.deliverPublished();
  }
}
