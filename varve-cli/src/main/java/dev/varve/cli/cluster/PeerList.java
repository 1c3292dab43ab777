package dev.varve.cli.cluster;

import dev.varve.cluster.net.Address;
import dev.varve.kv.UsageException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The value of `--peers`, in which a node finds itself.
record PeerList(List<Address> peers) {
  private static final int PEERS_MAX = 256;

  /// Looks up a host name, and returns nothing if it does not resolve.
  @FunctionalInterface
  interface Resolver {
    List<InetAddress> resolve(String host);
  }

  /// Parses entries of the form `HOST[:PORT]`. Each word may hold several, separated by commas.
  static PeerList parse(List<String> words, int defaultPort) {
    List<Address> peers =
        words.stream()
            .flatMap(word -> Stream.of(word.split("[,\\s]", -1)))
            .filter(entry -> !entry.isEmpty())
            .map(entry -> Address.parse(entry, defaultPort))
            .distinct()
            .toList();
    if (peers.size() > PEERS_MAX) {
      throw new UsageException("--peers takes at most " + PEERS_MAX + " nodes");
    }
    return new PeerList(peers);
  }

  static List<InetAddress> lookUp(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  /// Returns the entry that leads to `bind` and `port`, or nothing if none does yet. An existing
  /// node keeps its `saved` entry while that does not resolve.
  Optional<Address> findSelf(
      InetAddress bind, int port, @Nullable Address saved, Resolver resolver) {
    List<Address> own = new ArrayList<>();
    List<Address> unresolved = new ArrayList<>();
    List<Address> candidates = peers.stream().filter(each -> each.port() == port).toList();
    for (Address peer : candidates) {
      List<InetAddress> addresses = resolver.resolve(peer.host());
      if (addresses.isEmpty()) {
        unresolved.add(peer);
      } else if (addresses.stream()
          .anyMatch(each -> bind.isAnyLocalAddress() ? isLocal(each) : each.equals(bind))) {
        own.add(peer);
      }
    }
    if (own.size() > 1) {
      throw new UsageException("--peers names this node more than once: " + own);
    }
    // A record or an interface may still change, but hardly so that a name leads to loopback.
    if (own.isEmpty()
        && unresolved.isEmpty()
        && (candidates.isEmpty() || bind.isLoopbackAddress())) {
      throw new UsageException(
          "no entry of --peers leads to this node, which listens for peers on port %s of %s; check --bind and --port, or name the entry with --host"
              .formatted(port, bind.isAnyLocalAddress() ? "every address" : bind.getHostAddress()));
    }
    return Stream.concat(own.stream(), unresolved.stream().filter(peer -> peer.equals(saved)))
        .findFirst();
  }

  private static boolean isLocal(InetAddress address) {
    try {
      // Debian maps a host's own name to 127.0.1.1, which no interface lists.
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }
}
