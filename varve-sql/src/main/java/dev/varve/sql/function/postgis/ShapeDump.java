package dev.varve.sql.function.postgis;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeKind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The rows of `st_dump`, `st_dumppoints` and `st_dumprings`: each part, and the path to it.
final class ShapeDump {
  private static final long ROW_BYTES = 300;

  private final Geometry whole;
  private final List<Long> path = new ArrayList<>();
  private final List<Object[]> rows = new ArrayList<>();

  private ShapeDump(Geometry whole) {
    this.whole = whole;
  }

  static Iterator<Object[]> rows(String name, Arguments a) {
    ShapeDump dump = new ShapeDump(Geometry.of(a.get(0)));
    Shape shape = dump.whole.shape();
    boolean points = name.equals("st_dumppoints");
    a.context().chargeScratch(ROW_BYTES * (points ? shape.points() : shape.parts().size()));
    if (name.equals("st_dumprings")) {
      if (shape.kind() != ShapeKind.POLYGON) {
        throw Builtins.invalid("expected a Polygon, not a " + shape.kind().title());
      }
      for (int i = 0; i < shape.parts().size(); i++) {
        dump.descend(i, Shape.of(ShapeKind.POLYGON, shape.parts().subList(i, i + 1)), false);
      }
    } else if (!shape.isEmpty()) {
      dump.add(shape, points);
    }
    return dump.rows.iterator();
  }

  private void add(Shape shape, boolean points) {
    if (!points && !shape.kind().isCollection()) {
      rows.add(new Object[] {ArrayValue.of(SqlType.INTEGER, path.toArray()), whole.with(shape)});
      return;
    }
    for (int i = 0; i < shape.parts().size(); i++) {
      descend(i + 1L, shape.parts().get(i), points);
    }
    for (int i = 0; shape.parts().isEmpty() && i < shape.points(); i++) {
      descend(i + 1L, shape.pointAt(i), false);
    }
  }

  private void descend(long number, Shape part, boolean points) {
    path.add(number);
    add(part, points);
    path.removeLast();
  }
}
