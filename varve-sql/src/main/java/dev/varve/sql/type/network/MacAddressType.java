package dev.varve.sql.type.network;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.LongType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/// `macaddr`, with values of the class [Address].
public final class MacAddressType extends LongType {
  /// The type.
  public static final SqlType MACADDR = new MacAddressType().type();

  /// A hardware address of 48 bits.
  public record Address(long bits) implements Datum {
    @Override
    public SqlType type() {
      return MACADDR;
    }

    private byte[] bytes() {
      return Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(bits).array(), 2, 8);
    }

    @Override
    public String toString() {
      return HexFormat.ofDelimiter(":").formatHex(bytes());
    }
  }

  private MacAddressType() {
    super(new Identity("macaddr", 829, 1040, 6));
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return ((Address) value).bits();
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return new Address(value);
  }

  /// Reads six octets, or groups of four, six or twelve digits.
  @Override
  public Object parse(String text, TypeContext context) {
    String shape = text.strip().replaceAll("\\p{XDigit}", "0");
    expect(shape.matches("00?([:-])00?(\\1(00?)){4}|0{4}([.-])0{4}\\4(0{4})|0{6}[:-]?0{6}"));
    String[] groups = text.strip().split("[:.-]", -1);
    long bits = 0;
    for (String group : groups) {
      bits = bits << (48 / groups.length) | HexFormat.fromHexDigitsToLong(group);
    }
    return new Address(bits);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ((Address) value).bytes();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return new Address((long) in.getChar() << 32 | Integer.toUnsignedLong(in.getInt()));
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, String.class, 17);
  }
}
