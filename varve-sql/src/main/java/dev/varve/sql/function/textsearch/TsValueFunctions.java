package dev.varve.sql.function.textsearch;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions on `tsvector` and `tsquery` that need no configuration.
final class TsValueFunctions {
  private TsValueFunctions() {}

  static void addTo(Builtins f) {
    addVectors(f);
    addQueries(f);
    f.add(
        "@@ @@@ ts_match_vq(tsvector, tsquery) bool",
        a -> Matching.matches(vector(a, 0), query(a, 1)));
    f.add(
        "@@ @@@ ts_match_qv(tsquery, tsvector) bool",
        a -> Matching.matches(vector(a, 1), query(a, 0)));
    for (int first = 0; first < 2; first++) {
      int at = first;
      String parameters = (at == 0 ? "(" : "(real[], ") + "tsvector, tsquery, int?) real";
      f.add("ts_rank" + parameters, a -> (double) ranking(a, at).rank());
      f.add("ts_rank_cd" + parameters, a -> (double) ranking(a, at).coverDensity());
    }
  }

  private static void addVectors(Builtins f) {
    f.add("length(tsvector) int", a -> (long) vector(a, 0).size());
    f.add("strip(tsvector) tsvector", a -> edit(vector(a, 0), (_, _) -> new int[0]));
    f.add(
        "|| tsvector_concat(tsvector, tsvector) tsvector", a -> concat(vector(a, 0), vector(a, 1)));
    f.add("setweight(tsvector, text, text[]?) tsvector", TsValueFunctions::setWeight);
    f.add(
        "ts_delete(tsvector, text) tsvector",
        a -> edit(vector(a, 0), (lexeme, marks) -> lexeme.equals(a.text(1)) ? null : marks));
    f.add(
        "ts_delete(tsvector, text[]) tsvector",
        a -> {
          Set<@Nullable Object> dropped = new HashSet<>(a.array(1).elements());
          return edit(vector(a, 0), (lexeme, marks) -> dropped.contains(lexeme) ? null : marks);
        });
    f.add("ts_filter(tsvector, text[]) tsvector", TsValueFunctions::filter);
    f.add(
        "tsvector_to_array(tsvector) text[]",
        a ->
            ArrayValue.of(
                SqlType.TEXT,
                IntStream.range(0, vector(a, 0).size()).mapToObj(vector(a, 0)::lexeme).toList()));
    f.add("array_to_tsvector(text[]) tsvector", TsValueFunctions::fromArray);
    f.add(
        "unnest(tsvector) text",
        TableFunction.rows(
            "lexeme text, positions _int2, weights _text",
            a ->
                IntStream.range(0, vector(a, 0).size())
                    .mapToObj(i -> row(vector(a, 0), i))
                    .iterator()));
  }

  private static void addQueries(Builtins f) {
    f.add(
        "&& tsquery_and(tsquery, tsquery) tsquery",
        a -> query(a, 0).join(Operator.AND, 0, query(a, 1)));
    f.add(
        "|| tsquery_or(tsquery, tsquery) tsquery",
        a -> query(a, 0).join(Operator.OR, 0, query(a, 1)));
    f.add(
        "<-> tsquery_phrase(tsquery, tsquery, int?) tsquery",
        a ->
            query(a, 0)
                .join(
                    Operator.PHRASE,
                    a.count() > 2 ? TsQuery.checkDistance(a.integer(2)) : 1,
                    query(a, 1)));
    f.add("!! tsquery_not(tsquery) tsquery", a -> negate(query(a, 0)));
    f.add("@> tsq_mcontains(tsquery, tsquery) bool", a -> lexemes(a, 0).containsAll(lexemes(a, 1)));
    f.add(
        "<@ tsq_mcontained(tsquery, tsquery) bool", a -> lexemes(a, 1).containsAll(lexemes(a, 0)));
    f.add(
        "ts_rewrite(tsquery, tsquery, tsquery) tsquery",
        a -> Rewriting.rewrite(query(a, 0), query(a, 1), query(a, 2)));
    f.add("numnode(tsquery) int", a -> (long) query(a, 0).nodes().size());
    f.add("querytree(tsquery) text", a -> queryTree(query(a, 0)));
  }

  static TsVector vector(Arguments a, int index) {
    return (TsVector) a.get(index);
  }

  static TsQuery query(Arguments a, int index) {
    return (TsQuery) a.get(index);
  }

  private static Set<String> lexemes(Arguments a, int index) {
    return query(a, index).terms().stream().map(TsQuery.Term::lexeme).collect(Collectors.toSet());
  }

  private static TsQuery negate(TsQuery query) {
    Node root = query.root();
    return root == null ? query : new TsQuery(Operation.not(root));
  }

  private static String queryTree(TsQuery query) {
    Node root = query.root();
    Node part = root == null ? null : positive(root);
    return root != null && part == null ? "T" : new TsQuery(part).toString();
  }

  /// Returns the part of a query that an index can look up, or null if there is none.
  private static @Nullable Node positive(Node node) {
    if (!(node instanceof Operation it)) {
      return node;
    }
    if (it.operator() == Operator.NOT) {
      return null;
    }
    Node left = positive(it.left());
    Node right = positive(it.right());
    if (left != null && right != null) {
      return Operation.of(it.operator(), it.distance(), left, right);
    }
    return it.operator() == Operator.OR ? null : left != null ? left : right;
  }

