package dev.varve.search;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.DelegatingAnalyzerWrapper;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.StopFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.cjk.CJKBigramFilter;
import org.apache.lucene.analysis.cjk.CJKWidthFilter;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.en.EnglishPossessiveFilter;
import org.apache.lucene.analysis.en.PorterStemFilter;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.ngram.NGramTokenizer;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.util.UnicodeUtil;

/// Splits text into terms. Stored indexes depend on these rules, so a change needs a new name.
final class TextAnalyzer extends Analyzer {
  enum Mode {
    STANDARD,
    ENGLISH,
    NGRAM,
    CJK,
    PLUGIN
  }

  static final int GRAM = 3;

  /// Keeps a phrase from spanning two columns.
  static final int COLUMN_GAP = 1000;

  private static final Map<Mode, TextAnalyzer> SHARED = new ConcurrentHashMap<>();

  /// Receives a term, whose text is valid only during the call.
  interface Sink {
    void accept(CharTermAttribute term, int position, OffsetAttribute offsets);
  }

  final Mode mode;

  /// The analyzer to give to Lucene: this one, or a plugin's.
  final Analyzer lucene;

  private final String name;

  private TextAnalyzer(Mode mode) {
    this.mode = mode;
    name = mode.name();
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

  static TextAnalyzer of(Mode mode) {
    return SHARED.computeIfAbsent(mode, TextAnalyzer::new);
  }

  /// Pads stored text so that its last characters also start an n-gram.
  String stored(String text) {
    return mode == Mode.NGRAM ? text + "\0".repeat(GRAM - 1) : text;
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
  void check(String text) {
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
                  > IndexWriter.MAX_TERM_LENGTH) {
            throw new IllegalStateException("a term is out of order or exceeds 32,766 bytes");
          }
          lastStart[0] = offsets.startOffset();
        });
  }

  @Override
  protected TokenStreamComponents createComponents(String field) {
    Tokenizer source =
        mode == Mode.NGRAM ? new NGramTokenizer(GRAM, GRAM) : new StandardTokenizer();
    TokenStream terms = normalize(field, source);
    return new TokenStreamComponents(
        source,
        switch (mode) {
          case STANDARD, NGRAM, PLUGIN -> terms;
          case ENGLISH ->
              new PorterStemFilter(
                  new StopFilter(
                      new EnglishPossessiveFilter(terms), EnglishAnalyzer.ENGLISH_STOP_WORDS_SET));
          case CJK ->
              new CJKBigramFilter(
                  terms,
                  CJKBigramFilter.HAN
                      | CJKBigramFilter.HIRAGANA
                      | CJKBigramFilter.KATAKANA
                      | CJKBigramFilter.HANGUL,
                  true);
        });
  }

  @Override
  protected TokenStream normalize(String field, TokenStream in) {
    return switch (mode) {
      case STANDARD, ENGLISH, PLUGIN -> new LowerCaseFilter(new ASCIIFoldingFilter(in));
      case NGRAM -> new LowerCaseFilter(in);
      case CJK -> new LowerCaseFilter(new CJKWidthFilter(in));
    };
  }

  @Override
  public int getPositionIncrementGap(String field) {
    return COLUMN_GAP;
  }
}
