package dev.varve.sql.function.textsearch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.textsearch.Matching.Places;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the shortest ranges of a document's tokens that satisfy a query.
final class Covers {
  /// A token that satisfies a term.
  record Hit(int token, int position, Term term) {}

  /// A range of tokens, including both ends.
  record Range(int first, int last) {}

  private static final class Within extends Matching {
    private final List<Hit> hits;

    Within(List<Hit> hits) {
      this.hits = hits;
    }

    @Override
    int[] positions(Term term) {
      WorkMeter.spend(hits.size());
      int[] positions = new int[hits.size()];
      int count = 0;
      for (Hit hit : hits) {
        if (hit.term.equals(term) && (count == 0 || positions[count - 1] != hit.position)) {
          positions[count++] = hit.position;
        }
      }
      return Arrays.copyOf(positions, count);
    }
  }

  private static final int CONDITIONS_MAX = 10_000;

  private Covers() {}

  /// Returns the covers in the order of their starts.
  static List<Range> find(List<Hit> hits, Node query) {
    List<Range> covers = new ArrayList<>();
    List<Places> conditions = conditions(new Within(hits), query);
    for (int from = 0; conditions != null && !conditions.isEmpty(); ) {
      WorkMeter.spend(WorkMeter.ITEM + 16L * conditions.size());
      int end = 0;
      for (Places places : conditions) {
        int next = ceiling(places.ends(), from);
        if (next == places.ends().length) {
          return covers;
        }
        end = Math.max(end, places.ends()[next]);
      }
      int start = end;
      for (Places places : conditions) {
        start =
            Math.min(
                start,
                places.ends()[ceiling(places.ends(), end + places.width() + 1) - 1]
                    - places.width());
      }
      start = Math.max(start, from);
      List<Hit> inside = hits.subList(firstHit(hits, start), firstHit(hits, end + 1));
      if (!inside.isEmpty() && new Within(inside).holds(query)) {
        covers.add(new Range(inside.getFirst().token, inside.getLast().token));
      }
      from = start + 1;
    }
    return covers;
  }

  private static int ceiling(int[] sorted, int value) {
    int found = Arrays.binarySearch(sorted, value);
    return found < 0 ? -found - 1 : found;
  }

  private static int firstHit(List<Hit> hits, int position) {
    int low = 0;
    for (int high = hits.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (hits.get(middle).position < position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns sets of places of which a cover needs one each, or null if the node does not hold.
  private static @Nullable List<Places> conditions(Matching document, Node node) {
    if (!(node instanceof Operation it) || it.operator() == Operator.PHRASE) {
      Places places = requireNonNull(document.places(node));
      return !places.any() ? null : places.negated() ? List.of() : List.of(places);
    }
    List<Places> left = conditions(document, it.left());
    if (it.operator() == Operator.NOT) {
      return left == null ? List.of() : null;
    }
    List<Places> right = conditions(document, it.right());
    if (it.operator() == Operator.AND) {
      return left == null || right == null
          ? null
          : Stream.concat(left.stream(), right.stream()).toList();
    }
    if (left == null || right == null || left.isEmpty() || right.isEmpty()) {
      return left == null || (left.isEmpty() && right != null) ? right : left;
    }
    if ((long) left.size() * right.size() > CONDITIONS_MAX) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX, "the query has too many alternatives for ts_headline");
    }
    List<Places> unions = new ArrayList<>();
    for (Places a : left) {
      for (Places b : right) {
        unions.add(Matching.combine(a, 0, b, 0, true, Math.max(a.width(), b.width())));
      }
    }
    return unions;
  }
}
