package dev.varve.sql.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.format.FormatPage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TaggedRecordTest {

  private static final byte[] SAMPLE =
      TaggedRecord.encode(out ->
          out.number(1, -3)
              .number(2, 0)
              .texts(3, List.of("a", "bc"))
              .record(4, true, (nested, flag) -> nested.flag(1, flag)));

  private static List<Object> sample(TaggedRecord.Reader in) {
    return List.of(in.number(1), in.number(2), in.texts(3), in.record(4, nested -> nested.flag(1)));
  }

  private static SqlState failure(byte[] bytes) {
    return assertThrows(SqlException.class, () -> TaggedRecord.decode(bytes, in -> in.number(1)))
        .state();
  }

  @Test
  void example_matches_the_format_page() {
    FormatPage.read("sql").require("tagged", SAMPLE);
    assertEquals(
        List.of(-3L, 0L, List.of("a", "bc"), true),
        TaggedRecord.decode(SAMPLE, TaggedRecordTest::sample));
  }

  @Test
  void extreme_numbers_round_trip() {
    List<Long> numbers = List.of(Long.MIN_VALUE, -1L, 0L, 64L, Long.MAX_VALUE);
    assertEquals(
        numbers,
        TaggedRecord.decode(
            TaggedRecord.encode(out -> out.numbers(1, numbers)), in -> in.numbers(1)));
  }

  @Test
  void unknown_field_or_version_is_rejected_unless_ignorable() {
    assertEquals(SqlState.FEATURE_NOT_SUPPORTED, failure(SAMPLE));
    assertEquals(SqlState.FEATURE_NOT_SUPPORTED, failure(new byte[] {-1, 2}));
    byte[] hint = TaggedRecord.encode(out -> out.number(1, 7).text(TaggedRecord.IGNORABLE, "x"));
    assertEquals(7L, TaggedRecord.<Long>decode(hint, in -> in.number(1)));
  }

  @Test
  void corrupt_bytes_cause_only_sql_errors() {
    Random random = new Random(1);
    int rejected = 0;
    for (int i = 0; i < 5000; i++) {
      byte[] bytes = Arrays.copyOf(SAMPLE, 1 + random.nextInt(SAMPLE.length + 4));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        TaggedRecord.decode(bytes, TaggedRecordTest::sample);
      } catch (SqlException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 4000);
  }
}
