package dev.varve.sql.storage.commit;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Keys;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// For any key, an upper bound of the last commit that was noted for it. The memory is fixed, so
/// the bound is too high if two other keys with the same slot were noted since.
///
/// @threads safe
@NullMarked
public final class KeyCommits {
  public final int slots;

  /// For each slot: the hash of its last key, that key's commit, and the last one of another key.
  private long[] table = {};

  /// The last commit for all keys of a space, by its id.
  private final Map<Integer, Long> spaces = new HashMap<>();

  public KeyCommits(int slots) {
    this.slots = slots;
  }

  public synchronized void note(long hash, long commit) {
    if (table.length == 0) {
      table = new long[3 * slots];
    }
    int at = 3 * Math.floorMod(hash, slots);
    if (table[at] != hash) {
      table[at] = hash;
      table[at + 2] = table[at + 1];
    }
    table[at + 1] = commit;
  }

  public synchronized void noteAll(Space space, long commit) {
    spaces.put(space.id(), commit);
  }

  public synchronized void forget(Space space) {
    spaces.remove(space.id());
  }

  public synchronized boolean mayFollow(byte[] key, long commit) {
    long hash = Keys.hash(0, key);
    int at = 3 * Math.floorMod(hash, slots);
    return spaces.getOrDefault(Keys.spaceId(key), 0L) > commit
        || (table.length > 0 && table[at + (table[at] == hash ? 1 : 2)] > commit);
  }
}
