package dev.varve.search.text;

import dev.varve.sql.type.textsearch.Language;
import java.io.IOException;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.jspecify.annotations.Nullable;

/// Drops a language's stop words and stems the others, as `to_tsvector` does, and then folds them.
///
/// A stemmer needs the accents that a searcher may leave out. If a word without them has another
/// stem, that follows as a second term in the same position.
final class StemFilter extends TokenFilter {
  private static final SnowballStemmers STEMMERS = new SnowballStemmers();

  private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
  private final PositionIncrementAttribute step = addAttribute(PositionIncrementAttribute.class);
  private final UnaryOperator<String> stemmer;
  private final Set<String> stopWords;
  private @Nullable String second;

  StemFilter(TokenStream input, Language language) {
    super(input);
    stemmer = STEMMERS.stemmer(language.name());
    stopWords = language.hasStopWords() ? STEMMERS.stopWords(language.name()) : Set.of();
  }

  @Override
  public boolean incrementToken() throws IOException {
    if (second != null) {
      term.setEmpty().append(second);
      step.setPositionIncrement(0);
      second = null;
      return true;
    }
    for (int skipped = 0; input.incrementToken(); skipped += step.getPositionIncrement()) {
      String word = term.toString();
      String folded = Folding.fold(word);
      if (!folded.isEmpty() && !stopWords.contains(word)) {
        String first = stem(word, folded);
        String plain = folded.equals(word) ? first : stem(folded, folded);
        second = plain.equals(first) ? null : plain;
        term.setEmpty().append(first);
        step.setPositionIncrement(skipped + step.getPositionIncrement());
        return true;
      }
    }
    return false;
  }

  private String stem(String word, String otherwise) {
    String stem = Folding.fold(stemmer.apply(word));
    return stem.isEmpty() ? otherwise : stem;
  }

  @Override
  public void reset() throws IOException {
    super.reset();
    second = null;
  }
}
