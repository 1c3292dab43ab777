package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.TRANSACTIONAL;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pin_range`, `unpin_range` and `pinned_ranges`.
final class PinFunctions {
  private PinFunctions() {}

  static void addTo(Builtins table) {
    for (String parameters :
        List.of(
            "(timestamptz, timestamptz",
            "(text, timestamptz, timestamptz",
            "(bigint, bigint",
            "(text, bigint, bigint")) {
      String signature = parameters + ") bigint";
      ScalarFunction.Trait[] traits = {VOLATILE, TRANSACTIONAL, ScalarFunction.Trait.ACCEPTS_NULL};
      table.add("pin_range" + signature, a -> set(a, true), traits);
      table.add("unpin_range" + signature, a -> set(a, false), traits);
    }
    table.add(
        "pinned_ranges() text",
        TableFunction.rows(
            "table_name text, first_time timestamptz, last_time timestamptz, bytes bigint",
            PinFunctions::list),
        VOLATILE,
        TRANSACTIONAL);
  }

  /// Returns the number of tables.
  private static long set(Arguments a, boolean pinned) {
    if (Builtins.present(a).count() < a.count()) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "a pinned range cannot have a null");
    }
    FunctionContext context = a.context();
    List<Table> tables = a.count() == 3 ? List.of(named(context, a.text(0))) : all(context);
    for (Table table : tables) {
      if (!context.rights().allows(context.schema().entry(table.id()), Privilege.MAINTAIN)) {
        throw new SqlException(
            SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for table " + table.name());
      }
      SqlType type = timeType(table);
      long from = ticks(a.get(a.count() - 2), false, type, context);
      long to = ticks(a.get(a.count() - 1), true, type, context);
      if (from > to) {
        throw Builtins.invalid("a pinned range cannot end before it starts");
      }
      context.pins().set(table, new PinAccess.Range(from, to), pinned);
    }
    return tables.size();
  }

  /// Converts an end of a range. A timestamp stands for all nanoseconds of its microsecond, so that
  /// the times of `pinned_ranges` release a whole pin.
  private static long ticks(Object time, boolean last, SqlType type, FunctionContext context) {
    if (time instanceof Long nanos) {
      return type.isInteger()
          ? nanos
          : ticks(instant(nanos, SqlType.BIGINT, context), last, type, context);
    }
    if (!type.isInteger()) {
      return DateTimes.micros(convert(time, type, context));
    }
    long first = SeriesTimes.fromMicros(DateTimes.micros(time), type);
    return last ? Math.max(first, first + SeriesTimes.NANOS_PER_MICRO - 1) : first;
  }

  private static Object instant(long ticks, SqlType type, FunctionContext context) {
    return type.isInteger()
        ? DateTimes.instant(SeriesTimes.toMicros(ticks, type))
        : convert(DateTimes.of(ticks, type), SqlType.TIMESTAMPTZ, context);
  }

  private static Table named(FunctionContext context, String name) {
    Table table = context.schema().table(context.schema().typedName(name));
    if (table.isVirtual() || PinAccess.timeColumn(table) < 0) {
      throw Builtins.invalid("table " + Names.quote(table.name()) + " has no timestamp column");
    }
    return table;
  }

  /// Returns the time series, and the synced tables that have a time.
  private static List<Table> all(FunctionContext context) {
    Schema schema = context.schema();
    return schema.tables().stream()
        .filter(table -> !schema.isTemporary(schema.entry(table.id())))
        .filter(
            table ->
                table.series() != null
                    || (schema.entry(table.id()).flags().contains(Entry.Flag.SYNCED)
                        && PinAccess.timeColumn(table) >= 0))
        .toList();
  }

  private static Iterator<?> list(Arguments a) {
    FunctionContext context = a.context();
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Table table : context.schema().tables()) {
      Entry entry = context.schema().entry(table.id());
      if (PinAccess.timeColumn(table) < 0
          || !(context.rights().allows(entry, Privilege.SELECT)
              || context.rights().allows(entry, Privilege.MAINTAIN))) {
        continue;
      }
      for (PinAccess.Range range : context.pins().list(table)) {
        rows.add(
            new @Nullable Object[] {
              context.schema().displayName(entry),
              instant(range.from(), timeType(table), context),
              instant(range.to(), timeType(table), context),
              table.series() == null ? null : context.pins().bytes(table, range)
            });
      }
    }
    return rows.iterator();
  }

  private static SqlType timeType(Table table) {
    return SqlType.of(table.columns().get(PinAccess.timeColumn(table)).type().kind());
  }

  private static Object convert(Object time, SqlType type, FunctionContext context) {
    return requireNonNull(Casts.assign(time, type, context));
  }
}
