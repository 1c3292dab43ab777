package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Scans a write set, in memory and staged, while its transaction goes on writing and spilling.
final class WriteSetScan implements WriteScan {
  private final WriteSet writes;
  private final KeyRange range;
  private final boolean reverse;
  private final int statement;

  /// The set's number of spills when the two sources were positioned.
  private int spills = -1;

  private WriteSet.@Nullable Node node;
  private @Nullable WriteScan staged;
  private byte @Nullable [] stagedKey;
  private byte @Nullable [] key;
  private boolean atNode;
  private boolean atStaged;

  WriteSetScan(WriteSet writes, KeyRange range, boolean reverse, int statement) {
    this.writes = writes;
    this.range = range;
    this.reverse = reverse;
    this.statement = statement;
  }

  @Override
  public byte @Nullable [] next() {
    if (spills != writes.spills) {
      position(key == null ? range : range.intersect(beyond(key)));
    } else {
      if (atNode && node != null) {
        node = inRange(reverse ? node.previous : node.next);
      }
      if (atStaged && staged != null) {
        stagedKey = staged.next();
      }
    }
    int order =
        node == null
            ? 1
            : stagedKey == null
                ? -1
                : Arrays.compareUnsigned(node.key, stagedKey) * (reverse ? -1 : 1);
    atNode = order <= 0;
    atStaged = order >= 0;
    key = atNode && node != null ? node.key : stagedKey;
    return key;
  }

  private KeyRange beyond(byte[] last) {
    return reverse ? KeyRange.lessThan(last) : KeyRange.greaterThan(last);
  }

  private void position(KeyRange rest) {
    close();
    spills = writes.spills;
    node = null;
    stagedKey = null;
    if (!rest.isEmpty()) {
      node =
          inRange(
              reverse
                  ? writes.below(requireNonNull(rest.to()))
                  : writes.atLeast(requireNonNull(rest.from())));
      staged = writes.staged == null ? null : writes.staged.scan(rest, reverse, statement);
      stagedKey = staged == null ? null : staged.next();
    }
  }

  private WriteSet.@Nullable Node inRange(WriteSet.@Nullable Node found) {
    return found != null && range.contains(found.key) ? found : null;
  }

  @Override
  public WriteSet.@Nullable Version version() {
    if (spills != writes.spills) {
      return writes.version(requireNonNull(key), statement);
    }
    return atNode && node != null ? node.before(statement) : requireNonNull(staged).version();
  }

  @Override
  public void close() {
    if (staged != null) {
      staged.close();
      staged = null;
    }
  }
}
