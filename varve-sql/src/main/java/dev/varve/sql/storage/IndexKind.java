package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index type, chosen by `CREATE INDEX ... USING name`.
///
/// A kind maps a row to terms, such as words or grid cells. Varve stores one entry per term in the
/// same commit as the row, so transactions, online builds, recovery, backups and verification need
/// no code in the kind. Implementations must be deterministic and thread-safe.
public interface IndexKind {
  /// Returns the lower-case name used in SQL.
  String name();

  /// Throws `SqlException` if the index's columns or options are not supported.
  void validate(Table table, Index index);

  /// Returns the terms for the values of the indexed columns, any of which may be null.
  Collection<byte[]> terms(Index index, @Nullable Object[] values);

  /// Returns whether the index can serve the predicate `function(column, constants...)`.
  boolean supports(String function);

  /// Returns ranges of terms such that every row that satisfies the predicate has a term in one of
  /// them. The predicate is evaluated again on the rows found.
  List<KeyRange> search(Index index, String function, @Nullable Object[] constants);
}
