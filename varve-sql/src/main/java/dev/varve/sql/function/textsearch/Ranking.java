package dev.varve.sql.function.textsearch;

import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQuery.Term;
import dev.varve.sql.type.textsearch.TsVector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// `ts_rank` and `ts_rank_cd`. The mix of single and double precision gives PostgreSQL's digits.
public final class Ranking {
  /// The factors of the weights D, C, B and A.
  public static final List<Float> DEFAULT_FACTORS = List.of(0.1f, 0.2f, 0.4f, 1f);

  private static final int BY_LOG_LENGTH = 1;
  private static final int BY_LENGTH = 2;
  private static final int BY_COVER_DISTANCE = 4;
  private static final int BY_LEXEMES = 8;
  private static final int BY_LOG_LEXEMES = 16;
  private static final int BELOW_ONE = 32;

  /// The sum of 1/n² over all n.
  private static final double SERIES_LIMIT = 1.64493406685;

  private static final int[] UNPLACED = {TsVector.POSITION_MAX};

  private final TsVector vector;
  private final TsQuery query;
  private final List<Float> factors;
  private final int normalization;

  /// Prepares to rank one document.
  public Ranking(TsVector vector, TsQuery query, List<Float> factors, int normalization) {
    this.vector = vector;
    this.query = query;
    this.factors = factors;
    this.normalization = normalization;
  }

  private float factor(int mark) {
    return factors.get(TsVector.weight(mark));
  }

  private int[] marks(int lexeme) {
    return vector.count(lexeme) == 0 ? UNPLACED : vector.marks(lexeme);
  }

  private boolean has(int option) {
    return (normalization & option) != 0;
  }

  private int length() {
    return IntStream.range(0, vector.size()).map(i -> Math.max(1, vector.count(i))).sum();
  }

  /// Ranks by the proximity of terms that must all occur, and otherwise by their frequency.
  public float rank() {
    if (vector.size() == 0 || query.root() == null) {
      return 0;
    }
    Map<String, Term> distinct = new TreeMap<>(Values::compare);
    query.terms().forEach(term -> distinct.putIfAbsent(term.lexeme(), term));
    boolean all =
        query.root() instanceof Operation it
            && (it.operator() == Operator.AND || it.operator() == Operator.PHRASE);
    float rank =
        all && distinct.size() > 1
            ? byProximity(distinct.values())
            : byFrequency(distinct.values());
    rank = has(BY_LOG_LENGTH) ? (float) (rank / (Math.log(length() + 1.0) / Math.log(2))) : rank;
    rank = has(BY_LENGTH) ? rank / length() : rank;
    rank = has(BY_LEXEMES) ? rank / vector.size() : rank;
    rank =
        has(BY_LOG_LEXEMES) ? (float) (rank / (Math.log(vector.size() + 1.0) / Math.log(2))) : rank;
    return has(BELOW_ONE) ? rank / (rank + 1) : rank;
  }

  /// The nth occurrence counts 1/n², except that the weightiest counts in full.
  private float byFrequency(Collection<Term> terms) {
    float rank = 0;
    for (Term term : terms) {
      for (int i = vector.first(term); vector.matches(i, term); i++) {
        int[] marks = marks(i);
        WorkMeter.spend(16L * marks.length);
        float sum = 0;
        int best = 0;
        for (int n = 0; n < marks.length; n++) {
          sum += factor(marks[n]) / ((n + 1) * (n + 1));
          best = factor(marks[n]) > factor(marks[best]) ? n : best;
        }
        float most = factor(marks[best]);
        rank = (float) (rank + (most + sum - most / ((best + 1) * (best + 1))) / SERIES_LIMIT);
      }
    }
    return rank / terms.size();
  }

  /// Each pair of occurrences of different terms is independent evidence of a match.
  private float byProximity(Collection<Term> terms) {
    float rank = -1;
    List<Integer> earlier = new ArrayList<>();
    for (Term term : terms) {
      int first = vector.first(term);
      int i = first;
      for (; vector.matches(i, term); i++) {
        for (int other : earlier) {
          rank = addPairs(rank, i, other);
        }
      }
      if (i > first) {
        earlier.add(i - 1);
      }
    }
    return rank < 0 ? 1e-20f : rank;
  }

