package dev.varve.search.text;

import dev.varve.sql.type.WorkMeter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.IntsRef;

/// The terms of one row with their positions, for matching it without Lucene's index.
final class TextDocument {
  private final Map<String, IntsRef> positions = new HashMap<>();
  private int length;
  private int occurrences;

  TextDocument(TextAnalyzer analyzer, List<String> texts, Predicate<CharTermAttribute> wanted) {
    int next = 0;
    for (String text : texts) {
      int first = next;
      length +=
          analyzer.analyze(
              analyzer.stored(text),
              (term, position, _) -> {
                WorkMeter.spend(64);
                if (wanted.test(term)) {
                  add(term.toString(), first + position);
                }
              });
      next += text.length() + TextAnalyzer.COLUMN_GAP;
    }
  }

  private void add(String term, int position) {
    IntsRef list = positions.computeIfAbsent(term, _ -> new IntsRef(2));
    list.ints = ArrayUtil.grow(list.ints, list.length + 1);
    list.ints[list.length++] = position;
    occurrences++;
  }

  int length() {
    return length;
  }

  /// Unlike the length, this counts each of the terms that share a position.
  int occurrences() {
    return occurrences;
  }

  long heapBytes() {
    return 140L * positions.size() + 4L * length;
  }

  Set<String> terms() {
    return positions.keySet();
  }

  boolean hasPrefix(String prefix) {
    WorkMeter.spend(16L * positions.size());
    return positions.keySet().stream().anyMatch(term -> term.startsWith(prefix));
  }

  /// Counts the occurrences of a phrase, which may be a single term.
  int frequency(List<Clause.Part> phrase) {
    IntsRef starts = positions.get(phrase.getFirst().term());
    int count = 0;
    for (int i = 0; starts != null && i < starts.length; i++) {
      WorkMeter.spend(16L * phrase.size());
      count += continues(phrase, starts.ints[i] - phrase.getFirst().position()) ? 1 : 0;
    }
    return count;
  }

  private boolean continues(List<Clause.Part> phrase, int start) {
    for (int i = 1; i < phrase.size(); i++) {
      IntsRef found = positions.get(phrase.get(i).term());
      if (found == null
          || Arrays.binarySearch(found.ints, 0, found.length, start + phrase.get(i).position())
              < 0) {
        return false;
      }
    }
    return true;
  }
}
