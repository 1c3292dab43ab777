package dev.varve.search.text;

import java.text.Normalizer;
import java.util.Locale;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;

/// Maps the spellings of a word that a searcher does not tell apart to one: in any script, whatever
/// its case, its normal form, and the marks that writers often leave out.
final class Folding {
  private static final int BREVE = 0x306;
  private static final int DIAERESIS = 0x308;

  private Folding() {}

  static boolean isAscii(CharSequence text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }

  /// Returns a word in lower case and in normal form KC, without invisible characters.
  static String lower(String word) {
    StringBuilder lower = new StringBuilder(word.length());
    Normalizer.normalize(word, Normalizer.Form.NFKC)
        .codePoints()
        .filter(each -> !isInvisible(each))
        .forEach(each -> lower.appendCodePoint(Character.toLowerCase(each)));
    return lower.toString();
  }

  private static boolean isInvisible(int character) {
    return Character.getType(character) == Character.FORMAT
        || (character >= 0xfe00 && character <= 0xfe0f)
        || (character >= 0xe0100 && character <= 0xe01ef);
  }

  /// Returns the form in which a word is compared, which may be empty.
  static String fold(String word) {
    if (isAscii(word)) {
      return word.toLowerCase(Locale.ROOT);
    }
    StringBuilder kept = new StringBuilder(word.length());
    int base = ' ';
    for (int each : Normalizer.normalize(lower(word), Normalizer.Form.NFD).codePoints().toArray()) {
      if (!isMark(each)) {
        base = letter(each);
        // The tatweel only stretches an Arabic word.
        if (each != 0x640) {
          kept.appendCodePoint(base);
        }
      } else if (isPartOfLetter(base, each)) {
        kept.appendCodePoint(each);
      }
    }
    char[] letters = Normalizer.normalize(kept, Normalizer.Form.NFC).toCharArray();
    char[] plain = new char[4 * letters.length];
    int length = ASCIIFoldingFilter.foldToASCII(letters, 0, plain, 0, letters.length);
    return new String(plain, 0, length).toLowerCase(Locale.ROOT);
  }

  static boolean isMark(int character) {
    int type = Character.getType(character);
    return type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK
        || type == Character.ENCLOSING_MARK;
  }

  /// The vowels of Indic and Thai words are marks, as is the voicing of kana. So are the parts that
  /// make the Cyrillic letters й, ў and ї.
  private static boolean isPartOfLetter(int base, int mark) {
    return switch (Character.UnicodeScript.of(base)) {
      case LATIN, GREEK, ARABIC, HEBREW, SYRIAC, COMMON -> false;
      case CYRILLIC ->
          (mark == BREVE && (base == 0x438 || base == 0x443))
              || (mark == DIAERESIS && base == 0x456);
      default -> true;
    };
  }

  /// Unites the digits of all scripts, the two sigmas, and the Arabic and Persian forms of a
  /// letter.
  private static int letter(int character) {
    return switch (character) {
      case 0x3c2 -> 0x3c3;
      case 0x671 -> 0x627;
      case 0x649, 0x6cc -> 0x64a;
      case 0x629, 0x6c1, 0x6d5 -> 0x647;
      case 0x6a9 -> 0x643;
      default -> Character.isDigit(character) ? '0' + Character.digit(character, 10) : character;
    };
  }
}
