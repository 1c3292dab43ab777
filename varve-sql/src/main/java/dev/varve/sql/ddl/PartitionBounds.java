package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PartitionBound;
import dev.varve.sql.catalog.PartitionMap;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evaluates the bound of a new partition, and checks it against those of the others.
record PartitionBounds(DdlContext ddl, PartitionMap map) {
  PartitionBound define(Table partition, Ddl.Bound spec) {
    Ddl.Strategy strategy = map.key.strategy();
    if (spec.strategy() == null ? strategy == Ddl.Strategy.HASH : spec.strategy() != strategy) {
      throw wrong(
              spec.strategy() == null
                  ? "a hash-partitioned table may not have a default partition"
                  : "invalid bound specification for a "
                      + strategy.name().toLowerCase(Locale.ROOT)
                      + " partition")
          .at(spec.position());
    }
    PartitionBound bound =
        spec.strategy() == Ddl.Strategy.RANGE
            ? range(partition, spec)
            : new PartitionBound(
                map.table.id(),
                list(spec.values()),
                List.of(),
                spec.modulus(),
                spec.remainder(),
                Map.of());
    if (strategy == Ddl.Strategy.HASH) {
      checkModulus(bound);
    }
    Table other = map.overlapping(bound);
    if (other != null) {
      throw PartitionDefinitions.invalid(
              "partition "
                  + Names.quote(partition.name())
                  + (bound.isDefault()
                      ? " conflicts with existing default partition "
                      : " would overlap partition ")
                  + Names.quote(other.name()))
          .at(spec.position());
    }
    return bound;
  }

  private static SqlException wrong(String message) {
    return new SqlException(SqlState.INVALID_TABLE_DEFINITION, message);
  }

  private List<String> list(List<Ddl.Source> values) {
    return values.stream()
        .map(source -> PartitionBound.encode(value(source, 0)))
        .distinct()
        .toList();
  }

  private void checkModulus(PartitionBound bound) {
    if (bound.remainder() >= bound.modulus()) {
      throw wrong(
          bound.modulus() == 0
              ? "modulus for hash partition must be an integer value greater than zero"
              : "remainder for hash partition must be less than modulus");
    }
    for (Table other : map.partitions) {
      int modulus = requireNonNull(other.bound()).modulus();
      if (Math.max(modulus, bound.modulus()) % Math.min(modulus, bound.modulus()) != 0) {
        throw PartitionDefinitions.invalid(
            "every hash partition modulus must be a factor of the next larger modulus");
      }
    }
  }

  private PartitionBound range(Table partition, Ddl.Bound spec) {
    Object[] from = edge(spec.values(), "FROM");
    Object[] to = edge(spec.to(), "TO");
    if (PartitionMap.compare(from, to) >= 0) {
      throw PartitionDefinitions.invalid(
              "empty range bound specified for partition " + Names.quote(partition.name()))
          .at(spec.position());
    }
    return new PartitionBound(
        map.table.id(),
        Stream.of(from).map(PartitionBound::encode).toList(),
        Stream.of(to).map(PartitionBound::encode).toList(),
        0,
        0,
        Map.of());
  }

  private Object[] edge(List<Ddl.Source> sources, String clause) {
    if (sources.size() != map.key.parts().size()) {
      throw wrong(clause + " must specify exactly one value per partitioning column");
    }
    Object[] values = new Object[sources.size()];
    for (int i = 0; i < values.length; i++) {
      Ddl.Source source = sources.get(i);
      Object value =
          source.text().matches("(?i)m(in|ax)value")
              ? PartitionBound.Limit.valueOf(source.text().toUpperCase(Locale.ROOT))
              : value(source, i);
      if (value == null) {
        throw PartitionDefinitions.invalid("cannot specify NULL in range bound")
            .at(source.position());
      }
      if (i > 0 && values[i - 1] instanceof PartitionBound.Limit limit && value != limit) {
        throw new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "every bound following " + limit + " must also be " + limit)
            .at(source.position());
      }
      values[i] = value;
    }
    return values;
  }

  private @Nullable Object value(Ddl.Source source, int part) {
    SqlType type = map.key.parts().get(part).type();
    RowExpression value;
    try {
      value = ddl.compile(ddl.storedDefault(source, type), List.of());
    } catch (SqlException e) {
      throw e.state() != SqlState.UNDEFINED_COLUMN
          ? e
          : new SqlException(
                  SqlState.FEATURE_NOT_SUPPORTED,
                  "cannot use column reference in partition bound expression")
              .at(source.position());
    }
    if (!ddl.casts().assigns(source.text(), value.type(), type)) {
      throw new SqlException(
              SqlState.DATATYPE_MISMATCH, "specified value cannot be cast to type " + type)
          .at(source.position());
    }
    Privileges.requireExecute(ddl.statement(), value.routines());
    return Casts.assign(value.evaluate(ddl.statement(), new Object[0]), type, ddl.statement());
  }
}
