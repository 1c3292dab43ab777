package dev.varve.server.datatype;

import dev.varve.server.writepath.PendingView;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/// Selects the stored entries that a [SlotCopy] of some slots reads.
///
/// @threads one at a time
public final class SlotFilter {
  private static final String TABLES = "varve:layer:" + PendingView.LAYER + ":";

  private final BitSet slots;
  private final Set<Long> valueIds = new HashSet<>();

  public SlotFilter(BitSet slots) {
    this.slots = slots;
  }

  /// Decides on an entry. Keyspaces must come in the order of their full names, which puts the
  /// records before their parts.
  public boolean accepts(String keyspace, byte[] key, byte[] value) {
    if (keyspace.equals(TABLES + "keys") && slots.get(Bytes.intAt(key, 2) & 0xffff)) {
      long id = Header.of(value).id();
      if (id != 0) {
        valueIds.add(id);
      }
      return true;
    }
    return keyspace.equals(TABLES + "state")
        || (keyspace.equals(TABLES + "parts") && valueIds.contains(Bytes.longAt(key, 0)));
  }
}
