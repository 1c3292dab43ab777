package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Arrays of one element type, with values of the class [ArrayValue]. The modifiers of an array
/// type are those of its elements.
sealed class ArrayType extends DataType permits NumberListType {
  private final SqlType element;
  private final int depth;

  /// @param element a type without modifiers, or a domain
  ArrayType(SqlType element) {
    this(identity(element), element + "[]", element);
  }

  ArrayType(Identity identity, String name, SqlType element) {
    super(identity, name);
    this.element = element;
    depth = Members.nested(element.definition().depth());
  }

  private static Identity identity(SqlType element) {
    DomainType domain = element.domain();
    Identity of = element.definition().identity();
    return domain == null
        ? new Identity("_" + of.name(), of.arrayOid(), 0, -1)
        : new Identity("_" + domain.name(), domain.arrayOid(), 0, -1);
  }

  SqlType element() {
    return element;
  }

  @Override
  int depth() {
    return depth;
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return element.definition().modified(arguments).array();
  }

  @Override
  public String name(SqlType type) {
    return type.element().name() + "[]";
  }

  @Override
  public String declaration(SqlType type) {
    return type.element() + "[]";
  }

  @Override
  public String standardName(SqlType type) {
    return element.domain() != null
        ? declaration(type)
        : element.definition().standardName(type.element()) + "[]";
  }

  @Override
  public int oid(SqlType type) {
    return element.domain() != null
        ? identity().oid()
        : element.definition().arrayOid(type.element());
  }

  @Override
  public int modifier(SqlType type) {
    return element.domain() != null ? -1 : element.definition().modifier(type.element());
  }

  @Override
  public SqlType withModifier(int modifier) {
    return element.definition().withModifier(modifier).array();
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    SqlType target = type.element();
    return target.equals(target.unconstrained()) && target.definition().depth() == 0
        ? value
        : convert((ArrayValue) value, target, explicit, context);
  }

  private ArrayValue convert(
      ArrayValue array, SqlType target, boolean explicit, TypeContext context) {
    SqlType source = array.type().element();
    return array.fit(
        type(), target, each -> Members.convert(each, source, target, explicit, context));
  }

  @Override
  public int compare(Object a, Object b) {
    ArrayValue x = (ArrayValue) a;
    ArrayValue y = (ArrayValue) b;
    for (int i = 0; i < Math.min(x.size(), y.size()); i++) {
      int order = Members.compare(x.get(i), y.get(i));
      if (order != 0) {
        return order;
      }
    }
    return x.size() != y.size() ? x.size() - y.size() : Arrays.compare(shape(x), shape(y));
  }

  /// Returns what orders arrays with equal elements.
  private static int[] shape(ArrayValue array) {
    int dimensions = array.dimensions();
    int[] shape = new int[1 + 2 * dimensions];
    shape[0] = dimensions;
    System.arraycopy(array.lengths, 0, shape, 1, dimensions);
    System.arraycopy(array.lowerBounds, 0, shape, 1 + dimensions, dimensions);
    return shape;
  }

  @Override
  public Object hashKey(Object value) {
    ArrayValue array = (ArrayValue) value;
    List<@Nullable Object> keys = Members.hashKeys(array.elements().toArray());
    keys.add(java.nio.IntBuffer.wrap(shape(array)));
    return keys;
  }

  @Override
  public long size(Object value) {
    return ((ArrayValue) value).memoryBytes();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return ArrayText.parse(text, type(), context);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return ArrayText.format((ArrayValue) value, context);
  }

