package dev.varve.search.index;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.stream.Stream;

/// A text or vector index that a function's argument names.
public record NamedIndex(Table table, Index index) {
  /// Finds an index by its exact name, or by its name with its schema.
  public static NamedIndex find(FunctionContext context, String text) {
    Schema schema = context.schema().unchecked();
    Name name =
        text.contains(".") && schema.findIndexOwner(text) == null
            ? Name.parse(text)
            : new Name(text, -1);
    Table table = schema.findIndexOwner(name);
    if (table != null) {
      for (Index index : table.indexes()) {
        if (index.name().equals(name.text()) && index.isSearch()) {
          return new NamedIndex(table, index);
        }
      }
    }
    throw new SqlException(
        SqlState.UNDEFINED_OBJECT, "there is no text or vector index " + Names.quote(text));
  }

  /// Returns this index or, if its table is partitioned, the partitions' parts of it.
  public Stream<NamedIndex> parts(FunctionContext context) {
    if (!table.isPartitioned()) {
      return Stream.of(this);
    }
    Partitions partitions = context.schema().catalog().partitions();
    return partitions.leaves(table).stream()
        .flatMap(leaf ->
            Stream.ofNullable(partitions.member(leaf, index.id()))
                .map(own -> new NamedIndex(leaf, own)));
  }

  public DerivedIndex.Reader reader(FunctionContext context) {
    return ((StatementContext) context).derived(table, index);
  }

  public <T> List<T> readers(FunctionContext context, Class<T> type) {
    return parts(context).map(part -> type.cast(part.reader(context))).toList();
  }
}
