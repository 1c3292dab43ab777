package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.geography.GeographyType;
import dev.varve.sql.type.geometry.BoxType;
import dev.varve.sql.type.plane.FigureType;
import dev.varve.testing.Samples;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Properties that every type must have, on values that come from random text and bytes.
class TypeLawsTest {
  private static final TypeContext UTC = TypeContext.DEFAULT;
  private static final List<String> SCALARS =
      List.of(
          "0",
          "1",
          "-7",
          "1.50",
          "1.5",
          "32767",
          "t",
          "f",
          "",
          "a b",
          "a",
          "\\x00ff",
          "2024-02-29",
          "2024-02-29 10:00:00.5",
          "10:00",
          "1 day",
          "10:20:12",
          "24 hours",
          "NaN",
          "infinity",
          "[1,2]",
          "{\"a\": [1]}",
          "(1,2)",
          "0/1A",
          "16/B3",
          "{1:1.5}/3",
          "{}/2",
          "[2024-02-29,)",
          "(,5]",
          "{}",
          "{(,)}",
          "{(,5],[7,9)}",
          "{(,5]}",
          "{[2024-02-29,)}",
          "a.b",
          "a-",
          "a=>1",
          "a=>NULL, bc=>2",
          "empty",
          "A",
          "101",
          "10.0.0.0/8",
          "::1",
          "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11",
          "08:00:2b:01:02:03",
          "$.a",
          "red",
          "green");
  private static final String NOISE = "{}()[],:=\"\\ 1aN-.";

  private static final SqlType COLOR =
      new EnumType(
              new DataType.Identity("color", 20_000, 20_001, 4),
              "color",
              Map.of("red", BigDecimal.ONE, "green", new BigDecimal("1.5")))
          .type();
  private static final SqlType PAIR =
      new RowType(
              new DataType.Identity("pair", 20_002, 20_003, -1),
              "pair",
              List.of(
                  new RowType.Field("a", SqlType.TEXT, 0),
                  new RowType.Field("b", SqlType.INTEGER.array(), 2)))
          .type();

  static Stream<SqlType> types() {
    return Stream.concat(
            Types.all().stream().filter(type -> !type.equals(RowType.RECORD)),
            Stream.of(
                COLOR,
                PAIR,
                Collation.named("unicode").apply(SqlType.TEXT),
                new Collation(9, "caseless", "und-u-ks-level2-kn", false).apply(SqlType.TEXT)))
        .flatMap(type -> Stream.of(type, type.array()));
  }

