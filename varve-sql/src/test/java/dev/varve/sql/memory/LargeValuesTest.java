package dev.varve.sql.memory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class LargeValuesTest {
  private final LargeValues pool = new LargeValues(100, 10_000);
  private final LargeValues.Loan first = pool.new Loan();
  private final LargeValues.Loan second = pool.new Loan();

  private static boolean borrow(LargeValues.Loan loan, long bytes) throws InterruptedException {
    return loan.borrow(bytes, 0, () -> {});
  }

  @Test
  void a_borrower_has_memory_for_all_copies_until_it_repays_the_last() throws Exception {
    assertTrue(borrow(first, 100));
    assertFalse(borrow(second, 1));
    assertFalse(borrow(first, 301));
    assertTrue(borrow(first, 300));
    assertFalse(borrow(first, 101));
    first.repay(399);
    assertFalse(borrow(second, 1));
    first.repay(1);
    assertTrue(borrow(second, 50));
    assertTrue(borrow(first, 50));
    assertFalse(borrow(first, 201));
  }

  @Test
  void a_waiter_is_not_overtaken_and_leaves_when_cancelled() throws Exception {
    assertTrue(borrow(first, 60));
    LargeValues.Loan third = pool.new Loan();
    assertThrows(
        CancellationException.class,
        () ->
            second.borrow(
                100,
                Long.MAX_VALUE,
                () -> {
                  assertFalse(assertDoesNotThrow(() -> borrow(third, 1)));
                  throw new CancellationException();
                }));
    assertTrue(borrow(third, 1));
    third.repay(1);
    assertTrue(second.borrow(100, Long.MAX_VALUE, () -> first.repay(first.bytes)));
  }

  @Test
  void at_most_half_of_the_heap_is_lent() {
    assertEquals(200, new LargeValues(100, 400).capacity);
  }
}
