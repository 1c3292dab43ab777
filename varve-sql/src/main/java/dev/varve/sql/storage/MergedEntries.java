package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.txn.WriteSet;
import org.jspecify.annotations.Nullable;

/// Committed entries, overlaid with what the transaction wrote before a given statement.
final class MergedEntries implements Entries {
  private final Entries stored;
  private final KeyRange range;
  private final boolean reverse;
  private final int statement;
  private final ByteSlice ownValue = new ByteSlice();
  private WriteSet.@Nullable Node ahead;
  private WriteSet.@Nullable Node current;
  private boolean storedValid;
  private boolean storedUsed = true;

  MergedEntries(Entries stored, WriteSet writes, KeyRange range, boolean reverse, int statement) {
    this.stored = stored;
    this.range = range;
    this.reverse = reverse;
    this.statement = statement;
    ahead =
        inRange(
            reverse
                ? writes.below(requireNonNull(range.to()))
                : writes.atLeast(requireNonNull(range.from())));
  }

  private WriteSet.@Nullable Node inRange(WriteSet.@Nullable Node node) {
    return node != null && range.contains(node.key) ? node : null;
  }

  @Override
  public boolean next() {
    while (true) {
      if (storedUsed) {
        storedValid = stored.next();
      }
      WriteSet.Node node = ahead;
      int order =
          node == null
              ? -1
              : storedValid ? stored.borrowKey().compareTo(node.key) * (reverse ? -1 : 1) : 1;
      if (node == null || order < 0) {
        current = null;
        storedUsed = true;
        return storedValid;
      }
      ahead = inRange(reverse ? node.previous : node.next);
      WriteSet.Version version = node.before(statement);
      storedUsed = version != null && order == 0;
      if (version != null && version.value() != null) {
        current = node;
        ownValue.wrap(version.value());
        return true;
      }
    }
  }

  @Override
  public byte[] key() {
    return current == null ? stored.key() : current.key;
  }

  @Override
  public ByteSlice value() {
    return current == null ? stored.value() : ownValue;
  }

  @Override
  public void close() {
    stored.close();
  }
}
