package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.identity.Identity;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `regclass` and its relatives: an object identifier that reads and prints as the object's name.
/// Values have the class [ObjectId], and convert implicitly to integers.
public final class ObjectIdType extends DataType {
  public static final ObjectIdType REGCLASS = new ObjectIdType("regclass", 2205, 2210);
  public static final ObjectIdType REGCOLLATION = new ObjectIdType("regcollation", 4191, 4192);
  public static final ObjectIdType REGNAMESPACE = new ObjectIdType("regnamespace", 4089, 4090);
  public static final ObjectIdType REGPROC = new ObjectIdType("regproc", 24, 1008);
  public static final ObjectIdType REGPROCEDURE = new ObjectIdType("regprocedure", 2202, 2207);
  public static final ObjectIdType REGOPER = new ObjectIdType("regoper", 2203, 2208);
  public static final ObjectIdType REGOPERATOR = new ObjectIdType("regoperator", 2204, 2209);
  public static final ObjectIdType REGROLE = new ObjectIdType("regrole", 4096, 4097);
  public static final ObjectIdType REGTYPE = new ObjectIdType("regtype", 2206, 2211);

  private static final long MAX = 0xffff_ffffL;

  private ObjectIdType(String name, int oid, int arrayOid) {
    super(new Identity(name, oid, arrayOid, Integer.BYTES));
  }

  /// Returns whether reading text as a type or as its elements needs the catalog.
  public static boolean isIn(SqlType type) {
    return (type.isArray() ? type.element() : type).definition() instanceof ObjectIdType;
  }

  /// Returns the value for an identifier.
  public ObjectId of(long oid, TypeContext context) {
    if (oid < Integer.MIN_VALUE || oid > MAX) {
      throw Casts.outOfRange(type());
    }
    ObjectNames names = context.objectNames();
    return new ObjectId(this, oid & MAX, names == null ? null : names.name(this, oid & MAX));
  }

  /// `regproc` and `regprocedure` name the same objects, as do `regoper` and `regoperator`.
  private String objects() {
    return identity().name().substring(0, "regproc".length());
  }

  private static long oid(Object value) {
    return ((ObjectId) value).oid();
  }

  @Override
  public int compare(Object a, Object b) {
    return Long.compare(oid(a), oid(b));
  }

  @Override
  public Object hashKey(Object value) {
    return oid(value);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    if (text.equals("-") || text.matches("\\d{1,18}")) {
      return of(text.equals("-") ? 0 : Long.parseLong(text), context);
    }
    ObjectNames names = context.objectNames();
    if (names == null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a name cannot be read as " + this + " here; cast it");
    }
    return of(names.oid(this, text), context);
  }

  @Override
  public String text(Object value, TypeContext context) {
    ObjectId id = (ObjectId) value;
    String name = id.name() != null ? id.name() : of(id.oid(), context).name();
    return name != null ? name : id.oid() == 0 ? "-" : Long.toString(id.oid());
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.stored(Integer.BYTES).putInt((int) oid(value)).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return of(ValueCodec.stored(bytes, offset, length).getInt(), TypeContext.DEFAULT);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeLong(oid(value));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(Integer.BYTES).putInt((int) oid(value)).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return of(in.getInt(), context);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.definition() instanceof ObjectIdType other && other.objects().equals(objects())) {
      return Conversion.implicit((value, context) -> of(oid(value), context));
    }
    return source.isInteger()
        ? Conversion.explicit((value, context) -> of((Long) value, context))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isInteger()
        ? Conversion.implicit((value, _) -> Casts.checkRange(oid(value), target))
        : null;
  }
}
