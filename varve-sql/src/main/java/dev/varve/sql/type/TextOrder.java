package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.text.Normalizer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The order of a language, in the manner of the Unicode Collation Algorithm: letters decide first,
/// then accents, then case. Its keys are stored in indexes and can never change, which rules out
/// the JDK's and ICU's collators.
///
/// @threads safe
final class TextOrder {
  /// The locales that have built-in names. Their languages are those that have an order.
  static final List<String> REGIONS =
      List.of(
          ("en_US en_GB en_AU en_CA en_IN en_NZ en_IE de_DE de_AT de_CH fr_FR fr_BE fr_CH it_IT"
                  + " nl_NL nl_BE pt_PT pt_BR ca_ES id_ID es_ES es_MX es_AR sv_SE fi_FI da_DK nb_NO"
                  + " pl_PL cs_CZ tr_TR")
              .split(" ", -1));

  /// Each word is a letter and those that follow it. After `=` is a variant of the one before.
  private static final Map<String, String> ALPHABETS =
      Map.of(
          "es", "n<ñ",
          "sv", "z<å<ä=æ<ö=ø y=ü",
          "fi", "z<å<ä=æ<ö=ø y=ü",
          "da", "z<æ=ä<ø=ö<å=aa y=ü",
          "nb", "z<æ=ä<ø=ö<å=aa y=ü",
          "pl", "a<ą c<ć e<ę l<ł n<ń o<ó s<ś z<ź<ż",
          "cs", "c<č h<ch r<ř s<š z<ž",
          "tr", "c<ç g<ğ h<ı o<ö s<ş u<ü");

  private static final String COMMON_ALPHABET = "d=đ=ð i<ı l=ł n<ŋ o=ø z<þ и<й";
  private static final Map<Character, String> LIGATURES =
      Map.of('ß', "ss", 'æ', "ae", 'œ', "oe", 'ς', "σ");

  /// ASCII's spaces and punctuation, and then its symbols.
  private static final String SIGNS = "\t\n\013\f\r _-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$";

  private static final String ACCENTS =
      "\u0301\u0300\u0306\u0302\u030c\u030a\u0308\u030b\u0303\u0307\u0338\u0327\u0328\u0304";

  // Primary weights. A letter's has four bits for the letters that a language puts after it.
  private static final int FIRST_SYMBOL = 1 << 8;
  private static final int FIRST_DIGIT = 1 << 22;
  private static final int FIRST_LETTER = 1 << 23;

  private static final int LATIN_LETTERS = 26;

  // Secondary weights, after that of a plain letter.
  private static final int PLAIN = 1;
  private static final int VARIANT = 0x90;

  private static final int MARKS_MAX = 64;

  private record Weight(int primary, int secondary) {}

  private final Map<String, Weight> letters = new HashMap<>();
  private final Locale language;
  private int levels = 3;
  private boolean numeric;
  private boolean upperFirst;
  private boolean caseLevel;

  /// Whether an umlaut sorts as its vowel and an e, as in German lists of names.
  private boolean phonebook;

  private boolean skipsPunctuation;

  /// Whether the order is that of SQLite's `NOCASE`: by code point, with ASCII in lower case.
  private boolean foldsAscii;

  /// Whether the order is that of SQLite's `RTRIM`: by code point, without trailing spaces.
  private boolean trimsSpaces;

  /// Reads a locale such as `de_DE.utf8`, `und-u-ks-level2` or `en@colNumeric=yes`.
  TextOrder(String locale) {
    String[] halves = locale.toLowerCase(Locale.ROOT).split("-u-|@", 2);
    String code = halves[0].split("[-_.]", 2)[0];
    if (!code.matches("|und|root")
        && REGIONS.stream().noneMatch(each -> each.startsWith(code + "_"))) {
      throw unsupported("language " + Names.quote(code));
    }
    language = code.equals("tr") ? Locale.of("tr") : Locale.ROOT;
    addAlphabet(COMMON_ALPHABET);
    addAlphabet(ALPHABETS.getOrDefault(code, ""));
    upperFirst = code.equals("da");
    Deque<String> words =
        new ArrayDeque<>(halves.length == 1 ? List.of() : List.of(halves[1].split("[-=;]", -1)));
    while (!words.isEmpty()) {
      String key = words.remove();
      set(key, words.isEmpty() || words.element().matches("k.") ? "true" : words.remove());
    }
    phonebook &= code.equals("de");
  }

