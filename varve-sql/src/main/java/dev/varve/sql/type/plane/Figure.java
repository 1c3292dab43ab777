package dev.varve.sql.type.plane;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A value of a [FigureType].
///
/// @param numbers the x and y of each point, then the radius of a circle; or the three coefficients
///   of a line
/// @param closed whether an edge leads from the last point of a path or polygon to the first
public record Figure(FigureType form, double[] numbers, boolean closed) implements Datum {
  /// PostgreSQL's tolerance in comparisons.
  public static final double EPSILON = 1e-6;

  /// Rejects invalid numbers, and puts the upper right corner of a box first.
  public Figure {
    double[] n = Arrays.stream(numbers).map(each -> each + 0.0).toArray();
    if (!Arrays.stream(n).allMatch(Double::isFinite)) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "the numbers of a " + form + " must be finite");
    }
    if (!form.accepts(n)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "invalid " + form + " specification");
    }
    numbers =
        form == FigureType.BOX
            ? new double[] {
              Math.max(n[0], n[2]), Math.max(n[1], n[3]), Math.min(n[0], n[2]), Math.min(n[1], n[3])
            }
            : n;
  }

  @Override
  public SqlType type() {
    return form.type();
  }

  /// Returns the number of points.
  public int count() {
    return numbers.length / 2;
  }

  /// Returns a point; the first follows the last.
  public Point point(int index) {
    return new Point(numbers[index % count() * 2], numbers[index % count() * 2 + 1], 0);
  }

  /// Returns the radius of a circle, and otherwise zero.
  public double radius() {
    return form == FigureType.CIRCLE ? numbers[2] : 0;
  }

  private DoubleStream axis(int offset) {
    return IntStream.range(0, count()).mapToDouble(i -> numbers[2 * i + offset]);
  }

  /// Returns the least x (0) or y (1).
  public double min(int axis) {
    return axis(axis).min().orElseThrow() - radius();
  }

  /// Returns the greatest x (0) or y (1).
  public double max(int axis) {
    return axis(axis).max().orElseThrow() + radius();
  }

  /// Returns the mean of the points.
  public Point center() {
    return new Point(
        axis(0).reduce(0, Double::sum) / count(), axis(1).reduce(0, Double::sum) / count(), 0);
  }

  /// Returns the length of the edges.
  public double length() {
    double sum = 0;
    for (int i = closed ? 0 : 1; i < count(); i++) {
      sum += point(i + count() - 1).distance(point(i));
    }
    return sum;
  }

  /// Returns the area of a box, a circle or a closed path.
  public double area() {
    if (!closed) {
      return form == FigureType.CIRCLE
          ? radius() * radius() * Math.PI
          : (max(0) - min(0)) * (max(1) - min(1));
    }
    double twice = 0;
    for (int i = 0; i < count(); i++) {
      twice += point(i).x() * point(i + 1).y() - point(i).y() * point(i + 1).x();
    }
    return Math.abs(twice) / 2;
  }

  /// Returns what `=` does: segments must have the same ends, lines must coincide, and other
  /// figures must have the same size.
  public boolean isAlike(Figure other) {
    if (form == FigureType.LINE) {
      int known = 0;
      while (known < 3 && (isZero(numbers[known]) || isZero(other.numbers[known]))) {
        known++;
      }
      double ratio = known == 3 ? 1 : numbers[known] / other.numbers[known];
      return IntStream.range(0, 3).allMatch(i -> isZero(numbers[i] - ratio * other.numbers[i]));
    }
    return form == FigureType.LSEG
        ? IntStream.range(0, 4).allMatch(i -> isZero(numbers[i] - other.numbers[i]))
        : compareSize(other) == 0;
  }

  /// Compares boxes and circles by area, segments by length, and paths by their number of points.
  /// PostgreSQL orders no other figures; their numbers decide.
  public int compareSize(Figure other) {
    if (form == FigureType.LINE || form == FigureType.POLYGON) {
      return Arrays.compare(numbers, other.numbers);
    }
    double difference = size() - other.size();
    return isZero(difference) ? 0 : Double.compare(size(), other.size());
  }

  private double size() {
    return form == FigureType.PATH ? count() : form == FigureType.LSEG ? length() : area();
  }

  private static boolean isZero(double value) {
    return Math.abs(value) <= EPSILON;
  }

  /// Returns the figure moved by an offset.
  public Figure moved(double x, double y) {
    double[] n = numbers.clone();
    for (int i = 0; i < 2 * count(); i++) {
      n[i] += i % 2 == 0 ? x : y;
    }
    return new Figure(form, n, closed);
  }

  /// Returns the distance to the nearest point of the figure, including the inside of a box, circle
  /// or polygon.
  public double distance(Point p) {
    if (form == FigureType.LINE) {
      return Math.abs(numbers[0] * p.x() + numbers[1] * p.y() + numbers[2])
          / Math.hypot(numbers[0], numbers[1]);
    }
    if (form == FigureType.CIRCLE) {
      return Math.max(0, Math.hypot(p.x() - numbers[0], p.y() - numbers[1]) - radius());
    }
    if (form == FigureType.BOX) {
      return Math.hypot(
          p.x() - Math.clamp(p.x(), numbers[2], numbers[0]),
          p.y() - Math.clamp(p.y(), numbers[3], numbers[1]));
    }
    if (form == FigureType.POLYGON && surrounds(p)) {
      return 0;
    }
    return IntStream.range(0, closed ? count() : Math.max(1, count() - 1))
        .mapToDouble(i -> distance(p, point(i), point(i + 1)))
        .min()
        .orElseThrow();
  }

  private static double distance(Point p, Point from, Point to) {
    double dx = to.x() - from.x();
    double dy = to.y() - from.y();
    double along =
        from.equals(to)
            ? 0
            : Math.clamp(
                ((p.x() - from.x()) * dx + (p.y() - from.y()) * dy) / (dx * dx + dy * dy), 0, 1);
    return Math.hypot(from.x() + along * dx - p.x(), from.y() + along * dy - p.y());
  }

  /// Returns whether the closed edges wind around a point.
  public boolean surrounds(Point p) {
    int turns = 0;
    for (int i = 0; closed && i < count(); i++) {
      Point from = point(i);
      Point to = point(i + 1);
      if ((from.y() <= p.y()) != (to.y() <= p.y())
          && p.x() < from.x() + (p.y() - from.y()) / (to.y() - from.y()) * (to.x() - from.x())) {
        turns += from.y() < to.y() ? 1 : -1;
      }
    }
    return turns != 0;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Figure that
        && form == that.form
        && closed == that.closed
        && Arrays.equals(numbers, that.numbers);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(numbers);
  }

  @Override
  public String toString() {
    if (form == FigureType.LINE) {
      return Arrays.stream(numbers)
          .mapToObj(each -> Values.toText(each))
          .collect(Collectors.joining(",", "{", "}"));
    }
    String points =
        IntStream.range(0, count())
            .mapToObj(i -> point(i).toString())
            .collect(Collectors.joining(","));
    if (form == FigureType.CIRCLE) {
      return "<" + points + "," + Values.toText(radius()) + ">";
    }
    return form == FigureType.BOX ? points : closed ? "(" + points + ")" : "[" + points + "]";
  }
}
