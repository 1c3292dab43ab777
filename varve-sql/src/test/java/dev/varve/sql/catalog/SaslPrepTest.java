package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SaslPrepTest {
  private static String prepare(String password) {
    return new String(SaslPrep.apply(password.getBytes(UTF_8)), UTF_8);
  }

  @Test
  void a_valid_password_is_normalized() {
    assertEquals("\u20ac fi.x", prepare("\u20ac\u00a0\ufb01\uff0e\u00adx"));
    assertEquals("\u05d0 1\u05d1", prepare("\u05d0\u00a01\u05d1"));
  }

  /// Characters newer than Unicode 3.2, prohibited ones, and mixed directions.
  @ParameterizedTest
  @ValueSource(
      strings = {"\u20b9", "\u1e9e", "\ud83d\ude00", "\u2c7c", "\u0340", "\u2ff0", "\t", "\u05d0"})
  void a_password_that_breaks_a_rule_stays(String start) {
    assertEquals(start + "\u00a0x", prepare(start + "\u00a0x"));
  }

  @Test
  void bytes_that_are_not_text_stay() {
    byte[] password = {(byte) 0xff, (byte) 0xc2, (byte) 0xa0};
    assertArrayEquals(password, SaslPrep.apply(password));
  }
}
