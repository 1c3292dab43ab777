package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.LazyRows;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/// Binds a long `VALUES` or `IN` list. It checks every row, but keeps only what planning needs.
final class LongList {
  private record Kind(SqlType type, boolean untyped) {}

  private final Binder binder;
  private final int size;
  private final IntFunction<List<Scalar>> row;
  private final List<Map<Kind, Scalar>> columns = new ArrayList<>();
  private List<Scalar> sample = List.of();

  /// @param row binds one row, and throws unless it is as long as the first
  LongList(Binder binder, int size, IntFunction<List<Scalar>> row) {
    this.binder = binder;
    binder.bindsLate = true;
    this.size = size;
    this.row = row;
    for (List<Scalar> values : rows()) {
      for (int i = 0; i < values.size(); i++) {
        if (i == columns.size()) {
          columns.add(new LinkedHashMap<>());
        }
        Scalar value = values.get(i);
        columns.get(i).putIfAbsent(new Kind(value.type(), Coercion.isUntyped(value)), value);
        if (Effect.of(value).compareTo(Effect.of(sample)) > 0) {
          sample = List.of(value);
        }
      }
    }
  }

  /// Returns one value of each type that occurs in a column.
  List<Scalar> examples(int column) {
    return List.copyOf(columns.get(column).values());
  }

  LazyRows rows() {
    return new LazyRows(size, index -> binder.uncounted(() -> row.apply(index)), sample);
  }

  /// Returns the rows converted to these types.
  LazyRows rows(List<SqlType> types) {
    LazyRows bound = rows();
    LazyRows converted =
        new LazyRows(
            size,
            index -> {
              List<Scalar> values = new ArrayList<>(bound.get(index));
              for (int i = 0; i < values.size(); i++) {
                values.set(i, binder.types.cast(values.get(i), types.get(i)));
              }
              return values;
            },
            sample);
    for (int i = 0; i < types.size(); i++) {
      if (types.get(i).kind() != SqlType.Kind.TEXT
          && columns.get(i).containsKey(new Kind(SqlType.TEXT, true))) {
        // A string that does not convert is an error even if its row is never read.
        converted.forEach(_ -> {});
        break;
      }
    }
    return converted;
  }
}
