package dev.varve.sync.protocol;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;

/// A published table as its devices need to know it.
///
/// @param key the positions of the columns that identify and order the rows
public record Layout(List<Shape.Field> fields, List<Integer> key, List<Shape.Lookup> lookups) {
  public static Layout of(Table table) {
    Index key = table.declaredPrimaryKey();
    if (key == null) {
      key =
          table.readableIndexes().stream()
              .filter(Index::isKey)
              .filter(
                  index -> index.columns().stream().allMatch(i -> table.columns().get(i).notNull()))
              .findFirst()
              .orElseThrow(() ->
                  new SqlException(
                      SqlState.FEATURE_NOT_SUPPORTED,
                      "table %s needs a primary key to be published"
                          .formatted(Names.quote(table.name()))));
    }
    return new Layout(Shape.fields(table), key.columns(), Shape.lookups(table));
  }

  public static Layout read(Bytes.In in) {
    List<Shape.Field> fields =
        in.list(Table.COLUMNS_MAX, () -> new Shape.Field(in.text(), in.text()));
    List<Integer> key = in.list(fields.size(), () -> in.count(fields.size() - 1));
    if (key.isEmpty()) {
      throw Bytes.invalid("the table has no key");
    }
    return new Layout(
        fields, key, in.list(Shape.INDEXES_MAX, () -> Shape.readLookup(in, fields.size())));
  }

  public Bytes.Out write(Bytes.Out out) {
    return out.list(fields, field -> out.text(field.name()).text(field.type()))
        .list(key, position -> out.number(position))
        .list(lookups, lookup -> Shape.write(out, lookup));
  }

  /// Returns a hash that differs after any change.
  public long id() {
    return write(new Bytes.Out()).hash();
  }

  public List<String> names() {
    return fields.stream().map(Shape.Field::name).toList();
  }

  public List<String> keyNames() {
    return key.stream().map(position -> fields.get(position).name()).toList();
  }
}
