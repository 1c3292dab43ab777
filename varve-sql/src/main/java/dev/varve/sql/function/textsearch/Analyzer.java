package dev.varve.sql.function.textsearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.textsearch.Language;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsVector;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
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

  private final Language language;
  private final FunctionContext context;
  private final Set<String> stopWords;
  private final UnaryOperator<String> stemmer;

  /// Creates an analyzer, or throws if the language is not installed.
  public Analyzer(Language language, FunctionContext context) {
    this.language = language;
    this.context = context;
    if (language.equals(Language.SIMPLE) || language.equals(Language.ENGLISH)) {
      stopWords = Set.of();
      stemmer = UnaryOperator.identity();
      return;
    }
    Stemmers installed = Installed.STEMMERS;
    if (installed == null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "text search in " + language.name() + " needs dev.varve:varve-search on the class path");
    }
    stopWords = language.hasStopWords() ? installed.stopWords(language.name()) : Set.of();
    stemmer = installed.stemmer(language.name());
  }

  /// Returns a word's lexeme, or null for a stop word.
  ///
  /// @param dictionary this analyzer's language, English or the simple one
  public @Nullable String lexeme(Language dictionary, String token) {
    String word = Characters.lower(token);
    boolean english = dictionary.equals(Language.ENGLISH);
    if (dictionary.equals(Language.SIMPLE) || exceeds(token, STEMMED_BYTES_MAX)) {
      return word.isEmpty() ? null : word;
    }
    if (word.isEmpty() || (english ? EnglishStemmer.STOP_WORDS : stopWords).contains(word)) {
      return null;
    }
    String stem = english ? EnglishStemmer.stem(word) : stemmer.apply(word);
    return stem.isEmpty() ? word : stem;
  }

  private static boolean exceeds(String text, int bytes) {
    return text.length() > bytes / 3 && text.getBytes(UTF_8).length > bytes;
  }

  /// Reads a text whose first word follows a position, and returns the last position.
  int read(String text, int after, Sink sink) {
    int position = after;
    for (Tokenizer tokens = new Tokenizer(text); tokens.hasNext(); ) {
      Tokenizer.Token token = tokens.next();
      Language dictionary = token.kind().dictionary(language);
      if (exceeds(token.text(), TsVector.LEXEME_BYTES_MAX)) {
        context.notice(
            Notice.of(SqlState.PROGRAM_LIMIT_EXCEEDED, "word is too long to be indexed"));
      } else if (dictionary == null) {
        sink.accept(token, null, position);
      } else {
        position = Math.min(position + 1, TsVector.POSITION_MAX);
        sink.accept(token, lexeme(dictionary, token.text()), position);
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
