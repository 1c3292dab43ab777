package dev.varve.sql.function;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import org.jspecify.annotations.Nullable;

/// A statement's access to the positions of sequences, which are named by their entries' ids. The
/// caller checks privileges.
public interface SequenceAccess {
  /// The last value handed out or, if `called` is false, the next one.
  record Position(long last, boolean called) {}

  /// Advances a sequence. No crash can make it return this value again.
  long next(int id);

  /// Moves a sequence, durably.
  void set(int id, Position position);

  /// Returns the last value of a table's own counter, or 0.
  long counter(Entry table);

  /// Makes a table's own counter continue after a value once the transaction commits. It cannot go
  /// back.
  void raiseCounter(Entry table, long last);

  /// Returns the latest position.
  Position position(int id);

  /// Returns the value that the session last got from a sequence, or null.
  @Nullable Long current(int id);

  /// Returns the id of the sequence that the session last advanced, or 0 if there is none or an
  /// `AUTO_INCREMENT` column was filled since.
  int lastUsed();

  /// Returns the last value handed out, or null if there is none or the user may not see it.
  default @Nullable Long lastValue(int id) {
    Position position = position(id);
    return position.called() && allows(id, Privilege.USAGE, Privilege.SELECT)
        ? position.last()
        : null;
  }

  /// Returns whether the session's user has one of these privileges on a sequence.
  boolean allows(int id, Privilege... any);
}
