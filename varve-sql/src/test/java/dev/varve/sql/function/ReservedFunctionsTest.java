package dev.varve.sql.function;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReservedFunctionsTest {
  @Test
  void every_released_function_still_exists() {
    FunctionRegistry functions = new FunctionRegistry();
    // The binder turns these three into a cast or a negation.
    assertEquals(
        List.of("!~", "!~*", "date"),
        ReservedFunctions.NAMES.stream()
            .filter(name -> !functions.contains(name))
            .sorted()
            .toList());
  }
}
