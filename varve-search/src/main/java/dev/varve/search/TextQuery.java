package dev.varve.search;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermQuery;
import org.jspecify.annotations.Nullable;

/// A parsed search: words, `"phrases"` and `prefixes*`, each optionally `+required` or `-excluded`.
/// Every text within the limits is a valid query.
final class TextQuery {
  private static final int CHARACTERS_MAX = 16_384;
  private static final int TERMS_MAX = 500;

  /// Lucene's automata take 1,000 bytes; no analyzer yields terms of many more characters.
  private static final int PREFIX_CHARACTERS_MAX = 255;

  private static final Pattern PART = Pattern.compile("(?U)([+-]?)(?:\"([^\"]*)\"?|([^\\s\"]+))");

  record Token(String term, int position, int start, int end) {}

  /// Matches a phrase or, if there is a prefix, either of the two with a constant score.
  record Clause(Occur occur, List<Token> phrase, @Nullable String prefix) {}

  final List<Clause> clauses = new ArrayList<>();
  final Set<String> terms = new HashSet<>();
  private final TextAnalyzer analyzer;
  private final CharArraySet lookup;
  private final boolean hasPrefix;

  TextQuery(TextAnalyzer analyzer, String text) {
    this.analyzer = analyzer;
    if (text.length() > CHARACTERS_MAX) {
      throw tooLong();
    }
    for (Matcher part = PART.matcher(text); part.find(); ) {
      Occur occur =
          switch (part.group(1)) {
            case "+" -> Occur.MUST;
            case "-" -> Occur.MUST_NOT;
            default -> Occur.SHOULD;
          };
      if (part.group(2) != null) {
        addPhrase(occur, part.group(2));
      } else {
        addWord(occur, part.group(3));
      }
    }
    if (clauses.stream().mapToInt(clause -> clause.phrase().size()).sum() > TERMS_MAX) {
      throw tooLong();
    }
    clauses.forEach(clause -> clause.phrase().forEach(token -> terms.add(token.term())));
    lookup = new CharArraySet(terms, false);
    hasPrefix = clauses.stream().anyMatch(clause -> clause.prefix() != null);
  }

  private static SqlException tooLong() {
    return new SqlException(
        SqlState.PROGRAM_LIMIT_EXCEEDED,
        "a text query may have at most "
            + TERMS_MAX
            + " terms and "
            + CHARACTERS_MAX
            + " characters");
  }

  private void addWord(Occur occur, String given) {
    boolean prefix = given.endsWith("*");
    String word = prefix ? given.substring(0, given.length() - 1) : given;
    List<Token> plain =
        prefix && analyzer.mode != TextAnalyzer.Mode.NGRAM
            ? tokens(
                analyzer.mode == TextAnalyzer.Mode.ENGLISH
                    ? TextAnalyzer.of(TextAnalyzer.Mode.STANDARD)
                    : analyzer,
                word)
            : List.of();
    if (!plain.isEmpty()) {
      addTerms(occur, word.substring(0, plain.getLast().start()));
      addPrefix(occur, plain.getLast().term());
    } else {
      addTerms(occur, word);
    }
  }

  private void addTerms(Occur occur, String word) {
    if (occur != Occur.SHOULD || analyzer.mode == TextAnalyzer.Mode.NGRAM) {
      addPhrase(occur, word);
    } else {
      tokens(analyzer, word).forEach(token -> clauses.add(new Clause(occur, List.of(token), null)));
    }
  }

  private void addPhrase(Occur occur, String text) {
    List<Token> phrase = tokens(analyzer, text);
    if (!phrase.isEmpty()) {
      clauses.add(new Clause(occur, phrase, null));
    } else if (analyzer.mode == TextAnalyzer.Mode.NGRAM && !text.isEmpty()) {
      addPrefix(occur, analyzer.normalize(Layout.VALUE, text).utf8ToString());
    }
  }

  /// A stem can be shorter than the prefix, so `running*` also looks for the term `run`.
  private void addPrefix(Occur occur, String prefix) {
    List<Token> stem = tokens(analyzer, prefix);
    clauses.add(
        new Clause(
            occur,
            stem.isEmpty() ? List.of(new Token(prefix, 0, 0, 0)) : stem,
            prefix.length() > PREFIX_CHARACTERS_MAX ? null : prefix));
  }

  /// Omits a CJK character that is part of a pair.
  private static List<Token> tokens(TextAnalyzer analyzer, String text) {
    List<Token> tokens = new ArrayList<>();
    analyzer.analyze(
        text,
        (term, position, offsets) -> {
          if (!tokens.isEmpty() && tokens.getLast().position() == position) {
            tokens.removeLast();
          }
          if (tokens.isEmpty()
              || offsets.endOffset() > tokens.getLast().end()
              || Character.codePointCount(term, 0, term.length()) > 1) {
            tokens.add(
                new Token(term.toString(), position, offsets.startOffset(), offsets.endOffset()));
          }
        });
    return tokens;
  }

  /// Analyzes a row, keeping only the terms that can matter to this query.
  TextDocument analyze(@Nullable Object[] values) {
    return new TextDocument(
        analyzer, values, term -> hasPrefix || lookup.contains(term.buffer(), 0, term.length()));
  }

  Query toLucene() {
    BooleanQuery.Builder all = new BooleanQuery.Builder();
    clauses.forEach(clause -> all.add(toLucene(clause), clause.occur()));
    return all.build();
  }

  private static Query toLucene(Clause clause) {
    PhraseQuery.Builder phrase = new PhraseQuery.Builder();
    clause
        .phrase()
        .forEach(token -> phrase.add(new Term(Layout.VALUE, token.term()), token.position()));
    Query exact =
        clause.phrase().size() == 1
            ? new TermQuery(new Term(Layout.VALUE, clause.phrase().getFirst().term()))
            : phrase.build();
    return clause.prefix() == null
        ? exact
        : new ConstantScoreQuery(
            new BooleanQuery.Builder()
                .add(exact, Occur.SHOULD)
                .add(new PrefixQuery(new Term(Layout.VALUE, clause.prefix())), Occur.SHOULD)
                .build());
  }
}
