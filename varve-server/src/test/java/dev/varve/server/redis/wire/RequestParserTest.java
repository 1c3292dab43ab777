package dev.varve.server.redis.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.command.Args;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Round-trips and fuzzes the request parser.
final class RequestParserTest {
  private static final int LIMIT = 4096;
  private static final ByteBuffer DIRECT = ByteBuffer.allocateDirect(2 * LIMIT);

  @Test
  void encoded_requests_survive_any_fragmentation() {
    Random random = new Random(1);
    for (int round = 0; round < 2000; round++) {
      List<String> expected = new ArrayList<>();
      assertEquals(expected, parse(validInput(random, expected), 1 + random.nextInt(40), true));
    }
  }

  @Test
  @Tag("slow")
  void mutated_input_parses_the_same_however_it_is_split() {
    fuzz(20_000);
  }

  @Test
  @Tag("soak")
  void long_fuzz() {
    fuzz(2_000_000);
  }

  private static void fuzz(int rounds) {
    String special = "*$\r\n-0199 \"'\\x";
    for (int seed = 0; seed < rounds; seed++) {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      StringBuilder input = new StringBuilder(validInput(random, new ArrayList<>()));
      for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
        int at = random.nextInt(input.length() + 1);
        char added =
            random.nextBoolean()
                ? special.charAt(random.nextInt(special.length()))
                : (char) random.nextInt(256);
        input.replace(
            at,
            at + random.nextInt(3),
            String.valueOf(added).repeat(random.nextInt(4) * random.nextInt(5)));
      }
      boolean loggedIn = random.nextBoolean();
      assertEquals(
          parse(input.toString(), LIMIT, loggedIn),
          parse(input.toString(), 1 + random.nextInt(7), loggedIn),
          "seed " + seed);
    }
  }

  @Test
  void declared_lengths_allocate_nothing() {
    RequestParser parser = new RequestParser(1L << 40);
    assertNull(parser.next(ISO_8859_1.encode("*2000000000\r\n$500000000\r\nabc"), true));
    assertEquals(3, parser.bufferedBytes());
  }

  @Test
  void limits_reject_a_request_before_it_is_complete() {
    Map.of(
            "*1\r\n$5000\r\n",
            "max-request",
            "*1\r\n$-1\r\n",
            "invalid bulk length",
            "*99999999999",
            "invalid multibulk length",
            "*11\r\n",
            "unauthenticated multibulk",
            "*1\r\n$20000\r\n",
            "unauthenticated bulk",
            "x".repeat(5000),
            "too big inline",
            "GET \"a\"b\n",
            "unbalanced quotes")
        .forEach((input, error) ->
            assertTrue(parse(input, 100, false).toString().contains(error), error));
  }

  private static String validInput(Random random, List<String> requests) {
    StringBuilder input = new StringBuilder();
    ReplyEncoder encoder =
        new ReplyEncoder(
            new byte[7], (bytes, length) -> input.append(new String(bytes, 0, length, ISO_8859_1)));
    for (int i = 0; i < 3; i++) {
      if (random.nextInt(4) == 0) {
        input.append("*0\r\na \"b\\x41\\n\" 'c\\'' \"\"\r\n");
        requests.add(show(Args.of("a", "bA\n", "c'", "").from(0)));
      } else {
        List<byte[]> words =
            Stream.generate(() -> new byte[random.nextInt(12)])
                .limit(random.nextInt(1, 12))
                .toList();
        words.forEach(random::nextBytes);
        encoder.encode(Reply.bulks(words), false);
        encoder.flush();
        requests.add(show(words));
      }
    }
    return input.toString();
  }

  private static String show(List<byte[]> words) {
    return words.stream().map(HexFormat.of()::formatHex).toList().toString();
  }

  /// Returns the requests, followed by the error if there is one.
  private static List<String> parse(String input, int step, boolean loggedIn) {
    RequestParser parser = new RequestParser(LIMIT);
    byte[] bytes = input.getBytes(ISO_8859_1);
    ByteBuffer whole = step % 2 == 0 ? ByteBuffer.wrap(bytes) : DIRECT.clear().put(bytes);
    List<String> results = new ArrayList<>();
    try {
      for (int at = 0; at < bytes.length; at += step) {
        ByteBuffer part = whole.limit(Math.min(at + step, bytes.length)).position(at);
        for (Args args = parser.next(part, loggedIn);
            args != null;
            args = parser.next(part, loggedIn)) {
          results.add(show(args.from(0)));
        }
        assertTrue(parser.bufferedBytes() <= Math.min(LIMIT, 8L * part.position()));
      }
    } catch (CommandException e) {
      results.add(e.getMessage());
    }
    return results;
  }
}
