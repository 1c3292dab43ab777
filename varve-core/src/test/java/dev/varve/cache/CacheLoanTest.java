package dev.varve.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class CacheLoanTest {
  private final MemoryBudget budget = new MemoryBudget(1000);

  @Test
  void a_loan_never_exceeds_the_budget() {
    budget.use(700);
    try (CacheLoan loan = CacheLoan.from(budget)) {
      loan.raiseTo(100);
      assertEquals(800, budget.used());
      loan.raiseTo(5000);
      assertEquals(1000, budget.used());
    }
    assertEquals(700, budget.used());
  }

  @Test
  void a_writer_takes_the_loan_back() {
    try (CacheLoan loan = CacheLoan.from(budget)) {
      loan.raiseTo(1000);
      assertTrue(budget.fits(900));
      budget.use(900);
      assertEquals(100, loan.cachedBytes());
    }
    assertEquals(900, budget.used());
  }
}
