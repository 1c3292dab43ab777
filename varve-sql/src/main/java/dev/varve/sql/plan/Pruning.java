package dev.varve.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PartitionMap;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the partitions that can hold rows for some conditions.
///
/// @param operands the values with which the conditions compare partition keys
/// @param root the conditions for the table that is read
/// @param branches the position in the plan of each leaf, by its id
public record Pruning(List<Scalar> operands, Level root, Map<Integer, Integer> branches) {
  /// The conditions on the key of one table, and the levels of its partitioned partitions by id.
  public record Level(PartitionMap map, Test test, Map<Integer, Level> below) {
    /// Passes each leaf that may have rows. A null among the values of the operands is unknown.
    public void visit(@Nullable Object[] values, Consumer<Table> leaves) {
      BitSet found = test.partitions(map, values);
      for (int i = found.nextSetBit(0); i >= 0; i = found.nextSetBit(i + 1)) {
        Table partition = map.partitions.get(i);
        if (partition.isPartitioned()) {
          requireNonNull(below.get(partition.id())).visit(values, leaves);
        } else {
          leaves.accept(partition);
        }
      }
    }
  }

  /// A condition on a partition key.
  public sealed interface Test {
    /// Returns the positions of the partitions in which it can hold.
    BitSet partitions(PartitionMap map, @Nullable Object[] values);
  }

  /// Holds if one of several tests does.
  public record Any(List<Test> tests) implements Test {
    @Override
    public BitSet partitions(PartitionMap map, @Nullable Object[] values) {
      BitSet found = new BitSet();
      tests.forEach(test -> found.or(test.partitions(map, values)));
      return found;
    }
  }

  /// Compares a part of the key with an operand. [Op#ANY] is an equality with an element of it, and
  /// [Op#IS_NULL] has no operand.
  public record Comparison(int part, Op op, int operand) {}

  /// Holds if all comparisons and further tests do.
  public record All(List<Comparison> comparisons, List<Test> tests) implements Test {
    @Override
    public BitSet partitions(PartitionMap map, @Nullable Object[] values) {
      BitSet found = new BitSet();
      found.set(0, map.partitions.size());
      tests.forEach(test -> found.and(test.partitions(map, values)));
      @Nullable Object[] key = new Object[map.key.parts().size()];
      BitSet fixed = new BitSet();
      for (Comparison each : comparisons) {
        if (each.op == Op.IS_NULL || (each.op == Op.EQ && values[each.operand] != null)) {
          key[each.part] = each.op == Op.EQ ? values[each.operand] : null;
          fixed.set(each.part);
        }
      }
      int known = fixed.nextClearBit(0);
      found.and(equalTo(map, Arrays.copyOf(key, known)));
      for (Comparison each : comparisons) {
        if (each.op == Op.IS_NULL
            || each.op == Op.EQ
            || each.part > known
            || values[each.operand] == null) {
          continue;
        }
        @Nullable Object[] prefix = Arrays.copyOf(key, each.part + 1);
        prefix[each.part] = values[each.operand];
        if (each.op == Op.ANY) {
          found.and(equalToAny(map, prefix));
        } else if (isOrdered(map, prefix)) {
          found.and(map.beyond(prefix, each.op.holds(1), each.op.holds(0)));
        }
      }
      if (map.defaultPartition() != null
          && map.key.strategy() == Ddl.Strategy.RANGE
          && key.length == 1
          && isCovered(map, values)) {
        found.clear(map.partitions.size() - 1);
      }
      return found;
    }

    /// Returns whether all keys between a lower and an upper bound have a partition of their own.
    private boolean isCovered(PartitionMap map, @Nullable Object[] values) {
      for (Comparison low : comparisons) {
        Object from = low.op == Op.GT || low.op == Op.GE ? values[low.operand] : null;
        for (Comparison high : comparisons) {
          Object to = high.op == Op.LT || high.op == Op.LE ? values[high.operand] : null;
          if (from != null && to != null && map.covers(from, to, high.op == Op.LE)) {
            return true;
          }
        }
      }
      return false;
    }
  }

  private static boolean isOrdered(PartitionMap map, @Nullable Object[] prefix) {
    return map.key.strategy() != Ddl.Strategy.HASH
        && prefix.length > 0
        && !Arrays.asList(prefix).contains(null);
  }

  /// Returns the partitions for the keys that start with some values.
  private static BitSet equalTo(PartitionMap map, @Nullable Object[] prefix) {
    BitSet found = new BitSet();
    if (prefix.length == map.key.parts().size()) {
      int position = map.position(prefix);
      found.set(Math.max(0, position), position + 1);
    } else if (isOrdered(map, prefix)) {
      found.or(map.beyond(prefix, true, true));
      found.and(map.beyond(prefix, false, true));
    } else {
      found.set(0, map.partitions.size());
    }
    return found;
  }

  /// Like [#equalTo], where the last value is an array of choices.
  private static BitSet equalToAny(PartitionMap map, @Nullable Object[] prefix) {
    BitSet found = new BitSet();
    if (!(prefix[prefix.length - 1] instanceof ArrayValue array)) {
      return equalTo(map, new Object[0]);
    }
    for (Object element : array.elements()) {
      if (element != null) {
        prefix[prefix.length - 1] = element;
        found.or(equalTo(map, prefix));
      }
    }
    return found;
  }

  /// Returns the branches to read, in the order of the plan.
  public <T> List<T> select(@Nullable Object[] values, List<T> all) {
    List<T> chosen = new ArrayList<>();
    root.visit(
        values,
        leaf -> {
          Integer position = branches.get(leaf.id());
          if (position != null) {
            chosen.add(all.get(position));
          }
        });
    return chosen;
  }
}
