package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.SequenceOptions;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Optional;

/// Defines and alters the serial, identity and `AUTO_INCREMENT` columns of a draft.
record IdentityColumns(TableDraft draft) {
  void add(Name column, Ddl.Generator generator) {
    if (!draft.column(column).type().isInteger()
        || draft.columns.stream().anyMatch(Column::autoIncrement)) {
      throw draft
          .invalid("can have only one auto-increment column, of an integer type")
          .at(column.position());
    }
    draft.change(column, c -> c.withSequence(0, true));
    if (generator instanceof Ddl.AutoIncrement counter) {
      startAt(counter.start());
    } else if (generator instanceof Ddl.Identity identity) {
      if (identity
              .options()
              .numbers()
              .getOrDefault(SequenceOptions.Option.INCREMENT, Optional.empty())
              .orElse(1L)
          != 1) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED, "an increment other than 1 is not supported");
      }
      startAt(
          identity
              .options()
              .numbers()
              .getOrDefault(SequenceOptions.Option.START, Optional.empty())
              .orElse(1L));
    }
  }

  void startAt(long next) {
    if (draft.columns.stream().noneMatch(Column::autoIncrement)) {
      throw draft.invalid("has no auto-increment column");
    }
    if (next < 1) {
      throw draft.invalid("cannot start its auto-increment values below 1");
    }
    draft.ddl.editor().raiseAutoIncrement(draft.space, next - 1);
  }
}
