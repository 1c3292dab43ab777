package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.format.FormatPage;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TextOrderTest {
  @Test
  void weights_match_the_format_page() {
    FormatPage.read("sql-terms").require("weights", new TextOrder("es").key("Añ z"));
  }

  @Test
  void the_orders_of_sqlite_have_the_text_as_their_key() {
    assertEquals("aÉ_ ", new String(new TextOrder("und-u-ks-level2-x-nocase").key("AÉ_ "), UTF_8));
    assertEquals(" A\t", new String(new TextOrder("und-u-ks-level3-x-rtrim").key(" A\t  "), UTF_8));
  }

  @Test
  void combining_marks_are_sorted_only_within_pieces_of_64() {
    TextOrder order = new TextOrder("en");
    String mixed = "\u0301\u0316".repeat(32);
    String sorted = "\u0316".repeat(32) + "\u0301".repeat(32);
    byte[] key = order.key("a" + mixed.repeat(2));
    assertTrue(Arrays.equals(key, order.key("a" + sorted.repeat(2))));
    assertFalse(Arrays.equals(key, order.key("a" + "\u0316".repeat(64) + "\u0301".repeat(64))));
  }

  @Test
  void any_locale_is_read_or_rejected_and_orders_any_text() {
    Random random = new Random(3);
    List<String> words =
        List.of(
            "en", "tr", "da", "-", "-u-", "@", "=", ";", "ks", "kn", "level1", "_US", ".utf8", "ka",
            "shifted", "x");
    int read = 0;
    for (int i = 0; i < 2000; i++) {
      String locale =
          random
              .ints(1 + random.nextInt(5), 0, words.size())
              .mapToObj(words::get)
              .collect(Collectors.joining());
      try {
        TextOrder order = new TextOrder(locale);
        String text = new String(random.ints(6, 0, 1 << (6 + random.nextInt(12))).toArray(), 0, 6);
        assertTrue(Arrays.compareUnsigned(order.key(text), order.key(text + "b")) < 0, locale);
        read++;
      } catch (SqlException e) {
        assertEquals(SqlState.FEATURE_NOT_SUPPORTED, e.state());
      }
    }
    assertTrue(read > 100);
  }
}
