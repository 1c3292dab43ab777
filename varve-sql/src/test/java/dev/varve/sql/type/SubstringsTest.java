package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class SubstringsTest {
  /// Nearly periodic text makes many attempts fail late, which starts the two-way search.
  @Test
  void search_agrees_with_the_jdk() {
    Random random = new Random(1);
    for (int i = 0; i < 50_000; i++) {
      StringBuilder built = new StringBuilder(Integer.toString(random.nextInt(81), 3).repeat(150));
      for (int changes = random.nextInt(6); changes > 0; changes--) {
        built.setCharAt(random.nextInt(built.length()), (char) ('0' + random.nextInt(3)));
      }
      int start = random.nextInt(built.length() - 60);
      String part = built.substring(start, start + random.nextInt(60));
      built.setCharAt(random.nextInt(built.length()), '1');
      String text = built.toString();
      int from = random.nextInt(20);
      int to = text.length() - random.nextInt(20);
      assertEquals(
          text.indexOf(part, from, to),
          Substrings.indexOf(text, part, from, to),
          () -> part + " in " + text);
    }
  }
}
