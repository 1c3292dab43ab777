package dev.varve.sql.type.geometry;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.DoubleStream;

/// Reads and writes well-known text as PostGIS does, also its extended form with an SRID.
public final class Wkt {
  /// The default number of digits after the point.
  public static final int DIGITS = 15;

  private final String text;
  private int at;

  /// The number of coordinates of each position, or 0 before the first.
  private int axes;

  private long positions;
  private long parts;

  private Wkt(String text) {
    this.text = text;
  }

  /// Reads either form, or well-known binary in hexadecimal.
  public static Geometry read(String text) {
    Wkt in = new Wkt(text);
    double srid = 0;
    if (in.acceptWord("SRID")) {
      in.expect('=');
      srid = in.number();
      if (srid != Math.rint(srid)) {
        throw in.expected("an integer");
      }
      in.expect(';');
    }
    if (in.peek() == '0') {
      Geometry binary = Wkb.read(in.hexadecimal());
      return srid == 0 ? binary : new Geometry(binary.shape(), binary.hasZ(), (long) srid);
    }
    Shape shape = in.tagged(0);
    if (in.peek() >= 0) {
      throw in.expected("the end");
    }
    return new Geometry(shape, in.axes == 3, (long) srid);
  }

  static SqlException noMeasures() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "a geometry cannot have M coordinates, only x, y and z");
  }

  static SqlException mixedDimensions() {
    return Shape.invalid("can not mix dimensionality in a geometry");
  }

  private byte[] hexadecimal() {
    try {
      return HexFormat.of().parseHex(text.substring(at).strip());
    } catch (IllegalArgumentException _) {
      throw expected("pairs of hexadecimal digits");
    }
  }

  private Shape tagged(int depth) {
    var _ = Shape.checkDepth(depth);
    String word = word();
    int axes = word.endsWith("ZM") ? 2 : word.endsWith("Z") || word.endsWith("M") ? 1 : 0;
    String name = word.substring(0, word.length() - axes);
    ShapeKind kind = ShapeKind.named(name);
    if (kind == null) {
      at -= word.length();
      throw expected("POINT, LINESTRING, POLYGON, a MULTI form or GEOMETRYCOLLECTION");
    }
    if (word.endsWith("M") || acceptWord("M") || acceptWord("ZM")) {
      throw noMeasures();
    }
    if (word.endsWith("Z") || acceptWord("Z")) {
      useAxes(3);
    }
    return body(kind, depth);
  }

  private Shape body(ShapeKind kind, int depth) {
    if (acceptWord("EMPTY")) {
      return Shape.empty(kind);
    }
    expect('(');
    DoubleStream.Builder xyz = DoubleStream.builder();
    List<Shape> members = new ArrayList<>();
    boolean leaf = kind == ShapeKind.POINT || kind == ShapeKind.LINESTRING;
    do {
      if (leaf) {
        position(xyz);
      } else {
        Shape.checkSize(++parts);
        members.add(member(kind, depth));
      }
    } while (accept(','));
    expect(')');
    return leaf ? Shape.of(kind, xyz.build().toArray()) : Shape.of(kind, members);
  }

  private Shape member(ShapeKind parent, int depth) {
    if (parent == ShapeKind.GEOMETRYCOLLECTION) {
      return tagged(depth + 1);
    }
    if (parent == ShapeKind.MULTIPOINT && atNumber()) {
      DoubleStream.Builder xyz = DoubleStream.builder();
      position(xyz);
      return Shape.of(ShapeKind.POINT, xyz.build().toArray());
    }
    return body(parent.member(), depth);
  }

  private void position(DoubleStream.Builder xyz) {
    Shape.checkSize(++positions);
    xyz.add(number()).add(number());
    useAxes(atNumber() ? 3 : 2);
    xyz.add(axes == 3 ? number() : 0);
    if (atNumber()) {
      throw noMeasures();
    }
  }

  private void useAxes(int count) {
    if (axes != 0 && axes != count) {
      throw mixedDimensions();
    }
    axes = count;
  }

  private boolean atNumber() {
    return "0123456789+-.".indexOf(peek()) >= 0;
  }

  private double number() {
    var _ = peek();
    int start = at;
    while (at < text.length() && "0123456789+-.eE".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    try {
      return Double.parseDouble(text.substring(start, at));
    } catch (NumberFormatException _) {
      at = start;
      throw expected("a number");
    }
  }

  /// Skips white space, and returns the next character or -1.
  private int peek() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : -1;
  }

  private String word() {
    var _ = peek();
    int start = at;
    while (at < text.length() && text.charAt(at) < 128 && Character.isLetter(text.charAt(at))) {
      at++;
    }
    return TextCase.upper(text.substring(start, at));
  }

  private boolean acceptWord(String expected) {
    int start = at;
    boolean found = word().equals(expected);
    at = found ? at : start;
    return found;
  }

  private boolean accept(char symbol) {
    boolean found = peek() == symbol;
    at += found ? 1 : 0;
    return found;
  }

  private void expect(char symbol) {
    if (!accept(symbol)) {
      throw expected("'" + symbol + "'");
    }
  }

  private SqlException expected(String what) {
    return new SqlException(
        SqlState.INVALID_TEXT_REPRESENTATION,
        "parse error - invalid geometry: expected " + what + " at character " + (at + 1));
  }

  /// Returns the ISO form, or the extended one, which has the SRID and does not mark heights.
  public static String write(Geometry value, boolean extended, int digits) {
    StringBuilder out = new StringBuilder();
    if (extended && value.srid() != 0) {
      out.append("SRID=").append(value.srid()).append(';');
    }
    new Writer(out, value.hasZ() ? 3 : 2, extended, digits).tagged(value.shape());
    return out.toString();
  }

  private record Writer(StringBuilder out, int axes, boolean extended, int digits) {
    void tagged(Shape shape) {
      boolean marked = axes == 3 && !extended;
      out.append(shape.kind().name()).append(marked ? " Z " : isBare(shape) ? " " : "");
      body(shape, true);
    }

    private static boolean isBare(Shape shape) {
      return shape.isEmpty() && shape.parts().isEmpty();
    }

    private void body(Shape shape, boolean parentheses) {
      if (isBare(shape)) {
        out.append("EMPTY");
        return;
      }
      out.append(parentheses ? "(" : "");
      for (int i = 0; shape.isLeaf() && i < shape.points(); i++) {
        for (int axis = 0; axis < axes; axis++) {
          out.append(axis > 0 ? " " : i > 0 ? "," : "").append(format(shape.at(i, axis), digits));
        }
      }
      for (int i = 0; i < shape.parts().size(); i++) {
        out.append(i > 0 ? "," : "");
        if (shape.kind() == ShapeKind.GEOMETRYCOLLECTION) {
          tagged(shape.parts().get(i));
        } else {
          body(shape.parts().get(i), !extended || shape.kind() != ShapeKind.MULTIPOINT);
        }
      }
      out.append(parentheses ? ")" : "");
    }
  }

  /// Returns the shortest digits that identify a number, rounded to `digits` after the point. Very
  /// small and very large numbers have an exponent.
  static String format(double value, int digits) {
    double size = Math.abs(value);
    if (size < 1e15 && value == Math.rint(value)) {
      return Long.toString((long) value);
    }
    BigDecimal number = BigDecimal.valueOf(value);
    int exponent = size > 1e-8 && size < 1e15 ? 0 : number.precision() - number.scale() - 1;
    return number
            .scaleByPowerOfTen(-exponent)
            .setScale(Math.clamp(digits, 0, 30), RoundingMode.HALF_EVEN)
            .stripTrailingZeros()
            .toPlainString()
        + (exponent == 0 ? "" : (exponent < 0 ? "e-" : "e+") + Math.abs(exponent));
  }
}
