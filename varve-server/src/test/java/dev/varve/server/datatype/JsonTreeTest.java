package dev.varve.server.datatype;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares documents that are stored as trees with the same ones as text.
class JsonTreeTest {
  /// `P` is a path, `V` a value and `N` an index.
  private static final List<String> COMMANDS =
      List.of(
          "set j P V",
          "set j P V",
          "set j P V nx",
          "merge j P V",
          "del j P",
          "clear j P",
          "toggle j P",
          "numincrby j P N",
          "strappend j P \"x\"",
          "arrappend j P V V",
          "arrinsert j P N V V",
          "arrpop j P N",
          "arrtrim j P N N",
          "get j P",
          "get j P P",
          "type j P",
          "arrlen j P",
          "objlen j P",
          "objkeys j P",
          "resp j P",
          "arrindex j P V",
          "debug memory j P",
          "debug depth j P",
          "debug fields j P",
          "mset j P V j P V");

  private static final List<String> STEPS =
      List.of(
          ".a",
          ".a",
          ".b",
          ".ab",
          "[0]",
          "[1]",
          "[-1]",
          ".*",
          "..*",
          "..a",
          "[2,0,0]",
          "[1:3]",
          "['b','a']",
          "[?(@.a==$.a)]",
          "[?(@>0)]");

  private final Random random = new Random(Long.getLong("seed", 1));

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String value(int depth) {
    if (depth == 0 || random.nextInt(5) == 0) {
      return pick(List.of("1", "0.5", "true", "null", "\"],\\\"\"", "[]"));
    }
    boolean object = random.nextBoolean();
    StringJoiner text = new StringJoiner(",", object ? "{" : "[", object ? "}" : "]");
    for (int left = random.nextInt(7); left > 0; left--) {
      text.add(
          (object ? '"' + pick(List.of("a", "b", "ab", "", "a\\\"")) + "\":" : "")
              + value(depth - 1));
    }
    return text.toString();
  }

  private String word(String pattern) {
    return switch (pattern) {
      case "P" ->
          Stream.generate(() -> pick(STEPS))
              .limit(random.nextInt(4))
              .collect(Collectors.joining("", "$", ""));
      case "V" -> value(random.nextInt(3));
      case "N" -> "" + random.nextInt(-2, 4);
      default -> pattern;
    };
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 12, 80})
  @Tag("slow")
  void random_commands_give_the_replies_of_text_and_leave_no_page(int textBytes) {
    random.setSeed(random.nextLong() + textBytes);
    MemoryShard text =
        new MemoryShard(new Tuning(Map.of(Threshold.JSON_TEXT_BYTES, Integer.MAX_VALUE), Set.of()));
    MemoryShard trees =
        new MemoryShard(
            new Tuning(
                Map.of(
                    Threshold.JSON_TEXT_BYTES,
                    textBytes,
                    Threshold.PAGE_BYTES,
                    64,
                    Threshold.COLD_REWRITES,
                    2),
                Set.of()));
    Consumer<String> both = line -> assertEquals(text.run(line), trees.run(line), line);
    for (int round = Integer.getInteger("rounds", 150); round > 0; round--) {
      both.accept("json.set j $ " + value(3));
      for (int step = 0; step < 25 && text.run("json.get j").length() < 5000; step++) {
        String line =
            Stream.of(pick(COMMANDS).split(" ", -1))
                .map(this::word)
                .collect(Collectors.joining(" ", "json.", ""));
        String before = text.run("json.get j");
        both.accept(line);
        if (random.nextInt(10) == 0) {
          text.discardLastCommand();
          trees.discardLastCommand();
        }
        assertEquals(text.run("json.get j"), trees.run("json.get j"), line + " on " + before);
      }
      List.of(
              "dump j",
              "json.del j $.*.*",
              "json.set j $.* 1",
              "json.arrtrim j $ 0 0",
              "json.del j $['a','b','ab','']")
          .forEach(both);
      trees.now += 10_000;
      assertEquals(text.settle(), trees.settle());
    }
    assertTrue(trees.tuning().marks.wasHit(Threshold.JSON_TEXT_BYTES));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get j $.list[9000]",
        "get j $.map.m9000.n",
        "arrlen j $.list",
        "objlen j $.map",
        "numincrby j $.list[9] 1",
        "set j $.map.new 1",
        "del j $.map.m5",
        "arrappend j $.list 1",
        "arrinsert j $.list 5 1",
        "arrpop j $.list",
        "arrtrim j $.list 1 -1",
        "merge j $ {\"map\":{\"m7\":null}}"
      })
  @Tag("slow")
  void a_static_path_reads_and_writes_a_few_pages(String command) {
    MemoryShard shard = new MemoryShard();
    StringJoiner list = new StringJoiner(",");
    StringJoiner map = new StringJoiner(",");
    for (int i = 0; i < 10_000; i++) {
      list.add("" + i);
      map.add("\"m" + i + "\":{\"n\":" + i + "}");
    }
    shard.run("json.set j $ {\"list\":[" + list + "],\"map\":{" + map + "}}");
    shard.readBytes = shard.writtenBytes = 0;
    assertFalse(shard.call("json." + command) instanceof Reply.Failure);
    assertTrue(
        shard.readBytes > 0 && shard.readBytes + shard.writtenBytes < 40_000,
        shard.readBytes + " read, " + shard.writtenBytes + " written");
  }

  @Test
  void trimming_an_array_removes_an_element_that_is_trimmed_too() {
    MemoryShard shard = new MemoryShard();
    shard.run("json.set j $ [[[1],2,3,4]]");
    shard.run("json.arrtrim j $..* 2 3");
    assertEquals("'[[3,4]]'", shard.run("json.get j"));
  }
}
