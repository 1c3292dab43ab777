package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `bit` and `bit varying`, with values of the class [Bits].
public final class BitType extends DataType {
  /// A string of exactly its type's number of bits.
  public static final SqlType BIT = new BitType(new Identity("bit", 1560, 1561, -1), "bit").type();

  /// A string of up to its type's number of bits.
  public static final SqlType VARBIT =
      new BitType(new Identity("varbit", 1562, 1563, -1), "bit varying").type();

  /// The most bits of a value. In memory each takes a byte.
  public static final int LENGTH_MAX = 1 << 24;

  /// A string of bits.
  ///
  /// @param digits the characters 0 and 1
  public record Bits(String digits, boolean varying) implements Datum {
    /// Checks the length.
    public Bits {
      checkLength(digits.length());
    }

    @Override
    public SqlType type() {
      return varying ? VARBIT : BIT;
    }

    @Override
    public String toString() {
      return digits;
    }
  }

  /// An integer on its way to `bit(n)`. Only [#fit] knows how many of its last bits to take.
  private record Unsized(long value) {}

  private final boolean varying;

  private BitType(Identity identity, String name) {
    super(identity, name);
    varying = name.endsWith("varying");
  }

  private static void checkLength(long bits) {
    if (bits > LENGTH_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a bit string has at most " + LENGTH_MAX + " bits");
    }
  }

  private static byte[] bytes(String digits) {
    if (digits.length() % Byte.SIZE != 0) {
      throw new SqlException(
          SqlState.STRING_DATA_LENGTH_MISMATCH,
          "a string of " + digits.length() + " bits has no whole number of bytes");
    }
    byte[] bytes = new byte[digits.length() / Byte.SIZE];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) Integer.parseInt(digits, i * Byte.SIZE, (i + 1) * Byte.SIZE, 2);
    }
    return bytes;
  }

  private static String digits(Object value) {
    return ((Bits) value).digits();
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(onlyModifier(arguments, "length", 1, LENGTH_MAX), 0);
  }

  /// Without quotes, `bit` means `bit(1)`.
  @Override
  public String declaration(SqlType type) {
    return !varying && type.precision() == 0 ? "\"bit\"" : super.declaration(type);
  }

  @Override
  public String standardName(SqlType type) {
    return super.declaration(type);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    int length = type.precision();
    if (value instanceof Unsized(long number)) {
      StringBuilder digits = new StringBuilder();
      for (int bit = Math.max(1, length) - 1; bit >= 0; bit--) {
        digits.append(number >> Math.min(bit, 63) & 1);
      }
      if (!explicit
          && (number < 0 || (digits.length() < Long.SIZE && number >> digits.length() != 0))) {
        throw Casts.outOfRange(type);
      }
      return new Bits(digits.toString(), false);
    }
    String digits = digits(value);
    if (length == 0 || digits.length() == length || (varying && digits.length() < length)) {
      return value;
    }
    if (!explicit) {
      throw varying
          ? Casts.tooLong(type)
          : new SqlException(
              SqlState.STRING_DATA_LENGTH_MISMATCH,
              "a string of " + digits.length() + " bits does not fit type " + type);
    }
    return new Bits(
        digits.length() > length
            ? digits.substring(0, length)
            : digits + "0".repeat(length - digits.length()),
        varying);
  }

  @Override
  public int compare(Object a, Object b) {
    return digits(a).compareTo(digits(b));
  }

  @Override
  public Object hashKey(Object value) {
    return digits(value);
  }

  @Override
  public long size(Object value) {
    return digits(value).length();
  }

  /// Reads binary digits after an optional `b`, or hexadecimal ones after `x`.
  @Override
  public Object parse(String text, TypeContext context) {
    if (text.startsWith("x") || text.startsWith("X")) {
      int length = text.length() - 1;
      checkLength(4L * length);
      byte[] bytes = HexFormat.of().parseHex(text.substring(1) + "0".repeat(length % 2));
      return unpack(bytes, 0, 4L * length);
    }
    String digits = text.startsWith("b") || text.startsWith("B") ? text.substring(1) : text;
    expect(digits.chars().allMatch(digit -> digit == '0' || digit == '1'));
    return new Bits(digits, varying);
  }

  private static byte[] pack(String digits) {
    byte[] bytes = new byte[Math.ceilDiv(digits.length(), 8)];
    for (int i = 0; i < digits.length(); i++) {
      bytes[i / 8] |= (byte) ((digits.charAt(i) - '0') << (7 - i % 8));
    }
    return bytes;
  }

  private Bits unpack(byte[] bytes, int offset, long count) {
    checkLength(count);
    StringBuilder digits = new StringBuilder((int) count);
    for (int i = 0; i < count; i++) {
      digits.append(bytes[offset + i / 8] >> (7 - i % 8) & 1);
    }
    return new Bits(digits.toString(), varying);
  }

  @Override
  public byte[] toBytes(Object value) {
    byte[] packed = pack(digits(value));
    int unused = 8 * packed.length - digits(value).length();
    return ByteBuffer.allocate(1 + packed.length).put((byte) unused).put(packed).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return unpack(bytes, offset + 1, 8L * (length - 1) - bytes[offset]);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(pack(digits(value))).writeLong(digits(value).length());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    byte[] packed = pack(digits(value));
    return ByteBuffer.allocate(4 + packed.length)
        .putInt(digits(value).length())
        .put(packed)
        .array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getInt();
    expect(count >= 0 && Math.ceilDiv(count, 8) == in.remaining());
    byte[] packed = new byte[in.remaining()];
    in.get(packed);
    return unpack(packed, 0, count);
  }

  /// `X'...'` is a `bytea` if it has whole bytes, so those convert implicitly.
  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.definition() instanceof BitType) {
      return Conversion.implicit((value, _) -> new Bits(digits(value), varying));
    }
    if (source.kind() == SqlType.Kind.BYTES) {
      return Conversion.implicit(
          (value, _) -> unpack((byte[]) value, 0, 8L * ((byte[]) value).length));
    }
    return source.isInteger() && !varying
        ? Conversion.explicit((value, _) -> new Unsized((Long) value))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (target.kind() == SqlType.Kind.BYTES) {
      return Conversion.explicit((value, _) -> bytes(digits(value)));
    }
    boolean narrow = target.kind() == SqlType.Kind.INTEGER;
    if (!narrow && target.kind() != SqlType.Kind.BIGINT) {
      return null;
    }
    return Conversion.explicit((value, _) -> {
      if (digits(value).length() > (narrow ? Integer.SIZE : Long.SIZE)) {
        throw Casts.outOfRange(target);
      }
      long number = Long.parseUnsignedLong("0" + digits(value), 2);
      return narrow ? (long) (int) number : number;
    });
  }
}
