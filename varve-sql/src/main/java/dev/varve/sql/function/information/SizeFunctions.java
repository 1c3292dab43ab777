package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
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
    table.add("pg_relation_size(regclass, text) bigint", SizeFunctions::fork, VOLATILE);
    table.add("pg_database_size(text) bigint", a -> whole(a, "pg_database", "datname"), VOLATILE);
    table.add("pg_database_size(bigint) bigint", a -> whole(a, "pg_database", "oid"), VOLATILE);
    table.add(
        "pg_tablespace_size(text) bigint", a -> whole(a, "pg_tablespace", "spcname"), VOLATILE);
    table.add("pg_tablespace_size(bigint) bigint", a -> whole(a, "pg_tablespace", "oid"), VOLATILE);
    table.add("pg_size_bytes(text) bigint", a -> bytes(a.text(0)));
    table.add("pg_size_pretty(numeric) text", a -> pretty((BigDecimal) a.get(0)));
  }

  private static @Nullable Object size(Arguments a, boolean own, boolean indexes) {
    long oid =
        a.get(0) instanceof ObjectId id
            ? id.oid()
            : a.get(0) instanceof Long given
                ? given
                : new CatalogNames(a.context().schema()).oid(ObjectIdType.REGCLASS, a.text(0));
    PgRelation relation = PgRelation.find(a.context().schema(), oid);
    if (relation == null) {
      return SystemTable.find(oid) == null ? null : 0L;
    }
    Table table = relation.table();
    Index index = relation.index();
    if (table == null) {
      return 0L;
    }
    Stream<Space> spaces =
        index != null
            ? Stream.of(index.space()).filter(space -> own && !space.equals(table.space()))
            : table.spaces().stream().filter(s -> s.equals(table.space()) ? own : indexes);
    return spaces.mapToLong(space -> a.context().sizes().bytesOfAllShards(table, space)).sum();
  }

  /// Only the main fork has contents.
  private static @Nullable Object fork(Arguments a) {
    if (!List.of("main", "fsm", "vm", "init").contains(a.text(1))) {
      throw Builtins.invalid("the fork must be main, fsm, vm or init");
    }
    return size(a, a.text(1).equals("main"), false);
  }

  /// The only tablespace holds the relations of all databases.
  private static Object whole(Arguments a, String catalog, String column) {
    if (a.context().findSystemRows(catalog, column, a.get(0)).isEmpty()) {
      boolean database = catalog.equals("pg_database");
      throw new SqlException(
          database && a.get(0) instanceof String
              ? SqlState.INVALID_CATALOG_NAME
              : SqlState.UNDEFINED_OBJECT,
          (database ? "database " : "tablespace ") + Values.describe(a.get(0)) + " does not exist");
    }
    Schema all = a.context().schema().forStoredText();
    return DatabaseSettings.all(all.catalog()).stream()
        .filter(each ->
            !catalog.equals("pg_database")
                || a.get(0).equals(each.name())
                || a.get(0).equals(Oids.of(each)))
        .flatMap(each -> new Schema(all.catalog(), all.path().in(each.id())).entries().stream())
        .flatMap(entry -> entry.definition().spaces().stream())
        .mapToLong(a.context().sizes()::bytesOfAllShards)
        .sum();
  }

  private static Object bytes(String text) {
    String size = text.strip();
    int end = size.length();
    while (end > 0 && Character.isLetter(size.charAt(end - 1))) {
      end--;
    }
    String unit = size.substring(end);
    String number = size.substring(0, end).strip();
    int power =
        unit.isEmpty() || unit.equalsIgnoreCase("B")
            ? 0
            : UNITS.stream()
                .map(each -> each.toUpperCase(Locale.ROOT))
                .toList()
                .indexOf(TextCase.upper(unit));
    if (power < 0 || !number.matches("[-+]?(\\d+(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?")) {
      throw Builtins.invalid(
          "invalid size: " + Values.describe(text) + "; the units are " + String.join(", ", UNITS));
    }
    return Casts.convert(
        ((BigDecimal) Casts.convert(number, SqlType.DECIMAL)).multiply(STEP.pow(power)),
        SqlType.BIGINT);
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
