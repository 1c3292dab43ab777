package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class TextSizeTest {
  @Test
  void long_text_counts_the_bytes_that_its_string_takes() {
    assertEquals(5000, Values.size("é".repeat(5000)));
    assertEquals(10_000, Values.size("é".repeat(4999) + "€"));
  }
}
