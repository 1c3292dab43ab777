package dev.varve.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class DefaultMemoryTest {
  @Test
  void the_property_lowers_the_default_budget_and_never_raises_it() {
    ByteSize half = StoreOptions.defaults().memory();
    assertEquals(half, StoreOptions.defaultMemory(null));
    assertEquals(ByteSize.ofMebibytes(2), StoreOptions.defaultMemory("2MiB"));
    assertEquals(half, StoreOptions.defaultMemory("9000GiB"));
    for (String bad : new String[] {"", "much", "4KiB"}) {
      String message =
          assertThrows(UsageException.class, () -> StoreOptions.defaultMemory(bad)).getMessage();
      assertTrue(message.startsWith("-Dvarve.memory=" + bad + ": "), message);
    }
  }
}
