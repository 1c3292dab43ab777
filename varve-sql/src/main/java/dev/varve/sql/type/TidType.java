package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `tid`, the type of `ctid`. A value is one number, shown as a block and an offset of 16 bits.
/// Unlike PostgreSQL's, the block can have any size, because it may hold a whole primary key.
public final class TidType extends DataType {
  /// The type.
  public static final SqlType TID = new TidType().type();

  private static final Pattern TEXT =
      Pattern.compile("\\s*\\( *(\\d{1,20000}) *, *(\\d{1,5}) *\\)\\s*");
  private static final int OFFSET_MAX = 0xffff;

  /// The bits of PostgreSQL's binary form.
  public static final int BITS = 48;

  /// A value, which is not negative.
  public record Tid(BigInteger number) implements Datum {
    @Override
    public SqlType type() {
      return TID;
    }

    @Override
    public String toString() {
      return "(" + number.shiftRight(Short.SIZE) + "," + (number.intValue() & OFFSET_MAX) + ")";
    }
  }

  private TidType() {
    super(new Identity("tid", 27, 1010, BITS / Byte.SIZE));
  }

  private static BigInteger number(Object value) {
    return ((Tid) value).number();
  }

  @Override
  public int compare(Object a, Object b) {
    return number(a).compareTo(number(b));
  }

  @Override
  public long size(Object value) {
    return 48L + number(value).bitLength() / Byte.SIZE;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    Matcher parts = TEXT.matcher(text);
    expect(parts.matches() && Integer.parseInt(parts.group(2)) <= OFFSET_MAX);
    return new Tid(
        new BigInteger(parts.group(1)).shiftLeft(Short.SIZE).add(new BigInteger(parts.group(2))));
  }

  @Override
  public byte[] toBytes(Object value) {
    return number(value).toByteArray();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Tid(new BigInteger(1, bytes, offset, length));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    byte[] bytes = toBytes(value);
    key.writeInt(bytes.length).writeBytes(bytes);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    if (number(value).bitLength() > BITS) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "this ctid is too large for the binary format; cast it to text");
    }
    long number = number(value).longValue();
    return ByteBuffer.allocate(BITS / Byte.SIZE)
        .putInt((int) (number >> Short.SIZE))
        .putShort((short) number)
        .array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    byte[] bytes = new byte[BITS / Byte.SIZE];
    in.get(bytes);
    return fromBytes(bytes, 0, bytes.length);
  }
}
