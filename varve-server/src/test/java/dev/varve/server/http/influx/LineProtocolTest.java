package dev.varve.server.http.influx;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.ingest.Reading;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LineProtocolTest {
  private static final Instant NOW = Instant.ofEpochSecond(77);

  private static List<Reading> read(LineProtocol lines) {
    List<Reading> readings = new ArrayList<>();
    lines.forEach(readings::add);
    return readings;
  }

  @Test
  void reads_each_type_comments_and_line_ends() {
    String text =
        String.join(
            "\r\n",
            "# note=\"",
            "",
            "  m,t=\"x f=1,i=-2i,u=18446744073709551615u,b=F,s=\"a\\n\nb\"  -5 ",
            "n e=1e3");
    Map<String, Object> fields =
        Map.of(
            "t",
            "\"x",
            "f",
            1.0,
            "i",
            -2L,
            "u",
            new BigDecimal("18446744073709551615"),
            "b",
            false,
            "s",
            "a\\n\nb");
    assertEquals(
        List.of(
            new Reading("m", Instant.ofEpochMilli(-5), fields, Set.of("t")),
            new Reading("n", NOW, Map.of("e", 1000.0))),
        read(new LineProtocol(text.getBytes(UTF_8), 1_000_000, NOW)));
  }

  @Test
  void an_invalid_line_is_counted_and_the_next_one_is_read() {
    for (String line :
        List.of(
            "m",
            "m ",
            "m,t f=1",
            "m,t= f=1",
            ",t=1 f=1",
            "m f",
            "m f=",
            "m =1",
            "m f=1,",
            "m f=x",
            "m f=NaN",
            "m f=1d",
            "m f=0x1p3",
            "m f=1e999",
            "m f=1.5i",
            "m f=-1u",
            "m f=i",
            "m f=9223372036854775808i",
            "m f=1 x",
            "m f=1 1 1",
            "m f=1 1.5",
            "m f=1 9300000000",
            "m f=\"a\"b",
            "m,t=1,t=2 f=1",
            "m,t=C:\\\\ f=1",
            "m".repeat(4097) + " f=1")) {
      byte[] text = ("ok f=1\n" + line + "\nok f=2\n").getBytes(ISO_8859_1);
      LineProtocol lines = new LineProtocol(text, 1_000_000_000, NOW);
      assertEquals(2, read(lines).size(), line);
      assertEquals(1, lines.invalid(), line);
      assertTrue(String.valueOf(lines.reason()).startsWith("line 2: "), line);
    }
  }

  @Test
  void the_text_of_a_string_is_never_read_as_a_line() {
    for (String text :
        List.of("m f=x,s=\"\nhidden f=1\n\"\n", "m s=\"\nhidden f=1\nhidden f=1\n")) {
      LineProtocol lines = new LineProtocol(text.getBytes(UTF_8), 1, NOW);
      assertEquals(List.of(), read(lines));
      assertEquals(3, lines.invalid());
    }
  }

  private static String word(Random random, String alphabet) {
    StringBuilder word = new StringBuilder();
    for (int left = random.nextInt(6); left >= 0; left--) {
      word.append(alphabet.charAt(random.nextInt(alphabet.length())));
    }
    return alphabet.contains("\n") ? word.toString() : word.toString().replaceAll("\\\\+", "$0a");
  }

  private static String escape(String name) {
    return name.replaceAll("[,= ]", "\\\\$0");
  }

  @Test
  @Tag("slow")
  void random_lines_read_back_and_their_mutations_throw_nothing() {
    Random random = new Random(1);
    String alphabet = "a1,= \\\"#é";
    for (int round = 0; round < 20_000; round++) {
      String table = "m" + word(random, alphabet);
      String tag = word(random, alphabet) + "t";
      String value = word(random, alphabet);
      String field = word(random, alphabet) + "f";
      String string = word(random, alphabet + "\n\r");
      long time = random.nextLong();
      String line =
          "%s,%s=%s %s=\"%s\" %d\n"
              .formatted(
                  escape(table),
                  escape(tag),
                  escape(value),
                  escape(field),
                  string.replaceAll("[\"\\\\]", "\\\\$0"),
                  time);
      byte[] text = line.repeat(2).getBytes(UTF_8);
      Reading expected =
          new Reading(
              table, Instant.EPOCH.plusNanos(time), Map.of(tag, value, field, string), Set.of(tag));
      assertEquals(List.of(expected, expected), read(new LineProtocol(text, 1, NOW)), line);

      for (int left = random.nextInt(4); left >= 0; left--) {
        text[random.nextInt(text.length)] =
            random.nextBoolean() ? text[random.nextInt(text.length)] : (byte) random.nextInt();
      }
      LineProtocol mutated = new LineProtocol(text, 1, NOW);
      long count = read(mutated).size() + mutated.invalid();
      assertTrue(count <= new String(text, ISO_8859_1).split("\n", -1).length);
      assertEquals(mutated.invalid() > 0, mutated.reason() != null);
    }
  }

  @Test
  void a_backslash_in_a_tag_escapes_only_a_delimiter() {
    Map.of("||host|dir", "||host|dir", "a|| b", "a| b")
        .forEach((sent, stored) -> {
          byte[] line = ("m,t=" + sent + " f=1").replace('|', '\\').getBytes(UTF_8);
          assertEquals(
              stored.replace('|', '\\'),
              read(new LineProtocol(line, 1, NOW)).getFirst().fields().get("t"));
        });
  }

  /// InfluxDB 1.6 accepts each of these lines, but takes a byte order mark for a part of the name.
  @Test
  void unusual_lines_keep_their_names_and_values() {
    Map.of(
            "\u00ef\u00bb\u00bfm f=1",
            "m {f=1.0}",
            "m f=1,f=2",
            "m {f=2.0}",
            "m,f=a f=1,f=2",
            "m {f=TagAndField[tag=a, field=2.0]}",
            "\0m \tf=1 \0\t5\0\n\0",
            "m {f=1.0}",
            "m\tn a\tb=1",
            "m\tn {a\tb=1.0}",
            "m\u00ff a\0=1",
            "m\\xff {a\\x00=1.0}",
            "m,t=a\\\nb f=1",
            "m {t=a\\\nb, f=1.0}",
            "m f=" + "0".repeat(500) + "1",
            "m {f=1.0}")
        .forEach((text, expected) -> {
          LineProtocol lines = new LineProtocol(text.getBytes(ISO_8859_1), 1, NOW);
          assertEquals(
              List.of(expected),
              read(lines).stream().map(each -> each.table() + " " + each.fields()).toList());
          assertEquals(0, lines.invalid());
        });
  }
}