  private static String text(SqlType type, Random random) {
    if (type.definition() instanceof BoxType || type.isSame(GeographyType.GEOGRAPHY)) {
      String form =
          type.isSame(BoxType.BOX2D)
              ? "BOX(%d %d,1 2)"
              : type.isSame(BoxType.BOX3D) ? "BOX3D(%d 0 %d,1 2 3)" : "LINESTRING(%d %d,1 2)";
      return form.formatted(random.nextInt(3), random.nextInt(3));
    }
    if (type.definition() instanceof FigureType form) {
      return (form == FigureType.CIRCLE ? "<(%d,%d),2>" : "((%d,%d),(1,2))")
          .formatted(random.nextInt(3), random.nextInt(3));
    }
    if (type.definition() instanceof NumberListType) {
      return random
          .ints(random.nextInt(3), 0, 4)
          .mapToObj(String::valueOf)
          .collect(Collectors.joining(" "));
    }
    if (type.isArray()) {
      return IntStream.range(0, random.nextInt(3))
          .mapToObj(_ -> random.nextInt(5) == 0 ? "NULL" : quoted(text(type.element(), random)))
          .collect(
              Collectors.joining(
                  "" + type.element().definition().delimiter(),
                  random.nextInt(9) == 0 ? "{{" : "{",
                  "}"));
    }
    if (type.definition() instanceof RowType row) {
      return row.fields().stream()
          .map(field -> random.nextInt(5) == 0 ? "" : quoted(text(field.type(), random)))
          .collect(Collectors.joining(",", "(", ")"));
    }
    return SCALARS.get(random.nextInt(SCALARS.size()));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static List<Object> values(SqlType type, Random random) {
    List<Object> values = new ArrayList<>();
    // Each sample is first tried as it is, since some types accept only one.
    for (int i = -SCALARS.size(); i < Samples.size(300, 20_000); i++) {
      StringBuilder text = new StringBuilder(i < 0 ? SCALARS.get(-i - 1) : text(type, random));
      for (int edits = i < 0 ? 0 : random.nextInt(4) - 1; edits > 0; edits--) {
        text.insert(
            random.nextInt(text.length() + 1), NOISE.charAt(random.nextInt(NOISE.length())));
      }
      try {
        values.add(Casts.convert(text.toString(), type));
      } catch (SqlException e) {
        assertFalse(e.state().code().startsWith("XX"), text + ": " + e);
      }
    }
    return values;
  }

  private static byte[] key(SqlType type, Object value) {
    KeyWriter key = new KeyWriter();
    type.definition().writeKey(key, value);
    return key.toByteArray();
  }

  @ParameterizedTest
  @MethodSource("types")
  @Tag("slow")
  void every_form_reads_back_and_keys_and_hashes_agree_with_the_order(SqlType type)
      throws IOException {
    Random random = new Random(type.toString().hashCode());
    DataType definition = type.definition();
    List<Object> values = values(type, random);
    assertFalse(values.isEmpty(), "no sample is a " + type);
    for (Object value : values) {
      String text = Values.output(value, type, UTC);
      byte[] stored = definition.toBytes(value);
      ByteArrayOutputStream spilled = new ByteArrayOutputStream();
      ValueCodec.write(new java.io.DataOutputStream(spilled), value);
      for (Object copy :
          List.of(
              Casts.parse(text, type, UTC),
              definition.fromBytes(stored, 0, stored.length),
              definition.receive(ByteBuffer.wrap(definition.send(value, type, UTC)), UTC),
              ValueCodec.read(
                  new java.io.DataInputStream(
                      new java.io.ByteArrayInputStream(spilled.toByteArray()))))) {
        assertEquals(text, Values.output(copy, type, UTC));
      }
      Object other = values.get(random.nextInt(values.size()));
      int order = Integer.signum(definition.compare(value, other));
      assertEquals(
          order,
          Integer.signum(Arrays.compareUnsigned(key(type, value), key(type, other))),
          text + " and " + other);
      assertEquals(
          order == 0,
          definition.hashKey(value).equals(definition.hashKey(other)),
          text + " and " + other);
    }
  }

  @Test
  void arrays_and_rows_have_the_documented_stored_form() {
    assertEquals("01010201" + "0261" + "00", stored("{a,NULL}", SqlType.TEXT.array()));
    assertEquals("01" + "00" + "0261", stored("(a,)", PAIR));
    assertEquals("0100" + "0f", stored("green", COLOR));
  }

  private static String stored(String text, SqlType type) {
    return HexFormat.of().formatHex(ValueCodec.toBytes(Casts.convert(text, type)));
  }

  @Test
  void nesting_and_size_have_limits() {
    SqlException deep =
        assertThrows(
            SqlException.class,
            () -> {
              SqlType type = SqlType.INTEGER;
              for (int i = 0; i <= SqlType.NESTING_MAX; i++) {
                type = RowType.anonymous(List.of("f"), List.of(type)).type();
              }
            });
    assertEquals(SqlState.PROGRAM_LIMIT_EXCEEDED, deep.state());
    for (String text :
        List.of("{".repeat(100_000), "[1:2000000000]={1}", "[1]".repeat(7) + "={1}")) {
      assertEquals(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          assertThrows(SqlException.class, () -> Casts.convert(text, SqlType.INTEGER.array()))
              .state());
    }
  }

  @Test
  void a_binary_array_of_another_element_type_is_rejected_rather_than_misread() {
    for (List<String> pair :
        List.of(
            List.of("float8", "int8"),
            List.of("int4", "float4"),
            List.of("int8", "timestamp"),
            List.of("int4", "date"),
            List.of("int8", "money"),
            List.of("text", "int4"),
            List.of("int4", "text"))) {
      SqlException error = assertThrows(SqlException.class, () -> resent(pair, "{1234}"));
      assertEquals(SqlState.DATATYPE_MISMATCH, error.state(), pair.toString());
    }
    assertEquals("{1234}", resent(List.of("varchar", "text"), "{1234}"));
    assertEquals("{1234}", resent(List.of("text", "name"), "{1234}"));
    assertEquals("{1234}", resent(List.of("int4", "oid"), "{1234}"));
  }

  /// Sends an array of the first type, and receives it as one of the second.
  private static String resent(List<String> types, String text) {
    SqlType from = SqlType.named(types.getFirst(), List.of()).array();
    SqlType to = SqlType.named(types.getLast(), List.of()).array();
    byte[] bytes = from.definition().send(Casts.parse(text, from, UTC), from, UTC);
    return Values.output(to.definition().receive(ByteBuffer.wrap(bytes), UTC), to, UTC);
  }
}
