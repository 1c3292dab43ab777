package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/// Decodes the text of clients.
public final class Utf8 {
  private Utf8() {}

  /// Decodes bytes, or throws [SqlException] if they are not UTF-8.
  public static String decode(byte[] bytes, int offset, int length) {
    String text = new String(bytes, offset, length, UTF_8);
    try {
      return text.indexOf(0xFFFD) < 0
          ? text
          : UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, offset, length)).toString();
    } catch (CharacterCodingException _) {
      throw new SqlException(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "the text is not valid UTF-8");
    }
  }
}
