package dev.varve.sql.function.textsearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.textsearch.Covers.Range;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.TsQuery;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/// `ts_headline`: chooses excerpts of a document and marks the words of a query in them.
public final class Headline {
  private static final long BYTES_PER_TOKEN = 120;

  /// A token. One that satisfies several terms has a repeated entry for each further term.
  private record Entry(Tokenizer.Token token, boolean hit, boolean repeated) {}

  private final HeadlineOptions options;
  private final FunctionContext context;
  private final List<Entry> entries = new ArrayList<>();
  private final BitSet shown = new BitSet();

  /// The numbers of words and of hits before each entry.
  private int[] wordsBefore = {};

  private int[] hitsBefore = {};

  private Headline(HeadlineOptions options, FunctionContext context) {
    this.options = options;
    this.context = context;
  }

  /// Returns the headline of a text.
  public static String of(
      Analyzer analyzer,
      String text,
      TsQuery query,
      HeadlineOptions options,
      FunctionContext context) {
    Headline headline = new Headline(options, context);
    List<Covers.Hit> hits = headline.read(analyzer, text, query.terms());
    TsQuery.Node root = query.root();
    List<Range> covers = root == null ? List.of() : Covers.find(hits, root);
    if (options.maxFragments() == 0 && options.highlightAll()) {
      headline.shown.set(0, headline.entries.size());
    } else if (covers.isEmpty()) {
      headline.shown.set(
          0, headline.endOfWords(0, headline.entries.size() - 1, options.minWords()));
    } else if (options.maxFragments() == 0) {
      headline.showBest(covers);
    } else {
      headline.showFragments(covers);
    }
    return headline.write();
  }

  private List<Covers.Hit> read(Analyzer analyzer, String text, List<TsQuery.Term> terms) {
    List<Covers.Hit> hits = new ArrayList<>();
    analyzer.read(
        text,
        0,
        (token, lexeme, position) -> {
          WorkMeter.spend(16L * terms.size());
          int index = entries.size();
          for (TsQuery.Term term : terms) {
            if (lexeme != null
                && (term.prefix()
                    ? lexeme.startsWith(term.lexeme())
                    : lexeme.equals(term.lexeme()))) {
              hits.add(new Covers.Hit(entries.size(), position, term));
              entries.add(new Entry(token, true, entries.size() > index));
            }
          }
          if (entries.size() == index) {
            entries.add(new Entry(token, false, false));
          }
          context.chargeScratch(BYTES_PER_TOKEN * entries.size());
        });
    wordsBefore = new int[entries.size() + 1];
    hitsBefore = new int[entries.size() + 1];
    for (int i = 0; i < entries.size(); i++) {
      TokenKind kind = entries.get(i).token.kind();
      boolean word = kind != TokenKind.BLANK && kind != TokenKind.TAG && !kind.isCompound();
      wordsBefore[i + 1] = wordsBefore[i] + (word ? 1 : 0);
      hitsBefore[i + 1] = hitsBefore[i] + (isHit(i) ? 1 : 0);
    }
    return hits;
  }

  private boolean isHit(int index) {
    return entries.get(index).hit && !entries.get(index).repeated;
  }

  private int words(int first, int last) {
    return wordsBefore[last + 1] - wordsBefore[first];
  }

  private int hits(Range range) {
    return hitsBefore[range.last() + 1] - hitsBefore[range.first()];
  }

  /// Returns the index after a number of words, or after `last` if that comes first.
  private int endOfWords(int first, int last, int count) {
    int end = first;
    while (end <= last && words(first, end - 1) < count) {
      end++;
    }
    return end;
  }

  /// An excerpt should not start or end with a short word, a number or punctuation.
  private boolean isPoorEnd(int index) {
    Tokenizer.Token token = entries.get(index).token;
    return !isHit(index)
        && switch (token.kind()) {
          case BLANK, TAG, PROTOCOL, ENTITY, SFLOAT, VERSION, FLOAT, INT, UINT -> true;
          default ->
              token.kind().isCompound()
                  || token.text().getBytes(UTF_8).length <= options.shortWord();
        };
  }

  /// Prefers an excerpt with a whole cover, then more hits, then a good end.
  private void showBest(List<Range> covers) {
    Range best = covers.getFirst();
    long bestScore = -1;
    for (Range cover : covers) {
      context.checkCancelled();
      Range excerpt = excerpt(cover);
      long score =
          (excerpt.last() >= cover.last() ? 1L << 40 : 0)
              + 2L * hits(excerpt)
              + (isPoorEnd(excerpt.last()) ? 0 : 1);
      if (score > bestScore) {
        best = excerpt;
        bestScore = score;
      }
    }
    shown.set(best.first(), best.last() + 1);
  }

