package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A function or cast whose result or work can be large, and is charged to the statement.
final class ValueBuilder extends Evaluator {
  /// The objects for one member or element of a JSON document that is taken apart.
  private static final int ELEMENT_BYTES = 80;

  private final Body body;

  ValueBuilder(SqlType type, Body body) {
    super(type);
    this.body = body;
  }

  static boolean applies(SqlType result, Evaluator... args) {
    return result.kind() == SqlType.Kind.TEXT
        || result.kind() == SqlType.Kind.BYTES
        || result.kind() == SqlType.Kind.JSON
        || (result.kind() == SqlType.Kind.OTHER && result.layout() == SqlType.Layout.OBJECT)
        || Arrays.stream(args).anyMatch(arg -> arg.type.kind() == SqlType.Kind.JSON);
  }

  /// Charges a buffer and a result of the arguments' size. A function that needs more says so.
  static void prepare(Environment environment, @Nullable Object[] arguments) {
    long bytes = 2 * Values.sizeOfAll(arguments);
    if (bytes >= LARGE_BYTES) {
      WorkMeter.spend(bytes);
      for (Object argument : arguments) {
        if (argument instanceof Json json) {
          bytes += ELEMENT_BYTES * json.text().chars().filter(c -> c == ',').count();
        }
      }
      environment.functions().chargeScratch(bytes);
    }
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    Object value = body.value(batch, row);
    long bytes = Values.size(value);
    WorkMeter.spendIfLarge(bytes);
    hold(bytes);
    return value;
  }
}
