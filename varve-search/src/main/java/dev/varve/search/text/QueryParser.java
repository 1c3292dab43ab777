package dev.varve.search.text;

import dev.varve.search.text.Syllables.Script;
import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import java.text.BreakIterator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.lucene.search.BooleanClause.Occur;
import org.jspecify.annotations.Nullable;

/// Turns the text of a search into clauses: words, `"phrases"` and `prefixes*`, each optionally
/// `+required` or `-excluded`. In natural language there are only words. No text is a syntax error.
final class QueryParser {
  private static final int CHARACTERS_MAX = 16_384;
  private static final int TERMS_MAX = 500;

  /// Lucene's automata take 1,000 bytes, of which a tenant may take 200.
  private static final int PREFIX_CHARACTERS_MAX = 255;

  /// A minus excludes only before a letter or a quote, so `-20` and `--force` are words.
  private static final Pattern PART =
      Pattern.compile("(?U)(\\+|-(?=[\\p{L}\"])|)(?:\"([^\"]*)\"?|([^\\s\"]+))");

  private static final Pattern WORD = Pattern.compile("(?U)\\S+");

  /// @param sibling an earlier term in the same position
  private record Token(String term, @Nullable String sibling, int position, int start, int end) {
    Script script() {
      return Script.of(term.codePointAt(0));
    }
  }

  private final TextAnalyzer analyzer;
  private final boolean typos;
  private int terms;

  /// Each clause with the number of its occurrences.
  private final Map<Clause, Integer> clauses = new LinkedHashMap<>();

  private QueryParser(TextAnalyzer analyzer, boolean typos) {
    this.analyzer = analyzer;
    this.typos = typos;
  }

