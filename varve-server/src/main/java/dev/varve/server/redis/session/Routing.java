package dev.varve.server.redis.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.auth.User;
import dev.varve.server.cluster.Addresses;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.command.Args;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.server.writepath.Table;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides whether a cluster's node runs a command, coordinates it, redirects it, or holds it.
///
/// @threads the shard's thread only, except for [#presumedHome] and [#within]
final class Routing {
  /// Most clients do not retry `CLUSTERDOWN`, so commands wait this long for a leader.
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// How long a command waits for a locked or moving key.
  private static final long KEY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final int MESSAGE_HEADER = 1 + Integer.BYTES;

  private static final Set<String> LOCAL =
      Set.of("config|set", "acl|getuser", "acl|list", "acl|users", "acl|save");

  /// The administrative commands that only the leader of shard 0 can run.
  private static final Set<String> FOR_THE_LEADER =
      Set.of(
          "cluster|forget",
          "cluster|promote",
          "cluster|transfer",
          "cluster|checksums",
          "cluster|rebalance",
          "cluster|migrate",
          "cluster|cancel",
          "cluster|migrationrate",
          "cluster|backup",
          "cluster|backups",
          "cluster|prune",
          "cluster|recover");

  final Cluster cluster;
  private final RedisService service;
  private final Partitions partitions;
  private final Sharding sharding;
  private final Table messages;
  private final Set<ClientSession> held = new LinkedHashSet<>();
  private final Map<Integer, Long> leaderSeenAt = new HashMap<>();

  /// The discards of each shard that this node led at the last tick.
  private Map<Partition, Long> led = new HashMap<>();

  private long messageNumber;
  private long checkedTerm;

  /// Decided once per command, so that holding and redirecting agree.
  private Route route = Route.ANYWHERE;

  Routing(RedisService service, Cluster cluster, Partitions partitions) {
    this.service = service;
    this.cluster = cluster;
    this.partitions = partitions;
    sharding = cluster.sharding();
    messages = service.shard.view().table(Cluster.MESSAGES, KeyspaceOptions.of(EngineKind.ARRAY));
    cluster.onMessages(values -> service.shard.execute(() -> values.forEach(this::deliver)));
  }

  /// Returns whether the session's next command must wait. Precedes every [#check].
  boolean holds(ClientSession session, Args args) {
    CommandTable.Entry entry = service.commands.find(args);
    route =
        entry == null || !session.loggedIn || !entry.command().accepts(args.size())
            ? Route.ANYWHERE
            : decide(session, entry, args);
    if (route instanceof Route.Wait) {
      session.heldSince = session.heldSince == 0 ? System.nanoTime() : session.heldSince;
      if (System.nanoTime() - session.heldSince < KEY_WAIT_NANOS) {
        held.add(session);
        return true;
      }
      route =
          new Route.Refused(
              "TRYAGAIN the command had no effect: a transaction in doubt or a migration holds a"
                  + " key");
    }
    session.heldSince = 0;
    return false;
  }

  /// Throws the redirection if this node must not run the command.
  void check(Call call) {
    call.term = service.shard.term();
    if (route instanceof Route.Refused(String error)) {
      throw new CommandException(error);
    }
    call.route = route;
  }

  /// Aborts a command if leadership was lost since it was routed.
  void checkCurrent(Call call) {
    if (call.route instanceof Route.Local local && !local.isValid()) {
      throw new NotCommittedException("the leader changed");
    }
  }

  /// Rejects the result of a worker's read if another leader may have written meanwhile.
  void checkResumed(Call call) {
    if (call.term != service.shard.term()
        && !(call.route instanceof Route.Spread)
        && call.entry.command().has(Flag.READONLY)
        && !call.session.staleReads) {
      call.session.closePager();
      throw new NotCommittedException("the leader changed");
    }
  }

  /// Returns whether a blocked command's shard still has the same leader and its keys.
  boolean staysLocal(Call call) {
    return call.route instanceof Route.Local local
        && local.partition().leads()
        && local.isValid()
        && keys(call.entry, call.args).stream().allMatch(local.partition()::isAvailable);
  }

  /// Returns where a blocked command can run now.
  Route reroute(Call call) {
    Route found = decide(call.session, call.entry, call.args);
    return found instanceof Route.Spread
        ? new Route.Refused("TRYAGAIN the command had no effect: its keys have moved")
        : found;
  }

  static boolean isData(CommandTable.Entry entry) {
    return entry.command().handler() instanceof Handler;
  }

  /// Returns whether a command reads or writes replicated state, which is in shard 0 unless it is a
  /// data command.
  static boolean isReplicated(CommandTable.Entry entry) {
    return entry.onFailure() == Output.OnFailure.REPLACE
        ? !LOCAL.contains(entry.name())
        : FOR_THE_LEADER.contains(entry.name());
  }

