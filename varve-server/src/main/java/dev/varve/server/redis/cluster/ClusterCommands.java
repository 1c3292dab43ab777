package dev.varve.server.redis.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.cluster.Topology;
import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Texts;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.ClientSession;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.transaction.Coordinator;
import dev.varve.server.redis.transaction.Priority;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// `CLUSTER` and the connection modes of a cluster. A standalone server rejects them.
public final class ClusterCommands {
  private static final String ADMIN = "admin no_multi";

  private static final int REQUEST_ID_BYTES_MAX = 128;

  private ClusterCommands() {}

  public static void addTo(CommandTable table) {
    describe(table, "slots", "Returns the nodes of each slot range.", Topology::slots);
    describe(table, "shards", "Returns the slots and nodes of each shard.", Topology::shards);
    describe(table, "nodes", "Returns one line per node.", Topology::nodes);
    describe(table, "info", "Returns the state of the cluster.", Topology::info);
    describe(table, "myid", "Returns this node's id.", Topology::myId);
    table.add(
        "cluster|myshardid",
        2,
        "",
        "Returns an id that this node shares with its master and replicas.",
        (call, _) ->
            call.service.topology().myShardId(cluster(call).sharding().layout().cluster().id()));
    describe(table, "links", "Lists the nodes that this node is connected to.", Topology::links);
    for (String name : List.of("replicas", "slaves")) {
      table.add(
          "cluster|" + name + " node",
          3,
          "admin",
          "Returns the lines of CLUSTER NODES for a master's replicas.",
          (call, args) -> {
            var _ = cluster(call);
            return call.service.topology().replicasOf(args.text(2));
          });
    }
    SlotCommands.addTo(table);
    describe(table, "status", "Returns each replica's role, term and lag.", Topology::status);
    table.add(
        "cluster|keyslot key",
        3,
        "",
        "Returns the hash slot of a key.",
        (call, args) -> {
          var _ = cluster(call);
          return Reply.of(Slots.of(args.get(2)));
        });
    change(table, "forget", "Removes a node permanently.", Cluster::remove);
    change(table, "promote", "Makes a learner a voter.", Cluster::promote);
    table.add(
        "cluster|transfer node [shard]",
        -3,
        ADMIN + " audit:4",
        "Makes a voter the leader of a shard, by default shard 0.",
        ClusterCommands::transfer);
    table.add(
        "cluster|rotatekey",
        2,
        ADMIN + " audit:2",
        "Replaces the cluster key on all nodes of both sites, and returns its id.",
        (call, _) -> {
          Cluster cluster = cluster(call);
          return call.offload(
              call.service.readWorkers, () -> Reply.bulk(cluster.rotateClusterKey()));
        });
    table.add(
        "cluster|checksums [shard]",
        -2,
        ADMIN,
        "Returns a log index and each replica's checksum at it.",
        (call, args) -> {
          Cluster cluster = cluster(call);
          int shard = args.size() == 2 ? 0 : (int) args.between(2, 0, Integer.MAX_VALUE);
          return call.offload(
              call.service.server.maintenance(),
              () -> cluster.checksums(shard),
              ClusterCommands::checksums);
        });
    addSharding(table);
    addTransactions(table);
    SiteCommands.addTo(table);
    BackupCommands.addTo(table);
    mode(table, "readonly", "Allows reads from a follower.", session -> session.staleReads = true);
    mode(table, "readwrite", "Ends READONLY.", session -> session.staleReads = false);
    mode(table, "asking", "Succeeds in a cluster; Varve never replies ASK.", _ -> {});
  }

  private static Reply transfer(Call call, Args args) {
    Cluster cluster = cluster(call);
    if (args.size() > 4) {
      throw CommandException.syntax();
    }
    int shard = args.size() == 3 ? 0 : (int) args.between(3, 0, Integer.MAX_VALUE);
    return call.offload(
        call.service.readWorkers,
        () -> {
          cluster.transferLeadership(args.text(2), shard);
          return Reply.OK;
        });
  }

  private static void addSharding(CommandTable table) {
    table.add(
        "cluster|layout",
        2,
        "@dangerous",
        "Returns the slot map, load, hot keys and migrations as JSON.",
        ClusterCommands::layout);
    table.add(
        "cluster|rebalance [SHARDS count] [REPLICAS count] [DRYRUN]",
        -2,
        ADMIN + " audit:7",
        "Starts balancing the cluster and returns the plan.",
        ClusterCommands::rebalance);
    table.add(
        "cluster|migrate first last shard",
        5,
        ADMIN + " audit:5",
        "Queues the migration of a slot range.",
        (call, args) -> {
          int first = (int) args.between(2, 0, Slots.COUNT - 1);
          int last = (int) args.between(3, first, Slots.COUNT - 1);
          int shard = (int) args.between(4, 1, Integer.MAX_VALUE);
          return administer(call, sharding -> sharding.migrate(first, last, shard));
        });
    table.add(
        "cluster|cancel",
        2,
        ADMIN + " audit:2",
        "Stops balancing and cancels all migrations.",
        (call, _) -> administer(call, Sharding::cancelMigrations));
    table.add(
        "cluster|migrationrate bytes",
        3,
        ADMIN + " audit:3",
        "Limits the bytes that a migration copies per second.",
        (call, args) -> {
          long rate = args.between(2, 1024, Long.MAX_VALUE);
          return administer(call, sharding -> sharding.limitMigrations(rate));
        });
  }

