package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.txn.StatementTotals.Totals;
import org.junit.jupiter.api.Test;

final class StatementTotalsTest {
  private final StatementTotals all = new StatementTotals();
  private final StatementTotals.Key key = new StatementTotals.Key("ada", 0, -1);

  @Test
  void runs_add_up_to_their_mean_and_deviation() {
    for (int millis : new int[] {4, 2, 9}) {
      all.add(key, "q", 10, millis * 1_000_000L);
    }
    Totals totals = all.snapshot().get(key);
    assertEquals(new Totals("q", totals.since(), 3, 30, 15, 2, 9, 1 + 9 + 16), totals);
    assertEquals(5, totals.mean());
  }

  @Test
  void the_least_called_tenth_is_evicted() {
    all.add(key, "q", 0, 1);
    all.add(key, "q", 0, 1);
    for (int shape = 0; shape < StatementTotals.STATEMENTS_MAX; shape++) {
      all.add(new StatementTotals.Key("ada", 0, shape), "other", 0, 1);
    }
    assertEquals(StatementTotals.STATEMENTS_MAX * 9 / 10 + 1, all.snapshot().size());
    assertEquals(2, all.snapshot().get(key).calls());
  }
}