  private float addPairs(float before, int lexeme, int other) {
    float rank = before;
    int[] others = marks(other);
    for (int a : marks(lexeme)) {
      WorkMeter.spend(32L * others.length);
      for (int b : others) {
        int distance = Math.abs(TsVector.position(a) - TsVector.position(b));
        if (distance > 0 || vector.count(lexeme) == 0 || vector.count(other) == 0) {
          float closeness =
              distance == 0 || distance > 100
                  ? 1e-30f
                  : (float) (1 / (1.005 + 0.05 * Math.exp(distance / 1.5 - 2)));
          float pair = (float) Math.sqrt(factor(a) * factor(b) * closeness);
          rank = rank < 0 ? pair : (float) (1 - (1.0 - rank) * (1.0 - pair));
        }
      }
    }
    return rank;
  }

  /// An occurrence of a lexeme, and the terms that it satisfies.
  private record Occurrence(int mark, List<Term> terms) {
    int position() {
      return TsVector.position(mark);
    }
  }

  /// A range of occurrences that grows until it satisfies the query.
  private static final class Window extends Matching {
    private final Map<Term, BitSet> seen = new HashMap<>();

    /// Returns the index of the occurrence that completes the window, or -1.
    int grow(List<Occurrence> all, int from, int step, int lowest, Node root) {
      for (int i = from; i >= lowest && i < all.size(); i += step) {
        WorkMeter.spend(16L * all.get(i).terms.size());
        for (Term term : all.get(i).terms) {
          seen.computeIfAbsent(term, _ -> new BitSet()).set(all.get(i).position());
        }
        if (holds(root)) {
          return i;
        }
      }
      return -1;
    }

    @Override
    boolean occurs(Term term) {
      return seen.containsKey(term);
    }

    @Override
    int[] positions(Term term) {
      return seen.getOrDefault(term, new BitSet()).stream().toArray();
    }
  }

  private List<Occurrence> occurrences() {
    Map<Long, Occurrence> sorted = new TreeMap<>();
    for (Term term : query.terms()) {
      for (int i = vector.first(term); vector.matches(i, term); i++) {
        WorkMeter.spend(WorkMeter.ITEM * (1L + vector.count(i)));
        for (int mark : vector.marks(i)) {
          if (term.accepts(mark)) {
            long order = ((long) TsVector.position(mark) << 2 | TsVector.weight(mark)) << 32 | i;
            sorted
                .computeIfAbsent(order, _ -> new Occurrence(mark, new ArrayList<>()))
                .terms
                .add(term);
          }
        }
      }
    }
    return List.copyOf(sorted.values());
  }

  /// Ranks by cover density (Clarke, Cormack and Tudhope, 1999). A cover is a shortest range of the
  /// document that satisfies the query.
  public float coverDensity() {
    Node root = query.root();
    List<Occurrence> all = occurrences();
    if (root == null || all.isEmpty()) {
      return 0;
    }
    double rank = 0;
    double nearness = 0;
    double previous = 0;
    int covers = 0;
    for (int from = 0; ; from++) {
      int last = new Window().grow(all, from, 1, from, root);
      if (last < 0) {
        break;
      }
      int first = new Window().grow(all, last, -1, from, root);
      if (first >= 0) {
        rank += density(all.subList(first, last + 1));
        double middle = (all.get(first).position() + all.get(last).position()) / 2.0;
        nearness += covers++ > 0 && middle > previous ? 1 / (middle - previous) : 0;
        previous = middle;
        from = first;
      }
    }
    rank /= has(BY_LOG_LENGTH) ? Math.log(length() + 1.0) : 1;
    rank /= has(BY_LENGTH) ? length() : 1;
    rank /= has(BY_COVER_DISTANCE) && nearness > 0 ? covers / nearness : 1;
    rank /= has(BY_LEXEMES) ? vector.size() : 1;
    rank /= has(BY_LOG_LEXEMES) ? Math.log(vector.size() + 1.0) / Math.log(2) : 1;
    return (float) (has(BELOW_ONE) ? rank / (rank + 1) : rank);
  }

  /// Divides the harmonic mean of the factors by the number of other words in the cover, plus one.
  private double density(List<Occurrence> cover) {
    double inverses = 0;
    for (Occurrence each : cover) {
      inverses += 1.0 / factor(each.mark);
    }
    int steps = cover.size() - 1;
    int others = cover.getLast().position() - cover.getFirst().position() - steps;
    return cover.size() / inverses / (1 + (others < 0 ? steps / 2 : others));
  }
}
