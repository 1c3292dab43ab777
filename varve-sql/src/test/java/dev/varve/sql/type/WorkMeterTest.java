package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class WorkMeterTest {
  private final SqlException cancelled = new SqlException(SqlState.QUERY_CANCELED, "cancelled");

  private void fail() {
    throw cancelled;
  }

  private static String workIgnoringErrors() {
    try {
      WorkMeter.spend(WorkMeter.INTERVAL);
      return "done";
    } catch (SqlException _) {
      return "ignored";
    }
  }

  @Test
  void code_that_ignores_errors_cannot_ignore_a_cancellation() {
    Supplier<String> work = WorkMeterTest::workIgnoringErrors;
    assertSame(cancelled, assertThrows(SqlException.class, () -> WorkMeter.run(this::fail, work)));
    assertNull(WorkMeter.currentCheck());
  }

  @Test
  void work_without_a_check_is_not_stopped_by_an_outer_one() {
    assertEquals(
        "done",
        WorkMeter.run(this::fail, () -> WorkMeter.run(null, WorkMeterTest::workIgnoringErrors)));
  }
}
