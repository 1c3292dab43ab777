package dev.varve.sql.shard;

import java.util.List;

/// Lets a data shard run the deputies' statements and commits that arrived before it asked. It is
/// the state of shard 0 at the agenda's tick.
///
/// @param catalog a digest of the catalog
/// @param slots the encoded slot map
public record Permit(Agenda agenda, byte[] catalog, byte[] slots, List<Barrier> barriers) {
  /// Reads the result of [#encode].
  public static Permit decode(byte[] encoded) {
    MessageReader in = new MessageReader(encoded);
    return new Permit(
        Agenda.decode(in.bytes()), in.bytes(), in.bytes(), in.list(() -> Barrier.read(in)));
  }

  /// Returns the form for a message.
  public byte[] encode() {
    MessageWriter out = new MessageWriter().bytes(agenda.encode()).bytes(catalog).bytes(slots);
    return out.list(barriers, (Barrier each) -> each.writeTo(out)).toBytes();
  }
}
