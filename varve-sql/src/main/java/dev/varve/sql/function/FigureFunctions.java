package dev.varve.sql.function;

import static dev.varve.sql.type.plane.Figure.EPSILON;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.plane.Figure;
import dev.varve.sql.type.plane.FigureType;
import java.util.List;
import java.util.stream.IntStream;

/// The operators and functions of PostgreSQL's geometric types.
final class FigureFunctions {

  private FigureFunctions() {}

  static void addTo(Builtins f) {
    addConstructors(f);
    addMeasures(f);
    addRelations(f);
    for (String type : List.of("box", "circle", "line", "lseg", "path", "polygon")) {
      f.add("<->(" + type + ", point) double", a -> figure(a, 0).distance(a.point(1)));
      f.add("<->(point, " + type + ") double", a -> figure(a, 1).distance(a.point(0)));
      f.add("@>(" + type + ", point) bool", a -> holds(figure(a, 0), a.point(1)));
      f.add("<@(point, " + type + ") bool", a -> holds(figure(a, 1), a.point(0)));
    }
    for (String type : List.of("box", "circle", "path")) {
      f.add(
          "+(" + type + ", point) " + type,
          a -> figure(a, 0).moved(a.point(1).x(), a.point(1).y()));
      f.add(
          "-(" + type + ", point) " + type,
          a -> figure(a, 0).moved(-a.point(1).x(), -a.point(1).y()));
    }
  }

  private static void addConstructors(Builtins f) {
    for (FigureType type : List.of(FigureType.BOX, FigureType.LSEG)) {
      f.add(
          type + "(point, point) " + type,
          a -> type.of(a.point(0).x(), a.point(0).y(), a.point(1).x(), a.point(1).y()));
      f.add(
          "[](" + type + ", int) point",
          a -> isPairIndex(a) ? figure(a, 0).point((int) a.integer(1)) : null);
    }
    f.add(
        "[](point, int) double",
        a ->
            isPairIndex(a) ? (Object) (a.integer(1) == 0 ? a.point(0).x() : a.point(0).y()) : null);
    f.add(
        "line(point, point) line",
        a -> FigureType.line(a.point(0).x(), a.point(0).y(), a.point(1).x(), a.point(1).y()));
    f.add(
        "circle(point, double) circle",
        a -> FigureType.CIRCLE.of(a.point(0).x(), a.point(0).y(), a.number(1)));
    f.add("pclose(path) path", a -> FigureType.PATH.of(figure(a, 0).numbers()));
    f.add("popen(path) path", a -> new Figure(FigureType.PATH, figure(a, 0).numbers(), false));
    for (String cast :
        ("box(text) circle(text) line(text) lseg(text) path(text) point(text) polygon(text)"
                + " box(polygon) lseg(box) path(polygon) polygon(box) polygon(path) point(box)"
                + " point(circle) point(lseg) point(polygon)")
            .split(" ", -1)) {
      f.add(
          cast + " " + cast.substring(0, cast.indexOf('(')),
          a -> Casts.assign(a.get(0), a.resultType()));
    }
  }

  private static boolean isPairIndex(Arguments a) {
    return a.integer(1) == 0 || a.integer(1) == 1;
  }

  private static void addMeasures(Builtins f) {
    for (String type : List.of("box", "circle")) {
      f.add("area(" + type + ") double", a -> figure(a, 0).area());
      f.add("center(" + type + ") point", a -> figure(a, 0).center());
    }
    f.add("area(path) double", a -> figure(a, 0).closed() ? (Object) figure(a, 0).area() : null);
    f.add("width(box) double", a -> figure(a, 0).max(0) - figure(a, 0).min(0));
    f.add("height(box) double", a -> figure(a, 0).max(1) - figure(a, 0).min(1));
    f.add("radius(circle) double", a -> figure(a, 0).radius());
    f.add("diameter(circle) double", a -> 2 * figure(a, 0).radius());
    f.add("length(lseg) double", a -> figure(a, 0).length());
    f.add("length(path) double", a -> figure(a, 0).length());
    f.add("npoints(path) int", a -> (long) figure(a, 0).count());
    f.add("npoints(polygon) int", a -> (long) figure(a, 0).count());
    f.add("isclosed(path) bool", a -> figure(a, 0).closed());
    f.add("isopen(path) bool", a -> !figure(a, 0).closed());
    f.add("<->(box, box) double", FigureFunctions::gap);
    f.add("<->(circle, circle) double", FigureFunctions::gap);
  }

