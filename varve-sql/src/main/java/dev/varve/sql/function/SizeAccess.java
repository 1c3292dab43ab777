package dev.varve.sql.function;

import dev.varve.kv.EngineKind;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;

/// The sizes of stored tables and indexes, as one statement sees them.
public interface SizeAccess {

  /// Estimates the size of the committed keys and values in a space.
  long bytes(Space space);

  /// Like [#bytes(Space)], with the rows that other shards have of a distributed table.
  long bytesOfAllShards(Space space);

  /// Like [#bytesOfAllShards(Space)], for a space that may be one of a table's derived indexes.
  long bytesOfAllShards(Table table, Space space);

  /// Returns the engine that holds a space now.
  EngineKind engineOf(Space space);
}
