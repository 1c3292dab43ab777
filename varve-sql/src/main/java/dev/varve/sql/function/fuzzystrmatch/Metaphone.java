package dev.varve.sql.function.fuzzystrmatch;

/// The variant of Metaphone whose codes PostgreSQL's users have stored. That of Commons Codec has
/// other rules.
record Metaphone(String word) {
  private static final String VOWELS = "AEIOU";
  private static final String SOFTENING = "EIY";

  /// The code of some letters, and their number.
  private record Sound(String code, int letters) {
    Sound(String code) {
      this(code, 1);
    }
  }

  static char upper(char c) {
    return c >= 'a' && c <= 'z' ? Character.toUpperCase(c) : c;
  }

  private char at(int i) {
    return i < 0 || i >= word.length() ? '\0' : upper(word.charAt(i));
  }

  private boolean is(int i, String letters) {
    return letters.indexOf(at(i)) >= 0;
  }

  private boolean has(int i, String text) {
    return word.regionMatches(true, i, text, 0, text.length());
  }

  private boolean isLetter(int i) {
    return at(i) >= 'A' && at(i) <= 'Z';
  }

  String code(int lengthMax) {
    int start = 0;
    while (start < word.length() && !isLetter(start)) {
      start++;
    }
    Sound first = initial(start);
    StringBuilder code = new StringBuilder(first.code);
    for (int i = start + first.letters; i < word.length(); ) {
      Sound sound = at(i) == at(i - 1) && at(i) != 'C' ? new Sound("") : sound(i);
      code.append(sound.code);
      i += sound.letters;
    }
    return code.substring(0, Math.min(code.length(), lengthMax));
  }

  private Sound initial(int i) {
    if (has(i, "AE") || (is(i, "GKP") && is(i + 1, "N")) || (is(i, "W") && is(i + 1, "HR"))) {
      return new Sound(String.valueOf(at(i + 1)), 2);
    }
    return is(i, VOWELS)
        ? new Sound(String.valueOf(at(i)))
        : is(i, "X") ? new Sound("S") : new Sound("", 0);
  }

  private Sound sound(int i) {
    boolean beforeH = is(i + 1, "H");
    boolean hissing = is(i + 1, "I") && is(i + 2, "AO");
    return switch (at(i)) {
      case 'B' -> new Sound(is(i - 1, "M") ? "" : "B");
      case 'C' ->
          is(i + 1, SOFTENING)
              ? new Sound(has(i, "CIA") ? "X" : is(i - 1, "S") ? "" : "S", 2)
              : beforeH
                  ? new Sound(is(i + 2, "R") || is(i - 1, "S") ? "K" : "X", 2)
                  : new Sound("K");
      case 'D' -> is(i + 1, "G") && is(i + 2, SOFTENING) ? new Sound("J", 2) : new Sound("T");
      case 'G' -> ofG(i);
      case 'H' -> new Sound(is(i + 1, VOWELS) && !is(i - 1, "CGPST") ? "H" : "");
      case 'K' -> new Sound(is(i - 1, "C") ? "" : "K");
      case 'P' -> new Sound(beforeH ? "F" : "P");
      case 'Q' -> new Sound("K");
      case 'S' ->
          beforeH
              ? new Sound("X", 2)
              : has(i, "SCHW") ? new Sound("X", 3) : new Sound(hissing ? "X" : "S");
      case 'T' -> beforeH ? new Sound("0", 2) : new Sound(hissing ? "X" : has(i, "TCH") ? "" : "T");
      case 'V' -> new Sound("F");
      case 'W', 'Y' -> new Sound(is(i + 1, VOWELS) ? String.valueOf(at(i)) : "");
      case 'X' -> new Sound("KS");
      case 'Z' -> new Sound("S");
      default -> new Sound(is(i, "FJLMNR") ? String.valueOf(at(i)) : "");
    };
  }

  private Sound ofG(int i) {
    if (is(i + 1, "H")) {
      return is(i - 3, "BDH") || is(i - 4, "H") ? new Sound("") : new Sound("F", 2);
    }
    return new Sound(
        is(i + 1, "N") && (!isLetter(i + 2) || has(i, "GNED"))
            ? ""
            : is(i + 1, SOFTENING) ? "J" : "K");
  }
}
