package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AppendHistoryTest {
  private final AppendHistory history = new AppendHistory();

  private void assertRejected(String problem, String... values) {
    String message =
        assertThrows(AssertionError.class, () -> history.check(List.of(values))).getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void rejects_write_skew() {
    history.begin(0, Set.of(0)).succeeded(9, Map.of(0, "", 1, ""));
    history.begin(0, Set.of(1)).succeeded(9, Map.of(0, "", 1, ""));
    assertRejected("depends on itself", "0 ", "1 ");
  }

  @Test
  void rejects_a_stale_read() {
    history.begin(0, Set.of(0)).succeeded(1, Map.of(0, ""));
    history.begin(2, Set.of()).succeeded(3, Map.of(0, ""));
    assertRejected("depends on a later one", "0 ");
  }

  @Test
  void rejects_half_of_a_transaction_with_an_unknown_outcome() {
    history.begin(0, Set.of(0, 1));
    assertRejected("lost a write", "0 ", "");
  }

  @Test
  void rejects_a_write_that_is_applied_twice() {
    history.begin(0, Set.of(0));
    assertRejected("depends on itself", "0 0 ");
  }

  @Test
  void rejects_the_write_of_a_failed_transaction() {
    history.begin(0, Set.of(0)).failed();
    assertRejected("has an effect", "0 ");
  }

  @Test
  void rejects_a_dirty_read() {
    history.begin(0, Set.of(0));
    history.begin(0, Set.of()).succeeded(1, Map.of(0, "0 "));
    assertRejected("is gone", "");
  }
}
