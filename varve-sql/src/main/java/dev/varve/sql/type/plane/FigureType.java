package dev.varve.sql.type.plane;

import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.WorkMeter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `box`, `circle`, `line`, `lseg`, `path` and `polygon`, with values of the class [Figure]. The
/// stored form is PostgreSQL's binary one.
public final class FigureType extends DataType {
  public static final FigureType BOX = new FigureType("box", 603, 1020, 4);
  public static final FigureType CIRCLE = new FigureType("circle", 718, 719, 3);
  public static final FigureType LINE = new FigureType("line", 628, 629, 3);
  public static final FigureType LSEG = new FigureType("lseg", 601, 1018, 4);
  public static final FigureType PATH = new FigureType("path", 602, 1019, 0);
  public static final FigureType POLYGON = new FigureType("polygon", 604, 1027, 0);

  private static final Pattern NUMBER = Pattern.compile("[^\\s,()\\[\\]<>{}]+");

  /// How many numbers a value has, or 0 for any number of points.
  private final int width;

  private FigureType(String name, int oid, int arrayOid, int width) {
    super(new Identity(name, oid, arrayOid, width == 0 ? -1 : width * Double.BYTES));
    this.width = width;
  }

  /// Returns a value; a path is closed.
  public Figure of(double... numbers) {
    return new Figure(this, numbers, width == 0);
  }

  /// Returns the line through two points.
  public static Figure line(double x1, double y1, double x2, double y2) {
    double slope = (y1 - y2) / (x1 - x2);
    return x1 == x2 ? LINE.of(y1 == y2 ? 0 : -1, 0, x1) : LINE.of(slope, -1, y1 - slope * x1);
  }

  boolean accepts(double[] n) {
    return width == 0
        ? n.length > 0 && n.length % 2 == 0
        : n.length == width
            && (this != CIRCLE || n[2] >= 0)
            && (this != LINE || n[0] != 0 || n[1] != 0);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    context.chargeScratch(16L * text.length());
    WorkMeter.spendOn(text);
    // The outline has n for each number, and p for each point in parentheses.
    String outline =
        NUMBER.matcher(text).replaceAll("n").replaceAll("\\s", "").replace("(n,n)", "p");
    boolean open = outline.startsWith("[");
    if (this == CIRCLE) {
      expect(outline.matches("<(p,?|n,n,)n>|\\(p,?n\\)|(p,?|n,n,)n"));
    } else if (this != LINE || !outline.equals("{n,n,n}")) {
      boolean wrapped =
          open
              ? this != BOX && this != POLYGON && outline.endsWith("]")
              : outline.startsWith("(") && outline.endsWith(")");
      String points = wrapped ? outline.substring(1, outline.length() - 1) : outline;
      expect(points.replace("n,n", "p").replace("p,", "p").matches("p+") && !points.endsWith(","));
    }
    double[] n =
        NUMBER
            .matcher(text)
            .results()
            .mapToDouble(each -> NumberText.parseFloat(each.group(), SqlType.DOUBLE))
            .toArray();
    if (this == LINE && n.length == 4) {
      expect(n[0] != n[2] || n[1] != n[3]);
      return line(n[0], n[1], n[2], n[3]);
    }
    expect(accepts(n));
    return new Figure(this, n, width == 0 && !open);
  }

  @Override
  public char delimiter() {
    return this == BOX ? ';' : ',';
  }

  @Override
  public long size(Object value) {
    return (long) Double.BYTES * ((Figure) value).numbers().length;
  }

  @Override
  public byte[] toBytes(Object value) {
    Figure figure = (Figure) value;
    ByteBuffer out =
        ByteBuffer.allocate(
            (this == PATH ? 1 : 0) + (width == 0 ? Integer.BYTES : 0) + (int) size(value));
    if (this == PATH) {
      out.put((byte) (figure.closed() ? 1 : 0));
    }
    if (width == 0) {
      out.putInt(figure.count());
    }
    out.asDoubleBuffer().put(figure.numbers());
    return out.array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return receive(ByteBuffer.wrap(bytes, offset, length), TypeContext.DEFAULT);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return toBytes(value);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    boolean closed = this == PATH ? in.get() != 0 : this == POLYGON;
    long count = width == 0 ? 2L * in.getInt() : width;
    expect(count * Double.BYTES == in.remaining());
    double[] numbers = new double[(int) count];
    Arrays.setAll(numbers, _ -> in.getDouble());
    expect(accepts(numbers));
    return new Figure(this, numbers, closed);
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    Function<Figure, Object> cast =
        switch (this
            + " "
            + (target.definition() instanceof FigureType || target.kind() == SqlType.Kind.POINT
                ? target.definition()
                : "")) {
          case "box point", "circle point", "lseg point", "polygon point" -> Figure::center;
          case "box lseg" -> box -> LSEG.of(box.numbers());
          case "box polygon" ->
              b ->
                  POLYGON.of(
                      b.min(0), b.min(1), b.min(0), b.max(1), b.max(0), b.max(1), b.max(0),
                      b.min(1));
          case "polygon box" -> p -> BOX.of(p.max(0), p.max(1), p.min(0), p.min(1));
          case "polygon path" -> polygon -> PATH.of(polygon.numbers());
          case "path polygon" ->
              path -> {
                if (!path.closed()) {
                  throw new SqlException(
                      SqlState.INVALID_PARAMETER_VALUE, "open path cannot be converted to polygon");
                }
                return POLYGON.of(path.numbers());
              };
          default -> null;
        };
    return cast == null ? null : Conversion.explicit((value, _) -> cast.apply((Figure) value));
  }
}
