package dev.varve.sql.function.textsearch;

import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQuery.Term;
import dev.varve.sql.type.textsearch.TsVector;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Evaluates a query on a document, or on a part of one.
public abstract class Matching {
  private static final int[] NOWHERE = {};

  /// Where a part of a phrase matches.
  ///
  /// @param ends the ascending positions at which matches end
  /// @param negated whether it matches everywhere except there
  /// @param width the distance from a match's start to its end
  record Places(int[] ends, boolean negated, int width) {
    boolean any() {
      return negated || ends.length > 0;
    }
  }

  /// Returns the ascending positions of a term, or null if it occurs without positions.
  abstract int @Nullable [] positions(Term term);

  boolean occurs(Term term) {
    int[] positions = positions(term);
    return positions == null || positions.length > 0;
  }

  /// Evaluates `vector @@ query`.
  public static boolean matches(TsVector vector, TsQuery query) {
    Node root = query.root();
    return root != null && new InVector(vector).holds(root);
  }

  private static final class InVector extends Matching {
    private final TsVector vector;

    InVector(TsVector vector) {
      this.vector = vector;
    }

    @Override
    boolean occurs(Term term) {
      return term.weights() == 0 ? vector.matches(vector.first(term), term) : super.occurs(term);
    }

    @Override
    int @Nullable [] positions(Term term) {
      BitSet positions = new BitSet();
      for (int i = vector.first(term); vector.matches(i, term); i++) {
        WorkMeter.spend(16L + vector.count(i));
        if (vector.count(i) == 0) {
          return null;
        }
        for (int mark : vector.marks(i)) {
          if (term.accepts(mark)) {
            positions.set(TsVector.position(mark));
          }
        }
      }
      return positions.stream().toArray();
    }
  }

  final boolean holds(Node node) {
    WorkMeter.spend(16);
    if (!(node instanceof Operation it)) {
      return occurs((Term) node);
    }
    return switch (it.operator()) {
      case NOT -> !holds(it.left());
      case AND -> holds(it.left()) && holds(it.right());
      case OR -> holds(it.left()) || holds(it.right());
      case PHRASE -> {
        Places places = places(it);
        yield places != null && places.any();
      }
    };
  }

  /// Evaluates a node inside a phrase. Returns null if that needs positions which are missing.
  final @Nullable Places places(Node node) {
    if (!(node instanceof Operation it)) {
      int[] positions = positions((Term) node);
      return positions == null ? null : new Places(positions, false, 0);
    }
    Places left = places(it.left());
    if (it.operator() == Operator.NOT) {
      return left == null ? null : new Places(left.ends, !left.negated, left.width);
    }
    Places right = places(it.right());
    boolean or = it.operator() == Operator.OR;
    boolean leftFails = left != null && !left.any();
    boolean rightFails = right != null && !right.any();
    if (or ? leftFails && rightFails : leftFails || rightFails) {
      return new Places(NOWHERE, false, 0);
    }
    if (left == null || right == null) {
      return null;
    }
    if (it.operator() == Operator.PHRASE) {
      return combine(
          left,
          it.distance() + right.width,
          right,
          0,
          false,
          it.distance() + left.width + right.width);
    }
    int width = Math.max(leftFails ? 0 : left.width, rightFails ? 0 : right.width);
    return combine(left, width - left.width, right, width - right.width, or, width);
  }

  /// Returns the union or the intersection of two sets of places, after shifting each.
  static Places combine(
      Places left, int leftShift, Places right, int rightShift, boolean union, int width) {
    boolean negated = union ? left.negated || right.negated : left.negated && right.negated;
    int[] ends = new int[left.ends.length + right.ends.length];
    WorkMeter.spend(16L + ends.length);
    int count = 0;
    for (int l = 0, r = 0; l < left.ends.length || r < right.ends.length; ) {
      int a = l < left.ends.length ? left.ends[l] + leftShift : Integer.MAX_VALUE;
      int b = r < right.ends.length ? right.ends[r] + rightShift : Integer.MAX_VALUE;
      boolean inLeft = (a <= b) != left.negated;
      boolean inRight = (b <= a) != right.negated;
      if ((union ? inLeft || inRight : inLeft && inRight) != negated) {
        ends[count++] = Math.min(a, b);
      }
      l += a <= b ? 1 : 0;
      r += b <= a ? 1 : 0;
    }
    return new Places(Arrays.copyOf(ends, count), negated, width);
  }
}
