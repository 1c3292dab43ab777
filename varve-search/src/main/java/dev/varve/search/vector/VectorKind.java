package dev.varve.search.vector;

import dev.varve.search.index.LuceneIndex;
import dev.varve.search.index.LuceneKind;
import dev.varve.search.index.Resources;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.DerivedStorage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// `CREATE VECTOR INDEX`: an HNSW graph on one column or expression. It also serves pgvector's
/// methods `hnsw` and `ivfflat`.
public record VectorKind(Resources resources) implements LuceneKind {
  public static final String NAME = "vector";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void validate(Table table, Index index) {
    var _ = new VectorOptions(table, index);
  }

  @Override
  public void requireAnalyzer(String name) {
    throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "a vector index has no analyzer");
  }

  @Override
  public boolean supports(String function) {
    return function.equals("knn_search");
  }

  @Override
  public boolean ranks(Index index, String function, boolean descending) {
    Metric metric = Metric.of(index);
    return switch (function) {
      case "<->", "l2_distance", "knn_distance" -> metric == Metric.L2 && !descending;
      case "<=>", "cosine_distance" -> metric == Metric.COSINE && !descending;
      case "<#>" -> metric == Metric.DOT && !descending;
      case "inner_product" -> metric == Metric.DOT && descending;
      case "<+>", "l1_distance" -> metric == Metric.L1 && !descending;
      case "<~>", "hamming_distance" -> metric == Metric.HAMMING && !descending;
      case "<%>", "jaccard_distance" -> metric == Metric.JACCARD && !descending;
      default -> false;
    };
  }

  @Override
  public void check(Index index, @Nullable Object[] values) {
    if (values[0] != null) {
      VectorSpace.check(values[0]);
    }
  }

  @Override
  public DerivedIndex open(Table table, Index index, DerivedStorage storage) {
    VectorLayout layout = new VectorLayout(new VectorOptions(table, index), storage, resources);
    return new LuceneIndex<>(index.name(), layout, storage, resources);
  }
}
