package dev.varve.sql.type.geography;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.geometry.Shape;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The shorter part of the great circle through two positions. It is a point if they are equal.
record Arc(Direction from, Direction to) {
  Arc {
    if (from.plus(to).length() < Outline.TOLERANCE) {
      throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "an edge of a geography joins two opposite points of the Earth")
          .withHint("Add a point between them.");
    }
  }

  /// Passes the points and edges of a shape, in order.
  static void forEach(Shape shape, Consumer<Arc> action) {
    shape.parts().forEach(part -> forEach(part, action));
    if (shape.parts().isEmpty() && !shape.isEmpty()) {
      Direction last = Direction.of(shape, 0);
      for (int i = Math.min(1, shape.points() - 1); i < shape.points(); i++) {
        Direction next = Direction.of(shape, i);
        action.accept(new Arc(last, next));
        last = next;
      }
    }
  }

  /// Returns the axis of the circle, or zero for a point. The difference keeps it accurate for a
  /// short arc.
  Direction normal() {
    return from.chord(to) < Outline.TOLERANCE ? Direction.ZERO : from.cross(to.minus(from)).unit();
  }

  Direction nearest(Direction p) {
    Direction n = normal();
    Direction foot = p.minus(n.times(p.dot(n))).unit();
    if (foot.dot(n.cross(from)) > 0 && foot.dot(to.cross(n)) > 0) {
      return foot;
    }
    return p.chord(from) <= p.chord(to) ? from : to;
  }

  /// Returns where this arc passes from one side of another's circle to the other side, or null.
  @Nullable Direction crossing(Arc other) {
    Direction n = other.normal();
    double before = n.dot(from);
    double after = n.dot(to);
    return before * after < 0
        ? from.times(Math.abs(after)).plus(to.times(Math.abs(before))).unit()
        : null;
  }

  Direction at(double fraction) {
    double angle = from.angle(to) * fraction;
    return from.times(Math.cos(angle)).plus(normal().cross(from).times(Math.sin(angle)));
  }
}
