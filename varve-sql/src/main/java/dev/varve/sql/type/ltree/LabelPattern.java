package dev.varve.sql.type.ltree;

import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.WorkMeter;
import java.util.stream.Stream;

/// A label in a query, with its modifiers.
///
/// @param words `%`: each of its words, which underscores separate, must be a word of the label
/// @param anyCase `@`
/// @param prefix `*`
record LabelPattern(String text, boolean words, boolean anyCase, boolean prefix) {
  static LabelPattern read(LabelReader in) {
    String text = in.label();
    boolean words = false;
    boolean anyCase = false;
    boolean prefix = false;
    while (true) {
      if (in.accept('%')) {
        words = true;
      } else if (in.accept('@')) {
        anyCase = true;
      } else if (in.accept('*')) {
        prefix = true;
      } else {
        return new LabelPattern(text, words, anyCase, prefix);
      }
    }
  }

  boolean matches(String label) {
    return words
        ? words(text).allMatch(wanted -> words(label).anyMatch(word -> matches(wanted, word)))
        : matches(text, label);
  }

  private static Stream<String> words(String label) {
    return Stream.of(label.split("_", -1)).filter(word -> !word.isEmpty());
  }

  private boolean matches(String wanted, String given) {
    WorkMeter.spend(16L + given.length());
    String a = anyCase ? TextCase.lower(wanted) : wanted;
    String b = anyCase ? TextCase.lower(given) : given;
    return prefix ? b.startsWith(a) : b.equals(a);
  }

  @Override
  public String toString() {
    return text + (words ? "%" : "") + (anyCase ? "@" : "") + (prefix ? "*" : "");
  }
}
