package dev.varve.cluster.storage;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.net.Address;
import java.util.HexFormat;

/// A node and the role that it should have.
///
/// @param id stored with the node's votes, so that a node that loses them becomes a new member
/// @param address where clients connect
/// @param zone shared by nodes that may fail together; empty if none was given
public record Member(int id, Address address, int peerPort, Goal goal, String zone) {
  /// The intended role. The leader changes the Raft configuration until it matches.
  public enum Goal {
    VOTER,
    LEARNER,
    REMOVED
  }

  /// Parses the result of [#toText].
  public static Member parse(String text) {
    String[] words = text.split(" ", -1);
    return new Member(
        HexFormat.fromHexDigits(words[0]),
        Address.parse(words[1]),
        Integer.parseInt(words[2]),
        Goal.valueOf(words[3]),
        words.length > 4 ? words[4] : "");
  }

  public String toText() {
    return name()
        + " "
        + address
        + " "
        + peerPort
        + " "
        + goal
        + (zone.isEmpty() ? "" : " " + zone);
  }

  /// Returns the id as users see it.
  public String name() {
    return HexFormat.of().toHexDigits(id);
  }

  public Address peerAddress() {
    return new Address(address.host(), peerPort);
  }

  public PeerId peerId() {
    return new PeerId(address.host(), peerPort, id);
  }

  public Member with(Goal changed) {
    return new Member(id, address, peerPort, changed, zone);
  }

  /// Returns this node as a voter of a data shard, where it has the id of its seat.
  public Member seated(int seat) {
    return new Member(seat, address, peerPort, Goal.VOTER, zone);
  }

  public boolean isRemoved() {
    return goal == Goal.REMOVED;
  }
}
