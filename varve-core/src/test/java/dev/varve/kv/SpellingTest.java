package dev.varve.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SpellingTest {
  @ParameterizedTest
  @CsvSource({
    "'', '', 0",
    "'', lsm, 3",
    "memory, memory, 0",
    "memory, memry, 1",
    "memory, memery, 1",
    "memory, memroy, 1",
    "memory, emmoyr, 2",
    "kitten, sitting, 3",
    "ca, abc, 3"
  })
  void distance_counts_edits_in_both_directions(String a, String b, int edits) {
    assertEquals(edits, Spelling.distance(a, b));
    assertEquals(edits, Spelling.distance(b, a));
  }

  @Test
  void nearest_returns_the_first_best_candidate_within_the_limit() {
    List<String> engines = List.of("rbtree", "btree", "hash", "cash");
    assertEquals(Optional.of("btree"), Spelling.nearest("BTERE", engines));
    assertEquals(Optional.of("hash"), Spelling.nearest("ash", engines));
    assertEquals(Optional.empty(), Spelling.nearest("columnar", engines));
    assertEquals(Optional.empty(), Spelling.nearest("hash", List.of()));
  }
}
