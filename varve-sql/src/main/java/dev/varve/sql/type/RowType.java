package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A composite type, a table's row type, or the anonymous type of `ROW(...)`. Its values have the
/// class [RowValue].
public final class RowType extends DataType {
  /// A field.
  ///
  /// @param slot identifies the field in stored values. It never changes and is never reused, so
  ///   adding or dropping a field rewrites no row.
  public record Field(String name, SqlType type, int slot) {}

  private static final int HANDLE_TAG = 0;
  private static final int ARRAY_TAG = 1;
  private static final int ROW_TAG = 2;

  private static final Identity ANONYMOUS = new Identity("record", 2249, 2287, -1);

  /// `record`: a row whose fields are not known. As a parameter it accepts any row.
  public static final SqlType RECORD = new RowType(ANONYMOUS, "record", List.of()).type();

  private final List<Field> fields;
  private final int depth;

  /// Creates a version of a named type.
  ///
  /// @param sqlName as written in SQL, quoted where needed
  /// @param fields in the order of their slots
  public RowType(Identity identity, String sqlName, List<Field> fields) {
    super(identity, sqlName);
    this.fields = List.copyOf(fields);
    depth =
        Members.nested(
            fields.stream().mapToInt(field -> field.type().definition().depth()).max().orElse(0));
  }

  /// Creates an anonymous type. A field of unknown type becomes `text`.
  public static RowType anonymous(List<String> names, List<SqlType> types) {
    List<Field> fields = new ArrayList<>();
    for (SqlType type : types) {
      fields.add(
          new Field(
              names.get(fields.size()),
              type.kind() == Kind.NULL ? SqlType.TEXT : type,
              fields.size()));
    }
    return new RowType(ANONYMOUS, "record", fields);
  }

  /// Returns the fields in order.
  public List<Field> fields() {
    return fields;
  }

  /// Returns the position of the field with this name, or -1.
  public int indexOf(String name) {
    return fields.stream().map(Field::name).toList().indexOf(name);
  }

  /// Returns whether the type has no name in the catalog.
  public boolean isAnonymous() {
    return identity() == ANONYMOUS;
  }

  private boolean isUnknown() {
    return this == RECORD.definition();
  }

  @Override
  int depth() {
    return depth;
  }

