package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StringLiteralTest {
  @AutoClose private final Database database = Database.inMemory();

  private Object value(String expression) {
    try (Session session = database.session();
        SqlResult result = session.execute("SELECT " + expression)) {
      return result.next()[0];
    }
  }

  @Test
  void strings_on_separate_lines_are_one() {
    assertEquals("ab'c", value("'a'\n'b''' -- it's a note\n\t'c'"));
    assertEquals("a\n", value("E'a'\n'\\n'"));
    assertThrows(SqlException.class, () -> value("'a' 'b'"));
  }

  @Test
  void random_escapes_are_read_or_rejected() {
    String[] parts = "\\ \\u \\U \\x \\+ 00 d83d de00 7 g ' '' \n -- 😀 UESCAPE !".split(" ", -1);
    String[] prefixes = {"'", "E'", "U&'"};
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      StringBuilder literal = new StringBuilder(prefixes[i % prefixes.length]);
      for (int n = random.nextInt(8); n > 0; n--) {
        literal.append(parts[random.nextInt(parts.length)]);
      }
      try {
        value(literal + "'");
      } catch (SqlException e) {
        assertNotEquals(SqlState.INTERNAL_ERROR, e.state(), literal::toString);
      }
    }
  }
}
