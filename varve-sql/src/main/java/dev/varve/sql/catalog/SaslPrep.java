package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.IDN;
import java.text.Normalizer;
import java.util.regex.Pattern;

/// The normalization of passwords in RFC 4013, as libpq applies it: a password that breaks a rule
/// is used as it is.
final class SaslPrep {
  private static final Pattern SPACES = Pattern.compile("[\\p{Zs}\\u200B]");
  private static final Pattern IGNORED =
      Pattern.compile(
          "\\u00AD|\\u034F|[\\u1806\\u2060\\uFEFF]|[\\x{180B}-\\x{180D}\\x{200C}\\x{200D}\\x{FE00}-\\x{FE0F}]");
  private static final Pattern PROHIBITED =
      Pattern.compile(
          "[\\p{C}\\p{Zl}\\p{Zp}\\x{FFFC}\\x{FFFD}\\x{2FF0}-\\x{2FFB}]|\\u0340|\\u0341");

  private SaslPrep() {}

  static byte[] apply(byte[] password) {
    String spaced = SPACES.matcher(new String(password, UTF_8)).replaceAll(" ");
    String text = IGNORED.matcher(spaced).replaceAll("");
    boolean valid =
        !text.isEmpty()
            && !PROHIBITED.matcher(text).find()
            && text.codePoints().noneMatch(SaslPrep::isNewerThanProfile)
            && hasOneDirection(text);
    return valid ? Normalizer.normalize(text, Normalizer.Form.NFKC).getBytes(UTF_8) : password;
  }

  /// The profile knows only Unicode 3.2. So does `IDN`, which has the JDK's only such table.
  private static boolean isNewerThanProfile(int codePoint) {
    return !idnAccepts(codePoint, 0) && idnAccepts(codePoint, IDN.ALLOW_UNASSIGNED);
  }

  private static boolean idnAccepts(int codePoint, int flags) {
    try {
      return IDN.toASCII(Character.toString(codePoint), flags) != null;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Right-to-left text must start and end with such a letter, and have no left-to-right one.
  private static boolean hasOneDirection(String text) {
    return text.codePoints().noneMatch(SaslPrep::isRightToLeft)
        || (isRightToLeft(text.codePointAt(0))
            && isRightToLeft(text.codePointBefore(text.length()))
            && text.codePoints()
                .map(Character::getDirectionality)
                .noneMatch(each -> each == Character.DIRECTIONALITY_LEFT_TO_RIGHT));
  }

  private static boolean isRightToLeft(int codePoint) {
    byte direction = Character.getDirectionality(codePoint);
    return direction == Character.DIRECTIONALITY_RIGHT_TO_LEFT
        || direction == Character.DIRECTIONALITY_RIGHT_TO_LEFT_ARABIC;
  }
}
