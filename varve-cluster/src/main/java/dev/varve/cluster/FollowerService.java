package dev.varve.cluster;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.site.Site;
import dev.varve.kv.Change;
import dev.varve.server.cluster.Following;
import dev.varve.server.reply.CommandException;
import dev.varve.sql.storage.remote.SharedCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Gives the server its copy of shard 0, and the calls between nodes that forward SQL sessions.
///
/// @threads safe
final class FollowerService implements Following {
  private static final String SERVICE = "sql-session";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private record Remote(Network network, Address peer) implements Link {
    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
      return network.call(peer, Lane.CALLS, SERVICE, request, TIMEOUT);
    }
  }

  private final Replica replica;
  private final Peers peers;
  private final Network network;
  private final Site site;

  private final SharedCalls<Boolean> checks = new SharedCalls<>(this::check, false);

  FollowerService(Replica replica, Peers peers, Network network, Site site) {
    this.replica = replica;
    this.peers = peers;
    this.network = network;
    this.site = site;
  }

  @Override
  public @Nullable Link leader() {
    return peers.remoteLeader(0).map(node -> new Remote(network, node.peerAddress())).orElse(null);
  }

  @Override
  public void serve(Link handler) {
    network.handle(SERVICE, handler::call);
  }

  @Override
  public CompletableFuture<Boolean> catchUp() {
    return checks.next();
  }

  private CompletableFuture<Boolean> check() {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    replica.catchUp(result::complete);
    return result;
  }

  @Override
  public @Nullable String readRefusal() {
    try {
      site.checkRead(replica);
      return null;
    } catch (CommandException e) {
      return e.getMessage();
    }
  }

  @Override
  public void onApply(BiConsumer<List<Change>, Runnable> applier) {
    replica.onApply(applier);
  }
}
