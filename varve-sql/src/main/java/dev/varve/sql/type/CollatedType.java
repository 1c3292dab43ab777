package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.identity.Identity;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// `text` or `varchar` in the order of a language. Clients see it as that type, and applications
/// receive its values as strings.
public final class CollatedType extends DataType {
  /// The most bytes of a key for each character of ordinary text.
  private static final int KEY_BYTES = 10;

  private final Collation collation;
  private final TextOrder order;

  private final class Collated implements Datum {
    private final String text;
    private volatile byte @Nullable [] key;

    Collated(String text) {
      this.text = text;
    }

    @Override
    public SqlType type() {
      return CollatedType.this.type();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Collated that && text.equals(that.text) && type().isSame(that.type());
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /// The identifier only distinguishes collations. It is negative, so no other type has it.
  CollatedType(Collation collation) {
    super(
        new Identity(
            "text",
            collation.id() == 0 ? -collation.builtInOid() : -0x4000 - collation.id(),
            0,
            -1));
    this.collation = collation;
    order = new TextOrder(collation.locale());
  }

  /// Returns the collation.
  public Collation collation() {
    return collation;
  }

  /// Returns whether texts that differ only in case are equal.
  public boolean ignoresCase() {
    return !collation.deterministic() && order.ignoresCase();
  }

  /// Returns whether texts that differ in their accents, signs or leading zeros can be equal.
  public boolean ignoresMoreThanCase() {
    return !collation.deterministic() && order.ignoresMoreThanCase();
  }

  /// Returns the length of the part of a text's key that holds its letters.
  int weightCount(String text) {
    return order.primaryLength(text);
  }

  /// Returns a type without its collation, and any other type as it is.
  public static SqlType plain(SqlType type) {
    return type.domain() == null && Collation.of(type) != null
        ? Collation.DEFAULT.apply(type)
        : type;
  }

  private static SqlType text(SqlType type) {
    return SqlType.TEXT.with(type.precision(), type.scale());
  }

  @Override
  public String name(SqlType type) {
    return text(type).name();
  }

  @Override
  public String standardName(SqlType type) {
    return SqlType.TEXT.definition().standardName(text(type));
  }

  @Override
  public int oid(SqlType type) {
    return SqlType.TEXT.definition().oid(text(type));
  }

  @Override
  public int arrayOid(SqlType type) {
    return SqlType.TEXT.definition().arrayOid(text(type));
  }

  @Override
  public int modifier(SqlType type) {
    return SqlType.TEXT.definition().modifier(text(type));
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return type.precision() == 0
        ? value
        : new Collated(TextType.limited(value.toString(), type, explicit));
  }

  @Override
  public Object export(Object value, TypeContext context) {
    return value.toString();
  }

  private byte[] key(Object value) {
    if (!(value instanceof Collated collated)) {
      return order.key(value.toString());
    }
    byte[] known = collated.key;
    if (known == null) {
      collated.key = known = order.key(collated.text);
    }
    return known;
  }

  @Override
  public int compare(Object a, Object b) {
    int result = Arrays.compareUnsigned(key(a), key(b));
    return result != 0 || !collation.deterministic()
        ? result
        : Values.compareText(a.toString(), b.toString());
  }

  @Override
  public Object hashKey(Object value) {
    return collation.deterministic() ? value.toString() : ByteBuffer.wrap(key(value));
  }

  @Override
  public long size(Object value) {
    return 48 + (long) KEY_BYTES * value.toString().length();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return new Collated(text);
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8(value.toString());
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Collated(new String(bytes, offset, length, UTF_8));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(key(value));
    if (collation.deterministic()) {
      key.writeBytes(toBytes(value));
    }
  }

  @Override
  public Jdbc jdbc() {
    return SqlType.TEXT.definition().jdbc();
  }

  @Override
  public Conversion from(SqlType source) {
    return TextType.viaText(source, type());
  }

  @Override
  public Conversion to(SqlType target) {
    return TextType.viaText(type(), target);
  }

  /// A collation wins over the default one.
  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    return other.isString() && !(other.definition() instanceof CollatedType) ? type() : null;
  }
}
