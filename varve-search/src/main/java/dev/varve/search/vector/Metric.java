package dev.varve.search.vector;

import dev.varve.search.index.IndexOptions;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The distance by which a vector index orders rows.
public enum Metric {
  L2,
  COSINE,
  DOT,
  L1,
  HAMMING,
  JACCARD;

  private static final Pattern CLASS =
      Pattern.compile(
          "(?:(?:vector|halfvec|sparsevec)_(l2|cosine|ip|l1)|bit_(hamming|jaccard))_ops");

  /// Returns the metric of an index's operator class, or else of its option.
  static Metric of(Index index) {
    Metric chosen =
        named(
            new IndexOptions(index)
                .choice("metric", "l2", "euclidean", "cosine", "dot", "l1", "hamming", "jaccard"));
    String operatorClass = index.shape().classes().get(0);
    if (operatorClass == null) {
      return chosen;
    }
    Matcher parts = CLASS.matcher(operatorClass);
    Metric metric =
        parts.matches() ? named(Objects.requireNonNullElse(parts.group(1), parts.group(2))) : null;
    if (metric == null || (index.options().containsKey("metric") && metric != chosen)) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          "operator class "
              + Names.quote(operatorClass)
              + " does not exist for this kind of index");
    }
    return metric;
  }

  private static Metric named(String name) {
    return switch (name) {
      case "euclidean" -> L2;
      case "ip" -> DOT;
      default -> valueOf(name.toUpperCase(Locale.ROOT));
    };
  }

  /// Returns whether the metric compares bit strings.
  boolean isBinary() {
    return this == HAMMING || this == JACCARD;
  }
}
