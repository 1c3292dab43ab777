package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.type.PgHash;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The direct partitions of a table, which it finds by their bounds.
///
/// @threads safe
public final class PartitionMap {
  /// The partitioned table.
  public final Table table;

  public final PartitionKey key;

  /// Ranges are in ascending order, and the default partition is last.
  public final List<Table> partitions;

  private final List<@Nullable Object[]> lower = new ArrayList<>();
  private final List<@Nullable Object[]> upper = new ArrayList<>();
  private final NavigableMap<@Nullable Object, Integer> listed =
      new TreeMap<>(Comparator.nullsLast(Values::compare));
  private final Map<Integer, Map<Integer, Integer>> byModulus = new TreeMap<>();
  private final int fallback;

  PartitionMap(Table table, List<Table> members) {
    this.table = table;
    key = requireNonNull(table.partitionKey());
    Map<Integer, @Nullable Object[]> values = new HashMap<>();
    members.forEach(
        each -> values.put(each.id(), PartitionBound.decode(bound(each).values(), key)));
    partitions =
        members.stream()
            .sorted(
                Comparator.<Table, Boolean>comparing(each -> bound(each).isDefault())
                    .thenComparing(
                        each -> requireNonNull(values.get(each.id())),
                        key.strategy() == Ddl.Strategy.RANGE ? PartitionMap::compare : (_, _) -> 0))
            .toList();
    fallback =
        !partitions.isEmpty() && bound(partitions.getLast()).isDefault()
            ? partitions.size() - 1
            : -1;
    for (int i = 0; i < partitions.size() && i != fallback; i++) {
      PartitionBound bound = bound(partitions.get(i));
      @Nullable Object[] own = requireNonNull(values.get(partitions.get(i).id()));
      switch (key.strategy()) {
        case RANGE -> {
          lower.add(own);
          upper.add(PartitionBound.decode(bound.to(), key));
        }
        case LIST -> {
          for (Object value : own) {
            listed.put(value, i);
          }
        }
        case HASH ->
            byModulus
                .computeIfAbsent(bound.modulus(), _ -> new HashMap<>())
                .put(bound.remainder(), i);
      }
    }
  }

  private static PartitionBound bound(Table partition) {
    return requireNonNull(partition.bound());
  }

  /// Returns the default partition, or null.
  public @Nullable Table defaultPartition() {
    return fallback < 0 ? null : partitions.get(fallback);
  }

  /// Returns the partition for the values of a key, or null.
  public @Nullable Table find(@Nullable Object[] values) {
    int position = position(values);
    return position < 0 ? null : partitions.get(position);
  }

  /// Returns the position in [#partitions] for the values of a key, or -1.
  public int position(@Nullable Object[] values) {
    return switch (key.strategy()) {
      case LIST -> listed.getOrDefault(values[0], fallback);
      case RANGE -> {
        int last = Arrays.asList(values).contains(null) ? -1 : countUpTo(lower, values, true) - 1;
        yield last >= 0 && compare(values, upper.get(last)) < 0 ? last : fallback;
      }
      case HASH -> {
        long hash = PgHash.ofPartitionKey(values);
        for (Map.Entry<Integer, Map<Integer, Integer>> each : byModulus.entrySet()) {
          Integer found = each.getValue().get((int) Long.remainderUnsigned(hash, each.getKey()));
          if (found != null) {
            yield found;
          }
        }
        yield -1;
      }
    };
  }

  /// Returns the positions of the partitions that can hold a key on one side of some leading
  /// values, or equal to them if `inclusive`. The strategy must not be `HASH`.
  public BitSet beyond(@Nullable Object[] prefix, boolean above, boolean inclusive) {
    BitSet found = new BitSet();
    if (key.strategy() == Ddl.Strategy.LIST) {
      (above
              ? listed.subMap(prefix[0], inclusive, null, false)
              : listed.headMap(prefix[0], inclusive))
          .values()
          .forEach(found::set);
    } else {
      @Nullable Object[] edge = Arrays.copyOf(prefix, key.parts().size());
      Arrays.fill(
          edge,
          prefix.length,
          edge.length,
          above == inclusive ? PartitionBound.Limit.MINVALUE : PartitionBound.Limit.MAXVALUE);
      found.set(
          above ? countUpTo(upper, edge, true) : 0,
          above ? upper.size() : countUpTo(lower, edge, inclusive));
    }
    if (fallback >= 0) {
      found.set(fallback);
    }
    return found;
  }

  /// Returns whether the ranges of a key with one part leave no gap from `low` up to `high`.
  public boolean covers(Object low, Object high, boolean inclusive) {
    Object[] reached = {low};
    for (int i = countUpTo(upper, reached, true);
        i < upper.size() && compare(lower.get(i), reached) <= 0;
        i++) {
      reached[0] = requireNonNull(upper.get(i)[0]);
      if (compare(reached, new Object[] {high}) >= (inclusive ? 1 : 0)) {
        return true;
      }
    }
    return false;
  }

  /// Returns a partition that shares a key with a new bound, or null.
  public @Nullable Table overlapping(PartitionBound bound) {
    if (bound.isDefault()) {
      return defaultPartition();
    }
    @Nullable Object[] values = PartitionBound.decode(bound.values(), key);
    int position =
        switch (key.strategy()) {
          case LIST ->
              Arrays.stream(values)
                  .mapToInt(value -> listed.getOrDefault(value, -1))
                  .filter(i -> i >= 0)
                  .findFirst()
                  .orElse(-1);
          case RANGE -> {
            int next = countUpTo(upper, values, true);
            yield next < lower.size()
                    && compare(lower.get(next), PartitionBound.decode(bound.to(), key)) < 0
                ? next
                : -1;
          }
          case HASH ->
              IntStream.range(0, partitions.size())
                  .filter(
                      i -> {
                        PartitionBound other = bound(partitions.get(i));
                        return (other.remainder() - bound.remainder())
                                % Math.min(other.modulus(), bound.modulus())
                            == 0;
                      })
                  .findFirst()
                  .orElse(-1);
        };
    return position < 0 ? null : partitions.get(position);
  }

  /// Returns the number of sorted bounds below some values, or also equal to them.
  private static int countUpTo(
      List<@Nullable Object[]> bounds, @Nullable Object[] values, boolean inclusive) {
    int at = Collections.binarySearch(bounds, values, PartitionMap::compare);
    return at < 0 ? -at - 1 : inclusive ? at + 1 : at;
  }

  /// Compares keys without nulls, or the bounds of ranges.
  public static int compare(@Nullable Object[] a, @Nullable Object[] b) {
    for (int i = 0; i < a.length; i++) {
      if (a[i] instanceof PartitionBound.Limit || b[i] instanceof PartitionBound.Limit) {
        return Integer.compare(side(a[i]), side(b[i]));
      }
      int order = Values.compare(requireNonNull(a[i]), requireNonNull(b[i]));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private static int side(@Nullable Object value) {
    return value == PartitionBound.Limit.MINVALUE
        ? -1
        : value == PartitionBound.Limit.MAXVALUE ? 1 : 0;
  }
}
