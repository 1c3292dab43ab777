package dev.varve.sql.function.trigram;

import static dev.varve.sql.function.ScalarFunction.Trait.SESSION;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.textsearch.Trigrams;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;

/// The functions and operators of `pg_trgm`. The binder maps `<->` on text to `similarity_dist`.
final class TrigramFunctions {
  private static final long BYTES_PER_CHARACTER = 24;

  private TrigramFunctions() {}

  static void addTo(Builtins f) {
    f.add("show_trgm(text) text[]", a -> ArrayValue.of(SqlType.TEXT, Trigrams.show(text(a, 0))));
    f.add("similarity(text, text) real", a -> (double) similarity(a));
    f.add("similarity_dist(text, text) real", a -> (double) (1 - similarity(a)));
    f.add(
        "% similarity_op(text, text) bool",
        a -> similarity(a) >= threshold(a, SettingTable.SIMILARITY_THRESHOLD), STABLE);
    addWordSimilarity(f, false, "<%", "%>", "<<->", "<->>");
    addWordSimilarity(f, true, "<<%", "%>>", "<<<->", "<->>>");
    f.add(
        "show_limit() real",
        a -> (double) (float) threshold(a, SettingTable.SIMILARITY_THRESHOLD),
        STABLE);
    f.add(
        "set_limit(double) real",
        a -> {
          a.context()
              .settings()
              .set(
                  SettingTable.SIMILARITY_THRESHOLD.name(),
                  Float.toString((float) a.number(0)),
                  false);
          return (double) (float) a.number(0);
        },
        VOLATILE,
        SESSION);
  }

  private static void addWordSimilarity(
      Builtins f,
      boolean strict,
      String test,
      String reversedTest,
      String distance,
      String reversedDistance) {
    String name = strict ? "strict_word_similarity" : "word_similarity";
    Setting<Double> least =
        strict
            ? SettingTable.STRICT_WORD_SIMILARITY_THRESHOLD
            : SettingTable.WORD_SIMILARITY_THRESHOLD;
    f.add(name + "(text, text) real", a -> (double) inWords(a, 0, strict));
    f.add(
        test + " " + name + "_op(text, text) bool",
        a -> inWords(a, 0, strict) >= threshold(a, least),
        STABLE);
    f.add(
        reversedTest + " " + name + "_commutator_op(text, text) bool",
        a -> inWords(a, 1, strict) >= threshold(a, least),
        STABLE);
    f.add(
        distance + " " + name + "_dist_op(text, text) real",
        a -> (double) (1 - inWords(a, 0, strict)));
    f.add(
        reversedDistance + " " + name + "_dist_commutator_op(text, text) real",
        a -> (double) (1 - inWords(a, 1, strict)));
  }

  private static double threshold(Arguments a, Setting<Double> setting) {
    return a.context().settings().get(setting);
  }

  private static String text(Arguments a, int index) {
    a.context().chargeScratch(BYTES_PER_CHARACTER * a.text(index).length());
    return a.text(index);
  }

  private static float similarity(Arguments a) {
    return Trigrams.similarity(text(a, 0), text(a, 1));
  }

  private static float inWords(Arguments a, int query, boolean strict) {
    return Trigrams.wordSimilarity(text(a, query), text(a, 1 - query), strict);
  }
}
