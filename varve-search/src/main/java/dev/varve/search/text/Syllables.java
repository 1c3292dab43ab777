package dev.varve.search.text;

import java.io.IOException;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;

/// Splits the words of scripts in which a tokenizer cannot see where words end, so that each letter
/// with its marks is a term. Lucene's tokenizer does so itself for Han and hiragana. Queries look
/// for sequences of those terms, so no stored term depends on a dictionary.
final class Syllables extends TokenFilter {
  /// How the words of a script are found in a query.
  enum Script {
    /// Spaces or punctuation separate them.
    SPACED,
    /// Han and hiragana: one character can be a word.
    IDEOGRAPHIC,
    /// A run of katakana is a word.
    KATAKANA,
    /// The JDK has a dictionary.
    THAI,
    /// Hangul, whose words carry particles, and Lao, Khmer and Burmese.
    PAIRED;

    static Script of(int character) {
      if (character < 0xe00) {
        return SPACED;
      }
      return switch (Character.UnicodeScript.of(character)) {
        case HAN, HIRAGANA -> IDEOGRAPHIC;
        case KATAKANA -> KATAKANA;
        case THAI -> Character.isDigit(character) ? SPACED : THAI;
        case HANGUL, LAO, KHMER, MYANMAR -> Character.isDigit(character) ? SPACED : PAIRED;
        // The sign that lengthens a vowel, in both widths.
        default -> character == 0x30fc || character == 0xff70 ? KATAKANA : SPACED;
      };
    }
  }

  private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
  private final OffsetAttribute offsets = addAttribute(OffsetAttribute.class);
  private final PositionIncrementAttribute step = addAttribute(PositionIncrementAttribute.class);
  private String word = "";
  private int wordStart;
  private int next;

  Syllables(TokenStream input) {
    super(input);
  }

  @Override
  public boolean incrementToken() throws IOException {
    if (next < word.length()) {
      step.setPositionIncrement(1);
    } else if (!input.incrementToken()) {
      return false;
    } else if (!needsSplit()) {
      return true;
    } else {
      word = term.toString();
      wordStart = offsets.startOffset();
      next = 0;
    }
    int start = next;
    boolean spaced = Script.of(word.codePointAt(start)) == Script.SPACED;
    do {
      next = word.offsetByCodePoints(next, 1);
    } while (next < word.length() && continues(word.codePointAt(next), spaced));
    term.setEmpty().append(word, start, next);
    offsets.setOffset(wordStart + start, wordStart + next);
    return true;
  }

  private boolean needsSplit() {
    char[] buffer = term.buffer();
    for (int i = 0; i < term.length(); i++) {
      if (Script.of(buffer[i]) != Script.SPACED) {
        return true;
      }
    }
    return false;
  }

  /// Decomposed Hangul has its vowels and final consonants apart, and narrow kana their voicing.
  private static boolean continues(int character, boolean spaced) {
    return Folding.isMark(character)
        || Character.getType(character) == Character.FORMAT
        || (character >= 0x1160 && character <= 0x11ff)
        || character == 0xff9e
        || character == 0xff9f
        || (spaced && Script.of(character) == Script.SPACED);
  }

  @Override
  public void reset() throws IOException {
    super.reset();
    word = "";
    next = 0;
  }
}
