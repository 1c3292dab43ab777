package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Parses the keys and bounds of partitions.
record PartitionParser(Tokens in, QueryParser queries) {
  /// Reads `PARTITION BY`, if it is next.
  Ddl.@Nullable PartitionBy key() {
    if (!in.accept("partition", "by")) {
      return null;
    }
    for (Ddl.Strategy strategy : Ddl.Strategy.values()) {
      if (in.accept(strategy.name().toLowerCase(Locale.ROOT))) {
        return new Ddl.PartitionBy(strategy, in.parenthesized(this::part));
      }
    }
    throw in.error(
        SqlState.INVALID_PARAMETER_VALUE, "the partitioning strategy must be RANGE, LIST or HASH");
  }

  private Ddl.IndexColumn part() {
    Ddl.IndexColumn part = new IndexParser(in, queries).part();
    if (part.descending() || part.nullsFirst()) {
      throw in.error(SqlState.SYNTAX_ERROR, "a partition key has no sort order");
    }
    if (part.operatorClass() != null) {
      throw in.unsupported("an operator class in a partition key");
    }
    return part;
  }

  /// Reads `FOR VALUES` or `DEFAULT`.
  Ddl.Bound bound() {
    int at = in.position();
    if (in.accept("default")) {
      return new Ddl.Bound(null, List.of(), List.of(), 0, 0, at);
    }
    in.expect("for", "values");
    if (in.accept("in")) {
      return new Ddl.Bound(Ddl.Strategy.LIST, values(), List.of(), 0, 0, at);
    }
    if (in.accept("from")) {
      List<Ddl.Source> from = values();
      in.expect("to");
      return new Ddl.Bound(Ddl.Strategy.RANGE, from, values(), 0, 0, at);
    }
    in.expect("with", "(");
    boolean modulusFirst = !in.at("remainder");
    int first = number(modulusFirst);
    in.expect(",");
    int second = number(!modulusFirst);
    in.expect(")");
    return new Ddl.Bound(
        Ddl.Strategy.HASH,
        List.of(),
        List.of(),
        modulusFirst ? first : second,
        modulusFirst ? second : first,
        at);
  }

  private int number(boolean modulus) {
    in.expect(modulus ? "modulus" : "remainder");
    return (int) in.integer(Integer.MAX_VALUE);
  }

  private List<Ddl.Source> values() {
    return in.parenthesized(() -> in.source(queries.exprs::expression));
  }

  /// Reads `ATTACH PARTITION` or `DETACH PARTITION`.
  Ddl.Change change() {
    boolean attach = in.next().is("attach");
    in.expect("partition");
    Name name = in.tableName();
    if (attach) {
      return new Ddl.Attach(name, bound());
    }
    if (in.at("finalize")) {
      throw in.error(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "no detach is pending, because DETACH PARTITION is atomic");
    }
    return new Ddl.Detach(name, in.accept("concurrently"));
  }
}
