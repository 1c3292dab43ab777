package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.ObjectIdType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sizes of relations. Tables share their files, so a size is the engine's estimate of the
/// committed keys and values.
final class SizeFunctions {
  private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB", "PB");
  private static final BigDecimal STEP = BigDecimal.valueOf(1024);

  /// A number of this size is shown in the next unit.
  private static final BigDecimal TOO_LONG = BigDecimal.valueOf(10 * 1024);

  private SizeFunctions() {}

  static void addTo(Builtins table) {
    for (String type : List.of("(text) bigint", "(bigint) bigint")) {
      table.add("pg_table_size pg_relation_size" + type, a -> size(a, true, false), VOLATILE);
      table.add("pg_indexes_size" + type, a -> size(a, false, true), VOLATILE);
      table.add("pg_total_relation_size" + type, a -> size(a, true, true), VOLATILE);
    }
    table.add("pg_size_pretty(numeric) text", a -> pretty((BigDecimal) a.get(0)));
  }

  private static @Nullable Object size(Arguments a, boolean own, boolean indexes) {
    long oid =
        a.get(0) instanceof Long given
            ? given
            : new CatalogNames(a.context().schema()).oid(ObjectIdType.REGCLASS, a.text(0));
    PgRelation relation = PgRelation.find(a.context().schema(), oid);
    if (relation == null) {
      return SystemTable.find(oid) == null ? null : 0L;
    }
    Table table = relation.table();
    Index index = relation.index();
    Stream<Space> spaces =
        table == null
            ? Stream.of()
            : index != null
                ? Stream.of(index.space()).filter(space -> own && !space.equals(table.space()))
                : table.spaces().stream().filter(s -> s.equals(table.space()) ? own : indexes);
    return spaces.mapToLong(a.context()::estimateBytes).sum();
  }

  private static String pretty(BigDecimal bytes) {
    BigDecimal exact = bytes;
    BigDecimal shown = bytes;
    int unit = 0;
    while (unit + 1 < UNITS.size() && shown.abs().compareTo(TOO_LONG) >= 0) {
      exact = exact.divide(STEP);
      shown = exact.setScale(0, RoundingMode.HALF_UP);
      unit++;
    }
    return shown.toPlainString() + " " + UNITS.get(unit);
  }
}
