package dev.varve.server.redis.cluster;

import dev.varve.server.cluster.Sites;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.reply.CommandException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// `SITE`, which administers replication to a second site. Each subcommand returns the status.
final class SiteCommands {
  private static final int PEERS_MAX = 16;

  private SiteCommands() {}

  static void addTo(CommandTable table) {
    add(table, "status", 2, "", "Returns the roles of both sites and the lag.", (_, _) -> {});
    add(
        table,
        "follow peer [peer ...] [DISCARD]",
        -3,
        "admin audit:19",
        "Makes this cluster the standby of another.",
        SiteCommands::follow);
    add(
        table,
        "switchover",
        2,
        "admin audit:2",
        "Makes this standby the primary without losing a write.",
        (sites, _) -> sites.switchOver());
    add(
        table,
        "failover FORCE",
        3,
        "admin audit:3",
        "Makes this site the primary, losing the writes that it has not received.",
        SiteCommands::failOver);
    add(
        table,
        "detach",
        2,
        "admin audit:2",
        "Ends the pairing with the other site.",
        (sites, _) -> sites.detach());
  }

  private static void follow(Sites sites, Args args) {
    boolean discard = args.text(args.size() - 1).equalsIgnoreCase("discard");
    List<String> peers =
        IntStream.range(2, args.size() - (discard ? 1 : 0)).mapToObj(args::text).toList();
    if (peers.isEmpty() || peers.size() > PEERS_MAX) {
      throw CommandException.error("name 1 to " + PEERS_MAX + " nodes of the primary");
    }
    sites.follow(peers, discard);
  }

  private static void failOver(Sites sites, Args args) {
    if (!args.text(2).equalsIgnoreCase("force")) {
      throw CommandException.error("syntax error");
    }
    sites.failOver();
  }

  private static void add(
      CommandTable table,
      String usage,
      int arity,
      String traits,
      String summary,
      BiConsumer<Sites, Args> action) {
    table.add(
        "site|" + usage,
        arity,
        traits + " no_multi",
        summary,
        (call, args) -> {
          Sites sites = ClusterCommands.cluster(call).sites();
          return call.offload(
              call.service.readWorkers,
              () -> {
                action.accept(sites, args);
                return Texts.json(sites.status());
              });
        });
  }
}
