package dev.varve.cluster.storage;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.net.Address;
import java.util.HexFormat;

/// A node and the role that it should have.
///
/// @param id stored with the node's votes, so that a node that loses them becomes a new member
/// @param address where clients are sent
/// @param origin the node's first peer address, which stays in its Raft name when the node moves
/// @param zone shared by nodes that may fail together; empty if none was given
public record Member(
    int id, Address address, Address peerAddress, Address origin, Goal goal, String zone) {
  /// The intended role. The leader changes the Raft configuration until it matches.
  public enum Goal {
    VOTER,
    LEARNER,
    REMOVED
  }

  /// Creates a node that has one host and has never moved.
  public Member(int id, Address address, int peerPort, Goal goal, String zone) {
    this(
        id,
        address,
        new Address(address.host(), peerPort),
        new Address(address.host(), peerPort),
        goal,
        zone);
  }

  /// Parses the result of [#toText].
  public static Member parse(String text) {
    String[] words = text.split(" ", -1);
    Address address = Address.parse(words[1]);
    Address peer =
        new Address(words.length > 5 ? words[5] : address.host(), Integer.parseInt(words[2]));
    return new Member(
        HexFormat.fromHexDigits(words[0]),
        address,
        peer,
        words.length > 6 ? Address.parse(words[6]) : peer,
        Goal.valueOf(words[3]),
        words.length > 4 ? words[4] : "");
  }

  public String toText() {
    String text = name() + " " + address + " " + peerPort() + " " + goal + " " + zone;
    return hasOneHost() ? text.strip() : text + " " + peerAddress.host() + " " + origin;
  }

  private boolean hasOneHost() {
    return origin.equals(peerAddress) && address.host().equals(peerAddress.host());
  }

  /// Returns the id as users see it.
  public String name() {
    return HexFormat.of().toHexDigits(id);
  }

  public int peerPort() {
    return peerAddress.port();
  }

  /// Returns the Raft name, which never changes.
  public PeerId peerId() {
    return new PeerId(origin.toEndpoint(), id);
  }

  public Member with(Goal changed) {
    return new Member(id, address, peerAddress, origin, changed, zone);
  }

  /// Returns this node as a voter of a data shard, where it has the id of its seat.
  public Member seated(int seat) {
    return new Member(seat, address, peerAddress, origin, Goal.VOTER, zone);
  }

  public boolean isRemoved() {
    return goal == Goal.REMOVED;
  }
}
