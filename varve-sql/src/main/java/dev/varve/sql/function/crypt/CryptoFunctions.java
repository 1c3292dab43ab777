package dev.varve.sql.function.crypt;

import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.text.BytesFunctions;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The digests, password hashes and random values of the extension `pgcrypto`.
final class CryptoFunctions {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int RANDOM_BYTES_MAX = 1024;

  private CryptoFunctions() {}

  static void addTo(Builtins f) {
    for (String type : List.of("text", "bytea")) {
      f.add(
          "digest(" + type + ", text) bytea",
          a -> BytesFunctions.digest(algorithm(a.text(1)), bytes(a, 0)));
      f.add("hmac(" + type + ", " + type + ", text) bytea", CryptoFunctions::hmac);
    }
    f.add("crypt(text, text) text", a -> Crypt.hash(a.text(0), a.text(1)));
    f.add(
        "gen_salt(text, int?) text",
        a -> Crypt.salt(a.text(0), a.count() > 1 ? a.integer(1) : 0),
        VOLATILE);
    f.add("gen_random_bytes(int) bytea", a -> random(a.integer(0)), VOLATILE);
  }

  private static byte[] bytes(Arguments a, int index) {
    return a.get(index) instanceof byte[] bytes ? bytes : a.text(index).getBytes(UTF_8);
  }

  /// Returns the JDK's name of a digest.
  private static String algorithm(String given) {
    String name = TextCase.upper(given);
    if (!name.matches("MD5|SHA-?(1|224|256|384|512)|SHA3-(224|256|384|512)")) {
      throw Builtins.invalid(
          "there is no digest "
              + Names.quote(given)
              + "; use md5, sha1, sha224, sha256, sha384, sha512 or sha3-256");
    }
    return name.equals("MD5") || name.contains("-") ? name : name.replace("SHA", "SHA-");
  }

  private static byte[] hmac(Arguments a) {
    String name = "Hmac" + algorithm(a.text(2)).replace("SHA-", "SHA");
    byte[] key = bytes(a, 1);
    try {
      Mac mac = Mac.getInstance(name);
      // The JDK rejects an empty key. Keys are padded with zeros, so one zero is the same.
      mac.init(new SecretKeySpec(key.length == 0 ? new byte[1] : key, name));
      return mac.doFinal(bytes(a, 0));
    } catch (GeneralSecurityException e) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "this JVM does not provide " + name, e);
    }
  }

  private static byte[] random(long count) {
    if (count < 1 || count > RANDOM_BYTES_MAX) {
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION,
          "the length must be between 1 and " + RANDOM_BYTES_MAX);
    }
    byte[] bytes = new byte[(int) count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
