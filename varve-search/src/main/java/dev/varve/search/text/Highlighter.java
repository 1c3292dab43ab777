package dev.varve.search.text;

import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.search.BooleanClause.Occur;

/// Marks the places in a text at which the clauses of a query match.
final class Highlighter {
  private static final String GAP = "\u2026";

  private record Token(String term, int position, int start, int end) {}

  /// A range of characters that one clause matches.
  private record Span(int start, int end, Clause clause) {}

  private final String text;
  private final List<Token> tokens = new ArrayList<>();
  private final Map<Clause.Part, Token> byPlace = new HashMap<>();
  private final Map<String, List<Token>> byTerm = new HashMap<>();
  private final List<Span> spans = new ArrayList<>();

  Highlighter(TextQuery query, String given) {
    text = query.analyzer.visible(given).replace(TextLayout.VALUE_END, '\n');
    query.analyzer.analyze(
        query.analyzer.stored(text),
        (term, position, offsets) -> {
          WorkMeter.spend(64);
          int end = Math.min(offsets.endOffset(), text.length());
          tokens.add(
              new Token(term.toString(), position, Math.min(offsets.startOffset(), end), end));
        });
    for (Token token : tokens) {
      byPlace.put(new Clause.Part(token.term, token.position), token);
      byTerm.computeIfAbsent(token.term, _ -> new ArrayList<>()).add(token);
    }
    for (Clause clause : query.clauses.keySet()) {
      if (clause.occur() != Occur.MUST_NOT) {
        find(query, clause);
      }
    }
    spans.sort(Comparator.comparingInt(Span::start));
  }

  private void find(TextQuery query, Clause clause) {
    for (Token first : byTerm.getOrDefault(clause.term(), List.of())) {
      WorkMeter.spend(16L * clause.phrase().size());
      Token last = first;
      for (int i = 1; last != null && i < clause.phrase().size(); i++) {
        Clause.Part part = clause.phrase().get(i);
        last = byPlace.get(new Clause.Part(part.term(), first.position + part.position()));
      }
      if (last != null) {
        spans.add(new Span(first.start, last.end, clause));
      }
    }
    Variants variants = query.variants.get(clause);
    String prefix = clause.prefix();
    if (variants == null && prefix == null) {
      return;
    }
    WorkMeter.spend(16L * tokens.size());
    for (Token token : tokens) {
      if (variants != null
          ? variants.weight(token.term) > 0
          : prefix != null && token.term.startsWith(prefix)) {
        boolean gram = query.analyzer.mode == TextAnalyzer.Mode.NGRAM;
        int end =
            gram && prefix != null ? Math.min(token.end, token.start + prefix.length()) : token.end;
        spans.add(new Span(token.start, end, clause));
      }
    }
  }

  /// Returns the text with marks around its matches.
  ///
  /// @param wordsMax if positive, only the passage of this many words with the most different
  ///   matches is returned
  String mark(String before, String after, long wordsMax) {
    int[] passage = wordsMax == 0 ? new int[] {0, text.length()} : passage((int) wordsMax);
    StringBuilder out = new StringBuilder(passage[0] > 0 ? GAP : "");
    int done = passage[0];
    for (int i = 0; i < spans.size(); i++) {
      int start = Math.max(spans.get(i).start, done);
      int end = spans.get(i).end;
      while (i + 1 < spans.size() && spans.get(i + 1).start <= end) {
        end = Math.max(end, spans.get(++i).end);
      }
      end = Math.min(end, passage[1]);
      if (start < end) {
        out.append(text, done, start).append(before).append(text, start, end).append(after);
        done = end;
      }
    }
    return out.append(text, done, passage[1])
        .append(passage[1] < text.length() ? GAP : "")
        .toString();
  }

  /// Returns the start and the end of the best passage, in whose middle its matches are.
  private int[] passage(int length) {
    List<Integer> starts = new ArrayList<>();
    List<Integer> ends = new ArrayList<>();
    TextAnalyzer.standard()
        .analyze(
            text,
            (_, _, offsets) -> {
              starts.add(offsets.startOffset());
              ends.add(offsets.endOffset());
            });
    if (starts.size() <= length) {
      return new int[] {0, text.length()};
    }
    int[] words = spans.stream().mapToInt(span -> wordAt(starts, span.start)).toArray();
    Map<Clause, Integer> inside = new HashMap<>();
    int best = 0;
    int first = 0;
    for (int from = 0, to = 0; to < words.length; to++) {
      inside.merge(spans.get(to).clause, 1, Integer::sum);
      while (words[to] - words[from] >= length) {
        inside.computeIfPresent(
            spans.get(from++).clause, (_, count) -> count == 1 ? null : count - 1);
      }
      if (inside.size() > best) {
        best = inside.size();
        int used = wordAt(starts, spans.get(to).end - 1) - words[from] + 1;
        first = Math.clamp(words[from] - Math.max(0, length - used) / 2, 0, starts.size() - length);
      }
    }
    int last = first + length - 1;
    return new int[] {
      first == 0 ? 0 : starts.get(first), last == ends.size() - 1 ? text.length() : ends.get(last)
    };
  }

  private static int wordAt(List<Integer> starts, int offset) {
    int found = Collections.binarySearch(starts, offset);
    return found >= 0 ? found : Math.max(0, ~found - 1);
  }
}
