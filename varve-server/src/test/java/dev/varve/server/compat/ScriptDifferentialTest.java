package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated scripts that use Redis's libraries and conversions get the same replies as from
/// Valkey.
@Tag("acceptance")
class ScriptDifferentialTest {
  private static final String[] NUMBERS =
      "0 1 -1 31 -32 -33 127 128 255 256 -129 65535 65536 -32769 2^31 -2^31 2^32 2^53 -2^40 0.5 0.1 -2.5 1e-7 1e15 1e20 1e300 1700000000123.5"
          .split(" ", -1);
  private static final String[] STRINGS = {
    "''", "'a'", "'12'", "'/\"\\\\'", "'\\0\\1\\n\\127\\200'", "('x'):rep(32)", "('y'):rep(256)"
  };
  private static final String[] JSON = {
    "[",
    "]",
    "{",
    "}",
    ",",
    ":",
    " ",
    "\"a\"",
    "\"\\n\\u00e9\"",
    "\"\\ud83d\\ude00\"",
    "\"\\ud83d\"",
    "\"\\q\"",
    "\"",
    "1",
    "-0.5",
    "1e3",
    "0x1f",
    "-",
    "+1",
    "1.",
    "01",
    "nan",
    "Infinity",
    "true",
    "false",
    "null",
    "nul",
    "[1,2]",
    "{\"k\":"
  };
  private static final String[] FORMATS =
      "b B h H i I i3 I8 l L f d x c2 s > < !4 ! T".split(" ", -1);

  private final Random random = new Random(Long.getLong("varve.seed", 1));

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String several(int most, String separator, Supplier<String> item) {
    return Stream.generate(item)
        .limit(random.nextInt(1, most + 1))
        .collect(Collectors.joining(separator));
  }

  /// A table has at most one named field, since their order differs.
  private String value(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 6)) {
      case 0 -> pick(NUMBERS);
      case 1 -> pick(STRINGS);
      case 2 -> pick("true", "false", "{}", "cjson.null");
      case 3 ->
          "{%s = %s}"
              .formatted(pick("k", "[3]", "[40]", "[0.5]", "ok", "double"), value(depth - 1));
      default -> "{" + several(random.nextInt(9) == 0 ? 18 : 3, ", ", () -> value(depth - 1)) + "}";
    };
  }

  private String expression() {
    String format = several(4, "", () -> pick(FORMATS));
    String fields = several(6, ", ", () -> pick(NUMBERS));
    return switch (random.nextInt(10)) {
      case 0 -> value(3);
      case 1 -> "cjson.encode(%s)".formatted(value(3));
      case 2 -> "cmsgpack.pack(cjson.decode([=[%s]=]))".formatted(several(4, "", () -> pick(JSON)));
      case 3 -> "cmsgpack.pack(%s, %s)".formatted(value(3), value(0));
      case 4 ->
          "cmsgpack.unpack(cmsgpack.pack(%s):sub(1, %d))"
              .formatted(value(2), random.nextInt(-2, 9));
      case 5 -> "struct.pack('%s', %s, 1, 2, 3)".formatted(format, fields);
      case 6 -> "cmsgpack.pack(struct.unpack('%s', ('\\1\\200a\\0\\77'):rep(4)))".formatted(format);
      case 7 ->
          "bit.%s(%s)"
              .formatted(
                  pick(
                      "tobit tohex bnot band bor bxor lshift rshift arshift rol ror bswap"
                          .split(" ", -1)),
                  fields);
      case 8 ->
          "redis.setresp(%s) or redis.pcall(%s)"
              .formatted(
                  pick("2", "3"),
                  pick(
                      "'hgetall', 'h'",
                      "'zrange', 'z', 0, -1, 'withscores'",
                      "'smembers', 's'",
                      "'hmget', 'h', 'no', 'f'",
                      "'type', 'h'",
                      "'get', 'h'"));
      default -> "redis.call('echo', %s + %s)".formatted(pick(NUMBERS), pick(NUMBERS));
    };
  }

  @Test
  void generated_scripts_agree_with_valkey(@TempDir Path directory) throws Exception {
    try (ReferenceRedis valkey = ReferenceRedis.start(directory, "valkey-server", "9");
        TestServer server = new TestServer("http-port=off")) {
      RespClient varve = server.connect().resp;
      List<String> differences = new ArrayList<>();
      for (int i = 0;
          i < Integer.getInteger("varve.programs", 5000) && differences.size() < 20;
          i++) {
        String script =
            i == 0
                ? "redis.call('hset', 'h', 'f', 'v') redis.call('zadd', 'z', 1.5, 'm')"
                    + " redis.call('sadd', 's', 'm')"
                : "return {pcall(function() return " + expression() + " end)}";
        String expected = ReplyText.of(valkey.client().call(Args.of("eval", script, "0")));
        String actual = ReplyText.of(varve.call(Args.of("eval", script, "0")));
        if (!expected.equals(actual)) {
          differences.add(script + "\n  Valkey: " + expected + "\n  Varve:  " + actual + "\n");
        }
      }
      assertEquals(List.of(), differences);
    }
  }
}
