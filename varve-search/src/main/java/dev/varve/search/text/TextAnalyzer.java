package dev.varve.search.text;

import static java.util.Objects.requireNonNull;

import dev.varve.search.index.Layout;
import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.textsearch.Language;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.DelegatingAnalyzerWrapper;
import org.apache.lucene.analysis.StopFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.cjk.CJKBigramFilter;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.en.PorterStemFilter;
import org.apache.lucene.analysis.ngram.NGramTokenizer;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.util.UnicodeUtil;

/// Splits text into terms. Stored indexes depend on these rules, so a change needs a new format.
public final class TextAnalyzer extends Analyzer {
  enum Mode {
    STANDARD,
    ENGLISH,
    STEMMED,
    NGRAM,
    CJK,
    PLUGIN
  }

  static final int GRAM = 3;

  /// Keeps a phrase from spanning two columns.
  static final int COLUMN_GAP = 1000;

  /// More texts of one row would exceed Lucene's positions.
  static final int TEXTS_MAX = 1_000_000;

  private static final Map<String, TextAnalyzer> SHARED = new ConcurrentHashMap<>();

  /// Receives a term, whose text is valid only during the call.
  interface Sink {
    void accept(CharTermAttribute term, int position, OffsetAttribute offsets);
  }

  final Mode mode;

  /// The analyzer to give to Lucene: this one, or a plugin's.
  final Analyzer lucene;

  private final String name;

  private TextAnalyzer(Mode mode, String name) {
    this.mode = mode;
    this.name = name;
    lucene = this;
  }

  TextAnalyzer(String name, Analyzer plugin) {
    mode = Mode.PLUGIN;
    this.name = name;
    lucene =
        new DelegatingAnalyzerWrapper(GLOBAL_REUSE_STRATEGY) {
          @Override
          protected Analyzer getWrappedAnalyzer(String field) {
            return plugin;
          }

          @Override
          public int getPositionIncrementGap(String field) {
            return COLUMN_GAP;
          }
        };
  }

  static TextAnalyzer standard() {
    return SHARED.computeIfAbsent(
        Analyzers.STANDARD, name -> new TextAnalyzer(Mode.STANDARD, name));
  }

  /// Returns a built-in analyzer or a plugin's, or throws an error that names its user.
  static TextAnalyzer named(String name, PluginAnalyzers plugins, String user) {
    return name.contains(".")
        ? plugins.get(user, name)
        : SHARED.computeIfAbsent(name, _ -> new TextAnalyzer(modeOf(name), name));
  }

  private static Mode modeOf(String name) {
    return switch (name) {
      case Analyzers.STANDARD -> Mode.STANDARD;
      case "english" -> Mode.ENGLISH;
      case "ngram" -> Mode.NGRAM;
      case "cjk" -> Mode.CJK;
      default -> {
        List<String> languages =
            Language.ALL.stream()
                .map(Language::name)
                .filter(each -> !each.matches("simple|english"))
                .toList();
        if (!languages.contains(name)) {
          throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "analyzer must be one of standard, english, ngram, cjk, %s, not %s"
                  .formatted(String.join(", ", languages), Names.quote(name)));
        }
        yield Mode.STEMMED;
      }
    };
  }

  /// Returns the analyzer whose terms a prefix is cut from.
  TextAnalyzer withoutStems() {
    return mode == Mode.ENGLISH || mode == Mode.STEMMED ? standard() : this;
  }

  /// Returns whether the terms of some scripts are [Syllables].
  boolean splitsSyllables() {
    return withoutStems().mode == Mode.STANDARD;
  }

  /// Returns the text to which the offsets of terms refer. The tokenizers of n-grams and pairs
  /// count characters, so they need one normal form.
  String visible(String text) {
    return mode == Mode.NGRAM || mode == Mode.CJK
        ? Normalizer.normalize(text, Normalizer.Form.NFC)
        : text;
  }

  /// Pads stored text so that its last characters also start an n-gram.
  String stored(String text) {
    return mode == Mode.NGRAM ? visible(text) + "\0".repeat(GRAM - 1) : visible(text);
  }

  /// Reports the terms of a text, and returns the number of positions that have one.
  int analyze(String text, Sink sink) {
    try (TokenStream tokens = lucene.tokenStream(Layout.VALUE, text)) {
      CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
      PositionIncrementAttribute step = tokens.addAttribute(PositionIncrementAttribute.class);
      OffsetAttribute offsets = tokens.addAttribute(OffsetAttribute.class);
      tokens.reset();
      int length = 0;
      for (int position = -1; tokens.incrementToken(); ) {
        position += step.getPositionIncrement();
        length += Math.min(1, step.getPositionIncrement());
        sink.accept(term, position, offsets);
      }
      tokens.end();
      return length;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RuntimeException | LinkageError e) {
      if (mode != Mode.PLUGIN || e instanceof SqlException) {
        throw e;
      }
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_EXCEPTION, "the analyzer " + name + " failed: " + e, e);
    }
  }

  /// Throws if a plugin fails on a text, or produces terms that Lucene would reject.
  void check(String text, int prefixBytes) {
    if (mode != Mode.PLUGIN) {
      return;
    }
    int[] lastStart = {0};
    analyze(
        text,
        (term, position, offsets) -> {
          if (position < 0
              || offsets.startOffset() < lastStart[0]
              || UnicodeUtil.calcUTF16toUTF8Length(term, 0, term.length())
                  > IndexWriter.MAX_TERM_LENGTH - prefixBytes) {
            throw new IllegalStateException("a term is out of order or exceeds 32,766 bytes");
          }
          lastStart[0] = offsets.startOffset();
        });
  }

  @Override
  protected TokenStreamComponents createComponents(String field) {
    Tokenizer source =
        mode == Mode.NGRAM ? new NGramTokenizer(GRAM, GRAM) : new StandardTokenizer();
    return new TokenStreamComponents(
        source,
        switch (mode) {
          case STANDARD, PLUGIN -> words(source, Folding::fold);
          case ENGLISH ->
              new PorterStemFilter(
                  new StopFilter(
                      words(source, Folding::fold), EnglishAnalyzer.ENGLISH_STOP_WORDS_SET));
          case STEMMED ->
              new StemFilter(
                  words(source, Folding::lower), requireNonNull(Language.find(name, false)));
          case NGRAM -> new WordFilter(source, TextAnalyzer::forGrams);
          case CJK ->
              new CJKBigramFilter(
                  new WordFilter(source, Folding::fold),
                  CJKBigramFilter.HAN
                      | CJKBigramFilter.HIRAGANA
                      | CJKBigramFilter.KATAKANA
                      | CJKBigramFilter.HANGUL,
                  true);
        });
  }

  private static TokenStream words(Tokenizer source, UnaryOperator<String> form) {
    return new WordFilter(
        new Syllables(source), word -> form.apply(WordFilter.withoutClitics(word)));
  }

  /// Returns an n-gram or a shorter text without its case.
  static String forGrams(String text) {
    StringBuilder lower = new StringBuilder(text.length());
    text.codePoints()
        .forEach(each -> lower.appendCodePoint(Character.toLowerCase(Character.toUpperCase(each))));
    return lower.toString();
  }

  @Override
  public int getPositionIncrementGap(String field) {
    return COLUMN_GAP;
  }
}
