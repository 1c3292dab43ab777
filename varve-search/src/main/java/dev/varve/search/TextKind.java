package dev.varve.search;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// `CREATE TEXT INDEX`: an inverted index on one or more text columns.
record TextKind(Resources resources, PluginAnalyzers plugins) implements DerivedKind {
  static final String NAME = "text";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void validate(Table table, Index index) {
    for (int position : index.columns()) {
      Column column = table.columns().get(position);
      if (!column.type().isString()) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH,
            "a text index needs text columns, but "
                + Names.quote(column.name())
                + " is "
                + column.type());
      }
    }
    var _ = TextLayout.of(index, plugins);
  }

  @Override
  public void requireAvailable(Index index) {
    if (TextLayout.usesPlugin(index)) {
      var _ = TextLayout.of(index, plugins);
    }
  }

  @Override
  public void check(Index index, @Nullable Object[] values) {
    if (TextLayout.usesPlugin(index)) {
      var _ = TextLayout.of(index, plugins).fields(values);
    }
  }

  @Override
  public boolean supports(String function) {
    return function.equals(Scalar.Call.MATCHES);
  }

  @Override
  public boolean ranks(Index index, String function, boolean descending) {
    return function.equals("match") && descending;
  }

  @Override
  public DerivedIndex open(Table table, Index index, DerivedStorage storage) {
    return new LuceneIndex<>(index.name(), TextLayout.of(index, plugins), storage, resources);
  }
}
