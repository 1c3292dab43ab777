package dev.varve.sql.function.textsearch;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The English (Porter2) algorithm of Snowball 2. Stems are stored in columns and indexes, so the
/// results must not change.
final class EnglishStemmer {
  static final Set<String> STOP_WORDS =
      Set.of(
          """
          a about above after again against all am an and any are as at be because been before being
          below between both but by can did do does doing don down during each few for from further
          had has have having he her here hers herself him himself his how i if in into is it its
          itself just me more most my myself no nor not now of off on once only or other our ours
          ourselves out over own s same she should so some such t than that the their theirs them
          themselves then there these they this those through to too under until up very was we were
          what when where which while who whom why will with you your yours yourself yourselves\
          """
              .split("\\s+"));

  private static final Map<String, String> IRREGULAR =
      pairs(
          """
          skis=ski skies=sky dying=die lying=lie tying=tie idly=idl gently=gentl ugly=ugli early=earli
          only=onli singly=singl sky=sky news=news howe=howe atlas=atlas cosmos=cosmos bias=bias
          andes=andes\
          """);
  private static final Set<String> UNINFLECTED =
      Set.of("inning", "outing", "canning", "herring", "earring", "proceed", "exceed", "succeed");
  private static final Map<String, String> DERIVATIONS =
      pairs(
          """
          tional=tion enci=ence anci=ance abli=able entli=ent izer=ize ization=ize ational=ate ation=ate
          ator=ate alism=al aliti=al alli=al fulness=ful ousli=ous ousness=ous iveness=ive iviti=ive
          biliti=ble bli=ble ogi=og fulli=ful lessli=less li=\
          """);
  private static final Map<String, String> ADJECTIVES =
      pairs("tional=tion ational=ate alize=al icate=ic iciti=ic ical=ic ful= ness= ative=");
  private static final Suffixes DERIVED = new Suffixes(DERIVATIONS.keySet());
  private static final Suffixes ADJECTIVAL = new Suffixes(ADJECTIVES.keySet());
  private static final Suffixes RESIDUES =
      Suffixes.of("al ance ence er ic able ible ant ement ment ent ism ate iti ous ive ize ion");
  private static final Suffixes POSSESSIVES = Suffixes.of("' 's 's'");
  private static final Suffixes PLURALS = Suffixes.of("sses ied ies us ss s");
  private static final Suffixes TENSES = Suffixes.of("eed eedly ed edly ing ingly");

  /// ASCII suffixes by their last letters, so that a word is compared with few.
  private static final class Suffixes {
    private final String[][] byLastLetter = new String[128][0];

    Suffixes(Collection<String> all) {
      for (String suffix : all) {
        char last = suffix.charAt(suffix.length() - 1);
        byLastLetter[last] = Arrays.copyOf(byLastLetter[last], byLastLetter[last].length + 1);
        byLastLetter[last][byLastLetter[last].length - 1] = suffix;
      }
    }

    static Suffixes of(String list) {
      return new Suffixes(List.of(list.split(" ", -1)));
    }

    /// Returns the longest one that a word has, or the empty string.
    String longest(String word) {
      String best = "";
      if (!word.isEmpty() && word.charAt(word.length() - 1) < byLastLetter.length) {
        for (String suffix : byLastLetter[word.charAt(word.length() - 1)]) {
          best = suffix.length() > best.length() && word.endsWith(suffix) ? suffix : best;
        }
      }
      return best;
    }
  }

  /// A `y` that acts as a consonant is in upper case.
  private String word;

  /// The starts of the regions after the first and the second syllable.
  private final int region1;

  private final int region2;

  private EnglishStemmer(String given) {
    char[] letters = (given.startsWith("'") ? given.substring(1) : given).toCharArray();
    for (int i = 0; i < letters.length; i++) {
      if (letters[i] == 'y' && (i == 0 || isVowel(letters[i - 1]))) {
        letters[i] = 'Y';
      }
    }
    word = new String(letters);
    region1 =
        word.startsWith("gener") || word.startsWith("arsen")
            ? 5
            : word.startsWith("commun") ? 6 : afterSyllable(word, 0);
    region2 = afterSyllable(word, region1);
  }