  /// Hot keys are names of keys, so they need the permission to read all keys.
  private static Reply layout(Call call, Args args) {
    LayoutStatus layout = cluster(call).sharding().layout();
    return Texts.json(call.mayReadAllKeys() ? layout : layout.withoutHotKeys());
  }

  private static Reply rebalance(Call call, Args args) {
    Map<String, Integer> options = new HashMap<>();
    for (int at = 2; at < args.size(); at++) {
      String name = args.word(at);
      options.put(
          name,
          switch (name) {
            case "shards", "replicas" -> (int) args.between(++at, 1, Slots.COUNT);
            case "dryrun" -> 1;
            default -> throw CommandException.syntax();
          });
    }
    Sharding sharding = cluster(call).sharding();
    return call.offload(
        call.service.readWorkers,
        () ->
            Texts.bulks(
                sharding
                    .rebalance(
                        options.getOrDefault("shards", 0),
                        options.getOrDefault("replicas", 0),
                        options.containsKey("dryrun"))
                    .stream()));
  }

  private static Reply administer(Call call, Consumer<Sharding> action) {
    Sharding sharding = cluster(call).sharding();
    return call.offload(
        call.service.readWorkers,
        () -> {
          action.accept(sharding);
          return Reply.OK;
        });
  }

  private static void addTransactions(CommandTable table) {
    table.add(
        "cluster|requestid id",
        3,
        "fast @connection never_queued",
        "Makes the next write or EXEC apply once, however often it is sent with this id.",
        (call, args) -> {
          var _ = cluster(call);
          if (args.get(2).length == 0 || args.get(2).length > REQUEST_ID_BYTES_MAX) {
            throw CommandException.error(
                "a request id has 1 to " + REQUEST_ID_BYTES_MAX + " bytes");
          }
          call.session.requestId = (call.session.user + " " + args.text(2)).getBytes(ISO_8859_1);
          return Reply.OK;
        });
    table.add(
        "cluster|priority LOW|NORMAL|HIGH|URGENT",
        3,
        "fast @connection",
        "Sets the priority of the connection's transactions across shards.",
        (call, args) -> {
          var _ = cluster(call);
          call.session.priority =
              Stream.of(Priority.values())
                  .filter(each -> each.name().equalsIgnoreCase(args.word(2)))
                  .findFirst()
                  .orElseThrow(CommandException::syntax);
          return Reply.OK;
        });
    table.add(
        "cluster|transactions",
        2,
        "",
        "Returns statistics of the transactions that this node coordinates, as JSON.",
        (call, _) -> Texts.json(coordinator(call).statistics()));
    table.add(
        "cluster|indoubt",
        2,
        ADMIN,
        "Lists unfinished transactions: id, shard, state, home shard, and age in milliseconds.",
        (call, _) -> call.offload(call.service.readWorkers, coordinator(call)::inDoubt));
  }

  private static Coordinator coordinator(Call call) {
    var _ = cluster(call);
    return requireNonNull(call.service.partitions).coordinator;
  }

  static Cluster cluster(Call call) {
    Cluster cluster = call.service.server.cluster();
    if (cluster == null) {
      throw CommandException.error("This instance has cluster support disabled");
    }
    return cluster;
  }

  private static void describe(
      CommandTable table, String name, String summary, Function<Topology, Reply> reply) {
    table.add(
        "cluster|" + name,
        2,
        "",
        summary,
        (call, _) -> {
          var _ = cluster(call);
          return reply.apply(call.service.topology());
        });
  }

  private static void change(
      CommandTable table, String name, String summary, BiConsumer<Cluster, String> action) {
    table.add(
        "cluster|" + name + " node",
        3,
        ADMIN + " audit:3",
        summary,
        (call, args) ->
            call.offload(
                call.service.readWorkers,
                () -> {
                  action.accept(cluster(call), args.text(2));
                  return Reply.OK;
                }));
  }

  private static void mode(
      CommandTable table, String name, String summary, Consumer<ClientSession> action) {
    table.add(
        name,
        1,
        "fast @connection",
        summary,
        (call, _) -> {
          var _ = cluster(call);
          action.accept(call.session);
          return Reply.OK;
        });
  }

  private static Reply checksums(Cluster.Checksums checksums) {
    Fields fields = new Fields();
    checksums.byAddress().forEach(fields::put);
    return Reply.array(Reply.of(checksums.index()), fields.toMap());
  }
}
