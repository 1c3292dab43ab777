package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.format.FormatPage;
import dev.varve.sql.type.json.JsonbBuilder;
import dev.varve.sql.type.json.JsonbOrder;
import java.util.Arrays;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

class JsonbTest {
  private static final String[] SCALARS =
      "null true false 0 -0.0 1 1.0 10 9.5 -1 -1.5 -15 0.01 1e30 -1e-30 \"\" \"a\" \"ab\" \"b\" \"a\\u0000\" \"é\" \"/\\ud7ff\u007f\" \"\\/\\u001f\" \"]\\\"\""
          .split(" ");

  private static String document(Random random, int depth) {
    int kind = random.nextInt(depth == 0 ? 1 : 3);
    if (kind == 0) {
      return SCALARS[random.nextInt(SCALARS.length)];
    }
    StringJoiner text =
        kind == 1 ? new StringJoiner(" ,", "[ ", "]") : new StringJoiner(",", "{", " }");
    for (int i = random.nextInt(3); i > 0; i--) {
      String key = kind == 1 ? "" : "\"" + "aab".substring(random.nextInt(4)) + "\" : ";
      text.add(key + document(random, depth - 1));
    }
    return text.toString();
  }

  @Test
  void examples_match_the_format_page() {
    Jsonb value = Jsonb.parse("{\"a\": [1.5, null]}");
    FormatPage.read("sql-jsonb").require("value", value.toStored());
    FormatPage.read("sql-jsonb").require("key", JsonbOrder.key(value));
  }

  @Test
  void another_version_is_rejected() {
    assertEquals(
        SqlState.DATA_CORRUPTED,
        assertThrows(SqlException.class, () -> Jsonb.fromStored(new byte[] {2, 0})).state());
  }

  @Test
  void keys_agree_with_the_order() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      Jsonb a = Jsonb.parse(document(random, 2));
      Jsonb b = Jsonb.parse(document(random, 2));
      assertEquals(
          Integer.signum(a.compareTo(b)),
          Integer.signum(Arrays.compareUnsigned(JsonbOrder.key(a), JsonbOrder.key(b))),
          () -> a + " and " + b);
    }
  }

  @Test
  void text_stored_form_and_the_parts_of_json_give_the_same_value() {
    Random random = new Random(2);
    for (int i = 0; i < 2000; i++) {
      String text = document(random, 4);
      Jsonb value = Jsonb.parse(text);
      assertEquals(value, Jsonb.parse(value.toString()));
      assertEquals(value.toString(), Jsonb.fromStored(value.toStored()).toString());
      assertEquals(value, rebuilt(Json.verbatim(text)));
      assertEquals(Json.parse(text).text(), Json.verbatim(text).compact());
    }
  }

  private static Jsonb rebuilt(JsonValue json) {
    if (json.shape().isScalar()) {
      return Jsonb.of(json);
    }
    JsonbBuilder parts = JsonbBuilder.like(Jsonb.of(json));
    json.elements().forEach(element -> parts.add(rebuilt(element)));
    json.entries().forEach(member -> parts.put(member.key(), rebuilt(member.value())));
    return parts.build();
  }

  @Test
  void members_are_found_with_every_size_of_offsets() {
    for (int count : new int[] {10, 100, 20_000}) {
      JsonbBuilder members = JsonbBuilder.object();
      for (int i = count - 1; i >= 0; i--) {
        members.put("k" + i, Jsonb.of("v" + i));
      }
      Jsonb object = members.build();
      for (int i = 0; i < count; i++) {
        assertEquals("v" + i, object.member("k" + i).string());
      }
    }
  }

  @Test
  void nesting_is_limited_when_parsing_and_when_building() {
    String text = "[".repeat(JsonValue.DEPTH_MAX) + "]".repeat(JsonValue.DEPTH_MAX);
    Jsonb deepest = Jsonb.parse(text).checkDepth();
    assertEquals(text, deepest.toString());
    assertThrows(SqlException.class, () -> Jsonb.parse("[" + text + "]"));
    assertThrows(SqlException.class, () -> Json.verbatim("[" + text + "]"));
    assertThrows(SqlException.class, () -> JsonbBuilder.array().add(deepest).build().checkDepth());
  }

  @Test
  void damaged_text_is_rejected_or_read_alike_by_both_types() {
    Random random = new Random(3);
    for (int i = 0; i < 5000; i++) {
      StringBuilder text = new StringBuilder(document(random, 3));
      text.setCharAt(random.nextInt(text.length()), "[]{},:\"\\ 1-.t".charAt(random.nextInt(13)));
      Json json;
      try {
        json = Json.verbatim(text.toString());
      } catch (SqlException e) {
        assertEquals(
            e.state(),
            assertThrows(SqlException.class, () -> Jsonb.parse(text.toString())).state());
        continue;
      }
      assertEquals(Jsonb.parse(text.toString()), rebuilt(json));
    }
  }
}