  private void set(String key, String value) {
    boolean on = value.matches("true|yes");
    switch (key) {
      case "ks", "colstrength" ->
          levels = value.matches("level1|primary") ? 1 : value.matches("level2|secondary") ? 2 : 3;
      case "kn", "colnumeric" -> numeric = on;
      case "kc", "colcaselevel" -> caseLevel = on;
      case "kf", "colcasefirst" -> upperFirst = value.equals("upper");
      case "ka", "colalternate" -> skipsPunctuation = value.equals("shifted");
      case "co", "collation" -> {
        if (!value.matches("standard|phoneb(oo)?k")) {
          throw unsupported("variant " + Names.quote(value));
        }
        phonebook = !value.equals("standard");
      }
      case "x" -> {
        if (!value.matches("nocase|rtrim")) {
          throw unsupported("variant " + Names.quote(value));
        }
        foldsAscii = value.equals("nocase");
        trimsSpaces = !foldsAscii;
      }
      // Text is always normalized.
      case "kk", "colnormalization" -> {}
      default -> throw unsupported("setting " + Names.quote(key));
    }
  }

  private static SqlException unsupported(String what) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "a collation with the " + what + " is not supported");
  }

  private void addAlphabet(String rules) {
    for (String rule : rules.isEmpty() ? new String[0] : rules.split(" ", -1)) {
      Weight weight = new Weight(primary(rule.charAt(0)), PLAIN);
      for (String step : rule.substring(1).split("(?=[<=])", -1)) {
        weight =
            step.startsWith("<")
                ? new Weight(weight.primary + 1, PLAIN)
                : new Weight(weight.primary, Math.max(VARIANT, weight.secondary + 1));
        letters.put(Normalizer.normalize(step.substring(1), Normalizer.Form.NFD), weight);
      }
    }
  }

  /// Returns whether texts that differ only in case are equal, unless a tie is broken.
  boolean ignoresCase() {
    return foldsAscii || (levels < 3 && !caseLevel && !trimsSpaces);
  }

  /// Returns the length of the first level of a text's key.
  int primaryLength(String text) {
    byte[] key = key(text);
    if (foldsAscii || trimsSpaces) {
      return key.length;
    }
    int length = 0;
    while (key[length] != 0) {
      length++;
    }
    return length;
  }

  /// `NOCASE` counts, because folding the case of all letters would not imitate it.
  boolean ignoresMoreThanCase() {
    return foldsAscii || (!trimsSpaces && (levels < 2 || skipsPunctuation || numeric));
  }

  private static int primary(int c) {
    if (c >= '0' && c <= '9') {
      return FIRST_DIGIT + c - '0';
    }
    if (c < 0x80 && (c < 'a' || c > 'z')) {
      return SIGNS.indexOf(c) + 1;
    }
    boolean symbol =
        (c >= 0x80 && c < 0xc0)
            || c == 0xd7
            || c == 0xf7
            || (c >= 0x2000 && c < 0x2c00)
            || (c >= 0x3000 && c < 0x3040)
            || (c >= 0x1f000 && c < 0x1fb00);
    return symbol ? FIRST_SYMBOL + c : FIRST_LETTER + (c << 4);
  }

  private byte[] sqliteKey(String text) {
    byte[] bytes = ValueCodec.utf8(text);
    int length = bytes.length;
    while (trimsSpaces && length > 0 && bytes[length - 1] == ' ') {
      length--;
    }
    for (int i = 0; foldsAscii && i < length; i++) {
      if (bytes[i] >= 'A' && bytes[i] <= 'Z') {
        bytes[i] = (byte) (bytes[i] | 0x20);
      }
    }
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  /// Returns the weights of each level, with a zero after each level.
  byte[] key(String given) {
    if (foldsAscii || trimsSpaces) {
      return sqliteKey(given);
    }
    String text = decomposed(given);
    if (!language.equals(Locale.ROOT)) {
      text = text.replace("I\u0307", "İ");
    }
    Key key = new Key();
    for (int at = 0; at < text.length(); ) {
      at += append(text, at, key);
    }
    ByteArrayOutputStream out = key.primaries;
    out.write(0);
    if (levels >= 2) {
      out.writeBytes(key.accents.toByteArray());
      out.write(0);
    }
    if (!ignoresCase()) {
      out.writeBytes(key.cases.toByteArray());
    }
    return out.toByteArray();
  }

  /// The JDK sorts a run of combining marks in quadratic time, so a long one is sorted in pieces.
  private static String decomposed(String text) {
    if (text.length() <= MARKS_MAX) {
      return Normalizer.normalize(text, Normalizer.Form.NFKD);
    }
    StringBuilder out = new StringBuilder();
    int start = 0;
    int marks = 0;
    for (int at = 0; at < text.length(); ) {
      int c = text.codePointAt(at);
      at += Character.charCount(c);
      marks = isMark(c) ? marks + 1 : 0;
      if (marks == MARKS_MAX || at == text.length()) {
        out.append(Normalizer.normalize(text.substring(start, at), Normalizer.Form.NFKD));
        start = at;
        marks = 0;
      }
    }
    return out.toString();
  }

  /// The two halfwidth sound marks are letters that decompose into marks.
  private static boolean isMark(int c) {
    int type = Character.getType(c);
    return type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK
        || c == 0xff9e
        || c == 0xff9f;
  }

  private final class Key {
    final ByteArrayOutputStream primaries = new ByteArrayOutputStream();
    final ByteArrayOutputStream accents = new ByteArrayOutputStream();
    final ByteArrayOutputStream cases = new ByteArrayOutputStream();

    void add(int primary, int secondary, boolean upper) {
      writePrimary(primaries, primary);
      accents.write(PLAIN);
      if (secondary != PLAIN) {
        accents.write(secondary);
      }
      cases.write(upper == upperFirst ? 1 : 2);
    }
  }

  /// Writes a weight in one byte if it is that of an ASCII character, and otherwise in more. No
  /// weight starts with zero.
  private static void writePrimary(ByteArrayOutputStream out, int weight) {
    int latin = (weight - primary('a')) >> 4;
    if (weight < FIRST_SYMBOL) {
      out.write(weight);
    } else if (latin >= 0 && latin < LATIN_LETTERS) {
      out.write(0x50 + 2 * latin + Integer.signum(weight & 0xf));
      if ((weight & 0xf) != 0) {
        out.write(weight & 0xf);
      }
    } else {
      out.write(latin < 0 ? 0x40 : 0xf0);
      Members.sendInt(out, weight);
    }
  }

  private int lower(int c) {
    return c == 'I' && !language.equals(Locale.ROOT) ? 'ı' : Character.toLowerCase(c);
  }

  /// Adds the weights of one letter or number, and returns its length.
  private int append(String text, int at, Key key) {
    int original = text.codePointAt(at);
    int c = lower(original);
    int length = Character.charCount(original);
    boolean upper = c != original;
    if (phonebook && "aou".indexOf(c) >= 0 && text.startsWith("\u0308", at + 1)) {
      key.add(primary(c), PLAIN, upper);
      key.add(primary('e'), VARIANT, upper);
      return 2;
    }
    Weight pair =
        at + 1 < text.length()
            ? letters.get("" + (char) c + (char) lower(text.charAt(at + 1)))
            : null;
    Weight own = length > 1 ? null : pair != null ? pair : letters.get(Character.toString(c));
    if (own != null) {
      key.add(own.primary, own.secondary, upper);
      return pair != null ? 2 : 1;
    }
    if (numeric && c >= '0' && c <= '9') {
      return appendNumber(text, at, key);
    }
    if (c >= 0x300 && c < 0x370) {
      key.accents.write(
          2 + (ACCENTS.indexOf(c) >= 0 ? ACCENTS.indexOf(c) : ACCENTS.length() + c - 0x300));
    } else if (length == 1 && LIGATURES.containsKey((char) c)) {
      requireNonNull(LIGATURES.get((char) c))
          .chars()
          .forEach(part -> key.add(primary(part), c == 'ς' ? PLAIN : VARIANT, upper));
    } else if (primary(c) > (skipsPunctuation ? SIGNS.indexOf('`') : 0)) {
      key.add(primary(c), PLAIN, upper);
    }
    return length;
  }

  /// A number is its count of digits, without leading zeros, and then the digits.
  private static int appendNumber(String text, int at, Key key) {
    int end = at;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    int start = at;
    while (start < end - 1 && text.charAt(start) == '0') {
      start++;
    }
    key.add(FIRST_DIGIT + Math.min(end - start, FIRST_DIGIT - 1), PLAIN, false);
    text.substring(start, end).chars().forEach(digit -> key.primaries.write(digit));
    return end - at;
  }
}
