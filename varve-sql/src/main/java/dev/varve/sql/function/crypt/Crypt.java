package dev.varve.sql.function.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import java.security.SecureRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Hashes passwords and creates salts. A salt names its algorithm and cost, and a hash starts with
/// its salt.
public final class Crypt {
  static final String DIGITS = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

  private static final Pattern BCRYPT =
      Pattern.compile("\\$2[aby]\\$(0[4-9]|[12]\\d|3[01])\\$[./A-Za-z\\d]{22}");
  private static final Pattern MD5 = Pattern.compile("\\$1\\$([ -#%-~]{0,8}+)(?![^ -~])");
  private static final Pattern SHA =
      Pattern.compile(
          "\\$([56])\\$(?:rounds=(\\d{1,18})\\$)?+([./A-Za-z\\d]{16}|[./A-Za-z\\d]{0,15}(?=\\$|\\z))");

  private static final int SHA_ROUNDS = 5000;
  private static final int SHA_ROUNDS_MIN = 1000;
  private static final int SHA_ROUNDS_MAX = 999_999_999;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Crypt() {}

  /// Hashes a password with a salt, or with the salt of an earlier hash.
  public static String hash(String text, String salt) {
    byte[] password = text.getBytes(UTF_8);
    Matcher parts = BCRYPT.matcher(salt);
    if (parts.lookingAt()) {
      return Bcrypt.hash(password, parts.group(), Integer.parseInt(parts.group(1)));
    }
    if (parts.usePattern(MD5).lookingAt()) {
      return parts.group() + "$" + DigestCrypt.md5(password, parts.group(1).getBytes(UTF_8));
    }
    if (parts.usePattern(SHA).lookingAt()) {
      String given = parts.group(2);
      int rounds =
          given == null
              ? SHA_ROUNDS
              : Math.clamp(Long.parseLong(given), SHA_ROUNDS_MIN, SHA_ROUNDS_MAX);
      int bits = parts.group(1).equals("5") ? 256 : 512;
      return "$%s$%s%s$%s"
          .formatted(
              parts.group(1),
              given == null ? "" : "rounds=" + rounds + "$",
              parts.group(3),
              DigestCrypt.sha(bits, password, parts.group(3).getBytes(UTF_8), rounds));
    }
    throw salt.length() < 2 || salt.matches("(?s)\\$(1|2[aby]|5|6)\\$.*")
        ? invalid("invalid salt")
        : unsupported();
  }

  /// Returns a random salt for an algorithm.
  ///
  /// @param cost 0 for the algorithm's default
  public static String salt(String algorithm, long cost) {
    return switch (TextCase.lower(algorithm)) {
      case "bf" -> {
        long chosen = cost(cost, 6, 4, 31);
        // The last digit holds only two of the salt's 128 bits.
        char last = ".Oeu".charAt(RANDOM.nextInt(4));
        yield (chosen < 10 ? "$2a$0" : "$2a$") + chosen + "$" + digits(21) + last;
      }
      case "md5" -> "$1$" + digits(8);
      case "sha256crypt" -> shaSalt("$5$", cost);
      case "sha512crypt" -> shaSalt("$6$", cost);
      case "des", "xdes" -> throw unsupported();
      default ->
          throw invalid(
              "there is no password hash "
                  + Names.quote(algorithm)
                  + "; use bf, sha512crypt, sha256crypt or md5");
    };
  }

  private static String shaSalt(String prefix, long cost) {
    long rounds = cost(cost, SHA_ROUNDS, SHA_ROUNDS_MIN, SHA_ROUNDS_MAX);
    return prefix + "rounds=" + rounds + "$" + digits(16);
  }

  private static long cost(long given, int usual, int min, int max) {
    if (given != 0 && (given < min || given > max)) {
      throw invalid("the number of rounds must be between " + min + " and " + max);
    }
    return given == 0 ? usual : given;
  }

  private static String digits(int count) {
    StringBuilder out = new StringBuilder();
    RANDOM.ints(count, 0, DIGITS.length()).forEach(i -> out.append(DIGITS.charAt(i)));
    return out.toString();
  }

  private static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  private static SqlException unsupported() {
    return new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "the password hashes des, xdes and $2x$ are not supported")
        .withHint("Use gen_salt('bf').");
  }
}
