package dev.varve.sql.type.jsonpath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonPathTest {
  private static final DataType TYPE = JsonPathType.JSONPATH.definition();

  private static Object storedAndRead(JsonPath path) {
    byte[] bytes = TYPE.toBytes(path);
    return TYPE.fromBytes(bytes, 0, bytes.length);
  }

  @Test
  void random_paths_are_rejected_or_can_be_stored() {
    String[] parts =
        "$ $ $ @ .a .* [*] [0] [last] .** ?( ( ) ) ! - + * == && || 1 1.5 0x \"s\" \" \\u $v exists( .size() to , like_regex is unknown"
            .split(" ", -1);
    Random random = new Random(1);
    int valid = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder(random.nextBoolean() ? "$" : "($");
      for (int n = random.nextInt(7); n > 0; n--) {
        text.append(parts[random.nextInt(parts.length)]).append(random.nextBoolean() ? " " : "");
      }
      JsonPath path;
      try {
        path = JsonPath.parse(text.toString());
      } catch (SqlException e) {
        assertEquals(SqlState.SYNTAX_ERROR, e.state(), text.toString());
        continue;
      }
      assertEquals(path, storedAndRead(path), text.toString());
      valid++;
    }
    assertTrue(valid > 1000);
  }

  @Test
  void depth_is_limited_and_the_deepest_paths_can_be_stored() {
    for (String part : List.of(".a", "+1", "(", "-")) {
      boolean prefix = part.length() == 1;
      for (int count : new int[] {190, 100_000}) {
        String text =
            prefix
                ? part.repeat(count) + "$" + ")".repeat(part.equals("(") ? count : 0)
                : "$" + part.repeat(count);
        if (count < 200) {
          assertEquals(JsonPath.parse(text), storedAndRead(JsonPath.parse(text)));
        } else {
          assertEquals(
              SqlState.STATEMENT_TOO_COMPLEX,
              assertThrows(SqlException.class, () -> JsonPath.parse(text)).state());
        }
      }
    }
  }
}
