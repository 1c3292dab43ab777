package dev.varve.search.text;

import dev.varve.search.index.LuceneIndex;
import dev.varve.search.index.LuceneKind;
import dev.varve.search.index.Resources;
import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbType;
import org.jspecify.annotations.Nullable;

/// `CREATE TEXT INDEX`: an inverted index on one or more text columns.
public record TextKind(Resources resources, PluginAnalyzers plugins) implements LuceneKind {
  static final String NAME = Analyzers.INDEX_KIND;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void validate(Table table, Index index) {
    for (int part = 0; part < index.searchedParts(); part++) {
      SqlType type = index.type(table, part);
      if (!type.isString() && !type.base().isSame(JsonbType.JSONB)) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH,
            "a text index needs text columns or jsonb, but "
                + Names.quote(TableSql.partNames(table, index).get(part))
                + " is "
                + type);
      }
    }
    if (index.shape().predicate() != null) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "a text index cannot be partial");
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
    if (TextLayout.usesPlugin(index) || TextLayout.isLarge(values)) {
      var _ = TextLayout.of(index, plugins).fields(values);
    }
  }

  @Override
  public void requireAnalyzer(String name) {
    var _ = TextAnalyzer.named(name, plugins, "the column");
  }

  @Override
  public boolean supports(String function) {
    return function.equals(Scalar.Call.MATCHES);
  }

  @Override
  public boolean ranks(Index index, String function, boolean descending) {
    return function.equals(Scalar.Call.SCORE) && descending;
  }

  @Override
  public DerivedIndex open(Table table, Index index, DerivedStorage storage) {
    return new LuceneIndex<>(index.name(), TextLayout.of(index, plugins), storage, resources);
  }
}
