package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LiteralFuzzTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          ltree;          a.b_1.é
          lquery;         a@*|b%.*{1,2}.!c{,3}
          ltxtquery;      a* & !(b | c@)
          cube; [(1,2e1),(-3,4.5)]
          query_int; 1 & !(22 | -3)
          pg_snapshot; 10:20:12,15
          int4multirange; {[1,"3"), empty, (5,)}
          """)
  void mutated_text_is_rejected_or_reads_back(String name, String sample) {
    DataType type = SqlType.named(name, List.of()).definition();
    String signs = sample + "\\\"9😀";
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 5000; i++) {
      StringBuilder text = new StringBuilder(sample);
      for (int n = random.nextInt(4); n >= 0; n--) {
        int at = random.nextInt(text.length() + 1);
        int from = random.nextInt(signs.length());
        text.replace(at, at + random.nextInt(4), signs.substring(from, from + random.nextInt(2)));
      }
      Object value;
      try {
        value = Casts.parse(text.toString(), type.type(), TypeContext.DEFAULT);
      } catch (SqlException _) {
        continue;
      }
      accepted++;
      assertEquals(0, type.compare(value, type.parse(value.toString(), TypeContext.DEFAULT)));
    }
    assertTrue(accepted > 50);
  }
}
