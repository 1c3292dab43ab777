package dev.varve.search;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.session.Extension;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    tables.register(new TextKind(resources, new PluginAnalyzers()));
    tables.register(new VectorKind(resources));
    functions.register("match", match(SqlType.DOUBLE, a -> (double) score(a)));
    functions.register(Scalar.Call.MATCHES, match(SqlType.BOOLEAN, a -> score(a) > 0));
    functions.register(
        "knn_search",
        ScalarFunction.of(
            SqlType.BOOLEAN,
            List.of(
                SqlType.of(SqlType.Kind.VECTOR),
                SqlType.of(SqlType.Kind.VECTOR),
                SqlType.BIGINT,
                SqlType.TEXT),
            a -> ((VectorSearch) reader(a)).isNearest(a.vector(0), a.vector(1), a.integer(2)),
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

  private static ScalarFunction match(SqlType result, ScalarFunction.Body body) {
    return ScalarFunction.of(
        result,
        List.of(SqlType.TEXT),
        body,
        ScalarFunction.Trait.VARIADIC,
        ScalarFunction.Trait.ACCEPTS_NULL,
        ScalarFunction.Trait.STABLE);
  }

  /// The arguments are the texts, the query and the index's name.
  private static float score(Arguments a) {
    int texts = a.count() - 2;
    if (!(a.values()[texts] instanceof String query)) {
      return 0;
    }
    @Nullable Object[] values = Arrays.copyOf(a.values(), texts);
    return a.text(texts + 1).isEmpty()
        ? TextScorer.withoutIndex(query, values)
        : ((TextSearch) reader(a)).score(query, values);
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
    Target target = target(a);
    return ((LuceneIndex<?>) tables.derived(target.table(), target.index()))
        .optimize(a.context()::checkCancelled);
  }

  private static DerivedIndex.Reader reader(Arguments a) {
    Target target = target(a);
    return ((StatementContext) a.context()).derived(target.table(), target.index());
  }

  private record Target(Table table, Index index) {}

  /// Finds the index that the last argument names, exactly or with its schema.
  private static Target target(Arguments a) {
    String text = a.text(a.count() - 1);
    Schema schema = a.context().schema().unchecked();
    Name name =
        text.contains(".") && schema.findIndexOwner(text) == null
            ? Name.parse(text)
            : new Name(text, -1);
    Table table = schema.findIndexOwner(name);
    if (table != null) {
      for (Index index : table.indexes()) {
        if (index.name().equals(name.text())
            && (index.kind().equals(TextKind.NAME) || index.kind().equals(VectorKind.NAME))) {
          return new Target(table, index);
        }
      }
    }
    throw new SqlException(
        SqlState.UNDEFINED_OBJECT, "there is no text or vector index " + Names.quote(text));
  }
}
