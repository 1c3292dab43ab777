package dev.varve.search.text;

import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.CharacterUtils;
import org.apache.lucene.analysis.FilteringTokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;

/// Replaces each term by what a function makes of it, and drops it if that is empty.
final class WordFilter extends FilteringTokenFilter {
  /// The articles and pronouns that French, Italian and Catalan join to the next word, and the
  /// English possessive.
  private static final Pattern CLITIC =
      Pattern.compile(
          "(?i)^(?:[cdjlmnst]|(?:lors|puis|quoi|jus)?qu|(?:a|da|de|ne|su|co|que)ll|(?:a|da|de|ne|su)?gl"
              + "|un|quest)['\u2019\uff07](?=.)|(?<=.)['\u2019\uff07]s$");

  private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
  private final UnaryOperator<String> change;

  /// @param change is not called for a term of ASCII letters and digits, which only loses its case
  WordFilter(TokenStream input, UnaryOperator<String> change) {
    super(input);
    this.change = change;
  }

  static String withoutClitics(String word) {
    return CLITIC.matcher(word).replaceAll("");
  }

  @Override
  protected boolean accept() {
    char[] buffer = term.buffer();
    for (int i = 0; i < term.length(); i++) {
      if (buffer[i] >= 0x80 || buffer[i] == '\'') {
        String changed = change.apply(term.toString());
        term.setEmpty().append(changed);
        return !changed.isEmpty();
      }
    }
    CharacterUtils.toLowerCase(buffer, 0, term.length());
    return true;
  }
}
