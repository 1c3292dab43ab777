package dev.varve.sql.function.vector;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.BitType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.vector.HalfVectorType.Halves;
import dev.varve.sql.type.vector.SparseVector;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleBiFunction;
import org.jspecify.annotations.Nullable;

/// pgvector's functions, operators and aggregates. The binder maps `||` on `vector` to
/// `vector_concat`, and [Arithmetic] has that type's `+`, `-` and `*`.
final class VectorFunctions {
  private VectorFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "vector(double) vector",
        a -> Casts.vector(a.count(), a::number),
        ScalarFunction.Trait.VARIADIC);
    f.add("vector_norm(vector) double", a -> norm(a.vector(0)));
    f.add(
        "knn_distance(vector, vector) double",
        distance((x, y) -> Math.sqrt(Distances.squaredEuclidean(x, y))));
    for (String type : List.of("vector", "halfvec", "sparsevec")) {
      addCommon((declaration, body) -> f.add(declaration.replace("T", type), body));
    }
    for (String type : List.of("vector", "halfvec")) {
      addDense(
          (declaration, body) -> f.add(declaration.replace("T", type), body),
          type.equals("halfvec"));
    }
    f.add("l2_norm(sparsevec) double", a -> norm(((SparseVector) a.get(0)).values()));
    f.add(
        "l2_normalize(sparsevec) sparsevec",
        a -> {
          SparseVector given = (SparseVector) a.get(0);
          return new SparseVector(given.dimensions(), given.indexes(), normalize(given.values()));
        });
    f.add(
        "<~> hamming_distance(bit, bit) double",
        a -> Distances.hamming(a.get(0).toString(), a.get(1).toString()));
    f.add(
        "<%> jaccard_distance(bit, bit) double",
        a -> Distances.jaccard(a.get(0).toString(), a.get(1).toString()));
  }

  /// In the declarations, `T` stands for the type.
  private static void addCommon(BiConsumer<String, ScalarFunction.Body> f) {
    f.accept(
        "<-> l2_distance(T, T) double",
        distance((x, y) -> Math.sqrt(Distances.squaredEuclidean(x, y))));
    f.accept("T_l2_squared_distance(T, T) double", distance(Distances::squaredEuclidean));
    f.accept("<=> cosine_distance(T, T) double", distance(Distances::cosine));
    f.accept(
        "<#> T_negative_inner_product(T, T) double", distance((x, y) -> 0 - Distances.dot(x, y)));
    f.accept("inner_product(T, T) double", distance(Distances::dot));
    f.accept("<+> l1_distance(T, T) double", distance(Distances::taxicab));
    f.accept("T_cmp(T, T) int", a -> (long) Integer.signum(Values.compare(a.get(0), a.get(1))));
  }

  private static void addDense(BiConsumer<String, ScalarFunction.Body> f, boolean half) {
    f.accept("vector_dims(T) int", a -> (long) dense(a.get(0)).length);
    f.accept("l2_normalize(T) T", a -> like(a.get(0), normalize(dense(a.get(0)))));
    f.accept("binary_quantize(T) bit", a -> quantize(dense(a.get(0))));
    f.accept("subvector(T, int, int) T", VectorFunctions::subvector);
    f.accept((half ? "|| " : "") + "T_concat(T, T) T", VectorFunctions::concat);
    Map.of('+', "add", '-', "sub", '*', "mul")
        .forEach(
            (op, name) ->
                f.accept(
                    (half ? op + " " : "") + "T_" + name + "(T, T) T",
                    a -> like(a.get(0), Arithmetic.vectors(op, dense(a.get(0)), dense(a.get(1))))));
    f.accept("sum(T) T", AggregateFunction.folding(() -> new Total(half, false)));
    f.accept("avg(T) T", AggregateFunction.folding(() -> new Total(half, true)));
    if (half) {
      f.accept("l2_norm(T) double", a -> norm(dense(a.get(0))));
    }
  }

  private static float[] dense(Object value) {
    return value instanceof Halves halves ? halves.elements() : (float[]) value;
  }

  private static Object like(Object model, float[] elements) {
    return model instanceof Halves ? Halves.of(elements) : elements;
  }

  private static ScalarFunction.Body distance(ToDoubleBiFunction<float[], float[]> metric) {
    return a -> {
      if (a.get(0) instanceof SparseVector sparse) {
        float[][] pair = sparse.alignedWith((SparseVector) a.get(1));
        return metric.applyAsDouble(pair[0], pair[1]);
      }
      return metric.applyAsDouble(dense(a.get(0)), dense(a.get(1)));
    };
  }

  private static double norm(float[] vector) {
    return Math.sqrt(Distances.dot(vector, vector));
  }

  private static float[] normalize(float[] vector) {
    double norm = norm(vector);
    return norm == 0 ? vector : Casts.vector(vector.length, i -> vector[i] / norm);
  }

  private static BitType.Bits quantize(float[] vector) {
    StringBuilder digits = new StringBuilder(vector.length);
    for (float element : vector) {
      digits.append(element > 0 ? '1' : '0');
    }
    return new BitType.Bits(digits.toString(), false);
  }

  private static Object subvector(Arguments a) {
    float[] vector = dense(a.get(0));
    long from = Math.max(0, a.integer(1) - 1);
    long to = Math.min(vector.length, a.integer(1) - 1 + a.integer(2));
    return like(a.get(0), Casts.vector((int) Math.max(0, to - from), i -> vector[(int) from + i]));
  }

  private static Object concat(Arguments a) {
    float[] left = dense(a.get(0));
    float[] right = dense(a.get(1));
    return like(
        a.get(0),
        Casts.vector(
            left.length + right.length, i -> i < left.length ? left[i] : right[i - left.length]));
  }

  private static final class Total implements AggregateFunction.State {
    private final boolean half;
    private final boolean average;
    private double[] sums = {};
    private long count;

    Total(boolean half, boolean average) {
      this.half = half;
      this.average = average;
    }

    private void add(int dimensions, IntToDoubleFunction element, long rows) {
      if (count == 0) {
        sums = new double[dimensions];
      } else if (dimensions != sums.length) {
        throw new SqlException(
            SqlState.DATA_EXCEPTION, "expected " + sums.length + " dimensions, not " + dimensions);
      }
      Arrays.setAll(sums, i -> sums[i] + element.applyAsDouble(i));
      count += rows;
    }

    @Override
    public void add(@Nullable Object[] row) {
      float[] vector = dense(requireNonNull(row[0]));
      add(vector.length, i -> vector[i], 1);
    }

    @Override
    public void merge(AggregateFunction.State later) {
      if (later instanceof Total other && other.count > 0) {
        add(other.sums.length, i -> other.sums[i], other.count);
      }
    }

    @Override
    public @Nullable Object result() {
      if (count == 0) {
        return null;
      }
      float[] total =
          Casts.vector(sums.length, i -> Arithmetic.element(average ? sums[i] / count : sums[i]));
      return half ? Halves.of(total) : total;
    }

    @Override
    public long bytes() {
      return 64 + 8L * sums.length;
    }
  }
}
