package dev.varve.search;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.textsearch.Stemmers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.lucene.analysis.WordlistLoader;
import org.apache.lucene.analysis.ne.NepaliAnalyzer;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.apache.lucene.analysis.tr.TurkishAnalyzer;
import org.tartarus.snowball.SnowballStemmer;

/// The languages of `to_tsvector`, from Lucene's copy of the Snowball stemmers and stop words.
public final class SnowballStemmers implements Stemmers {
  private final Map<String, Set<String>> stopWords = new ConcurrentHashMap<>();

  /// Called by the service loader.
  public SnowballStemmers() {}

  @Override
  public UnaryOperator<String> stemmer(String language) {
    SnowballStemmer stemmer = create(language);
    return word -> {
      stemmer.setCurrent(word);
      stemmer.stem();
      return stemmer.getCurrent();
    };
  }

  private static SnowballStemmer create(String language) {
    String name = Character.toUpperCase(language.charAt(0)) + language.substring(1);
    try {
      return Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
          .asSubclass(SnowballStemmer.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Lucene has no stemmer for " + language, e);
    }
  }

  @Override
  public Set<String> stopWords(String language) {
    return stopWords.computeIfAbsent(language, SnowballStemmers::load);
  }

  private static Set<String> load(String language) {
    try (InputStream list = SnowballFilter.class.getResourceAsStream(language + "_stop.txt")) {
      Set<Object> words =
          switch (language) {
            case "nepali" -> NepaliAnalyzer.getDefaultStopSet();
            case "turkish" -> TurkishAnalyzer.getDefaultStopSet();
            default -> WordlistLoader.getSnowballWordSet(requireNonNull(list));
          };
      return words.stream()
          .map(word -> new String((char[]) word))
          .collect(Collectors.toUnmodifiableSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
