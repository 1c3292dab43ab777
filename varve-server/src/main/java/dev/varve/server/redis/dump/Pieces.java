package dev.varve.server.redis.dump;

import dev.varve.server.datatype.Entry;
import java.util.function.Consumer;

/// Receives a value as changes to its entry, each small enough for one command. They must be
/// applied in order. A change throws `CommandException` if the value turns out to be malformed.
@FunctionalInterface
public interface Pieces {
  /// The size at which a piece ends.
  int BYTES = 64 << 10;

  /// What storing an element costs in memory besides its content.
  int ELEMENT_BYTES = 256;

  void add(long bytes, Consumer<Entry> change);
}
