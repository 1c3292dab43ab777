package dev.varve.sync.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.type.SqlException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class ParsersTest {
  private static final String PAIRS =
      "host=a,::1 port = 1,2 user=u password='se cret\\'' dbname=d?x=y sslrootcert=ca";
  private static final String URI = "postgresql://u:se%20cret'@a:1,[::1]:2/d%3Fx=y?sslrootcert=ca";

  @Test
  void both_forms_of_a_connection_string_mean_the_same() {
    for (String text : List.of(PAIRS, URI)) {
      ConnectionString address = new ConnectionString(text);
      Properties properties = new Properties();
      address.configure(properties);
      assertEquals("jdbc:postgresql://a:1,[::1]:2/d%3Fx%3Dy", address.url());
      assertEquals("se cret'", properties.getProperty("password"));
      assertEquals("verify-ca", properties.getProperty("sslmode"));
    }
    assertThrows(
        SqlException.class,
        () -> new ConnectionString("socketFactory=x").configure(new Properties()));
  }

  @Test
  void a_damaged_connection_string_is_never_quoted() {
    Random random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      StringBuilder text = new StringBuilder(i % 2 == 0 ? PAIRS : URI);
      int at = random.nextInt(text.length());
      text.replace(
          at,
          at + random.nextInt(4),
          String.valueOf("'\\= ,:@/?%&[".charAt(random.nextInt(12)))
              .repeat(i % 101 == 0 ? 8000 : 1));
      try {
        ConnectionString address = new ConnectionString(text.toString());
        address.configure(new Properties());
        assertFalse(address.url().contains("?"));
      } catch (SqlException e) {
        assertFalse(e.reason().contains("cret"));
      }
    }
  }

  @Test
  void damaged_messages_are_parsed_or_rejected() {
    List<byte[]> messages =
        Stream.of(
                "55000000014b00017400000001314e000175",
                "5200000001700074006400010161000000001700000000",
                "54000000010200000001")
            .map(hex -> HexFormat.of().parseHex("77" + "00".repeat(24) + hex))
            .toList();
    assertEquals(
        new Event.Change('U', 1, List.of("1"), List.of(Event.UNCHANGED)),
        Event.parse(messages.getFirst()));
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] message = Arrays.copyOf(messages.get(i % 3), 1 + random.nextInt(55));
      message[random.nextInt(message.length)] = (byte) random.nextInt();
      try {
        var _ = Event.parse(message);
      } catch (SqlException e) {
        assertEquals("08P01", e.code());
      }
    }
  }
}
