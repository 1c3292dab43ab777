package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.Variables;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The clause `WHEN` of a trigger.
final class TriggerCondition implements Body {
  private final Embedded condition;
  private final RowType row;
  private final Variables names;

  TriggerCondition(StoredQuery query, SqlType rowType) {
    condition = new Embedded(query.sql(), null);
    row = (RowType) rowType.definition();
    names = new Variables.Listed("", List.of("old", "new"), List.of(rowType, rowType), query);
  }

  @Override
  public @Nullable Object run(Call call) {
    Routines.Firing firing = requireNonNull(call.firing());
    @Nullable Object[] values = {
      firing.old() == null ? null : new RowValue(row, firing.old()),
      firing.row() == null ? null : new RowValue(row, firing.row())
    };
    return Casts.assign(
        condition.value(call.on(), new Embedded.Fixed(names, values)), SqlType.BOOLEAN);
  }

  @Override
  public long bytes() {
    return 32L * condition.text.length() + condition.bytes();
  }
}
