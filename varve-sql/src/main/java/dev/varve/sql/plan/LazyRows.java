package dev.varve.sql.plan;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/// The rows of a long list of constant expressions. A row is parsed and bound each time it is read.
public final class LazyRows extends AbstractList<List<Scalar>> implements RandomAccess {
  private final int size;
  private final IntFunction<List<Scalar>> row;
  private final List<Scalar> sample;

  /// Creates the rows. `sample` has their expression with the greatest [Effect], if any has one.
  public LazyRows(int size, IntFunction<List<Scalar>> row, List<Scalar> sample) {
    this.size = size;
    this.row = row;
    this.sample = sample;
  }

  /// Returns the expressions that stand for all others in planning.
  List<Scalar> sample() {
    return sample;
  }

  @Override
  public List<Scalar> get(int index) {
    return row.apply(index);
  }

  @Override
  public int size() {
    return size;
  }
}
