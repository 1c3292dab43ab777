package dev.varve.server.session;

import dev.varve.server.cluster.Cluster;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// `CLUSTER` and the connection modes of a cluster. A standalone server rejects them.
final class ClusterCommands {
  private static final String ADMIN = "admin no_multi";

  private ClusterCommands() {}

  static void addTo(CommandTable table) {
    describe(table, "slots", "Returns the nodes of each slot range.", Topology::slots);
    describe(table, "shards", "Returns the slots and nodes of each shard.", Topology::shards);
    describe(table, "nodes", "Returns one line per node.", Topology::nodes);
    describe(table, "info", "Returns the state of the cluster.", Topology::info);
    describe(table, "myid", "Returns this node's id.", Topology::myId);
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
    change(table, "transfer", "Makes a voter the leader.", Cluster::transferLeadership);
    table.add(
        "cluster|checksums",
        2,
        ADMIN,
        "Returns a log index and each replica's checksum at it.",
        (call, _) ->
            call.offload(
                call.service.maintenance(), cluster(call)::checksums, ClusterCommands::checksums));
    mode(table, "readonly", "Allows reads from a follower.", session -> session.staleReads = true);
    mode(table, "readwrite", "Ends READONLY.", session -> session.staleReads = false);
    mode(table, "asking", "Succeeds in a cluster; Varve never replies ASK.", _ -> {});
  }

  private static Cluster cluster(Call call) {
    if (call.service.routing == null) {
      throw CommandException.error("This instance has cluster support disabled");
    }
    return call.service.routing.cluster;
  }

  private static void describe(
      CommandTable table, String name, String summary, Function<Topology, Reply> reply) {
    table.add(
        "cluster|" + name,
        2,
        "",
        summary,
        (call, _) -> reply.apply(new Topology(cluster(call).replicas())));
  }

  private static void change(
      CommandTable table, String name, String summary, BiConsumer<Cluster, String> action) {
    table.add(
        "cluster|" + name + " node",
        3,
        ADMIN,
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
      CommandTable table, String name, String summary, Consumer<Session> action) {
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