  private Route decide(ClientSession session, CommandTable.Entry entry, Args args) {
    if (!isReplicated(entry)) {
      return Route.ANYWHERE;
    }
    boolean exec = entry.name().equals("exec");
    MultiExec.Multi multi = session.multi;
    boolean sharded = partitions.isSharded();
    if (exec ? multi == null : multi != null && sharded) {
      return Route.ANYWHERE;
    }
    boolean writes = (exec && multi != null) ? multi.writes() : entry.command().has(Flag.WRITE);
    Route refusal = refusal(writes);
    if (refusal != null) {
      return refusal;
    }
    if (exec && multi != null) {
      return decideExec(session, multi, sharded);
    }
    boolean stale = allowsStale(session, entry);
    if (Scripting.runsScript(entry)) {
      return decideScript(session, keys(entry, args), stale);
    }
    if (!isData(entry) && !entry.name().equals("watch")) {
      return sharded && entry.name().endsWith("publish") && !partitions.first.leads()
          ? Route.SPREAD
          : inShard(0, List.of(), stale, 0);
    }
    if (!sharded && multi != null) {
      return inShard(0, List.of(), stale, slotOf(keys(entry, args)));
    }

    List<byte[]> keys = keys(entry, args);
    if (keys.isEmpty()) {
      Route first = sharded ? Route.SPREAD : inShard(0, keys, stale, 0);
      return first instanceof Route.Local
              && (partitions.first.hasLocks() || !partitions.first.ownsEverything())
          ? Route.SPREAD
          : first;
    }
    int shard = shardOfAll(keys);
    if (shard < 0 || (writes && session.requestId != null)) {
      return Route.SPREAD;
    }
    Route found = inShard(shard, keys, stale, slotOf(keys));
    return sharded && entry.name().equals("watch") && found instanceof Route.Refused
        ? Route.SPREAD
        : found;
  }

  /// A script runs in the shard of its keys, or without keys in one that this node leads.
  private Route decideScript(ClientSession session, List<byte[]> keys, boolean stale) {
    if (session.requestId != null) {
      session.requestId = null;
      return new Route.Refused("ERR a script cannot have a request id");
    }
    int shard = keys.isEmpty() ? anyLedShard() : shardOfAll(keys);
    return shard < 0
        ? new Route.Refused("CROSSSLOT Keys in request don't hash to the same slot")
        : inShard(shard, keys, stale, slotOf(keys));
  }

  private int anyLedShard() {
    return partitions.led().stream().mapToInt(Partition::id).min().orElse(0);
  }

  private Route decideExec(ClientSession session, MultiExec.Multi multi, boolean sharded) {
    List<byte[]> keys = new ArrayList<>();
    session.stamps.keySet().forEach(key -> keys.add(key.key()));
    boolean stale = true;
    boolean needsFirst = false;
    boolean wide = false;
    boolean scripts = false;
    for (Call call : multi.calls) {
      if (Scripting.runsScript(call.entry)) {
        keys.addAll(keys(call.entry, call.args));
        stale &= allowsStale(session, call.entry);
        scripts = true;
      } else if (isReplicated(call.entry)) {
        List<byte[]> own = isData(call.entry) ? keys(call.entry, call.args) : List.of();
        keys.addAll(own);
        stale &= allowsStale(session, call.entry);
        needsFirst |= !isData(call.entry);
        wide |= isData(call.entry) && own.isEmpty();
      }
    }
    if (multi.broken || (keys.isEmpty() && !needsFirst && !wide && !scripts)) {
      return Route.ANYWHERE;
    }
    int shard =
        !keys.isEmpty() ? shardOfAll(keys) : scripts && !needsFirst && !wide ? anyLedShard() : 0;
    if (shard < 0
        || (needsFirst && shard != 0)
        || (wide && sharded)
        || (session.requestId != null && multi.writes())) {
      return Route.SPREAD;
    }
    Route found = inShard(shard, keys, stale, slotOf(keys));
    if (wide && found instanceof Route.Local && partitions.first.hasLocks()) {
      return Route.WAIT;
    }
    return sharded && !scripts && !keys.isEmpty() && found instanceof Route.Refused
        ? Route.SPREAD
        : found;
  }

  private static boolean allowsStale(ClientSession session, CommandTable.Entry entry) {
    return session.staleReads
        && entry.command().has(Flag.READONLY)
        && !entry.command().has(Flag.BLOCKING);
  }

  static List<byte[]> keys(CommandTable.Entry entry, Args args) {
    List<Keys.Use> uses = entry.command().keys().find(args);
    return uses.size() == 1
        ? List.of(args.get(uses.getFirst().index()))
        : uses.stream().map(use -> args.get(use.index())).toList();
  }

  private static int slotOf(List<byte[]> keys) {
    return keys.isEmpty() ? 0 : Slots.of(keys.getFirst());
  }

