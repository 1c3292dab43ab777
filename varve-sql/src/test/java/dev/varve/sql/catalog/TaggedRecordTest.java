package dev.varve.sql.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.format.FormatPage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TaggedRecordTest {
  /// The record that release 0.1.1 wrote for `t (id SERIAL PRIMARY KEY, p INT DEFAULT 1 UNIQUE
  /// REFERENCES t ON DELETE CASCADE CHECK (p > 0))`.
  private static final String RELEASED =
      """
      00000001000000017400000001000000040000000200000002696400000007494e5445474552000000000000
      00000100010000000000000000017000000007494e5445474552000000000000000000010000000131000000
      00010000000002000000020000000100000006745f706b657900000001000000040000000562747265650000
      00075052494d4152590000000100000000000000010000000000010000000200000007745f705f6b65790000
      00020000000400000005627472656500000006554e4951554500000001000000010000000100000000000100
      00000100000009745f705f636865636b0000000570203e20300000000100000008745f705f666b6579000000
      010000000100000001000000010000000743415343414445000000094e4f5f414354494f4e
      """;

  private static final byte[] SAMPLE =
      TaggedRecord.encode(
          out ->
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

  @Test
  void released_table_is_read_and_round_trips() {
    Table table = TableCodec.decode(HexFormat.of().parseHex(RELEASED.replace("\n", "")));
    assertTrue(table.columns().getFirst().autoIncrement());
    assertEquals("1", table.columns().getLast().defaultSql());
    assertEquals(List.of(new Check("t_p_check", "p > 0")), table.checks());
    assertEquals(ForeignKey.Action.CASCADE, table.foreignKeys().getFirst().onDelete());
    assertTrue(table.indexes().stream().allMatch(Index::isConstraint));
    assertEquals(table, TableCodec.decode(TableCodec.encode(table)));
  }
}
