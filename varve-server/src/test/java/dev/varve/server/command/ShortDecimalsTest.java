package dev.varve.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.server.reply.CommandException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShortDecimalsTest {
  @Test
  void decimals_parse_as_the_jdk_parses_them() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(1, 19), 0, 10).forEach(text::append);
      text.insert(random.nextInt(text.length() + 1), random.nextBoolean() ? "." : "");
      text.insert(0, random.nextBoolean() ? "-" : "");
      assertEquals(Double.parseDouble(text.toString()), parse(text.toString()), text::toString);
    }
    for (String bad : List.of("", "-", ".", "-.", "1.2.3", "1-", "--1", "1 ")) {
      assertThrows(CommandException.class, () -> parse(bad), bad);
    }
  }

  private static double parse(String text) {
    return Numbers.parseDouble(text.getBytes(ISO_8859_1), Numbers.NOT_FLOAT);
  }
}
