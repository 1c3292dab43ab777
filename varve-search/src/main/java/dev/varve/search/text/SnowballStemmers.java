package dev.varve.search.text;

import dev.varve.sql.function.textsearch.Stemmers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.WordlistLoader;
import org.apache.lucene.analysis.ne.NepaliAnalyzer;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.apache.lucene.util.ModuleResourceLoader;
import org.tartarus.snowball.SnowballStemmer;

/// The languages of `to_tsvector`, from Lucene's copy of the Snowball stemmers and stop words.
/// PostgreSQL has other editions of some, whose differences are made up for here.
public final class SnowballStemmers implements Stemmers {
  private static final Map<String, String> ADDED_STOP_WORDS =
      Map.of(
          "finnish", "tallä tuotä",
          "french",
              "as aura auras avions ayante ayantes ayants est fût sommes son étante étantes étants"
                  + " été étés",
          "spanish",
              "sentid sentida sentidas sentido sentidos siente sintiendo vosostras vosostros",
          "swedish", "sitta",
          "turkish",
              "acaba ama aslında az bazı belki biri birkaç birşey biz bu çok çünkü da daha de defa"
                  + " diye eğer en gibi hem hep hepsi her hiç için ile ise kez ki kim mı mu mü"
                  + " nasıl ne neden nerde nerede nereye niçin niye o sanki şey siz şu tüm ve veya"
                  + " ya yani");
  private static final Map<String, String> REMOVED_STOP_WORDS =
      Map.of(
          "finnish", "tuota tällä",
          "french", "ceci cela celà cet cette ici ils les leurs quel quelle quelles quels sans soi",
          "russian", "говорил жизнь кажется сегодня сказал сказала сказать человек",
          "spanish", "sido siendo vosotras vosotros",
          "swedish", "sitt");

  /// The endings `erin`, `erinnen`, `ln` and `lns`, after the first syllable and three letters.
  private static final Pattern GERMAN_ENDING =
      Pattern.compile("(?>[^aeiouyäöü]*[aeiouyäöü]+[^aeiouyäöü]).*(?<=...)(?:er(in|innen)|l(ns?))");

  private final Map<String, Set<String>> stopWords = new ConcurrentHashMap<>();

  /// Called by the service loader.
  public SnowballStemmers() {}

  @Override
  public UnaryOperator<String> stemmer(String language) {
    SnowballStemmer stemmer = create(language);
    return word -> {
      stemmer.setCurrent(language.equals("german") ? shortenGerman(word) : word);
      stemmer.stem();
      return stemmer.getCurrent();
    };
  }

  private static String shortenGerman(String word) {
    Matcher ending = GERMAN_ENDING.matcher(word);
    return ending.matches() ? word.substring(0, Math.max(ending.start(1), ending.start(2))) : word;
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

  /// On the module path, only Lucene itself may open its resources.
  private static Set<Object> snowballList(String language) throws IOException {
    String name = "org/apache/lucene/analysis/snowball/" + language + "_stop.txt";
    try (InputStream list =
        new ModuleResourceLoader(SnowballFilter.class.getModule()).openResource(name)) {
      return WordlistLoader.getSnowballWordSet(list);
    }
  }

  private static Set<String> load(String language) {
    try {
      Set<Object> words =
          switch (language) {
            case "nepali" -> NepaliAnalyzer.getDefaultStopSet();
            case "turkish" -> Set.of();
            default -> snowballList(language);
          };
      Set<String> all =
          new HashSet<>(List.of(ADDED_STOP_WORDS.getOrDefault(language, "").split(" ")));
      words.forEach(word -> all.add(new String((char[]) word)));
      List.of(REMOVED_STOP_WORDS.getOrDefault(language, "").split(" ")).forEach(all::remove);
      return Set.copyOf(all);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
