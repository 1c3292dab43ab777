package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes partition keys and bounds as SQL text, in the layout of PostgreSQL's catalog functions.
///
/// @param session decides the text of dates and times
public record PartitionSql(SqlText text, TypeContext session) {
  /// Returns what follows `PARTITION BY`.
  public String key(Table table) {
    return requireNonNull(table.partitionKey()).strategy()
        + " ("
        + String.join(", ", parts(table))
        + ")";
  }

  /// Returns the columns and expressions of a partition key.
  public List<String> parts(Table table) {
    return requireNonNull(table.partitionKey()).parts().stream()
        .map(
            part -> {
              String sql = operand(table, part);
              return part.sql() == null || Identifiers.isCall(sql) ? sql : "(" + sql + ")";
            })
        .toList();
  }

  private String operand(Table table, PartitionKey.Part part) {
    return part.sql() == null
        ? text.name(table.columns().get(part.position(table)).name())
        : text.expression(part.sql(), table.columns());
  }

  /// Returns `FOR VALUES` or `DEFAULT`.
  public String bound(Table parent, Table partition) {
    PartitionKey key = requireNonNull(parent.partitionKey());
    PartitionBound bound = requireNonNull(partition.bound());
    String values = String.join(", ", literals(bound.values(), key));
    return bound.isDefault()
        ? "DEFAULT"
        : "FOR VALUES "
            + switch (key.strategy()) {
              case LIST -> "IN (" + values + ")";
              case RANGE ->
                  "FROM (" + values + ") TO (" + String.join(", ", literals(bound.to(), key)) + ")";
              case HASH ->
                  "WITH (modulus " + bound.modulus() + ", remainder " + bound.remainder() + ")";
            };
  }

  private List<String> literals(List<String> encoded, PartitionKey key) {
    @Nullable Object[] values = PartitionBound.decode(encoded, key);
    return IntStream.range(0, values.length)
        .mapToObj(i -> literal(values[i], key.parts().get(i % key.parts().size()).type()))
        .toList();
  }

  private String literal(@Nullable Object value, SqlType type) {
    if (value == null || value instanceof PartitionBound.Limit || value instanceof Boolean) {
      return value == null ? "NULL" : value.toString();
    }
    String shown = Values.output(value, type, session);
    boolean bare =
        type.kind() == SqlType.Kind.INTEGER
            ? !shown.startsWith("-")
            : type.kind() == SqlType.Kind.DECIMAL && shown.matches("\\d+\\.\\d+");
    return bare ? shown : "'" + shown.replace("'", "''") + "'";
  }

  /// Returns the condition that the rows of a partition satisfy, or null if there is none.
  public @Nullable String constraint(Partitions partitions, Table partition) {
    List<String> all = new ArrayList<>();
    Table child = partition;
    for (Table parent; (parent = partitions.parent(child)) != null; child = parent) {
      all.addAll(0, conditions(partitions.map(parent), requireNonNull(child.bound())));
    }
    return all.isEmpty() ? null : join("AND", all);
  }

  private static String join(String operator, List<String> conditions) {
    return conditions.size() == 1
        ? conditions.getFirst()
        : "(" + String.join(" " + operator + " ", conditions) + ")";
  }

  private List<String> conditions(PartitionMap map, PartitionBound bound) {
    List<String> parts = map.key.parts().stream().map(part -> operand(map.table, part)).toList();
    List<PartitionBound> others =
        map.partitions.stream()
            .map(each -> requireNonNull(each.bound()))
            .filter(each -> !each.isDefault())
            .toList();
    if (bound.isDefault() && others.isEmpty()) {
      return List.of();
    }
    List<String> present = parts.stream().map(part -> "(" + part + " IS NOT NULL)").toList();
    List<String> all = new ArrayList<>();
    switch (map.key.strategy()) {
      case HASH ->
          all.add(
              "satisfies_hash_partition('%s'::oid, %s, %s, %s)"
                  .formatted(
                      Oids.of(map.table.id()),
                      bound.modulus(),
                      bound.remainder(),
                      String.join(", ", parts)));
      case LIST ->
          all.addAll(
              list(
                  map.key,
                  parts.getFirst(),
                  bound.isDefault()
                      ? others.stream().flatMap(each -> each.values().stream()).toList()
                      : bound.values()));
      case RANGE -> {
        all.addAll(present);
        all.addAll(
            bound.isDefault()
                ? List.of(
                    join(
                        "OR",
                        others.stream()
                            .map(each -> range(map.key, parts, each))
                            .map(each -> each.isEmpty() ? "true" : join("AND", each))
                            .toList()))
                : range(map.key, parts, bound));
      }
    }
    return bound.isDefault() ? List.of("(NOT " + join("AND", all) + ")") : all;
  }

  private String typed(Object value, SqlType type) {
    String literal = literal(value, type);
    return literal.startsWith("'") ? text.value(literal, List.of(), type.unconstrained()) : literal;
  }

  private List<String> list(PartitionKey key, String part, List<String> encoded) {
    SqlType type = key.parts().getFirst().type();
    List<String> values =
        Arrays.stream(PartitionBound.decode(encoded, key))
            .filter(Objects::nonNull)
            .map(value -> typed(value, type))
            .toList();
    String test =
        "("
            + part
            + " = "
            + (values.size() == 1
                ? values.getFirst()
                : "ANY (ARRAY[" + String.join(", ", values) + "])")
            + ")";
    String isNull = "(" + part + " IS NULL)";
    return values.size() == encoded.size()
        ? List.of("(" + part + " IS NOT NULL)", test)
        : List.of(values.isEmpty() ? isNull : join("OR", List.of(isNull, test)));
  }

  private List<String> range(PartitionKey key, List<String> parts, PartitionBound bound) {
    @Nullable Object[] from = PartitionBound.decode(bound.values(), key);
    @Nullable Object[] to = PartitionBound.decode(bound.to(), key);
    List<String> all = new ArrayList<>();
    int start = 0;
    for (;
        start < parts.size() - 1 && bound.values().get(start).equals(bound.to().get(start));
        start++) {
      all.add(test(key, parts, from, start, "="));
    }
    edge(key, parts, from, start, ">", all);
    edge(key, parts, to, start, "<", all);
    return all;
  }

  /// Adds the comparison of the parts from `start` on with one end of a range, unless that is open.
  private void edge(
      PartitionKey key,
      List<String> parts,
      @Nullable Object[] values,
      int start,
      String operator,
      List<String> all) {
    List<String> choices = new ArrayList<>();
    List<String> equal = new ArrayList<>();
    for (int i = start; i < values.length && !(values[i] instanceof PartitionBound.Limit); i++) {
      boolean lower = operator.equals(">");
      boolean inclusive =
          i + 1 == values.length
              ? lower
              : values[i + 1]
                  == (lower ? PartitionBound.Limit.MINVALUE : PartitionBound.Limit.MAXVALUE);
      equal.add(test(key, parts, values, i, inclusive ? operator + "=" : operator));
      choices.add(join("AND", equal));
      equal.set(equal.size() - 1, test(key, parts, values, i, "="));
    }
    if (!choices.isEmpty()) {
      all.add(join("OR", choices));
    }
  }

  private String test(
      PartitionKey key, List<String> parts, @Nullable Object[] values, int part, String operator) {
    return "("
        + parts.get(part)
        + " "
        + operator
        + " "
        + typed(requireNonNull(values[part]), key.parts().get(part).type())
        + ")";
  }
}
