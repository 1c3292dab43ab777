package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ByteTextTest {
  @Test
  void every_byte_is_read_in_either_case_and_between_spaces() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    assertArrayEquals(all, ByteText.fromHex(HexFormat.of().formatHex(all), 0));
    String spaced = HexFormat.ofDelimiter(" \t\r\n").withUpperCase().formatHex(all);
    assertArrayEquals(all, ByteText.fromHex("\\x" + spaced + " ", 2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "000", "0 0", "g0", "0g", "é0", "0é", "０１", "\f00", "İİ"})
  void other_text_is_rejected(String text) {
    assertThrows(SqlException.class, () -> ByteText.fromHex(text, 0));
  }
}