  private static Map<String, String> pairs(String text) {
    return Arrays.stream(text.split("\\s+"))
        .map(pair -> pair.split("=", -1))
        .collect(Collectors.toUnmodifiableMap(pair -> pair[0], pair -> pair[1]));
  }

  /// Returns the stem of a word in lower case.
  static String stem(String word) {
    return word.length() < 3 || IRREGULAR.containsKey(word)
        ? IRREGULAR.getOrDefault(word, word)
        : new EnglishStemmer(word).run();
  }

  private static boolean isVowel(char c) {
    return c == 'a' || c == 'e' || c == 'i' || c == 'o' || c == 'u' || c == 'y';
  }

  private static int afterSyllable(String word, int from) {
    for (int i = from + 1; i < word.length(); i++) {
      if (isVowel(word.charAt(i - 1)) && !isVowel(word.charAt(i))) {
        return i + 1;
      }
    }
    return word.length();
  }

  private String run() {
    replace(POSSESSIVES.longest(word), "");
    removePlural();
    if (!UNINFLECTED.contains(word)) {
      removeTense();
      if (word.length() > 2 && follows("", "yY") && !follows("y", "aeiouy")) {
        replace("y", "i");
      }
      removeDerivations();
      if (word.endsWith("e")
          ? within("e", region2) || (within("e", region1) && !isShortSyllable(word.length() - 1))
          : word.endsWith("ll") && within("l", region2)) {
        word = word.substring(0, word.length() - 1);
      }
    }
    return word.replace('Y', 'y');
  }

  private void removePlural() {
    String suffix = PLURALS.longest(word);
    if (suffix.equals("sses")) {
      replace(suffix, "ss");
    } else if (suffix.startsWith("ie")) {
      replace(suffix, word.length() > 4 ? "i" : "ie");
    } else if (suffix.equals("s") && hasVowel(word.length() - 2)) {
      replace(suffix, "");
    }
  }

  private void removeTense() {
    String suffix = TENSES.longest(word);
    if (suffix.startsWith("eed")) {
      replace(suffix, within(suffix, region1) ? "ee" : suffix);
    } else if (!suffix.isEmpty() && hasVowel(word.length() - suffix.length())) {
      replace(suffix, "");
      int length = word.length();
      if (length > 1
          && follows("", "bdfgmnprt")
          && word.charAt(length - 2) == word.charAt(length - 1)) {
        word =
            length == 3 && "aeo".indexOf(word.charAt(0)) >= 0
                ? word
                : word.substring(0, length - 1);
      } else if (word.endsWith("at")
          || word.endsWith("bl")
          || word.endsWith("iz")
          || (region1 == length && isShortSyllable(length))) {
        word += "e";
      }
    }
  }

  private void removeDerivations() {
    String suffix = DERIVED.longest(word);
    if (within(suffix, region1)
        && (!suffix.equals("ogi") || follows(suffix, "l"))
        && (!suffix.equals("li") || follows(suffix, "cdeghkmnrt"))) {
      replace(suffix, DERIVATIONS.getOrDefault(suffix, ""));
    }
    suffix = ADJECTIVAL.longest(word);
    if (within(suffix, suffix.equals("ative") ? region2 : region1)) {
      replace(suffix, ADJECTIVES.getOrDefault(suffix, ""));
    }
    suffix = RESIDUES.longest(word);
    if (within(suffix, region2) && (!suffix.equals("ion") || follows(suffix, "st"))) {
      replace(suffix, "");
    }
  }

  private void replace(String suffix, String replacement) {
    if (!suffix.isEmpty()) {
      word = word.substring(0, word.length() - suffix.length()) + replacement;
    }
  }

  private boolean within(String suffix, int region) {
    return word.length() - suffix.length() >= region;
  }

  private boolean follows(String suffix, String letters) {
    int before = word.length() - suffix.length() - 1;
    return before >= 0 && letters.indexOf(word.charAt(before)) >= 0;
  }

  private boolean hasVowel(int end) {
    for (int i = 0; i < end; i++) {
      if (isVowel(word.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  private boolean isShortSyllable(int end) {
    return end >= 2
        && !isVowel(word.charAt(end - 1))
        && isVowel(word.charAt(end - 2))
        && (end == 2
            || (!isVowel(word.charAt(end - 3)) && "wxY".indexOf(word.charAt(end - 1)) < 0));
  }
}
