package dev.varve.mcap.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.Template;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Decodes Protobuf, and finds the definitions that old bags lack.
class DecoderTest {
  private static final String FILE =
      """
      name: "s.proto" package: "demo" syntax: "proto3" dependency: "google/protobuf/timestamp.proto"
      enum_type { name: "Mode" value { name: "IDLE" number: 0 } value { name: "RUN" number: 1 } }
      message_type {
        name: "State"
        field { name: "at" number: 1 type_name: ".google.protobuf.Timestamp" type: TYPE_MESSAGE }
        field { name: "mode" number: 2 type_name: ".demo.Mode" type: TYPE_ENUM }
        field { name: "count" number: 3 type: TYPE_UINT64 }
        field { name: "ranges" number: 4 type: TYPE_FLOAT label: LABEL_REPEATED }
        field { name: "next" number: 5 type_name: ".demo.State" type: TYPE_MESSAGE }
        field {
          name: "tags" number: 6 type_name: ".demo.State.TagsEntry" type: TYPE_MESSAGE
          label: LABEL_REPEATED
        }
        nested_type {
          name: "TagsEntry" options { map_entry: true }
          field { name: "key" number: 1 type: TYPE_UINT32 }
          field { name: "value" number: 2 type: TYPE_BYTES }
        }
      }
      """;
  private static final String STATE =
      "at { seconds: 5 } mode: RUN count: 18446744073709551615 ranges: [0.1, nan]"
          + " tags { key: 4000000000 value: 'hi' } next { }";

  private final byte[] schema =
      FileDescriptorSet.newBuilder()
          .addFile(TextFormat.parse(FILE, FileDescriptorProto.class))
          .build()
          .toByteArray();
  private final Decoder decoder = Decoder.of("protobuf", "demo.State", "protobuf", schema);

  DecoderTest() throws TextFormat.ParseException {}

  private byte[] encode(String text) throws Exception {
    var message = DynamicMessage.newBuilder(ProtobufSchema.find("demo.State", schema));
    TextFormat.merge(text, message);
    return message.build().toByteArray();
  }

  private static String text(Map<Field, Object> fields) {
    return fields.entrySet().stream()
        .map(e -> e.getKey().path() + "=" + e.getValue())
        .collect(Collectors.joining(" "));
  }

  private void assertRejects(String reason, byte[] message) {
    String found = assertThrows(DecodeException.class, () -> decoder.decode(message)).getMessage();
    assertTrue(found.contains(reason), found);
  }

  @Test
  void protobuf_has_defaults_except_where_a_field_can_be_absent() throws Exception {
    assertEquals("/mode=IDLE /count=0 /ranges={} /tags={}", text(decoder.decode(new byte[0])));
    assertEquals(
        "/at/seconds=5 /at/nanos=0 /mode=RUN /count=18446744073709551615 /ranges={0.1,NaN}"
            + " /next/mode=IDLE /next/count=0 /next/ranges={} /next/tags={}"
            + " /tags={\"4000000000\":\"aGk=\"}",
        text(decoder.decode(encode(STATE))));
    assertEquals("/mode=9 /count=0 /ranges={} /tags={}", text(decoder.decode(new byte[] {16, 9})));
  }

  @Test
  void protobuf_is_rebuilt_from_its_fields() throws Exception {
    byte[] message = encode(STATE + " ranges: 1.5".repeat(500));
    Cutter holes =
        new Cutter(ByteBuffer.wrap(message), new Channel("t", "", "", "", "", Map.of()).stored());
    Map<String, Object> fields = new HashMap<>();
    decoder.decode(holes).forEach((field, value) -> fields.put(field.path(), value));
    holes.addTo(fields);
    byte[] template = ((Template) fields.get(Reading.MESSAGE)).with(Map.of());
    assertTrue(template.length < 100);
    assertArrayEquals(
        message,
        Template.rebuild(
            template,
            fields.keySet().stream().collect(Collectors.toMap(Template::hash, fields::get))));
  }

  @Test
  void protobuf_has_limits_on_nesting_and_values() throws Exception {
    assertRejects("nested", encode("next {".repeat(40) + "}".repeat(40)));
    assertRejects("values", ByteString.copyFromUtf8("2\0".repeat(100_000)).toByteArray());
    assertRejects("invalid Protobuf", new byte[] {42, 100});
  }

  @Test
  void mutated_protobuf_fails_only_with_a_reason() throws Exception {
    Random random = new Random(Long.getLong("seed", 1));
    byte[] valid = encode(STATE);
    int decoded = 0;
    for (int round = 0; round < Integer.getInteger("rounds", 400); round++) {
      byte[][] input = {schema.clone(), valid.clone()};
      byte[] target = input[round % 2];
      target[random.nextInt(target.length)] = (byte) random.nextInt(round % 3 == 0 ? 256 : 20);
      try {
        var _ = Decoder.of("protobuf", "demo.State", "protobuf", input[0]).decode(input[1]);
        decoded++;
      } catch (DecodeException e) {
        assertNotNull(e.getMessage());
      }
    }
    assertTrue(decoded > 0);
  }

  @Test
  void every_built_in_type_is_complete() throws Exception {
    StandardTypes types = new StandardTypes("");
    try (InputStream in = StandardTypes.class.getResourceAsStream("ros2-types.txt")) {
      new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(line -> assertNotNull(types.schema(line.split(":", -1)[0]), line));
    }
  }

  @Test
  void an_installation_supplies_its_own_types(@TempDir Path prefix) throws Exception {
    Path folder = Files.createDirectories(prefix.resolve("share/a/msg"));
    Files.writeString(folder.resolve("Outer.msg"), "Inner inner # a comment");
    Files.writeString(folder.resolve("Inner.msg"), "std_msgs/Int8 n");
    StandardTypes types = new StandardTypes(prefix.toString());
    Decoder own = Decoder.of("cdr", "a/msg/Outer", "ros2msg", types.schema("a/msg/Outer"));
    assertEquals("/inner/n/data=7", text(own.decode(new byte[] {0, 1, 0, 0, 7})));
    assertNull(types.schema("a/msg/Other"));
  }
}