  private static void addRelations(Builtins f) {
    f.add(
        "~=(point, point) bool",
        a ->
            Math.abs(a.point(0).x() - a.point(1).x()) <= EPSILON
                && Math.abs(a.point(0).y() - a.point(1).y()) <= EPSILON
                && Math.abs(a.point(0).z() - a.point(1).z()) <= EPSILON);
    f.add("~=(polygon, polygon) bool", a -> sameCorners(figure(a, 0), figure(a, 1)));
    f.add("&&(circle, circle) bool", a -> gap(a) <= EPSILON);
    f.add(
        "&&(box, box) bool",
        a -> IntStream.of(0, 1).noneMatch(axis -> precedes(a, 0, axis) || precedes(a, 1, axis)));
    for (String pair : List.of("(box, box) bool", "(circle, circle) bool")) {
      f.add("@>" + pair, a -> contains(figure(a, 0), figure(a, 1)));
      f.add("<@" + pair, a -> contains(figure(a, 1), figure(a, 0)));
      f.add(
          "~=" + pair,
          a -> contains(figure(a, 0), figure(a, 1)) && contains(figure(a, 1), figure(a, 0)));
      f.add("<<" + pair, a -> precedes(a, 0, 0));
      f.add(">>" + pair, a -> precedes(a, 1, 0));
      f.add("<<|" + pair, a -> precedes(a, 0, 1));
      f.add("|>>" + pair, a -> precedes(a, 1, 1));
    }
    f.add("<<| <^(point, point) bool", a -> a.point(0).y() + EPSILON < a.point(1).y());
    f.add("|>> >^(point, point) bool", a -> a.point(0).y() > a.point(1).y() + EPSILON);
  }

  private static Figure figure(Arguments a, int index) {
    return (Figure) a.get(index);
  }

  private static double gap(Arguments a) {
    return Math.max(
        0,
        figure(a, 0).center().distance(figure(a, 1).center())
            - (figure(a, 0).radius() + figure(a, 1).radius()));
  }

  private static boolean precedes(Arguments a, int first, int axis) {
    return figure(a, first).max(axis) + EPSILON < figure(a, 1 - first).min(axis);
  }

  private static boolean holds(Figure figure, Point point) {
    boolean exact = figure.form() == FigureType.BOX || figure.form() == FigureType.CIRCLE;
    return figure.surrounds(point) || figure.distance(point) <= (exact ? 0 : EPSILON);
  }

  private static boolean contains(Figure outer, Figure inner) {
    return outer.form() == FigureType.CIRCLE
        ? outer.center().distance(inner.center()) <= outer.radius() - inner.radius() + EPSILON
        : IntStream.of(0, 1)
            .allMatch(axis ->
                outer.min(axis) <= inner.min(axis) + EPSILON
                    && inner.max(axis) <= outer.max(axis) + EPSILON);
  }

  /// The corners may start anywhere, and run in either direction.
  private static boolean sameCorners(Figure a, Figure b) {
    int count = a.count();
    for (int start = 0; count == b.count() && start < count; start++) {
      for (int step = -1; step <= 1; step += 2) {
        int i = 0;
        while (i < count && a.point(i).distance(b.point(count + start + step * i)) <= EPSILON) {
          i++;
        }
        WorkMeter.spend(i + 1);
        if (i == count) {
          return true;
        }
      }
    }
    return false;
  }
}
