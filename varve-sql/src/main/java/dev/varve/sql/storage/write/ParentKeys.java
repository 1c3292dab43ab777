package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.GeometryType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the key of the parent that a row refers to through a foreign key.
public final class ParentKeys {
  private ParentKeys() {}

  public static boolean mixesNulls(ForeignKey key, @Nullable Object[] row) {
    return key.matchFull() && key.columns().stream().anyMatch(i -> row[i] != null);
  }

  /// Returns the key that a row refers to, or one that no parent has if its type cannot hold the
  /// row's value.
  public static byte[] parentKey(
      Schema schema, Table child, ForeignKey key, @Nullable Object[] row) {
    Table parent = schema.table(key.parentId());
    Index index = parent.index(key.parentIndexId());
    for (int i = 0; i < key.columns().size(); i++) {
      SqlType from = child.columns().get(key.columns().get(i)).type();
      SqlType to = index.type(parent, i);
      if (!from.isSame(to) && !(from.isInteger() && to.isInteger())) {
        byte[] converted = Keys.prefix(parent, index, asParent(child, key, parent, row));
        return converted != null ? converted : Keys.start(index.space()).toByteArray();
      }
    }
    return Keys.of(parent, index, row, key.columns());
  }

  static Object[] asParent(Table child, ForeignKey key, Table parent, @Nullable Object[] row) {
    Object[] values = Keys.pick(row, key.columns());
    for (int i = 0; i < values.length; i++) {
      if (isLossy(child, key, parent, i)) {
        values[i] =
            Casts.convert(
                values[i],
                parent.index(key.parentIndexId()).type(parent, i).base().unconstrained());
      }
    }
    return values;
  }

  /// Returns whether different values in a column of the child can refer to the same parent,
  /// because they are rounded or lose their trailing spaces. A `point` and a `geometry` count too,
  /// since neither finds all its matches in an index of the other.
  public static boolean isLossy(Table child, ForeignKey key, Table parent, int part) {
    SqlType from = child.columns().get(key.columns().get(part)).type();
    SqlType to = parent.index(key.parentIndexId()).type(parent, part);
    return !from.isSame(to)
        && (to.isString()
            || to.kind() == SqlType.Kind.POINT
            || to.isSame(GeometryType.GEOMETRY)
            || (to.isFloat() && !from.isFloat()));
  }

  /// Returns a foreign key that refers to the partition which would hold a row's parent. Without
  /// such a partition it returns the key itself, whose table has no rows.
  public static ForeignKey routed(
      Schema schema, Table child, ForeignKey key, @Nullable Object[] row) {
    Table parent = schema.table(key.parentId());
    if (!parent.isPartitioned()) {
      return key;
    }
    Partitions partitions = schema.catalog().partitions();
    // A unique index has all columns of the partition keys.
    List<String> names = parent.columnNames(parent.index(key.parentIndexId()).columns());
    Object[] values = asParent(child, key, parent, row);
    Table found = parent;
    while (found != null && found.partitionKey() != null) {
      Table level = found;
      found =
          partitions
              .map(level)
              .find(
                  found.partitionKey().parts().stream()
                      .map(part -> {
                        Object value =
                            values[names.indexOf(level.columns().get(part.position(level)).name())];
                        return part.type().isInteger()
                            ? value
                            : Casts.convert(value, part.type().base().unconstrained());
                      })
                      .toArray());
    }
    return found == null
        ? key
        : key.withParent(found, requireNonNull(partitions.member(found, key.parentIndexId())));
  }
}
