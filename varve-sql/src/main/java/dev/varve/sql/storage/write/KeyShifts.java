package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.IndexKeys;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Keys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Orders a statement's updates of unique keys for a consumer, which checks its keys after each
/// row: every update follows those that free its keys. One that cannot is *split* into a deletion
/// before all others and an insert.
///
/// While the keys fit in memory, only one update of each cycle is split. Beyond that, the updates
/// that shift one key in the commonest direction are sorted by that key, and the others are split.
final class KeyShifts implements AutoCloseable {
  private static final int KEY_BYTES = 176;
  private static final byte[] FIRST = {0};
  private static final byte[] SORTED = {1};
  private static final byte[] LAST = {2};

  /// The place of an update, which sorts as unsigned bytes.
  record Rank(byte[] key, boolean split) {}

  private final StatementContext context;
  private final IndexKeys[] indexes;

  /// The number of updates of each [#direction].
  private final long[] directions;

  /// The number of the update that frees each key, or null if they have not fitted.
  private @Nullable Map<ByteBuffer, Integer> freed = new HashMap<>();

  private final List<int[]> blockers = new ArrayList<>();
  private final BitSet split = new BitSet();
  private int @Nullable [] ranks;
  private int added;
  private int returned;
  private int commonest;
  private long charged;

  KeyShifts(StatementContext context, IndexKeys[] indexes) {
    this.context = context;
    this.indexes = indexes;
    directions = new long[2 * indexes.length];
  }

  /// Adds an update. Once all are added, each goes to [#link], and then to [#rank], in the same
  /// order.
  void add(Object[] old, @Nullable Object[] row) {
    int direction = direction(old, row);
    if (direction >= 0 && ++directions[direction] > directions[commonest]) {
      commonest = direction;
    }
    if (charged > 4 * Backlog.bytesMax(context.transaction())) {
      close();
    }
    for (IndexKeys keys : indexes) {
      if (freed != null && keys.differ(context, old, row)) {
        byte[] key = keys.uniqueKey(context, old);
        long bytes = KEY_BYTES + (key == null ? 0L : key.length);
        context.transaction().charge(bytes);
        charged += bytes;
        if (key != null) {
          freed.put(ByteBuffer.wrap(key), added);
        }
      }
    }
    added++;
  }

  /// Returns twice the position of the only index whose key changes, plus one if it rises; or -1.
  private int direction(Object[] old, @Nullable Object[] row) {
    int direction = -1;
    for (int i = 0; i < indexes.length; i++) {
      int order =
          Arrays.compareUnsigned(
              indexes[i].uniqueKey(context, row), indexes[i].uniqueKey(context, old));
      if (order != 0 && direction >= 0) {
        return -1;
      }
      direction = order == 0 ? direction : 2 * i + (order > 0 ? 1 : 0);
    }
    return direction;
  }

  /// Returns whether a row may take a key that one of the updates frees.
  boolean mayBlock(@Nullable Object[] row) {
    return freed == null || blockers(freed, row).length > 0;
  }

  private int[] blockers(Map<ByteBuffer, Integer> owners, @Nullable Object[] row) {
    IntStream.Builder found = IntStream.builder();
    for (IndexKeys keys : indexes) {
      byte[] key = keys.uniqueKey(context, row);
      Integer update = key == null ? null : owners.get(ByteBuffer.wrap(key));
      if (update != null) {
        found.add(update);
      }
    }
    return found.build().toArray();
  }

  void link(Object[] row) {
    if (freed != null) {
      blockers.add(blockers(freed, row));
    }
  }

  Rank rank(Object[] old, Object[] row) {
    if (freed != null) {
      ranks = ranks == null ? search() : ranks;
      int update = returned++;
      return new Rank(
          ByteBuffer.allocate(Integer.BYTES).putInt(ranks[update]).array(), split.get(update));
    }
    if (Stream.of(indexes).noneMatch(keys -> holdsChangedKey(keys, row, old))) {
      return new Rank(FIRST, false);
    }
    boolean frees = Stream.of(indexes).anyMatch(keys -> holdsChangedKey(keys, old, row));
    if (!frees || direction(old, row) != commonest) {
      return new Rank(LAST, frees);
    }
    byte[] key =
        Keys.concat(SORTED, requireNonNull(indexes[commonest / 2].uniqueKey(context, old)));
    // Rising keys start with the greatest. No key is a prefix of another.
    for (int i = 1; commonest % 2 == 1 && i < key.length; i++) {
      key[i] = (byte) ~key[i];
    }
    return new Rank(key, false);
  }

  private boolean holdsChangedKey(IndexKeys keys, Object[] version, Object[] other) {
    byte[] key = keys.uniqueKey(context, version);
    return key != null && !Arrays.equals(key, keys.uniqueKey(context, other));
  }

  /// Ranks each update after its blockers by a depth-first search, and marks the updates that close
  /// a cycle.
  private int[] search() {
    int count = blockers.size();
    int[] found = new int[count];
    Arrays.fill(found, -1);
    int[] path = new int[count];
    BitSet seen = new BitSet();
    int ranked = 0;
    for (int root = 0; root < count; root = seen.nextClearBit(root)) {
      path[0] = root;
      for (int depth = 0; depth >= 0; ) {
        seen.set(path[depth]);
        int next = -1;
        for (int blocker : blockers.get(path[depth])) {
          if (!seen.get(blocker)) {
            next = blocker;
          } else if (found[blocker] < 0) {
            split.set(blocker);
          }
        }
        if (next >= 0) {
          path[++depth] = next;
        } else {
          found[path[depth--]] = ranked++;
        }
      }
    }
    return found;
  }

  /// Releases the keys.
  @Override
  public void close() {
    freed = null;
    context.transaction().charge(-charged);
    charged = 0;
  }
}
