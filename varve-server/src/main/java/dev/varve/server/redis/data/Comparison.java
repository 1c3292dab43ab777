package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.varve.server.datatype.StringValue;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;

/// A condition of `SET` or `DELEX` on a string or its digest.
///
/// @param keyword one of [#KEYWORDS]
record Comparison(String keyword, byte[] operand) {
  static final String SYNTAX = "IFEQ value|IFNE value|IFDEQ digest|IFDNE digest";
  static final Set<String> KEYWORDS = Set.of("ifeq", "ifne", "ifdeq", "ifdne");

  private static final int DIGEST_LENGTH = 16;

  static String digest(StringValue string) {
    return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(string.bytes()));
  }

  /// A missing key equals nothing.
  boolean holds(StringValue string) {
    return (string.exists() && matches(string)) == keyword.endsWith("eq");
  }

  private boolean matches(StringValue string) {
    if (!keyword.startsWith("ifd")) {
      return string.length() == operand.length
          && Arrays.equals(string.read(0, operand.length), operand);
    } else if (operand.length != DIGEST_LENGTH) {
      throw error("must be exactly " + DIGEST_LENGTH + " hexadecimal characters");
    }
    return digest(string).equalsIgnoreCase(new String(operand, ISO_8859_1));
  }
}
