package dev.varve.sql.txn;

import dev.varve.kv.KeyRange;
import org.jspecify.annotations.Nullable;

/// New rows that a transaction keeps outside its [WriteSet], whose writes override them. No other
/// transaction can have their keys, so they need no locks.
public interface Appended {
  /// Returns the row with a key if it was added before a statement, or null.
  WriteSet.@Nullable Version version(byte[] key, int statement);

  /// Scans the rows in a bounded range that were added before a statement.
  WriteScan scan(KeyRange range, boolean reverse, int statement);
}
