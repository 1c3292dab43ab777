package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowAddresses;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TidType;
import dev.varve.sql.type.UnsignedType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds `ctid`, `tableoid`, `xmin` and `xmax`, which a table has unless one of its columns has the
/// name.
public final class SystemColumns {
  /// The names that PostgreSQL reserves.
  public static final Set<String> NAMES =
      Set.of("ctid", "tableoid", "xmax", "xmin", "cmin", "cmax");

  private SystemColumns() {}

  /// Returns the expression that `ctid` stands for.
  public static Scalar address(Rel.Scan scan) {
    Table table = scan.table();
    return new Scalar.Call(
        "<ctid>",
        BoundFunction.of(
            TidType.TID,
            List.of(SqlType.BYTES),
            a -> RowAddresses.of(table.spansTables() ? leaf(table, a) : table, (byte[]) a.get(0)),
            traits(table)),
        List.of(scan.columns().getLast()));
  }

  private static ScalarFunction.Trait[] traits(Table table) {
    return table.spansTables()
        ? new ScalarFunction.Trait[] {ScalarFunction.Trait.STABLE}
        : new ScalarFunction.Trait[0];
  }

  /// Returns the table that has the row key in the first argument.
  private static Table leaf(Table scanned, Arguments a) {
    int space = Keys.spaceId((byte[]) a.get(0));
    return space == scanned.space().id()
        ? scanned.alone()
        : a.context().schema().catalog().partitions().inSpace(space);
  }

  /// Returns null if the name is no system column of a visible table.
  static @Nullable Scalar bind(Scope scope, Expr.ColumnName name) {
    if (!NAMES.contains(name.name())) {
      return null;
    }
    for (Scope level : scope.chain()) {
      Map<Object, Scope.Field> tables = new HashMap<>();
      for (Scope.Field field : level.fields) {
        if ((isSystemTable(field) ? name.name().equals("xmin") : field.scan() != null)
            && (name.table() == null || name.table().equals(field.table()))) {
          tables.putIfAbsent(
              field.scan() == null ? field.table() : field.scan().columns().getLast(), field);
        }
      }
      if (tables.size() > 1) {
        throw new SqlException(
            SqlState.AMBIGUOUS_COLUMN,
            "column reference "
                + Names.quote(name.name())
                + " is ambiguous; prefix it with its table");
      }
      if (!tables.isEmpty()) {
        return of(level, tables.values().iterator().next(), name.name());
      }
    }
    return null;
  }

  private static boolean isSystemTable(Scope.Field field) {
    Table table = field.column().table();
    return table != null && table.isVirtual() && (field.schema() != null || field.scan() != null);
  }

  private static Scalar transactionId(String name, List<Scalar> key, ScalarFunction.Body body) {
    return Scalars.call(
        name,
        UnsignedType.XID,
        key,
        body,
        ScalarFunction.Trait.STABLE,
        ScalarFunction.Trait.SESSION);
  }

  /// The function reads the row again, so that no scan pays for a column that few statements use.
  private static Scalar writer(Scope scope, Table table, Var key) {
    requireWriters(table);
    if (key == scope.writtenKey) {
      return transactionId(
          "<new xmin>", List.of(), a -> a.context().session().transactionId() & 0xFFFF_FFFFL);
    }
    return transactionId(
        "<xmin>",
        List.of(key),
        a ->
            a.context()
                .session()
                .writerOf(
                    requireWriters(table.spansTables() ? leaf(table, a) : table),
                    (byte[]) a.get(0)));
  }

  private static Table requireWriters(Table table) {
    if (!RowCodec.namesWriters(table)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "column tables, time series and distributed tables have no xmin");
    }
    return table;
  }

  private static Scalar of(Scope scope, Scope.Field field, String name) {
    if (name.equals("xmin") && isSystemTable(field)) {
      Table table = requireNonNull(field.column().table());
      // A catalog's first column is null only where an outer join has added the row.
      Var first = field.scan() == null ? field.column() : field.scan().columns().getFirst();
      return transactionId(
          "<xmin>",
          first.isPadded() ? List.of(first) : List.of(),
          a -> a.context().session().writerOf(table, null));
    }
    Rel.Scan scan = requireNonNull(field.scan());
    if (name.startsWith("xm")
        && scan.table().isPartitioned()
        && scope.replacedKey != null
        && scan.columns().getLast() == scope.writtenKey) {
      Strict.reject(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot retrieve a system column in this context");
    }
    // An address reveals the primary key, so it needs the privilege to read that.
    Index primary = scan.table().alone().primaryKey();
    (primary == null ? List.of(0) : primary.columns())
        .forEach(i -> scan.columns().get(i).markUsed());
    Var key = scan.columns().getLast();
    key.markUsed();
    key.markNullable();
    return switch (name) {
      case "ctid" -> address(scan);
      case "tableoid" ->
          scan.table().spansTables()
              ? new Scalar.Call(
                  "<tableoid>",
                  BoundFunction.of(
                      SqlType.BIGINT,
                      List.of(SqlType.BYTES),
                      a -> Oids.of(leaf(scan.table(), a).id()),
                      traits(scan.table())),
                  List.of(key))
              : ifPresent(key, Oids.of(scan.table().id()), null);
      case "xmin" -> writer(scope, scan.table(), key);
      case "xmax" -> {
        Var replaced = scope.replacedKey;
        if (replaced == null) {
          yield ifPresent(key, 0, null);
        }
        replaced.markUsed();
        yield ifPresent(replaced, 1, 0L);
      }
      default ->
          throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED, "the system column " + name + " is not supported");
    };
  }

  private static Scalar ifPresent(Var key, long value, @Nullable Long otherwise) {
    return new Scalar.Apply(
        Op.CASE,
        List.of(
            Scalars.TRUE,
            Scalars.test(Op.IS_NULL, key),
            new Scalar.Constant(otherwise, SqlType.BIGINT),
            new Scalar.Constant(value, SqlType.BIGINT)),
        SqlType.BIGINT);
  }
}