  /// Applies the fields' modifiers. A row of another version of this type is matched by slots.
  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    RowValue row = (RowValue) value;
    if (isAnonymous()) {
      return row;
    }
    @Nullable Object[] fitted = new Object[fields.size()];
    for (int i = 0; i < row.fields().length; i++) {
      Field source = row.definition().fields.get(i);
      int at =
          i < fields.size() && fields.get(i).slot() == source.slot() ? i : position(source.slot());
      if (at >= 0) {
        fitted[at] =
            Members.convert(
                row.fields()[i], source.type(), fields.get(at).type(), explicit, context);
      }
    }
    return new RowValue(this, fitted);
  }

  private int position(int slot) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).slot() == slot) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public int compare(Object a, Object b) {
    @Nullable Object[] x = ((RowValue) a).fields();
    @Nullable Object[] y = ((RowValue) b).fields();
    for (int i = 0; i < Math.min(x.length, y.length); i++) {
      int order = Members.compare(x[i], y[i]);
      if (order != 0) {
        return order;
      }
    }
    if (x.length != y.length) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "cannot compare rows with different numbers of columns");
    }
    return 0;
  }

  @Override
  public Object hashKey(Object value) {
    return Members.hashKeys(((RowValue) value).fields());
  }

  @Override
  public long size(Object value) {
    return Members.memoryBytes(((RowValue) value).fields());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    requireName();
    return RowText.parse(text, this, context);
  }

  private void requireName() {
    if (isAnonymous()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "input of an anonymous row type is not supported");
    }
  }

  @Override
  public String text(Object value, TypeContext context) {
    return RowText.format((RowValue) value, context);
  }

  /// Anonymous rows occur only in temporary files, where each of `record` brings its own types.
  @Override
  public byte[] toBytes(Object value) {
    RowValue row = (RowValue) value;
    ByteArrayOutputStream out = new MemberBuffer();
    out.write(Members.VERSION);
    if (isUnknown()) {
      storeType(out, row.type());
      out.writeBytes(row.definition().toBytes(row));
      return out.toByteArray();
    }
    for (int i = 0; i < row.fields().length; i++) {
      Field field = row.definition().fields.get(i);
      if (row.fields()[i] != null) {
        Members.storeCount(out, field.slot());
        Members.store(out, field.type(), row.fields()[i]);
      }
    }
    return out.toByteArray();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    ByteBuffer in = Members.open(bytes, offset, length);
    if (isUnknown()) {
      return ValueCodec.fromBytes(loadType(in), bytes, in.position(), in.remaining());
    }
    @Nullable Object[] values = new Object[fields.size()];
    while (in.hasRemaining()) {
      int at = position(Members.loadCount(in));
      Object value = Members.load(in, at < 0 ? null : fields.get(at).type());
      if (at >= 0) {
        values[at] = value;
      }
    }
    return new RowValue(this, values);
  }

  /// Spells out anonymous types, which a routine creates as it runs and no plan keeps alive.
  private static void storeType(ByteArrayOutputStream out, SqlType type) {
    if (type.isArray()) {
      out.write(ARRAY_TAG);
      storeType(out, type.element());
    } else if (type.definition() instanceof RowType row && row.isAnonymous() && !row.isUnknown()) {
      out.write(ROW_TAG);
      Members.storeCount(out, row.fields.size());
      for (Field field : row.fields) {
        Members.store(out, SqlType.TEXT, field.name());
        storeType(out, field.type());
      }
    } else {
      out.write(HANDLE_TAG);
      Members.storeCount(out, ValueCodec.handle(type.definition()));
    }
  }

  private static SqlType loadType(ByteBuffer in) {
    int tag = in.get();
    if (tag != ROW_TAG) {
      return tag == ARRAY_TAG ? loadType(in).array() : ValueCodec.withHandle(Members.loadCount(in));
    }
    List<String> names = new ArrayList<>();
    List<SqlType> types = new ArrayList<>();
    for (int count = Members.loadCount(in); count > 0; count--) {
      names.add((String) requireNonNull(Members.load(in, SqlType.TEXT)));
      types.add(loadType(in));
    }
    return anonymous(names, types).type();
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    RowValue row = (RowValue) value;
    for (int i = 0; i < row.fields().length; i++) {
      Members.writeKey(key, row.definition().fields.get(i).type(), row.fields()[i]);
    }
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    RowValue row = (RowValue) value;
    ByteArrayOutputStream out = new MemberBuffer();
    Members.sendInt(out, row.fields().length);
    for (int i = 0; i < row.fields().length; i++) {
      SqlType field = row.definition().fields.get(i).type();
      Members.sendInt(
          out, field.domain() != null ? field.domain().oid() : field.definition().oid(field));
      Members.send(out, field, row.fields()[i], context);
    }
    return out.toByteArray();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    requireName();
    expect(in.getInt() == fields.size());
    @Nullable Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      Members.checkSent(in.getInt(), fields.get(i).type());
      values[i] = Members.receive(in, fields.get(i).type(), context);
    }
    return new RowValue(this, values);
  }

  /// An anonymous row converts field by field, and any row is a `record`.
  @Override
  public @Nullable Conversion from(SqlType source) {
    if (!(source.definition() instanceof RowType from)) {
      return null;
    }
    if (isUnknown()) {
      return Conversion.implicit((value, _) -> value);
    }
    boolean fits = from.isUnknown() || from.fields.size() == fields.size();
    for (int i = 0; fits && i < from.fields.size(); i++) {
      fits = Casts.canCast(from.fields.get(i).type(), fields.get(i).type());
    }
    return fits
        ? new Conversion(
            from.isAnonymous() && !from.isUnknown() && !isAnonymous(),
            (value, context) -> convert((RowValue) value, context))
        : null;
  }

  private RowValue convert(RowValue row, TypeContext context) {
    if (row.fields().length != fields.size()) {
      throw new SqlException(
          SqlState.CANNOT_COERCE,
          "cannot cast a row of " + row.fields().length + " columns to " + this);
    }
    @Nullable Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] =
          Members.convert(
              row.fields()[i],
              row.definition().fields.get(i).type(),
              fields.get(i).type().unconstrained(),
              false,
              context);
    }
    return new RowValue(this, values);
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    if (!(other.definition() instanceof RowType that) || isAnonymous() != that.isAnonymous()) {
      return null;
    }
    if (fields.size() != that.fields.size()) {
      return RECORD;
    }
    List<SqlType> types = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      SqlType common = SqlType.common(fields.get(i).type(), that.fields.get(i).type());
      if (common == null) {
        return RECORD;
      }
      types.add(common);
    }
    return anonymous(fields.stream().map(Field::name).toList(), types).type();
  }

  /// Anonymous types are equal if their fields' types are.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RowType that
        && super.equals(that)
        && isUnknown() == that.isUnknown()
        && (!isAnonymous() || fieldTypes().equals(that.fieldTypes()));
  }

  private List<SqlType> fieldTypes() {
    return fields.stream().map(Field::type).toList();
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
