package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Intersects the row keys of several index scans without reading rows. The result may have extra
/// keys.
///
/// The scans advance in turns, so no estimates are needed: the first to end supplies the keys, and
/// the others continue only while that is cheaper than fetching the remaining rows.
final class KeyIntersection {
  private static final int KEYS_PER_FETCH = 64;
  private static final int FILTER_BITS = 19;
  private static final int KEY_OVERHEAD_BYTES = 24;

  private record Input(Operator scan, List<byte[]> keys, BitSet hashes) {}

  private final List<BitSet> filters = new ArrayList<>();
  private @Nullable List<byte[]> keys;
  private long bytesLeft;

  /// Runs scans whose only column is the row key. Gives up if each has more than `keysMax` keys.
  KeyIntersection(List<Operator> scans, long keysMax, long bytesMax) {
    bytesLeft = bytesMax;
    List<Input> running = new ArrayList<>();
    try {
      for (Operator scan : scans) {
        scan.open(Operator.ALL_ROWS);
        running.add(new Input(scan, new ArrayList<>(), new BitSet(1 << FILTER_BITS)));
      }
      long read = 0;
      for (int step = Operator.firstBatch(Operator.ALL_ROWS);
          !running.isEmpty()
              && (keys == null
                  ? read <= keysMax && bytesLeft > 0
                  : read < (long) KEYS_PER_FETCH * keys.size());
          step = Operator.nextBatch(step)) {
        int remaining = keys == null ? -1 : keys.size();
        running.removeIf(input -> !advance(input));
        read = keys != null && keys.size() != remaining ? 0 : read + step;
      }
    } finally {
      scans.forEach(Operator::close);
    }
  }

  private boolean advance(Input input) {
    Batch batch = input.scan().next();
    if (batch == null) {
      filters.add(input.hashes());
      keys = keys == null ? input.keys() : keys;
      keys.removeIf(key -> !input.hashes().get(hash(key)));
      return false;
    }
    for (int row = 0; row < batch.size; row++) {
      byte[] key = (byte[]) batch.columns[0].object(row);
      input.hashes().set(hash(key));
      if (keys == null) {
        input.keys().add(key);
        bytesLeft -= key.length + KEY_OVERHEAD_BYTES;
      }
    }
    return true;
  }

  /// Returns null if no scan was selective enough.
  @Nullable List<byte[]> keys() {
    return keys;
  }

  boolean mayContain(byte[] key) {
    for (BitSet filter : filters) {
      if (!filter.get(hash(key))) {
        return false;
      }
    }
    return true;
  }

  private static int hash(byte[] key) {
    long hash = 0;
    for (byte b : key) {
      hash = hash * 257 + (b & 0xff);
    }
    return (int) ((hash * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - FILTER_BITS));
  }
}