  /// Cuts or extends a cover to between `MinWords` and `MaxWords`.
  private Range excerpt(Range cover) {
    int first = cover.first();
    int last = endOfWords(first, cover.last(), options.maxWords()) - 1;
    int count = words(first, last);
    if (count >= options.maxWords()) {
      for (int i = Math.min(last + 1, cover.last());
          count > options.minWords() && isPoorEnd(i);
          i--) {
        count -= words(i, i);
        last = i - 1;
      }
      return new Range(first, last);
    }
    while (last + 1 < entries.size() && needsMore(first, last, last)) {
      last++;
    }
    if (words(first, last) < options.minWords()) {
      while (first > 0 && needsMore(first, last, first)) {
        first--;
      }
    }
    return new Range(first, last);
  }

  private boolean needsMore(int first, int last, int edge) {
    int count = words(first, last);
    return count < options.maxWords() && (count < options.minWords() || isPoorEnd(edge));
  }

  private record Fragment(Range range, int words, int hits) {}

  /// Shows the fragments with the most hits in the fewest words that do not overlap.
  private void showFragments(List<Range> covers) {
    List<Fragment> fragments = new ArrayList<>();
    for (Range cover : covers) {
      context.checkCancelled();
      for (int first = cover.first();
          first <= cover.last();
          first = fragments.getLast().range.last() + 1) {
        WorkMeter.spend(WorkMeter.ITEM);
        fragments.add(fragment(first, cover.last()));
      }
      context.chargeScratch(BYTES_PER_TOKEN * (entries.size() + (long) fragments.size()));
    }
    fragments.sort(
        Comparator.comparingInt((Fragment each) -> -each.hits).thenComparingInt(Fragment::words));
    int left = options.maxFragments();
    for (Fragment fragment : fragments) {
      WorkMeter.spend(WorkMeter.ITEM);
      int next = shown.nextSetBit(fragment.range.first());
      if ((next < 0 || next > fragment.range.last()) && left-- > 0) {
        Range stretched = stretch(fragment);
        shown.set(stretched.first(), stretched.last() + 1);
      }
    }
  }

  /// Takes the next piece of a cover that starts and ends with a hit and fits in `MaxWords`.
  private Fragment fragment(int from, int coverLast) {
    int first = from;
    while (first < coverLast && !isHit(first)) {
      first++;
    }
    int end = endOfWords(first, coverLast, options.maxWords());
    int count = words(first, end - 1);
    int last = Math.min(end, coverLast);
    for (; end < coverLast && last > first && !isHit(last); last--) {
      count -= words(last, last);
    }
    return new Fragment(new Range(first, last), count, hits(new Range(first, end - 1)));
  }

  /// Adds words on both sides, up to `MaxWords` and the neighbouring fragments.
  private Range stretch(Fragment fragment) {
    int start = fragment.range.first();
    int end = fragment.range.last();
    int spare = options.maxWords() - fragment.words;
    int first = start;
    while (first > 0 && words(first, start - 1) < spare / 2 && !isWritten(first - 1)) {
      first--;
    }
    while (first < start && isPoorEnd(first)) {
      first++;
    }
    spare -= words(first, start - 1);
    int last = end;
    while (last + 1 < entries.size() && words(end + 1, last) < spare && !isWritten(last + 1)) {
      last++;
    }
    while (last > end && isPoorEnd(last)) {
      last--;
    }
    return new Range(first, last);
  }

  private boolean isWritten(int index) {
    return shown.get(index) && !entries.get(index).repeated;
  }

  private String write() {
    StringBuilder out = new StringBuilder();
    boolean gap = false;
    for (int i = Math.max(0, shown.nextSetBit(0)); i < shown.length(); i++) {
      Entry entry = entries.get(i);
      if (entry.repeated) {
        continue;
      }
      if (shown.get(i)) {
        out.append(gap ? options.delimiter() : "");
        if (entry.token.kind() == TokenKind.TAG && !options.highlightAll()) {
          out.append(' ');
        } else if (!entry.token.kind().isCompound()) {
          out.append(
              entry.hit
                  ? options.startSel() + entry.token.text() + options.stopSel()
                  : entry.token.text());
        }
        if (out.length() > SqlType.VALUE_BYTES_MAX) {
          throw new SqlException(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "the headline would exceed the limit of 64 MiB for one value");
        }
        context.chargeScratch(2L * out.length());
      }
      gap = !shown.get(i);
    }
    return out.toString();
  }
}
