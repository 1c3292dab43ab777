package dev.varve.sql.exec.eval;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Threads and window frames divide a group's rows differently in each run. Every division and
/// every way of adding rows must give the same result.
final class AccumulatorLawsTest {
  record Input(SqlType type, SqlType sumType, String values) {}

  static List<Input> inputs() {
    return List.of(
        new Input(
            SqlType.BIGINT, SqlType.DECIMAL, "9223372036854775807|null|9223372036854775807|-3|7"),
        new Input(SqlType.BIGINT, SqlType.DECIMAL, "4|-9223372036854775808|-9223372036854775808|7"),
        new Input(SqlType.decimal(18, 2), SqlType.DECIMAL, "1.50|-0.25|9999999999999999.99|3"),
        new Input(SqlType.decimal(18, 2), SqlType.DECIMAL, "1.50|NaN|null|3"),
        new Input(
            SqlType.DECIMAL, SqlType.DECIMAL, "1.5|1e30|0.125|null|999999999999999999|2.0000"),
        new Input(SqlType.DOUBLE, SqlType.DOUBLE, "0.5|-2|8|0.25"),
        new Input(SqlType.DOUBLE, SqlType.DOUBLE, "1|1e308|1e308|null|2"),
        new Input(
            SqlType.INTERVAL, SqlType.INTERVAL, "1 day|2000000000 months|2000000000 months|1 s"));
  }

  @ParameterizedTest
  @MethodSource("inputs")
  void each_division_gives_the_result_of_single_rows(Input input) {
    String[] texts = input.values.split("\\|", -1);
    Batch batch = new Batch(1);
    batch.columns[0] = new ColumnVector(input.type, texts.length);
    for (String text : texts) {
      batch.columns[0].set(
          batch.size++, text.equals("null") ? null : Casts.convert(text, input.type));
    }
    int[] args = {0};
    check(
        batch,
        () -> new Sum(args, input.type, input.sumType, Intrinsic.SUM_OR_NULL, Tuning.STANDARD));
    check(
        batch,
        () -> new Sum(args, input.type, input.sumType, Intrinsic.AVG_OR_NULL, Tuning.STANDARD));
    check(batch, () -> new Accumulators.Extreme(args, input.type, -1));
    check(batch, () -> new Accumulators.Extreme(args, input.type, 1));
    check(batch, () -> new Accumulators.Count(args));
  }

  private static void check(Batch batch, Supplier<Accumulator> create) {
    Accumulator single = create.get();
    single.reserve(1);
    IntStream.range(0, batch.size).forEach(row -> single.add(batch, row, 0));
    Object expected = single.result(0);
    Accumulator parts = create.get();
    parts.reserve(2);
    parts.addToFirst(batch, new int[batch.size]);
    assertEquals(expected, parts.result(0));
    for (int cut = 1; cut < batch.size; cut++) {
      parts.clear(0);
      parts.clear(1);
      if (cut % 2 == 0 && parts.takesRuns(batch)) {
        parts.addRun(batch, 0, cut, 0);
        parts.addRun(batch, cut, batch.size, 1);
      } else {
        int[] groups = new int[batch.size];
        Arrays.fill(groups, cut, batch.size, 1);
        parts.addAll(batch, groups);
      }
      Accumulator merged = create.get();
      merged.reserve(1);
      merged.merge(0, parts, 0);
      merged.merge(0, parts, 1);
      assertEquals(expected, merged.result(0), "cut at " + cut);
    }
  }
}
