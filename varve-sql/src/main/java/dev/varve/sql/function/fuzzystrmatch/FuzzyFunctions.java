package dev.varve.sql.function.fuzzystrmatch;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.codec.language.DaitchMokotoffSoundex;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.jspecify.annotations.Nullable;

/// The functions of `fuzzystrmatch`.
public final class FuzzyFunctions {
  private static final int LENGTH_MAX = 255;
  private static final int SOUNDEX_LENGTH = 4;

  /// The Soundex digit of each letter.
  private static final String DIGITS = "01230120022455012623010202";

  private FuzzyFunctions() {}

  /// Declares the functions.
  public static void addTo(Builtins f) {
    f.add("levenshtein(text, text) int", a -> distance(a, 1, 1, 1));
    f.add("levenshtein(text, text, int, int, int) int", FuzzyFunctions::weighted);
    f.add(
        "levenshtein_less_equal(text, text, int) int",
        a -> capped(distance(a, 1, 1, 1), a.integer(2)));
    f.add(
        "levenshtein_less_equal(text, text, int, int, int, int) int",
        a -> capped(weighted(a), a.integer(5)));
    f.add("soundex text_soundex(text) text", a -> soundex(a.text(0)));
    f.add("difference(text, text) int", a -> agreement(soundex(a.text(0)), soundex(a.text(1))));
    f.add("metaphone(text, int) text", FuzzyFunctions::metaphone);
    f.add("dmetaphone(text) text", a -> Library.doubleMetaphone(a.text(0), false));
    f.add("dmetaphone_alt(text) text", a -> Library.doubleMetaphone(a.text(0), true));
    f.add("daitch_mokotoff(text) text[]", a -> Library.daitchMokotoff(limited(a.text(0))));
  }

  /// Only these functions load Commons Codec.
  private static final class Library {
    static String doubleMetaphone(String word, boolean alternative) {
      return requireNonNullElse(new DoubleMetaphone().doubleMetaphone(word, alternative), "")
          .strip();
    }

    static @Nullable ArrayValue daitchMokotoff(String name) {
      String letters = name.replaceAll("\\P{IsLatin}", "");
      return letters.isEmpty()
          ? null
          : ArrayValue.of(
              SqlType.TEXT,
              Stream.of(new DaitchMokotoffSoundex().soundex(letters).split("\\|", -1))
                  .distinct()
                  .toList());
    }
  }

  private static String limited(String text) {
    if (text.codePointCount(0, text.length()) > LENGTH_MAX) {
      throw Builtins.invalid("argument exceeds maximum length of " + LENGTH_MAX + " characters");
    }
    return text;
  }

  private static long weighted(Arguments a) {
    return distance(a, a.integer(2), a.integer(3), a.integer(4));
  }

  private static long capped(long distance, long limit) {
    return limit < 0 ? distance : Math.min(distance, limit + 1);
  }

  private static long distance(Arguments a, long insertion, long deletion, long substitution) {
    int[] target = limited(a.text(1)).codePoints().toArray();
    long[] row = new long[target.length + 1];
    Arrays.setAll(row, i -> i * insertion);
    for (int letter : limited(a.text(0)).codePoints().toArray()) {
      long diagonal = row[0];
      row[0] += deletion;
      for (int i = 1; i < row.length; i++) {
        long replaced = diagonal + (letter == target[i - 1] ? 0 : substitution);
        diagonal = row[i];
        row[i] = Math.min(replaced, Math.min(row[i] + deletion, row[i - 1] + insertion));
      }
    }
    return Casts.checkRange(row[target.length], SqlType.INTEGER);
  }

  /// Unlike the usual Soundex, any character separates two equal digits, also `H` and `W`.
  private static String soundex(String word) {
    StringBuilder code = new StringBuilder();
    char previous = 0;
    for (int i = 0; i < word.length() && code.length() < SOUNDEX_LENGTH; i++) {
      char letter = Metaphone.upper(word.charAt(i));
      boolean isLetter = letter >= 'A' && letter <= 'Z';
      char digit = isLetter ? DIGITS.charAt(letter - 'A') : letter;
      if (isLetter && (code.isEmpty() || (digit != previous && digit != '0'))) {
        code.append(code.isEmpty() ? letter : digit);
      }
      previous = digit;
    }
    return code.isEmpty() ? "" : code.repeat('0', SOUNDEX_LENGTH - code.length()).toString();
  }

  private static long agreement(String a, String b) {
    return a.equals(b)
        ? SOUNDEX_LENGTH
        : IntStream.range(0, Math.min(a.length(), b.length()))
            .filter(i -> a.charAt(i) == b.charAt(i))
            .count();
  }

  private static String metaphone(Arguments a) {
    if (a.integer(1) < 1 || a.integer(1) > LENGTH_MAX) {
      throw Builtins.invalid("the length of the output must be between 1 and " + LENGTH_MAX);
    }
    return new Metaphone(limited(a.text(0))).code((int) a.integer(1));
  }
}
