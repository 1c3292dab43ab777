package dev.varve.sync.base;

import static dev.varve.sync.protocol.SqlNames.name;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import java.util.List;

/// Keeps a recorded field in one column of the base although devices send it as integers and as
/// floats. The column is `double precision` while that is exact, and then `numeric`.
record NumberColumns(BaseTable base) {
  /// A `double precision` holds every integer up to this magnitude.
  private static final long EXACT_MAX = 1L << 53;

  /// Returns whether a column can be changed to hold numbers of any type.
  static boolean isNumber(Column column) {
    return column.type().isNumeric()
        && column.type().domain() == null
        && column.generatedSql() == null;
  }

  /// Returns whether a recorded column takes a type that [Widening] does not vouch for.
  static boolean takes(Table table, Column column, SqlType sent) {
    return RecordedField.of(table, column) != null
        && ((column.type().equals(SqlType.DOUBLE) && sent.equals(SqlType.BIGINT))
            || (column.type().equals(SqlType.DECIMAL) && sent.isFloat()));
  }

  /// Changes a column so that it holds its numbers and those of another type.
  void widen(Column column, SqlType sent) {
    SqlType own = column.type();
    if (Widening.holds(own, sent)) {
      return;
    }
    boolean decimal = own.kind() == SqlType.Kind.DECIMAL || sent.kind() == SqlType.Kind.DECIMAL;
    SqlType common = Widening.holds(sent, own) ? sent : decimal ? SqlType.DECIMAL : SqlType.DOUBLE;
    if (own.equals(SqlType.BIGINT) && common.equals(SqlType.DOUBLE)) {
      base.statements().execute("LOCK TABLE " + base.sqlName());
      base.statements()
          .execute(
              "DO "
                  + SqlNames.literal(
                      "BEGIN IF EXISTS (SELECT FROM %s WHERE %s NOT BETWEEN %d AND %d) THEN %s; ELSE %s; END IF; END"
                          .formatted(
                              base.sqlName(),
                              name(column.name()),
                              -EXACT_MAX,
                              EXACT_MAX,
                              change(column, SqlType.DECIMAL),
                              change(column, common))));
    } else if (!common.equals(own)) {
      base.statements().execute(change(column, common));
    }
  }

  private String change(Column column, SqlType type) {
    String via = column.type().isFloat() && !type.isFloat() ? "::float8::text" : "";
    return "ALTER TABLE %1$s ALTER COLUMN %2$s TYPE %3$s USING %2$s%4$s::%3$s"
        .formatted(base.sqlName(), name(column.name()), type, via);
  }

  /// Changes the columns that would round an integer of a batch.
  void admit(List<Outbox.Change> changes) {
    List<Shape.Field> fields = base.shape().fields();
    Table table = base.require(base.statements().schema());
    for (int i = 0; i < fields.size(); i++) {
      int field = i;
      int position = table.columnIndex(fields.get(i).name());
      Column column = position < 0 ? null : table.columns().get(position);
      if (column != null
          && column.type().equals(SqlType.DOUBLE)
          && RecordedField.of(table, column) != null
          && changes.stream()
              .anyMatch(each ->
                  each.row()[field] instanceof Long n && (n > EXACT_MAX || n < -EXACT_MAX))) {
        var _ =
            base.statements()
                .as(
                    base.owner(),
                    () -> {
                      base.statements().execute(change(column, SqlType.DECIMAL));
                      return true;
                    });
      }
    }
  }
}
