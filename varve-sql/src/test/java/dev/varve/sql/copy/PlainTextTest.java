package dev.varve.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PlainTextTest {
  private static final List<SqlType> TYPES =
      List.of(
          SqlType.BOOLEAN,
          SqlType.named("char", List.of(6)),
          SqlType.SMALLINT,
          SqlType.INTEGER,
          SqlType.BIGINT,
          SqlType.DECIMAL,
          SqlType.decimal(6, 2),
          SqlType.DOUBLE,
          SqlType.DATE,
          SqlType.TIMESTAMP,
          SqlType.named("timestamp", List.of(2)),
          SqlType.TIMESTAMPTZ,
          SqlType.named("varchar", List.of(4)));
  private static final List<String> SEEDS =
      List.of(
          "t",
          "aé",
          "12345678",
          "f",
          "-0",
          "32767",
          "-12.50",
          "999999999999999999",
          "9007199254740992.",
          "0.1234567890123456",
          "2024-02-29",
          "0001-01-01 23:59:59",
          "2025-12-31 20:10:09.123456",
          "9999-12-31 19:00:00.5-15",
          "1970-01-01 00:00:00+01");

  private static Object outcome(Supplier<Object> parse) {
    try {
      return parse.get();
    } catch (SqlException e) {
      return e.state();
    }
  }

  private static Object stored(byte[] bytes, SqlType type) {
    ColumnVector vector = new ColumnVector(type, 1);
    vector.set(0, null);
    ColumnParser parser = new ColumnParser(type, vector);
    parser.start(true);
    parser.text(0, bytes, 1, bytes.length, TypeContext.DEFAULT);
    parser.finish(1);
    return vector.get(0);
  }

  @Test
  void agrees_with_the_parser_of_each_type() {
    Random random = new Random(1);
    String alphabet = "01234567890123456789-+.: e";
    int plain = 0;
    for (int i = 0; i < 2000; i++) {
      StringBuilder mutated = new StringBuilder(SEEDS.get(i % SEEDS.size()));
      for (int edits = random.nextInt(3); edits > 0; edits--) {
        int at = random.nextInt(mutated.length());
        char next = alphabet.charAt(random.nextInt(alphabet.length()));
        mutated.replace(at, at + random.nextInt(3), random.nextInt(5) == 0 ? "" : "" + next);
        mutated.append(mutated.isEmpty() ? "." : "");
      }
      String text = mutated.toString();
      byte[] bytes = ("7" + text).getBytes(UTF_8);
      for (SqlType type : TYPES) {
        if (outcome(() -> PlainText.read(bytes, 1, bytes.length, type)) != null || i % 7 == 0) {
          plain++;
          assertEquals(
              outcome(() -> Casts.convert(text, SqlType.TEXT, type, false, TypeContext.DEFAULT)),
              outcome(
                  () -> PlainText.decode(bytes, 1, bytes.length - 1, type, TypeContext.DEFAULT)),
              text + " as " + type);
          assertEquals(
              outcome(
                  () -> PlainText.decode(bytes, 1, bytes.length - 1, type, TypeContext.DEFAULT)),
              outcome(() -> stored(bytes, type)),
              text + " as " + type);
        }
      }
    }
    assertTrue(plain > 4000);
  }
}
