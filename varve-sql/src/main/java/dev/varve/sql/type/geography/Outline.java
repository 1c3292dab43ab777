package dev.varve.sql.type.geography;

import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The edges of a shape on the sphere, in a tree of bounding balls. The shape is not empty.
///
/// @threads safe; instances are immutable
final class Outline {
  /// Positions that are nearer than this angle, about 0.3 micrometres, are the same.
  static final double TOLERANCE = 5e-14;

  /// The nearest positions of two shapes.
  record Gap(Direction from, Direction to, double chord) {
    boolean isClosed() {
      return chord <= TOLERANCE;
    }

    private Gap orNearer(Direction a, Direction b) {
      double other = a.chord(b);
      return other < chord ? new Gap(a, b, other) : this;
    }
  }

  /// Holds either an arc or two smaller balls.
  private record Ball(Direction centre, double radius, @Nullable Arc arc, List<Ball> halves) {
    static Ball around(List<Arc> arcs) {
      if (arcs.size() == 1) {
        Arc arc = arcs.getFirst();
        return new Ball(
            arc.from().plus(arc.to()).times(0.5), arc.from().chord(arc.to()) / 2, arc, List.of());
      }
      Ball a = around(arcs.subList(0, arcs.size() / 2));
      Ball b = around(arcs.subList(arcs.size() / 2, arcs.size()));
      return new Ball(
          a.centre.plus(b.centre).times(0.5),
          a.centre.chord(b.centre) / 2 + Math.max(a.radius, b.radius),
          null,
          List.of(a, b));
    }

    double gap(Ball other) {
      return centre.chord(other.centre) - radius - other.radius;
    }
  }

  private final Ball root;

  /// One position of each point, line and polygon.
  private final List<Direction> starts = new ArrayList<>();

  private final List<List<List<Arc>>> polygons = new ArrayList<>();

  Outline(Shape shape) {
    List<Arc> all = new ArrayList<>();
    shape.forEachSimple(part -> add(part, all));
    root = Ball.around(all);
  }

  private void add(Shape part, List<Arc> all) {
    if (part.isEmpty()) {
      return;
    }
    boolean areal = part.kind() == ShapeKind.POLYGON;
    List<List<Arc>> lines = new ArrayList<>();
    for (Shape line : areal ? part.parts() : List.of(part)) {
      lines.add(new ArrayList<>());
      Arc.forEach(line, lines.getLast()::add);
      all.addAll(lines.getLast());
    }
    starts.add(lines.getFirst().getFirst().from());
    if (areal) {
      polygons.add(lines);
    }
  }

  /// Returns whether a polygon has a position inside it. On an edge, either result is possible.
  boolean encloses(Direction p) {
    for (List<List<Arc>> rings : polygons) {
      if (encloses(rings.getFirst(), p)
          && rings.stream().skip(1).noneMatch(hole -> encloses(hole, p))) {
        return true;
      }
    }
    return false;
  }

  /// The triangles between the edges and the point opposite `p` add up to the side of the ring that
  /// lacks `p`. The inside is the smaller side.
  private static boolean encloses(List<Arc> ring, Direction p) {
    WorkMeter.spend(ring.size());
    double halfArea = 0;
    for (Arc edge : ring) {
      Direction a = edge.from().minus(p);
      Direction b = edge.to().minus(p);
      halfArea += Math.atan2(p.dot(a.cross(b)), a.dot(b));
    }
    return Math.abs(halfArea) > Math.PI;
  }

  Gap gap(Outline other) {
    return Stream.concat(
            starts.stream().filter(other::encloses), other.starts.stream().filter(this::encloses))
        .findFirst()
        .map(inside -> new Gap(inside, inside, 0))
        .orElseGet(
            () ->
                search(
                    root, other.root, new Gap(Direction.ZERO, Direction.ZERO, Double.MAX_VALUE)));
  }

  private static Gap search(Ball a, Ball b, Gap best) {
    if (best.isClosed() || a.gap(b) > best.chord) {
      return best;
    }
    if (a.arc != null && b.arc != null) {
      return between(a.arc, b.arc, best);
    }
    boolean splitsFirst = b.arc != null || (a.arc == null && a.radius >= b.radius);
    Ball whole = splitsFirst ? b : a;
    List<Ball> halves = (splitsFirst ? a : b).halves;
    Gap found = best;
    for (Ball half :
        halves.getFirst().gap(whole) <= halves.getLast().gap(whole) ? halves : halves.reversed()) {
      found = splitsFirst ? search(half, b, found) : search(a, half, found);
    }
    return found;
  }

  private static Gap between(Arc a, Arc b, Gap best) {
    WorkMeter.spend(WorkMeter.ITEM);
    Direction crossing = a.crossing(b);
    return (crossing == null ? best : best.orNearer(crossing, b.nearest(crossing)))
        .orNearer(a.from(), b.nearest(a.from()))
        .orNearer(a.to(), b.nearest(a.to()))
        .orNearer(a.nearest(b.from()), b.from())
        .orNearer(a.nearest(b.to()), b.to());
  }
}
