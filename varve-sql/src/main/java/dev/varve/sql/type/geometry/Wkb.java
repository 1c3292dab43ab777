package dev.varve.sql.type.geometry;

import dev.varve.sql.type.SqlException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Reads and writes well-known binary, in the ISO form and in PostGIS's extended form.
public final class Wkb {
  private static final int Z_FLAG = 0x8000_0000;
  private static final int M_FLAG = 0x4000_0000;
  private static final int SRID_FLAG = 0x2000_0000;
  private static final int ISO_Z = 1000;

  private final ByteBuffer in;
  private boolean hasZ;
  private int srid;
  private long items;

  private Wkb(ByteBuffer in) {
    this.in = in;
  }

  /// Reads either form, in either byte order.
  public static Geometry read(byte[] bytes) {
    return read(ByteBuffer.wrap(bytes));
  }

  static Geometry read(ByteBuffer in) {
    Wkb reader = new Wkb(in);
    try {
      Shape shape = reader.shape(0);
      if (in.hasRemaining()) {
        throw invalid("bytes follow the geometry");
      }
      return new Geometry(shape, reader.hasZ, reader.srid);
    } catch (BufferUnderflowException _) {
      throw invalid("it ends too early");
    }
  }

  private static SqlException invalid(String reason) {
    return Shape.invalid("invalid well-known binary: " + reason);
  }

  private Shape shape(int depth) {
    // A multi form adds a level inside the deepest collection.
    var _ = Shape.checkDepth(depth - 1);
    int order = in.get();
    if (order != 0 && order != 1) {
      throw invalid("unknown byte order " + order);
    }
    int type = in.order(order == 0 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN).getInt();
    int code = type & ~(Z_FLAG | M_FLAG | SRID_FLAG);
    ShapeKind kind = code < 4 * ISO_Z ? ShapeKind.of(code % ISO_Z) : null;
    if (kind == null) {
      throw invalid("unsupported geometry type " + code);
    }
    if ((type & M_FLAG) != 0 || code > 2 * ISO_Z) {
      throw Wkt.noMeasures();
    }
    boolean z = (type & Z_FLAG) != 0 || code > ISO_Z;
    int ownSrid = (type & SRID_FLAG) == 0 ? 0 : in.getInt();
    if (depth == 0) {
      hasZ = z;
      srid = ownSrid;
    } else if (z != hasZ) {
      throw Wkt.mixedDimensions();
    }
    if (kind == ShapeKind.POINT) {
      double[] xyz = positions(1);
      return Double.isNaN(xyz[0]) && Double.isNaN(xyz[1]) ? Shape.empty(kind) : Shape.of(kind, xyz);
    }
    if (kind == ShapeKind.LINESTRING) {
      return line();
    }
    List<Shape> parts = new ArrayList<>();
    int count = count(4);
    Shape.checkSize(items += count);
    for (int i = 0; i < count; i++) {
      parts.add(kind == ShapeKind.POLYGON ? line() : shape(depth + 1));
    }
    return Shape.of(kind, parts);
  }

  private Shape line() {
    return Shape.of(ShapeKind.LINESTRING, positions(count(16)));
  }

  private int count(int bytesEach) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / bytesEach) {
      throw new BufferUnderflowException();
    }
    Shape.checkSize(count);
    return count;
  }

  private double[] positions(int count) {
    double[] xyz = new double[3 * count];
    for (int i = 0; i < xyz.length; i++) {
      xyz[i] = i % 3 < 2 || hasZ ? in.getDouble() : 0;
    }
    return xyz;
  }

  /// Returns the extended form, little-endian.
  public static byte[] extended(Geometry value) {
    return write(value, true, ByteOrder.LITTLE_ENDIAN);
  }

  /// Returns the extended form, or the ISO form, which has no SRID.
  public static byte[] write(Geometry value, boolean extended, ByteOrder order) {
    int srid = extended ? value.srid() : 0;
    int axes = value.hasZ() ? 3 : 2;
    ByteBuffer out = ByteBuffer.allocate(size(value.shape(), axes) + (srid == 0 ? 0 : 4));
    write(out.order(order), value.shape(), axes, axes == 2 ? 0 : extended ? Z_FLAG : ISO_Z, srid);
    return out.array();
  }

  private static int size(Shape shape, int axes) {
    if (shape.kind() == ShapeKind.POINT) {
      return 5 + 8 * axes;
    }
    if (!shape.kind().isCollection()) {
      return 9 + 4 * shape.parts().size() + 8 * axes * shape.points();
    }
    return 9 + shape.parts().stream().mapToInt(part -> size(part, axes)).sum();
  }

  private static void write(ByteBuffer out, Shape shape, int axes, int zMark, int srid) {
    out.put((byte) (out.order() == ByteOrder.BIG_ENDIAN ? 0 : 1));
    out.putInt(shape.kind().code + zMark + (srid == 0 ? 0 : SRID_FLAG));
    if (srid != 0) {
      out.putInt(srid);
    }
    if (shape.kind() == ShapeKind.POINT) {
      for (int axis = 0; axis < axes; axis++) {
        out.putDouble(shape.isEmpty() ? Double.NaN : shape.at(0, axis));
      }
    } else if (shape.kind() == ShapeKind.LINESTRING) {
      writeLine(out, shape, axes);
    } else {
      out.putInt(shape.parts().size());
      for (Shape part : shape.parts()) {
        if (shape.kind() == ShapeKind.POLYGON) {
          writeLine(out, part, axes);
        } else {
          write(out, part, axes, zMark, 0);
        }
      }
    }
  }

  private static void writeLine(ByteBuffer out, Shape line, int axes) {
    out.putInt(line.points());
    for (int i = 0; i < line.points(); i++) {
      for (int axis = 0; axis < axes; axis++) {
        out.putDouble(line.at(i, axis));
      }
    }
  }
}
