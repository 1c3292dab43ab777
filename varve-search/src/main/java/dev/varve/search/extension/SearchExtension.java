package dev.varve.search.extension;

import dev.varve.search.index.NamedIndex;
import dev.varve.search.index.Resources;
import dev.varve.search.text.PluginAnalyzers;
import dev.varve.search.text.TextFunctions;
import dev.varve.search.text.TextKind;
import dev.varve.search.vector.VectorKind;
import dev.varve.search.vector.VectorSearch;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.session.Extension;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// Adds the `text` and `vector` index kinds and their functions to every database. Having this
/// module on the class path is enough; Lucene is loaded when an index is first used.
public final class SearchExtension implements Extension {
  /// The constant of reciprocal rank fusion, from Cormack, Clarke and Büttcher (2009).
  private static final double RRF_OFFSET = 60;

  /// Called by the service loader.
  public SearchExtension() {}

  @Override
  public void install(SqlStore tables, FunctionRegistry functions) {
    Resources resources = new Resources();
    PluginAnalyzers plugins = new PluginAnalyzers();
    tables.register(new TextKind(resources, plugins));
    tables.register(new VectorKind(resources));
    new TextFunctions(plugins).install(functions);
    functions.register(
        "knn_search",
        ScalarFunction.of(
            SqlType.BOOLEAN,
            List.of(
                SqlType.of(SqlType.Kind.VECTOR),
                SqlType.of(SqlType.Kind.VECTOR),
                SqlType.BIGINT,
                SqlType.TEXT),
            a ->
                ((VectorSearch) NamedIndex.find(a.context(), a.text(3)).reader(a.context()))
                    .isNearest(a.vector(0), a.vector(1), a.integer(2)),
            ScalarFunction.Trait.STABLE));
    functions.register(
        "rrf",
        ScalarFunction.of(
            SqlType.DOUBLE,
            List.of(SqlType.BIGINT),
            SearchExtension::fuse,
            ScalarFunction.Trait.VARIADIC,
            ScalarFunction.Trait.ACCEPTS_NULL));
    functions.register(
        "optimize_index",
        ScalarFunction.of(
            SqlType.BIGINT,
            List.of(SqlType.TEXT),
            a -> optimize(tables, a),
            ScalarFunction.Trait.VOLATILE));
  }

  private static double fuse(Arguments a) {
    double score = 0;
    for (Object value : a.values()) {
      if (value instanceof Long rank) {
        if (rank < 1) {
          throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE, "a rank must be at least 1, not " + rank);
        }
        score += 1 / (RRF_OFFSET + rank.doubleValue());
      }
    }
    return score;
  }

  private static long optimize(SqlStore tables, Arguments a) {
    return NamedIndex.find(a.context(), a.text(0))
        .parts(a.context())
        .mapToLong(part ->
            tables.derived(part.table(), part.index()).optimize(a.context()::checkCancelled))
        .sum();
  }
}
