package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import dev.varve.testing.OutsideData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Runs the single-server cases of tair-opensource/resp-compatibility.
@Tag("acceptance")
class CompatibilitySuiteTest {
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|[^ ]+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(x..|.)");

  @Test
  void all_cases_pass(@TempDir Path directory) throws IOException {
    Path file = OutsideData.path("data", "redis-cts", "cts.json");
    List<String> failures = new ArrayList<>();
    int cases = 0;
    try (ScratchServer varve = ScratchServer.start(directory)) {
      for (JsonNode each : new ObjectMapper().readTree(file.toFile())) {
        if (!each.has("skipped") && !each.path("tags").asString().equals("cluster")) {
          cases++;
          varve.client().call("flushall");
          try (RespClient client = RespClient.connect(ScratchServer.HOST, varve.server().port())) {
            failure(client, each).ifPresent(failures::add);
          }
        }
      }
    }
    assertEquals(List.of(), failures);
    assertEquals(352, cases);
  }

  private static Optional<String> failure(RespClient client, JsonNode test) {
    for (int i = 0; i < test.get("command").size(); i++) {
      String line = test.get("command").get(i).asString();
      Reply reply = client.call(parse(test.has("command_binary") ? unescape(line) : line));
      if (!matches(test, test.get("result").get(i), reply)) {
        return Optional.of(
            line + " returned " + ReplyText.of(reply) + ", not " + test.get("result").get(i));
      }
    }
    return Optional.empty();
  }

  private static Args parse(String line) {
    return new Args(
        WORD.matcher(line)
            .results()
            .map(word -> word.group(word.group(1) == null ? 0 : 1).getBytes(ISO_8859_1))
            .toArray(byte[][]::new));
  }

  private static String unescape(String line) {
    return ESCAPE
        .matcher(line)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                switch (match.group(1).charAt(0)) {
                  case 'x' -> Character.toString(Integer.parseInt(match.group(1).substring(1), 16));
                  case 'a' -> "\007";
                  default -> match.group().translateEscapes();
                }));
  }

  private static boolean matches(JsonNode test, JsonNode expected, Reply reply) {
    return switch (reply) {
      case Reply.Null _ -> expected.isNull();
      case Reply.Int number -> expected.isNumber() && expected.asLong() == number.value();
      case Reply.Simple simple -> simple.text().equals(expected.stringValue(null));
      case Reply.Bulk bulk -> {
        String text = new String(ReplyText.bytes(bulk), UTF_8);
        yield text.equals(expected.stringValue(null))
            || (test.has("float_result")
                && text.matches("-?[\\d.]+")
                && Math.abs(Double.parseDouble(text) - expected.asDouble()) < 0.01);
      }
      case Reply.Array array ->
          expected.isArray() && matchesAll(test, expected, new ArrayList<>(array.items()));
      default -> false;
    };
  }

  private static boolean matchesAll(JsonNode test, JsonNode array, List<Reply> actual) {
    List<JsonNode> expected = new ArrayList<>();
    array.forEach(expected::add);
    if (test.has("sort_result") && expected.stream().noneMatch(JsonNode::isArray)) {
      expected.sort(Comparator.comparing(JsonNode::asString));
      actual.sort(Comparator.comparing(ReplyText::of));
    }
    return expected.size() == actual.size()
        && IntStream.range(0, actual.size())
            .allMatch(i -> matches(test, expected.get(i), actual.get(i)));
  }
}
