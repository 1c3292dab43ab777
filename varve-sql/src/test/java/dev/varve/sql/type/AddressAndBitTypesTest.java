package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.KeyWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressAndBitTypesTest {
  private static final TypeContext CONTEXT = TypeContext.DEFAULT;

  private static byte[] key(DataType type, Object value) {
    KeyWriter key = new KeyWriter();
    type.writeKey(key, value);
    return key.toByteArray();
  }

  /// The stored forms are those of the format page, and the others PostgreSQL's.
  @ParameterizedTest
  @CsvSource({
    "inet, 10.0.0.1/8, 080a000001, 020800040a000001",
    "cidr, 10.0.0.0/8, 080a000000, 020801040a000000",
    "varbit, 101, 05a0, 00000003a0"
  })
  void encodings_are_fixed(String name, String text, String stored, String sent) {
    DataType type = Types.find(name).definition();
    Object value = type.parse(text, CONTEXT);
    assertEquals(stored, HexFormat.of().formatHex(type.toBytes(value)));
    assertEquals(sent, HexFormat.of().formatHex(type.send(value, type.type(), CONTEXT)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "inet | 10.20.3.4/12 | 0123456789./",
        "inet | 1:0::ffff:1.2.3.4/100 | 019f:./",
        "cidr | 128.1/17 | 01248./",
        "varbit | 0110100011 | 01xb",
        "macaddr | 01:23:45:67:89:ab | 09f:-.",
        "money | -$1,234.50 | 019.,$-() "
      })
  @Tag("slow")
  void mutated_text_is_rejected_or_survives_every_encoding(
      String name, String sample, String alphabet) {
    SqlType type = Types.find(name);
    DataType definition = type.definition();
    Random random = new Random(1);
    Object previous = definition.parse(sample, CONTEXT);
    int accepted = 0;
    for (int i = 0; i < 2000; i++) {
      StringBuilder text = new StringBuilder(sample);
      for (int edits = random.nextInt(4); edits >= 0; edits--) {
        int at = random.nextInt(text.length() + 1);
        int letter = random.nextInt(alphabet.length());
        text.replace(
            at, at + random.nextInt(2), alphabet.substring(letter, letter + random.nextInt(2)));
      }
      Object value;
      try {
        value = Casts.parse(text.toString(), type, CONTEXT);
      } catch (SqlException _) {
        continue;
      }
      accepted++;
      byte[] stored = definition.toBytes(value);
      assertEquals(value, definition.fromBytes(stored, 0, stored.length));
      assertEquals(value, definition.parse(definition.output(value, CONTEXT), CONTEXT));
      assertEquals(
          value,
          definition.receive(ByteBuffer.wrap(definition.send(value, type, CONTEXT)), CONTEXT));
      assertEquals(
          Integer.signum(definition.compare(value, previous)),
          Integer.signum(
              Arrays.compareUnsigned(key(definition, value), key(definition, previous))));
      previous = value;
    }
    assertTrue(accepted > 100);
  }
}
