package dev.varve.langchain4j;

import dev.langchain4j.exception.UnsupportedFeatureException;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.filter.comparison.ContainsString;
import dev.langchain4j.store.embedding.filter.comparison.IsEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThan;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsIn;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThan;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotIn;
import dev.langchain4j.store.embedding.filter.logical.And;
import dev.langchain4j.store.embedding.filter.logical.Not;
import dev.langchain4j.store.embedding.filter.logical.Or;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Translates a filter to a condition on the `metadata` column. Keys and values are parameters.
///
/// A comparison with a missing key is false, not null, so that its negation is true.
record FilterSql(List<Object> parameters) {
  String condition(Filter filter) {
    return switch (filter) {
      case And and -> conjunct(and.left()) + " AND " + conjunct(and.right());
      case Or or -> condition(or.left()) + " OR " + condition(or.right());
      case Not not -> "NOT (" + condition(not.expression()) + ")";
      case IsEqualTo f -> compare(f.key(), "=", f.comparisonValue());
      case IsNotEqualTo f -> "NOT " + compare(f.key(), "=", f.comparisonValue());
      case IsGreaterThan f -> compare(f.key(), ">", f.comparisonValue());
      case IsGreaterThanOrEqualTo f -> compare(f.key(), ">=", f.comparisonValue());
      case IsLessThan f -> compare(f.key(), "<", f.comparisonValue());
      case IsLessThanOrEqualTo f -> compare(f.key(), "<=", f.comparisonValue());
      case IsIn f -> in(f.key(), f.comparisonValues());
      case IsNotIn f -> "NOT " + in(f.key(), f.comparisonValues());
      case ContainsString f ->
          orFalse(
              "strpos(%s, %s) > 0"
                  .formatted(member(f.key(), f.comparisonValue()), bind(f.comparisonValue())));
      default ->
          throw new UnsupportedFeatureException(
              "Varve cannot translate the filter " + filter.getClass().getName() + " to SQL");
    };
  }

  /// Only `OR` gets parentheses, so that a long chain does not count as deep nesting.
  private String conjunct(Filter filter) {
    return filter instanceof Or ? "(" + condition(filter) + ")" : condition(filter);
  }

  private String compare(String key, String operator, Object value) {
    return orFalse(member(key, value) + " " + operator + " " + bind(value));
  }

  private String in(String key, Collection<?> values) {
    return orFalse(
        member(key, values.iterator().next())
            + values.stream().map(this::bind).collect(Collectors.joining(", ", " IN (", ")")));
  }

  /// Returns the member as the type of `operand`, or null if it has another type.
  private String member(String key, Object operand) {
    boolean number = operand instanceof Number;
    return "CASE WHEN json_typeof(metadata -> %1$s::text) = '%2$s' THEN (metadata ->> %1$s::text)%3$s END"
        .formatted(bind(key), number ? "number" : "string", number ? "::numeric" : "");
  }

  private String bind(Object value) {
    Object plain = MetadataJson.plain(value);
    parameters.add(plain instanceof Number ? new BigDecimal(plain.toString()) : plain.toString());
    return "$" + parameters.size();
  }

  private static String orFalse(String condition) {
    return "coalesce(" + condition + ", false)";
  }
}