  /// Replaces the marks of each lexeme, or drops the lexeme where the edit returns null.
  private static TsVector edit(TsVector vector, BiFunction<String, int[], int @Nullable []> edit) {
    TsVector.Builder result = new TsVector.Builder(TsVector.MARKS_MAX);
    for (int i = 0; i < vector.size(); i++) {
      String lexeme = vector.lexeme(i);
      int[] marks = edit.apply(lexeme, vector.marks(i));
      if (marks != null) {
        result.add(lexeme, marks);
      }
    }
    return result.build();
  }

  private static TsVector concat(TsVector left, TsVector right) {
    TsVector.Builder result = new TsVector.Builder(TsVector.MARKS_MAX);
    int last = 0;
    for (int i = 0; i < left.size(); i++) {
      int[] marks = left.marks(i);
      result.add(left.lexeme(i), marks);
      last = marks.length == 0 ? last : Math.max(last, TsVector.position(marks[marks.length - 1]));
    }
    for (int i = 0; i < right.size(); i++) {
      int[] marks = right.marks(i);
      for (int j = 0; j < marks.length; j++) {
        marks[j] = TsVector.mark(last + TsVector.position(marks[j]), TsVector.weight(marks[j]));
      }
      result.add(right.lexeme(i), marks);
    }
    return result.build();
  }

  private static int weight(@Nullable Object letter) {
    if (!(letter instanceof String text)) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "weight array may not contain nulls");
    }
    int weight =
        text.isEmpty() ? -1 : TsVector.WEIGHTS.indexOf(Character.toUpperCase(text.charAt(0)));
    if (weight < 0) {
      throw Builtins.invalid(
          "unrecognized weight: " + Values.describe(text) + "; expected A, B, C or D");
    }
    return weight;
  }

  private static TsVector setWeight(Arguments a) {
    int weight = weight(a.get(1));
    Set<@Nullable Object> only = a.count() > 2 ? new HashSet<>(a.array(2).elements()) : null;
    return edit(
        vector(a, 0),
        (lexeme, marks) ->
            only == null || only.contains(lexeme)
                ? Arrays.stream(marks)
                    .map(mark -> TsVector.mark(TsVector.position(mark), weight))
                    .toArray()
                : marks);
  }

  private static TsVector filter(Arguments a) {
    BitSet kept = new BitSet();
    for (Object letter : a.array(1).elements()) {
      kept.set(weight(letter));
    }
    return edit(
        vector(a, 0),
        (_, marks) -> {
          int[] left =
              Arrays.stream(marks).filter(mark -> kept.get(TsVector.weight(mark))).toArray();
          return left.length == 0 ? null : left;
        });
  }

  private static TsVector fromArray(Arguments a) {
    TsVector.Builder result = new TsVector.Builder(0);
    for (Object element : a.array(0).elements()) {
      if (!(element instanceof String lexeme)) {
        throw new SqlException(
            SqlState.NULL_VALUE_NOT_ALLOWED, "lexeme array may not contain nulls");
      }
      if (lexeme.isEmpty()) {
        throw new SqlException(
            SqlState.ZERO_LENGTH_CHARACTER_STRING, "lexeme array may not contain empty strings");
      }
      result.add(lexeme);
    }
    return result.build();
  }

  private static @Nullable Object[] row(TsVector vector, int index) {
    List<Long> positions = new ArrayList<>();
    List<String> weights = new ArrayList<>();
    for (int mark : vector.marks(index)) {
      positions.add((long) TsVector.position(mark));
      weights.add(String.valueOf(TsVector.WEIGHTS.charAt(TsVector.weight(mark))));
    }
    return new @Nullable Object[] {
      vector.lexeme(index),
      positions.isEmpty() ? null : ArrayValue.of(SqlType.SMALLINT, positions),
      positions.isEmpty() ? null : ArrayValue.of(SqlType.TEXT, weights)
    };
  }

  private static Ranking ranking(Arguments a, int first) {
    return new Ranking(
        vector(a, first),
        query(a, first + 1),
        first == 0 ? Ranking.DEFAULT_FACTORS : factors(a.array(0)),
        a.count() > first + 2 ? (int) a.integer(first + 2) : 0);
  }

  /// A negative factor stands for the default.
  private static List<Float> factors(ArrayValue given) {
    List<Float> factors = new ArrayList<>(Ranking.DEFAULT_FACTORS);
    if (given.dimensions() != 1 || given.size() < factors.size()) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR, "the weights must be an array of four numbers");
    }
    for (int i = 0; i < factors.size(); i++) {
      if (!(given.get(i) instanceof Double factor)) {
        throw new SqlException(
            SqlState.NULL_VALUE_NOT_ALLOWED, "array of weight must not contain nulls");
      }
      if (factor > 1) {
        throw Builtins.invalid("weight out of range");
      }
      factors.set(i, factor >= 0 ? factor.floatValue() : factors.get(i));
    }
    return factors;
  }
}
