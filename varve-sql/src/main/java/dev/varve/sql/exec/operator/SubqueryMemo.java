package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The results of a correlated subquery by its outer values. It gives up if those hardly repeat,
/// and stops growing when memory is short.
final class SubqueryMemo {
  private static final int ENTRY_BYTES = 128;
  private static final int BYTES_MAX = 4 << 20;

  /// The entries beyond which there must be one hit for every four.
  private static final int TRIAL_ENTRIES = 4096;

  private record Result(@Nullable Object value) {}

  private final Environment.Slot[] slots;
  private final Workspace.Account memory;
  private final Map<List<@Nullable Object>, Result> results = new HashMap<>();
  private long bytes;
  private long hits;

  SubqueryMemo(Environment environment, Subquery subquery) {
    slots = subquery.correlation().stream().map(environment::slot).toArray(Environment.Slot[]::new);
    memory = environment.workspace.account();
  }

  /// Returns whether a subquery has one plain result, and `equals` tells its outer values apart.
  static boolean suits(Subquery subquery) {
    return (subquery.kind() == Subquery.Kind.VALUE || subquery.kind() == Subquery.Kind.EXISTS)
        && !subquery.correlation().isEmpty()
        && isPlain(subquery.type())
        && subquery.correlation().stream().allMatch(column -> isPlain(column.type()));
  }

  private static boolean isPlain(SqlType type) {
    return type.isNumeric()
        || type.isDateTime()
        || type.kind() == SqlType.Kind.TEXT
        || type.kind() == SqlType.Kind.BOOLEAN
        || type.kind() == SqlType.Kind.UUID;
  }

  /// Returns the result for the current outer values, from `query` unless it is known.
  @Nullable Object get(Supplier<@Nullable Object> query) {
    if (results.size() > TRIAL_ENTRIES + 4 * hits) {
      return query.get();
    }
    List<@Nullable Object> key = new ArrayList<>(slots.length);
    long size = ENTRY_BYTES;
    for (Environment.Slot slot : slots) {
      key.add(slot.value);
      size += Values.memoryBytes(slot.value);
    }
    Result known = results.get(key);
    if (known != null) {
      hits++;
      return known.value;
    }
    Object value = query.get();
    size += Values.memoryBytes(value);
    if (bytes + size <= BYTES_MAX && memory.resize(bytes + size)) {
      bytes += size;
      results.put(key, new Result(value));
    }
    return value;
  }

  void clear() {
    results.clear();
    memory.release();
    bytes = 0;
    hits = 0;
  }
}
