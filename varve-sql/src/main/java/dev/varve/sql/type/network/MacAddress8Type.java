package dev.varve.sql.type.network;

import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.LongType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// `macaddr8`, with values of the class [Address].
public final class MacAddress8Type extends LongType {
  /// The type.
  public static final SqlType MACADDR8 = new MacAddress8Type().type();

  /// The two bytes in the middle of an address that was made from six.
  private static final long FILLER = 0xfffeL << 24;

  private static final long HALF = 0xffffff;

  /// A hardware address of 64 bits.
  public record Address(long bits) implements Datum {
    @Override
    public SqlType type() {
      return MACADDR8;
    }

    private byte[] bytes() {
      return ByteBuffer.allocate(Long.BYTES).putLong(bits).array();
    }

    @Override
    public String toString() {
      return HexFormat.ofDelimiter(":").formatHex(bytes());
    }
  }

  private MacAddress8Type() {
    super(new Identity("macaddr8", 774, 775, 8));
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return ((Address) value).bits() ^ Long.MIN_VALUE;
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return new Address(value ^ Long.MIN_VALUE);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    String bare = text.strip();
    expect(
        bare.matches("(\\p{XDigit}{2}[:.-]?){6,8}")
            && bare.replaceAll("\\p{XDigit}", "").chars().distinct().count() <= 1);
    return receive(ByteBuffer.wrap(HexFormat.of().parseHex(bare.replaceAll("[:.-]", ""))), context);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ((Address) value).bytes();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    expect(in.remaining() == 6 || in.remaining() == 8);
    return in.remaining() == 8
        ? new Address(in.getLong())
        : widened(MacAddressType.MACADDR.definition().receive(in, context));
  }

  private static Address widened(Object address) {
    long bits = ((MacAddressType.Address) address).bits();
    return new Address(((bits & ~HALF) << 16) | FILLER | (bits & HALF));
  }

  private static Object narrowed(Object address) {
    long bits = ((Address) address).bits();
    Object narrow = new MacAddressType.Address(((bits >>> 16) & ~HALF) | (bits & HALF));
    if (!widened(narrow).equals(address)) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "macaddr8 data out of range to convert to macaddr");
    }
    return narrow;
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isSame(MacAddressType.MACADDR)
        ? Conversion.implicit((value, _) -> widened(value))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isSame(MacAddressType.MACADDR)
        ? Conversion.explicit((value, _) -> narrowed(value))
        : null;
  }
}
