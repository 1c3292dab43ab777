package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/// Converts the text inside binary values from and to the client's encoding.
public final class ClientText {
  private ClientText() {}

  /// Converts UTF-8 to the client's encoding.
  public static byte[] send(byte[] text, TypeContext context) {
    Charset encoding = context.encoding();
    return encoding.equals(UTF_8) ? text : recode(ByteBuffer.wrap(text), UTF_8, encoding);
  }

  /// Reads the rest of a buffer.
  public static String receive(ByteBuffer in, TypeContext context) {
    Charset encoding = context.encoding();
    return ValueCodec.text(
        encoding.equals(UTF_8) ? in : ByteBuffer.wrap(recode(in, encoding, UTF_8)));
  }

  /// Converts the rest of a buffer, and rejects a character that one of the encodings lacks.
  public static byte[] recode(ByteBuffer text, Charset from, Charset to) {
    try {
      ByteBuffer converted = to.newEncoder().encode(from.newDecoder().decode(text));
      byte[] bytes = new byte[converted.remaining()];
      converted.get(bytes);
      return bytes;
    } catch (CharacterCodingException e) {
      throw new SqlException(
          SqlState.UNTRANSLATABLE_CHARACTER, "text in " + from + " has no equivalent in " + to, e);
    }
  }
}
