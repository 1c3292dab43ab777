package dev.varve.server.datatype.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.reply.CommandException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Compares documents, paths and edits with Jackson's trees.
final class DocumentTest {
  private static final JsonMapper TREES = JsonMapper.shared();
  private static final List<String> SCALARS =
      List.of("1", "-2", "0.5", "true", "null", "\"\"", "\"],\\\"\\\\\"", "\"\\u00e9\\u0001{\"");

  private final Random random = new Random(8);

  private static Node parse(String json) {
    return Parser.parse(json.getBytes(UTF_8), _ -> {});
  }

  private static List<Node> select(Node root, String path) {
    return Path.of(path.getBytes(UTF_8)).select(root, _ -> {});
  }

  private static String show(Node node) {
    return new String(node.bytes(), UTF_8);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String document(int depth) {
    if (depth == 0 || random.nextInt(4) == 0) {
      return pick(SCALARS);
    }
    boolean object = random.nextBoolean();
    StringBuilder json = new StringBuilder(object ? "{ " : "[ ");
    for (int left = random.nextInt(5); left > 0; left--) {
      json.append(object ? pick(List.of("\"a\":", "\"\\u0061\" :", "\"b\":", "\":\":")) : "");
      json.append(document(depth - 1)).append(left > 1 ? ", " : "");
    }
    return json.append(object ? "}" : "]").toString();
  }

  @Test
  void edits_of_nested_matches_equal_those_of_a_tree() {
    for (int i = 0; i < 2000; i++) {
      String json = "[" + document(4) + "]";
      JsonNode tree = TREES.readTree(json);
      Node root = parse(json);
      assertEquals(tree.toString(), show(root));
      Edits removals = new Edits(root, _ -> {});
      select(root, "$..[0,1,3,0]").forEach(removals::remove);
      select(root, "$..a").forEach(removals::remove);
      root = removals.apply();
      Edits additions = new Edits(root, _ -> {});
      for (Node node : select(root, "$..*")) {
        if (node.is(Node.Kind.ARRAY)) {
          additions.insert(node, node.child(1), parse("[7,8]"));
        }
      }
      edit(tree, true);
      assertEquals(tree.toString(), show(additions.apply()), json);
    }
  }

  private static void edit(JsonNode node, boolean isRoot) {
    node.forEach(child -> edit(child, false));
    if (node instanceof ObjectNode object) {
      object.remove("a");
    } else if (node instanceof ArrayNode array) {
      List.of(3, 1, 0).forEach(index -> array.remove(index));
      if (!isRoot) {
        int at = Math.min(1, array.size());
        array.insert(at, 8).insert(at, 7);
      }
    }
  }

  @Test
  @Tag("slow")
  void corrupt_text_is_rejected_or_read_as_jackson_reads_it() {
    int accepted = 0;
    for (int i = 0; i < 5000; i++) {
      byte[] json = document(3).getBytes(UTF_8);
      json[random.nextInt(json.length)] =
          (byte) pick(List.of(0, 0xc3, 32, 34, 44, 49, 92, 93)).intValue();
      try {
        Node root = Parser.parse(json, _ -> {});
        assertEquals(TREES.readTree(json), TREES.readTree(root.bytes()));
        accepted++;
      } catch (CommandException e) {
        assertTrue(e.getMessage().contains("JSON"), e::getMessage);
      }
    }
    assertTrue(accepted > 100);
  }

  @Test
  @Tag("slow")
  void random_paths_are_rejected_or_select_values() {
    List<String> tokens =
        List.of(
            ".a .b ..a .* ..* [0] [-1] [1:] [::2] [ ] ( ) ' \" \\ \\u12 , : . ? @ $ ! && == =~ < 1 { [?(@ [?(@.a )] '(' [?@>0]"
                .split(" ", -1));
    int found = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder path = new StringBuilder(random.nextBoolean() ? "$" : "");
      random.ints(1 + random.nextInt(6)).forEach(_ -> path.append(pick(tokens)));
      try {
        for (Node node : select(parse(document(3)), path.toString())) {
          assertEquals(show(node), show(parse(show(node))));
          found++;
        }
      } catch (CommandException e) {
        assertTrue(e.getMessage().startsWith("ERR invalid JSON path"), e::getMessage);
      }
    }
    assertTrue(found > 100);
  }

  @Test
  @Tag("slow")
  void nesting_and_work_of_a_path_are_limited() {
    Node deep = parse("[".repeat(100) + '"' + "x".repeat(100_000) + '"' + "]".repeat(100));
    assertThrows(CommandException.class, () -> select(deep, "$" + "[?(@".repeat(9999)));
    assertTrue(
        assertThrows(CommandException.class, () -> select(deep, "$" + "..*".repeat(6)))
            .getMessage()
            .contains("too many steps"));
  }

  @ParameterizedTest
  @CsvSource({
    "18446744073709551615, 18446744073709551615",
    "18446744073709551616, 1.8446744073709552e19",
    "-9223372036854775808, -9223372036854775808",
    "1E15, 1000000000000000.0",
    "1E16, 1e16",
    "0.000012, 0.000012",
    "0.0000012, 1.2e-6",
    "12345678.50, 12345678.5"
  })
  void a_number_has_one_spelling(String given, String canonical) {
    assertEquals(canonical, show(parse(given)));
  }
}
