package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ArrayValueTest {
  @Test
  void changes_leave_earlier_versions_intact() {
    Random random = new Random(1);
    List<@Nullable Object> model = new ArrayList<>(List.of(0L));
    ArrayValue array = ArrayValue.of(SqlType.BIGINT, model);
    IdentityHashMap<ArrayValue, ArrayValue> copies = new IdentityHashMap<>();
    for (long i = 0; i < 70_000; i++) {
      Object value = random.nextInt(9) == 0 ? null : i;
      int position = random.nextBoolean() ? model.size() : random.nextInt(model.size());
      if (position == model.size()) {
        model.add(value);
      }
      model.set(position, value);
      array = array.withAt(position, Collections.singletonList(value));
      if (random.nextInt(model.size()) < 8) {
        copies.put(array, ArrayValue.of(SqlType.BIGINT, model));
        array = random.nextBoolean() ? array : ArrayValue.of(SqlType.BIGINT, model);
      }
    }
    copies.forEach(
        (version, copy) -> {
          assertEquals(copy, version);
          assertEquals(copy.memoryBytes(), version.memoryBytes());
        });
  }

  @Test
  void only_changed_elements_are_fitted_again() {
    AtomicInteger conversions = new AtomicInteger();
    ArrayValue array = ArrayValue.of(SqlType.BIGINT, List.of(0L));
    for (int i = 1; i < 1000; i++) {
      array =
          array
              .withAt(i, List.of(0L))
              .fit(array.type(), SqlType.BIGINT, _ -> (long) conversions.incrementAndGet());
    }
    assertEquals(1000, conversions.get());
    assertEquals(1000L, array.get(999));
  }
}
