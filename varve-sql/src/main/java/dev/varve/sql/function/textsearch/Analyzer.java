package dev.varve.sql.function.textsearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.unaccent.UnaccentFunctions;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.textsearch.Language;
import dev.varve.sql.type.textsearch.LanguageType;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsVector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Turns text into lexemes and their positions, as one configuration does.
///
/// @threads not safe
public final class Analyzer {
  /// Longer words are not stemmed.
  private static final int STEMMED_BYTES_MAX = 1000;

  /// PostgreSQL's `to_tsvector` keeps one position less than the type allows.
  private static final int MARKS_MAX = TsVector.MARKS_MAX - 1;

  private static final class Installed {
    static final @Nullable Stemmers STEMMERS =
        ServiceLoader.load(Stemmers.class, Stemmers.class.getClassLoader())
            .findFirst()
            .orElse(null);
  }

  /// Receives each token that is not too long.
  @FunctionalInterface
  interface Sink {
    /// The lexeme is null for a stop word, and for a token that takes no position.
    void accept(Tokenizer.Token token, @Nullable String lexeme, int position);
  }

  private final Map<Integer, List<Integer>> mappings;
  private final FunctionContext context;
  private final Map<Integer, Function<String, @Nullable String>> dictionaries = new HashMap<>(4);

  /// Creates an analyzer for the result of [Mappings#of].
  public Analyzer(Map<Integer, List<Integer>> mappings, FunctionContext context) {
    this.mappings = mappings;
    this.context = context;
  }

  /// Returns the object identifiers of the dictionaries for a kind of token.
  public List<Integer> dictionaries(TokenKind kind) {
    return mappings.getOrDefault((int) kind.number(), List.of());
  }

  /// Returns a word's lexeme in a language's dictionary, or null for a stop word. Throws if the
  /// language is not installed.
  public @Nullable String lexeme(int dictionary, String token) {
    String word = Characters.lower(token);
    return word.isEmpty()
        ? null
        : exceeds(token, STEMMED_BYTES_MAX)
            ? word
            : dictionaries.computeIfAbsent(dictionary, Analyzer::load).apply(word);
  }

  private static Function<String, @Nullable String> load(int dictionary) {
    Language language = new LanguageType.Value(LanguageType.REGDICTIONARY, dictionary).language();
    if (language.equals(Language.SIMPLE)) {
      return word -> word;
    }
    if (language.equals(Language.ENGLISH)) {
      return stemming(EnglishStemmer.STOP_WORDS, EnglishStemmer::stem);
    }
    Stemmers installed = Installed.STEMMERS;
    if (installed == null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "text search in " + language.name() + " needs dev.varve:varve-search on the class path");
    }
    return stemming(
        language.hasStopWords() ? installed.stopWords(language.name()) : Set.of(),
        installed.stemmer(language.name()));
  }

  private static Function<String, @Nullable String> stemming(
      Set<String> stopWords, UnaryOperator<String> stemmer) {
    return word -> {
      String stem = stopWords.contains(word) ? null : stemmer.apply(word);
      return "".equals(stem) ? word : stem;
    };
  }

  private static boolean exceeds(String text, int bytes) {
    return text.length() > bytes / 3 && text.getBytes(UTF_8).length > bytes;
  }

  /// Reads a text whose first word follows a position, and returns the last position.
  int read(String text, int after, Sink sink) {
    int position = after;
    for (Tokenizer tokens = new Tokenizer(text); tokens.hasNext(); ) {
      Tokenizer.Token token = tokens.next();
      List<Integer> chain = dictionaries(token.kind());
      // `unaccent` passes its result on, and any other dictionary knows every word.
      int filters = 0;
      while (filters < chain.size() && chain.get(filters) == LanguageType.UNACCENT.oid()) {
        filters++;
      }
      if (exceeds(token.text(), TsVector.LEXEME_BYTES_MAX)) {
        context.notice(
            Notice.of(SqlState.PROGRAM_LIMIT_EXCEEDED, "word is too long to be indexed"));
      } else if (filters == chain.size()) {
        sink.accept(token, null, position);
      } else {
        position = Math.min(position + 1, TsVector.POSITION_MAX);
        sink.accept(
            token,
            lexeme(
                chain.get(filters),
                filters == 0 ? token.text() : UnaccentFunctions.unaccent(context, token.text())),
            position);
      }
    }
    return position;
  }

  /// Returns the vector of several texts. A gap after each keeps phrases from spanning them.
  public TsVector vector(List<String> texts) {
    context.chargeScratch(20 * Math.min(1 << 21, texts.stream().mapToLong(String::length).sum()));
    TsVector.Builder vector = new TsVector.Builder(MARKS_MAX);
    int position = 0;
    for (String text : texts) {
      int[] gap = {0};
      position =
          read(
              text,
              position,
              (_, lexeme, at) -> {
                if (lexeme != null) {
                  vector.add(lexeme, at);
                  gap[0] = 1;
                }
              });
      position += gap[0];
    }
    return vector.build();
  }

  /// Joins the lexemes of a text with an operator, or returns null if it has none.
  public TsQuery.@Nullable Node terms(
      String text, TsQuery.Operator operator, int weights, boolean prefix) {
    TsQuery[] query = {new TsQuery(null)};
    int[] last = {0};
    read(
        text,
        0,
        (_, lexeme, position) -> {
          if (lexeme != null) {
            query[0] =
                query[0].join(
                    operator,
                    position - last[0],
                    new TsQuery(new TsQuery.Term(lexeme, weights, prefix)));
            last[0] = position;
          }
        });
    return query[0].root();
  }
}