  /// Returns the shard of all keys, or -1 if they have several.
  private int shardOfAll(List<byte[]> keys) {
    int shard = shardOf(slotOf(keys));
    for (int i = 1; i < keys.size(); i++) {
      if (shardOf(Slots.of(keys.get(i))) != shard) {
        return -1;
      }
    }
    return shard;
  }

  /// A shard that this node leads may know of a migration before the slot map does.
  private int shardOf(int slot) {
    int mapped = sharding.shardOf(slot);
    Partition presumed = partitions.get(mapped);
    if (presumed == null || !presumed.leads() || !presumed.serves(slot)) {
      for (Partition partition : partitions.all()) {
        if (partition.leads() && partition.serves(slot)) {
          return partition.id();
        }
      }
    }
    return mapped;
  }

  private Route inShard(int shard, List<byte[]> keys, boolean stale, int slot) {
    Partition partition = partitions.get(shard);
    if (partition != null && (partition.leads() || (stale && sharding.isFresh(shard)))) {
      partition.enter();
      return inEntered(partition, keys);
    }
    String leader = sharding.remoteLeader(shard);
    if (leader != null) {
      return new Route.Refused("MOVED " + slot + " " + Addresses.toRedis(leader));
    }
    return System.nanoTime() - leaderSeenAt.computeIfAbsent(shard, _ -> System.nanoTime())
            < HOLD_NANOS
        ? Route.WAIT
        : new Route.Refused(
            "CLUSTERDOWN the command had no effect: this node cannot reach a leader");
  }

  private @Nullable Route refusal(boolean writes) {
    String refusal = writes ? sharding.writeRefusal() : null;
    return refusal == null ? null : new Route.Refused(refusal);
  }

  private static Route inEntered(Partition partition, List<byte[]> keys) {
    for (byte[] key : keys) {
      if (!partition.isAvailable(key)) {
        return Route.WAIT;
      }
    }
    if (!keys.isEmpty()) {
      partition.count(keys.getFirst());
    }
    return new Route.Local(partition);
  }

  /// Returns this node's replica of the shard to which the layout gives some keys, or null.
  @Nullable Partition presumedHome(List<byte[]> keys) {
    return keys.isEmpty() ? null : partitions.get(sharding.shardOf(slotOf(keys)));
  }

  /// Routes a data command on a shard's own evaluator, which cannot look at other shards. Unless
  /// the result is local, the node's evaluator must decide.
  Route within(Partition entered, CommandTable.Entry entry, List<byte[]> keys) {
    Route refusal = refusal(entry.command().has(Flag.WRITE));
    return refusal != null ? refusal : entered.stillLeads() ? inEntered(entered, keys) : Route.WAIT;
  }

  static boolean isRedirection(Reply reply) {
    return reply instanceof Reply.Failure(String text)
        && text.matches("(MOVED|CLUSTERDOWN|TRYAGAIN) .*");
  }

  void resumeHeld() {
    if (!held.isEmpty()) {
      held.forEach(ClientSession::schedule);
      held.clear();
    }
  }

  /// Resumes held sessions and applies changes of leadership, slots and users to the others.
  void tick() {
    partitions.all().forEach(Partition::tick);
    // The evaluators of the shards read the cached users.
    var _ = service.users.find(User.DEFAULT);
    for (int shard : sharding.shards()) {
      Partition partition = partitions.get(shard);
      if ((partition != null && partition.leads()) || sharding.remoteLeader(shard) != null) {
        leaderSeenAt.put(shard, System.nanoTime());
      }
    }
    resumeHeld();
    checkLeadership();
    if (checkedTerm != service.shard.term()) {
      if (!partitions.isSharded() && !partitions.first.leads()) {
        service.tracking.invalidateBroadcasts();
      }
      checkedTerm = service.shard.term();
      service.sessions.values().forEach(this::recheck);
    }
    service.blocking.retryRerouted();
  }

  /// Returns whether a command ran on its shard's leader. If so, tracking clients are told when
  /// that leadership ends.
  boolean vouchesFor(Call call) {
    if (call.route instanceof Route.Local local && local.partition().leads()) {
      led.putIfAbsent(local.partition(), local.discards());
      return true;
    }
    return false;
  }

  /// Another leader may have changed the keys that clients have cached from this node.
  private void checkLeadership() {
    Map<Partition, Long> now = new HashMap<>();
    partitions.led().forEach(each -> now.put(each, each.shard().view().discards()));
    if (!now.entrySet().containsAll(led.entrySet())) {
      service.tracking.invalidateAll(null);
    }
    led = now;
  }

  private void recheck(ClientSession session) {
    if (session.isSqlRole) {
      return;
    }
    User user = service.users.find(session.user);
    if (user == null || (session.subscriptions > 0 && !service.pubSub.permits(user, session))) {
      session.kill(null);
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
