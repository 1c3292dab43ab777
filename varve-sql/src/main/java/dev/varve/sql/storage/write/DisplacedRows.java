package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.IndexKeys;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.changes.ChangeRecorder;
import dev.varve.sql.storage.row.RowCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Updated rows whose unique keys are taken, possibly by rows that the statement has yet to move.
///
/// A consumer of a publication checks its keys after each row, so every update is published after
/// those that free its keys. One update of each cycle becomes a deletion and an insert, and so do
/// all of them if their keys do not fit in memory.
final class DisplacedRows {
  private static final int KEY_BYTES = 128;
  private static final int MOVE_BYTES = 48;

  /// @param old null unless the change has yet to be published
  private record Move(byte[] key, byte[] row, byte @Nullable [] old) implements Backlog.Item {
    static Move of(@Nullable Object[] @Nullable [] parts) {
      @Nullable Object[] all = requireNonNull(parts[0]);
      return new Move(
          (byte[]) requireNonNull(all[0]), (byte[]) requireNonNull(all[1]), (byte[]) all[2]);
    }

    @Override
    public @Nullable Object[] @Nullable [] parts() {
      return new @Nullable Object[][] {{key, row, old}};
    }
  }

  private final StatementContext context;
  private final TableRows rows;
  private final @Nullable ChangeRecorder recorder;
  private final Backlog<Move> moves;
  private final long bytesMax;

  /// The number of the move that frees each key, while the moves are to be published as updates.
  private @Nullable Map<ByteBuffer, Integer> freed;

  private int count;
  private long charged;

  DisplacedRows(StatementContext context, TableRows rows, @Nullable ChangeRecorder recorder) {
    this.context = context;
    this.rows = rows;
    this.recorder = recorder;
    moves = new Backlog<>(context.transaction(), Move::of);
    bytesMax = context.store().options().memory().bytes() / 8;
    freed = recorder != null && recorder.isActive() ? new HashMap<>() : null;
  }

  /// Adds a row whose old version has been removed.
  void add(byte[] key, Object[] old, @Nullable Object[] row) {
    if (charged > bytesMax) {
      publishDeletions();
    }
    if (freed == null) {
      publish(old, null);
    } else {
      for (IndexKeys keys : rows.rules.immediateKeys) {
        byte[] unique = keys.differ(context, old, row) ? keys.uniqueKey(context, old) : null;
        if (unique != null) {
          charge(KEY_BYTES + unique.length);
          freed.put(ByteBuffer.wrap(unique), count);
        }
      }
      charge(MOVE_BYTES);
      count++;
    }
    moves.add(new Move(key, encode(row), freed == null ? null : encode(old)));
  }

  private void charge(long bytes) {
    context.transaction().charge(bytes);
    charged += bytes;
  }

  private byte[] encode(@Nullable Object[] row) {
    context.pieces().loadAll(row);
    return new RowCodec().encode(rows.table, row);
  }

  private Object[] decode(byte @Nullable [] row) {
    return RowCodec.decode(rows.table, requireNonNull(row));
  }

  private void publish(Object @Nullable [] old, Object @Nullable [] row) {
    if (recorder != null) {
      recorder.changed(old, row);
    }
  }

  /// Returns whether a row has a key that consumers still see on one of these rows.
  boolean blocks(@Nullable Object[] row) {
    return blockers(row).length > 0;
  }

  private int[] blockers(@Nullable Object[] row) {
    IntStream.Builder found = IntStream.builder();
    for (IndexKeys keys : rows.rules.immediateKeys) {
      if (freed != null
          && keys.uniqueKey(context, row) instanceof byte[] key
          && freed.get(ByteBuffer.wrap(key)) instanceof Integer move) {
        found.add(move);
      }
    }
    return found.build().toArray();
  }

  /// Frees all old keys for consumers, who then receive the rows as inserts.
  void publishDeletions() {
    moves.forEach(move -> publish(decode(move.old), null));
    freed = null;
    charge(-charged);
  }

  /// Stores and publishes the rows.
  void place() {
    try (moves) {
      List<int[]> blockers = new ArrayList<>();
      moves.forEach(
          move -> {
            Object[] row = decode(move.row);
            rows.add(context, move.key, row, false);
            if (freed == null) {
              publish(null, row);
            } else {
              blockers.add(blockers(row));
            }
          });
      if (freed != null) {
        freed = null;
        publishInOrder(blockers);
      }
    } finally {
      charge(-charged);
    }
  }

  /// Each pass over the moves publishes as many of the next ones as fit in memory.
  private void publishInOrder(List<int[]> blockers) {
    BitSet split = new BitSet();
    int[] ranks = rank(blockers, split);
    long[] sizes = new long[count];
    BitSet inserted = new BitSet();
    forEach(
        (move, i) -> {
          sizes[ranks[i]] = Backlog.size(move);
          if (split.get(i)) {
            publish(decode(move.old), null);
            inserted.set(ranks[i]);
          }
        });
    for (int end = 0; end < count; ) {
      int first = end;
      long bytes = 0;
      while (end < count && bytes < bytesMax / 2) {
        bytes += sizes[end++];
      }
      charge(bytes);
      Move[] next = new Move[end - first];
      forEach(
          (move, i) -> {
            if (ranks[i] >= first && ranks[i] - first < next.length) {
              next[ranks[i] - first] = move;
            }
          });
      for (int i = 0; i < next.length; i++) {
        publish(inserted.get(first + i) ? null : decode(next[i].old), decode(next[i].row));
      }
      charge(-bytes);
    }
  }

  private void forEach(ObjIntConsumer<Move> action) {
    int[] next = {0};
    moves.forEach(move -> action.accept(move, next[0]++));
  }

  /// Ranks each move after its blockers by a depth-first search, and marks the moves that close a
  /// cycle.
  private int[] rank(List<int[]> blockers, BitSet split) {
    int[] ranks = new int[count];
    Arrays.fill(ranks, -1);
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
          } else if (ranks[blocker] < 0) {
            split.set(blocker);
          }
        }
        if (next >= 0) {
          path[++depth] = next;
        } else {
          ranks[path[depth--]] = ranked++;
        }
      }
    }
    return ranks;
  }
}
