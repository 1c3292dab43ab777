package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.FormatException;
import dev.varve.kv.UsageException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings that a node keeps even when it is rebuilt.
///
/// @param address where clients connect
/// @param learner whether the node joins without a vote
/// @param zone shared by nodes that may fail together, or empty
/// @param peers the last known peer addresses of the other members
/// @param announced where clients are sent, if not to `address`
/// @param origin the [first peer address][Member#origin], if the node has moved
public record NodeFile(
    Address address,
    int peerPort,
    boolean learner,
    List<Address> peers,
    String zone,
    @Nullable Address announced,
    @Nullable Address origin) {
  /// Creates the settings of a new node that announces its own address.
  public NodeFile(
      Address address, int peerPort, boolean learner, List<Address> peers, String zone) {
    this(address, peerPort, learner, peers, zone, null, null);
  }

  /// Creates the settings of a node without a zone.
  public NodeFile(Address address, int peerPort, boolean learner, List<Address> peers) {
    this(address, peerPort, learner, peers, "");
  }

  public NodeFile {
    if (!zone.matches("[\\w.-]{0,64}")) {
      throw new UsageException("a zone has up to 64 letters, digits, dots, hyphens or underscores");
    }
    peers = List.copyOf(peers);
    Address own = new Address(address.host(), peerPort);
    if (own.equals(address)) {
      throw new UsageException("the client port and the peer port must differ");
    }
    if (peers.contains(own)) {
      throw new UsageException(own + " is this node's own address; choose another host or port");
    }
  }

  /// Returns where other nodes connect.
  public Address peerAddress() {
    return new Address(address.host(), peerPort);
  }

  /// Returns a copy with other peers. The node's own address is left out of them.
  public NodeFile withPeers(List<Address> known, boolean staysLearner) {
    List<Address> others =
        known.stream().filter(peer -> !peer.equals(peerAddress())).distinct().toList();
    return new NodeFile(address, peerPort, staysLearner, others, zone, announced, origin);
  }

  /// Returns this node at the addresses and in the zone of `place`.
  NodeFile movedTo(NodeFile place) {
    Address first = origin == null ? peerAddress() : origin;
    return new NodeFile(
            place.address,
            place.peerPort,
            learner,
            List.of(),
            place.zone,
            place.announced,
            first.equals(place.peerAddress()) ? null : first)
        .withPeers(peers, learner);
  }

  static NodeFile read(Path file) {
    Properties values = new Properties();
    Disk.access(file, () -> values.load(new StringReader(Files.readString(file, ISO_8859_1))));
    if (!values.getProperty("format", "").matches("[12]")
        || !values.getProperty("peer-port", "").matches("\\d{1,5}")) {
      throw new FormatException(file, file + " is corrupt, or a newer version of Varve wrote it");
    }
    return new NodeFile(
        Address.parse(values.getProperty("address", "")),
        Integer.parseInt(values.getProperty("peer-port")),
        Boolean.parseBoolean(values.getProperty("learner")),
        Stream.of(values.getProperty("peers", "").split(" ", -1))
            .filter(word -> !word.isEmpty())
            .map(Address::parse)
            .toList(),
        values.getProperty("zone", ""),
        optional(values.getProperty("announce")),
        optional(values.getProperty("origin")));
  }

  private static @Nullable Address optional(@Nullable String address) {
    return address == null ? null : Address.parse(address);
  }

  String toText() {
    return "format=%s\naddress=%s\npeer-port=%s\nlearner=%s\npeers=%s\nzone=%s\n%s%s"
        .formatted(
            announced == null && origin == null ? 1 : 2,
            address,
            peerPort,
            learner,
            peers.stream().map(Address::toString).collect(Collectors.joining(" ")),
            zone,
            announced == null ? "" : "announce=" + announced + "\n",
            origin == null ? "" : "origin=" + origin + "\n");
  }

  Member member(int id) {
    return new Member(
        id,
        announced == null ? address : announced,
        peerAddress(),
        origin == null ? peerAddress() : origin,
        learner ? Member.Goal.LEARNER : Member.Goal.VOTER,
        zone);
  }
}
