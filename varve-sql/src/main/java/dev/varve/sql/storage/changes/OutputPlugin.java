package dev.varve.sql.storage.changes;

import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Turns changes into a consumer's messages. Rows hold the texts of their values.
interface OutputPlugin {
  /// An insert, update or deletion, by its letter.
  ///
  /// @param oldKind `K` if `old` has only the key, `O` if it is whole, and 0 if it is absent
  /// @param unchanged the positions of the long values that `row` omits
  record RowChange(
      int action,
      Routes.Relation relation,
      int oldKind,
      List<byte @Nullable []> old,
      List<byte @Nullable []> row,
      BitSet unchanged) {}

  /// What the consumer has asked for.
  ///
  /// @param localOnly whether to skip what subscriptions have applied
  /// @param messages whether to deliver those of `pg_logical_emit_message`
  record Selection(Set<String> publications, boolean localOnly, boolean messages) {}

  Selection selection();

  byte[] begin(LoggedCommit commit);

  byte[] commit(LoggedCommit commit);

  /// Returns the messages that must precede a change of a relation.
  default List<byte[]> introduce(Routes.Relation relation) {
    return List.of();
  }

  byte[] change(RowChange change);

  /// @param options 1 for `CASCADE`, plus 2 for `RESTART IDENTITY`
  byte[] truncate(List<Routes.Relation> relations, int options);

  byte[] message(long position, boolean transactional, String prefix, byte[] content);
}
