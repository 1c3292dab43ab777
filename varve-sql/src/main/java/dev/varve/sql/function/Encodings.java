package dev.varve.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/// Converts text to and from the character encodings that PostgreSQL names.
public final class Encodings {
  private Encodings() {}

  public static byte[] encode(Arguments a, String text, String encoding) {
    a.context().chargeScratch(6L * text.length());
    try {
      ByteBuffer bytes = charset(encoding).newEncoder().encode(CharBuffer.wrap(text));
      Builtins.checkSize(a, bytes.remaining());
      byte[] result = new byte[bytes.remaining()];
      bytes.get(result);
      return result;
    } catch (CharacterCodingException _) {
      throw new SqlException(
          SqlState.UNTRANSLATABLE_CHARACTER,
          "a character has no equivalent in encoding " + Values.describe(encoding));
    }
  }

  public static String decode(byte[] bytes, String encoding) {
    try {
      return charset(encoding).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      throw new SqlException(
          SqlState.CHARACTER_NOT_IN_REPERTOIRE,
          "invalid byte sequence for encoding " + Values.describe(encoding));
    }
  }

  /// Returns the encoding with this name, or throws.
  public static Charset charset(String encoding) {
    String name = TextCase.lower(encoding).replaceAll("[^a-z0-9]", "");
    try {
      return switch (name) {
        case "utf8", "unicode", "sqlascii" -> UTF_8;
        case "latin5" -> Charset.forName("ISO-8859-9");
        case "latin7" -> Charset.forName("ISO-8859-13");
        case "latin9" -> Charset.forName("ISO-8859-15");
        case "latin10" -> Charset.forName("ISO-8859-16");
        case "win866" -> Charset.forName("IBM866");
        case "uhc" -> Charset.forName("windows-949");
        default ->
            Charset.forName(
                name.replaceFirst("^(iso8859|latin(?=[1-4]$))", "iso-8859-")
                    .replaceFirst("^win(dows)?", "windows-")
                    .replaceFirst("^(euc|koi8)", "$1-"));
      };
    } catch (IllegalArgumentException _) {
      throw Builtins.invalid("invalid encoding name " + Values.describe(encoding));
    }
  }
}