  static Map<Clause, Integer> parse(TextAnalyzer analyzer, TextOptions options, String given) {
    if (options.typos() && analyzer.mode == TextAnalyzer.Mode.NGRAM) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "the analyzer ngram cannot tolerate typos");
    }
    QueryParser parser = new QueryParser(analyzer, options.typos());
    String text = analyzer.visible(given);
    if (options.natural()) {
      for (Matcher word = WORD.matcher(text); word.find(); ) {
        WorkMeter.spend(64L * word.group().length());
        parser.addTerms(Occur.SHOULD, word.group());
      }
    } else {
      parser.parseOperators(text);
    }
    return parser.clauses;
  }

  private void parseOperators(String text) {
    requireShort(text.length() <= CHARACTERS_MAX);
    for (Matcher part = PART.matcher(text); part.find(); ) {
      Occur occur =
          switch (part.group(1)) {
            case "+" -> Occur.MUST;
            case "-" -> Occur.MUST_NOT;
            default -> Occur.SHOULD;
          };
      if (part.group(2) != null) {
        addPhrase(occur, part.group(2), false);
      } else {
        addWord(occur, part.group(3));
      }
    }
    requireShort(terms <= TERMS_MAX);
  }

  private static void requireShort(boolean holds) {
    if (!holds) {
      throw new SqlException(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "a text query may have at most %d terms and %d characters"
                  .formatted(TERMS_MAX, CHARACTERS_MAX))
          .withHint("A query IN NATURAL LANGUAGE MODE may have any length.");
    }
  }

  private void addWord(Occur occur, String given) {
    boolean prefix = given.endsWith("*");
    String word = prefix ? given.substring(0, given.length() - 1) : given;
    List<Token> plain =
        prefix && analyzer.mode != TextAnalyzer.Mode.NGRAM
            ? tokens(analyzer.withoutStems(), word)
            : List.of();
    if (plain.isEmpty()
        || (analyzer.splitsSyllables() && plain.getLast().script() != Script.SPACED)) {
      addTerms(occur, word);
    } else {
      addTerms(occur, word.substring(0, plain.getLast().start()));
      addPrefix(occur, plain.getLast().term());
    }
  }

  private void addTerms(Occur occur, String word) {
    if (occur != Occur.SHOULD || analyzer.mode == TextAnalyzer.Mode.NGRAM) {
      addPhrase(occur, word, occur == Occur.MUST);
      return;
    }
    List<Token> tokens = tokens(analyzer, word);
    terms += tokens.size();
    for (int from = 0, to = 1; from < tokens.size(); from = to++) {
      Script script = analyzer.splitsSyllables() ? tokens.get(from).script() : Script.SPACED;
      while (script != Script.SPACED
          && to < tokens.size()
          && tokens.get(to).script() == script
          && tokens.get(to).start() == tokens.get(to - 1).end()) {
        to++;
      }
      for (List<Token> phrase : words(script, tokens.subList(from, to), word)) {
        add(occur, phrase, true);
      }
    }
  }

  /// Returns the sequences in a run of one script that may be words.
  private static List<List<Token>> words(Script script, List<Token> run, String text) {
    if (run.size() <= 2 || script == Script.KATAKANA) {
      return List.of(run);
    }
    List<List<Token>> words = script == Script.THAI ? thaiWords(run, text) : new ArrayList<>();
    for (int i = 0; script != Script.THAI && i < run.size(); i++) {
      if (script == Script.IDEOGRAPHIC) {
        words.add(run.subList(i, i + 1));
      }
      if (i > 0) {
        words.add(run.subList(i - 1, i + 1));
      }
    }
    return words;
  }

  private static List<List<Token>> thaiWords(List<Token> run, String text) {
    int offset = run.getFirst().start();
    BreakIterator breaks = BreakIterator.getWordInstance(Locale.of("th"));
    breaks.setText(text.substring(offset, run.getLast().end()));
    List<List<Token>> words = new ArrayList<>();
    int end = breaks.next();
    for (int from = 0, to = 1; to <= run.size(); to++) {
      if (to == run.size() || offset + end <= run.get(to).start()) {
        words.add(run.subList(from, to));
        from = to;
        while (to < run.size() && offset + end <= run.get(to).start()) {
          end = breaks.next();
        }
      }
    }
    return words;
  }

  private void addPhrase(Occur occur, String text, boolean lenient) {
    List<Token> phrase = tokens(analyzer, text);
    terms += phrase.size();
    if (!phrase.isEmpty()) {
      add(occur, phrase, lenient);
    } else if (analyzer.mode == TextAnalyzer.Mode.NGRAM && !text.isEmpty()) {
      addPrefix(occur, TextAnalyzer.forGrams(text));
    }
  }

  /// @param lenient whether a single word may be misspelled
  private void add(Occur occur, List<Token> phrase, boolean lenient) {
    Token first = phrase.getFirst();
    boolean single = phrase.size() == 1;
    int edits = single && lenient && typos ? Variants.editsFor(first.term()) : 0;
    clauses.merge(
        new Clause(occur, parts(phrase), null, single ? first.sibling() : null, edits),
        1,
        Integer::sum);
  }

  private static List<Clause.Part> parts(List<Token> phrase) {
    int first = phrase.getFirst().position();
    return phrase.stream().map(t -> new Clause.Part(t.term(), t.position() - first)).toList();
  }

  /// A stem can be shorter than the prefix, so `running*` also looks for the term `run`.
  private void addPrefix(Occur occur, String prefix) {
    List<Token> stem = tokens(analyzer, prefix);
    terms += Math.max(1, stem.size());
    clauses.merge(
        new Clause(
            occur,
            stem.isEmpty() ? List.of(new Clause.Part(prefix, 0)) : parts(stem),
            prefix.length() > PREFIX_CHARACTERS_MAX ? null : prefix,
            null,
            0),
        1,
        Integer::sum);
  }

  /// Keeps the last term of each position, and omits a CJK character that is part of a pair.
  private static List<Token> tokens(TextAnalyzer analyzer, String text) {
    List<Token> tokens = new ArrayList<>();
    analyzer.analyze(
        text,
        (term, position, offsets) -> {
          String sibling = null;
          if (!tokens.isEmpty() && tokens.getLast().position() == position) {
            String replaced = tokens.removeLast().term();
            sibling = analyzer.mode == TextAnalyzer.Mode.STEMMED ? replaced : null;
          }
          if (tokens.isEmpty()
              || offsets.endOffset() > tokens.getLast().end()
              || Character.codePointCount(term, 0, term.length()) > 1) {
            tokens.add(
                new Token(
                    term.toString(),
                    sibling,
                    position,
                    offsets.startOffset(),
                    offsets.endOffset()));
          }
        });
    return tokens;
  }
}
