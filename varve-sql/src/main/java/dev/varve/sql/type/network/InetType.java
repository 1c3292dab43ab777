package dev.varve.sql.type.network;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `inet` and `cidr`, with values of the class [Inet].
public final class InetType extends DataType {
  /// A host's address with an optional network.
  public static final SqlType INET = new InetType(new Identity("inet", 869, 1041, -1)).type();

  /// A network.
  public static final SqlType CIDR = new InetType(new Identity("cidr", 650, 651, -1)).type();

  private static final int TEXT_LENGTH_MAX = 64;

  /// The address families in PostgreSQL's binary form.
  private static final int WIRE_IPV4 = 2;

  private static final int WIRE_IPV6 = 3;

  private final boolean network;

  private InetType(Identity identity) {
    super(identity);
    network = identity.name().equals("cidr");
  }

  @Override
  public int compare(Object a, Object b) {
    Inet left = (Inet) a;
    Inet right = (Inet) b;
    // A network comes before its subnets and hosts.
    int order = Integer.compare(left.width(), right.width());
    order =
        order != 0
            ? order
            : left.network(left.prefix())
                .address()
                .compareTo(right.network(right.prefix()).address());
    order = order != 0 ? order : Integer.compare(left.prefix(), right.prefix());
    return order != 0 ? order : left.address().compareTo(right.address());
  }

  @Override
  public long memoryBytes(Object value) {
    return 104;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    expect(text.length() <= TEXT_LENGTH_MAX && text.matches("[0-9a-fA-F:.]+(/\\d{1,3})?"));
    String[] parts = text.split("/", -1);
    int prefix = parts.length == 1 ? -1 : Integer.parseInt(parts[1]);
    return parts[0].contains(":") ? parseIpv6(parts[0], prefix) : parseIpv4(parts[0], prefix);
  }

  private Inet parseIpv6(String text, int prefix) {
    byte[] bytes = Inet6Address.ofLiteral(text).getAddress();
    BigInteger address = new BigInteger(1, bytes);
    // The JDK reduces an IPv4-mapped address to its last bytes.
    return checked(
        bytes.length == 4 ? address.or(BigInteger.valueOf(0xFFFFL << 32)) : address,
        128,
        prefix < 0 ? 128 : prefix);
  }

  /// Octets that the prefix does not cover may be left out.
  private Inet parseIpv4(String text, int given) {
    String[] octets = text.split("\\.", -1);
    expect(octets.length <= 4);
    long address = 0;
    for (int i = 0; i < octets.length; i++) {
      long octet = Integer.parseInt(octets[i]);
      expect(octet <= 255);
      address |= octet << (24 - 8 * i);
    }
    int prefix = given >= 0 ? given : network ? classPrefix(address >> 24, octets.length) : 32;
    expect(network || prefix / 8 <= octets.length);
    return checked(BigInteger.valueOf(address), 32, prefix);
  }

  /// A network without a prefix length has that of its address class, or covers its octets.
  private static int classPrefix(long first, int octets) {
    int ofClass = first >= 240 ? 32 : first >= 224 ? 8 : first >= 192 ? 24 : first >= 128 ? 16 : 8;
    return first == 224 && octets == 1 ? 4 : Math.max(ofClass, 8 * octets);
  }

  private Inet checked(BigInteger address, int width, int prefix) {
    expect(prefix <= width);
    Inet value = new Inet(address, width, prefix, network);
    expect(!network || value.equals(value.network(prefix)));
    return value;
  }

  @Override
  public String text(Object value, TypeContext context) {
    return ((Inet) value).host() + "/" + ((Inet) value).prefix();
  }

  @Override
  public String output(Object value, TypeContext context) {
    return value.toString();
  }

  @Override
  public byte[] toBytes(Object value) {
    Inet inet = (Inet) value;
    return ByteBuffer.allocate(1 + inet.width() / 8)
        .put((byte) inet.prefix())
        .put(addressBytes(inet))
        .array();
  }

  private static byte[] addressBytes(Inet value) {
    byte[] bytes = new byte[value.width() / 8];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = value.address().shiftRight(8 * (bytes.length - 1 - i)).byteValue();
    }
    return bytes;
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Inet(
        new BigInteger(1, bytes, offset + 1, length - 1),
        8 * (length - 1),
        Byte.toUnsignedInt(bytes[offset]),
        network);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    Inet inet = (Inet) value;
    key.writeBytes(
        ByteBuffer.allocate(2 + inet.width() / 4)
            .put((byte) inet.width())
            .put(addressBytes(inet.network(inet.prefix())))
            .put(toBytes(inet))
            .array());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    Inet inet = (Inet) value;
    return ByteBuffer.allocate(4 + inet.width() / 8)
        .put((byte) (inet.width() == 32 ? WIRE_IPV4 : WIRE_IPV6))
        .put((byte) inet.prefix())
        .put((byte) (network ? 1 : 0))
        .put((byte) (inet.width() / 8))
        .put(addressBytes(inet))
        .array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int family = in.get();
    int prefix = Byte.toUnsignedInt(in.get());
    var _ = in.get();
    byte[] address = new byte[family == WIRE_IPV4 ? 4 : 16];
    expect((family == WIRE_IPV4 || family == WIRE_IPV6) && in.get() == address.length);
    in.get(address);
    return checked(new BigInteger(1, address), 8 * address.length, prefix);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, String.class, TEXT_LENGTH_MAX);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (!(source.definition() instanceof InetType)) {
      return null;
    }
    return new Conversion(
        !network,
        (value, _) -> {
          Inet inet = (Inet) value;
          return network ? inet.network(inet.prefix()) : inet.with(inet.address(), inet.prefix());
        });
  }
}