  @Override
  public byte[] toBytes(Object value) {
    ArrayValue array = (ArrayValue) value;
    ByteArrayOutputStream out = new MemberBuffer();
    out.write(Members.VERSION);
    for (int number : shape(array)) {
      Members.storeCount(out, number);
    }
    for (Object each : array.elements()) {
      Members.store(out, element, each);
    }
    return out.toByteArray();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    ByteBuffer in = Members.open(bytes, offset, length);
    int dimensions = Members.loadCount(in);
    ArrayValue.checkDimensions(dimensions);
    int[] lengths = new int[dimensions];
    int[] lowerBounds = new int[dimensions];
    Arrays.setAll(lengths, _ -> Members.loadCount(in));
    Arrays.setAll(lowerBounds, _ -> Members.loadCount(in));
    @Nullable Object[] elements = new Object[ArrayValue.count(lengths)];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = Members.load(in, element);
    }
    return new ArrayValue(type(), lengths, lowerBounds, elements);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    ArrayValue array = (ArrayValue) value;
    for (Object each : array.elements()) {
      Members.writeKey(key, element, each);
    }
    key.writeByte(0);
    for (int number : shape(array)) {
      key.writeInt(number);
    }
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    ArrayValue array = (ArrayValue) value;
    ByteArrayOutputStream out = new MemberBuffer();
    Members.sendInt(out, array.dimensions());
    Members.sendInt(out, array.elements().contains(null) ? 1 : 0);
    Members.sendInt(
        out,
        element.domain() != null
            ? element.domain().oid()
            : element.definition().oid(type.element()));
    for (int i = 0; i < array.dimensions(); i++) {
      Members.sendInt(out, array.length(i));
      Members.sendInt(out, array.lower(i));
    }
    for (Object each : array.elements()) {
      Members.send(out, element, each, context);
    }
    return out.toByteArray();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int dimensions = in.getInt();
    expect(dimensions >= 0 && dimensions <= ArrayValue.DIMENSIONS_MAX && (in.getInt() & ~1) == 0);
    Members.checkSent(in.getInt(), element);
    int[] lengths = new int[dimensions];
    int[] lowerBounds = new int[dimensions];
    long count = dimensions == 0 ? 0 : 1;
    for (int i = 0; i < dimensions; i++) {
      lengths[i] = in.getInt();
      lowerBounds[i] = in.getInt();
      count *= lengths[i];
      expect(lengths[i] >= 0 && count <= in.remaining() / Integer.BYTES);
      expect((long) lowerBounds[i] + lengths[i] <= Integer.MAX_VALUE);
    }
    @Nullable Object[] elements = new Object[ArrayValue.count(lengths)];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = Members.receive(in, element, context);
    }
    return new ArrayValue(type(), lengths, lowerBounds, elements);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(
        java.sql.Types.ARRAY, java.sql.Array.class, element.definition().jdbc().precision());
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isArray() && Casts.canCast(source.element(), element)
        ? new Conversion(
            source.definition() instanceof NumberListType && source.element().equals(element),
            (value, context) ->
                convert((ArrayValue) value, element.unconstrained(), false, context))
        : null;
  }

  /// The JSON operators and functions accept an array, such as one in a recording.
  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isJson()
            && (element.isNumeric()
                || element.equals(SqlType.BOOLEAN)
                || element.equals(SqlType.TEXT))
        ? Conversion.explicit(
            (value, context) -> Casts.parse(json((ArrayValue) value), target, context))
        : null;
  }

  private String json(ArrayValue array) {
    if (array.dimensions() > 1) {
      throw new SqlException(
          SqlState.CANNOT_COERCE, "an array of several dimensions needs to_json");
    }
    StringJoiner text = new StringJoiner(",", "[", "]");
    for (Object each : array.elements()) {
      text.add(
          each instanceof Double number && Double.isFinite(number)
              ? element.equals(SqlType.REAL)
                  ? Float.toString(number.floatValue())
                  : number.toString()
              : Json.of(each).text());
    }
    return text.toString();
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    SqlType common =
        other.isArray() ? SqlType.common(element.base(), other.element().base()) : null;
    return common == null || common.isArray() ? null : common.unconstrained().array();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ArrayType that
        && element.equals(that.element)
        && (this instanceof NumberListType) == (that instanceof NumberListType);
  }

  @Override
  public int hashCode() {
    return element.hashCode();
  }
}
