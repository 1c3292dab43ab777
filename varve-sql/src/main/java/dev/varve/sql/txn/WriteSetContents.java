package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/// Lists all writes and locks of a set, wherever they are kept.
public final class WriteSetContents {
  /// Receives a key with its locks and its last write, if any.
  public interface Visitor {
    void visit(byte[] key, int locks, WriteSet.@Nullable Version version);
  }

  private WriteSetContents() {}

  /// A key can come more than once. Its locks then add up, and the later write counts.
  public static void forEach(WriteSet set, Visitor visitor) {
    if (set.appended != null) {
      int locks = set.space.space.columnar() ? 0 : WriteSet.WRITE;
      try (WriteScan scan = set.appended.scan(set.space.keys(), false, Integer.MAX_VALUE)) {
        for (byte[] key = scan.next(); key != null; key = scan.next()) {
          visitor.visit(key, locks, scan.version());
        }
      }
    }
    if (set.staged != null) {
      Spill spill = requireNonNull(set.owner.spilled());
      try (WriteScan scan =
          spill.writes.scan(spill.view, set.space.keys(), false, Integer.MAX_VALUE)) {
        for (byte[] key = scan.next(); key != null; key = scan.next()) {
          visitor.visit(key, set.staged.locks(key), scan.version());
        }
      }
    }
    for (WriteSet.Node node = set.first(); node != null; node = node.next) {
      visitor.visit(node.key, node.locks, node.version);
    }
  }
}
