package dev.varve.sql.storage.write;

import dev.varve.sql.storage.RowRules;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What one `UPDATE` does to each row of its table. It lasts as long as its plan, and remembers
/// which columns of the old row must be decoded.
///
/// @threads one at a time
public final class Assignment {

  /// Throws if policies reject a new row.
  final @Nullable Consumer<@Nullable Object[]> guard;

  private final BitSet assigned;
  private final BitSet read;
  private @Nullable RowRules resolvedFor;
  private boolean @Nullable [] needed;

  /// @param assigned the positions of the columns whose new value is not [TableWriter#KEPT]
  /// @param read the positions that the guard or the caller reads from the new row
  public Assignment(BitSet assigned, BitSet read, @Nullable Consumer<@Nullable Object[]> guard) {
    this.assigned = assigned;
    this.read = read;
    this.guard = guard;
  }

  /// Returns for each column whether its value is needed, or null if all are.
  @SuppressWarnings("ReferenceEquality")
  boolean @Nullable [] needed(RowRules rules) {
    if (rules != resolvedFor) {
      resolvedFor = rules;
      needed = rules.neededByUpdate(assigned);
      for (int i = 0; needed != null && i < needed.length; i++) {
        needed[i] |= read.get(i);
      }
    }
    return needed;
  }
}
