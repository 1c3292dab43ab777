package dev.varve.sql.type.network;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlType;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.util.StringJoiner;

/// A value of `inet` or `cidr`: an address, of which the first `prefix` bits name a network.
///
/// @param width 32 for IPv4, and 128 for IPv6
/// @param isNetwork whether the type is `cidr`, whose other bits are zero
public record Inet(BigInteger address, int width, int prefix, boolean isNetwork) implements Datum {
  /// Returns the address of a socket's host.
  public static Inet of(InetSocketAddress socket) {
    byte[] bytes = socket.getAddress().getAddress();
    return new Inet(new BigInteger(1, bytes), 8 * bytes.length, 8 * bytes.length, false);
  }

  @Override
  public SqlType type() {
    return isNetwork ? InetType.CIDR : InetType.INET;
  }

  /// Returns an `inet` of the same family.
  public Inet with(BigInteger bits, int length) {
    return new Inet(bits, width, length, false);
  }

  /// Returns the bits after a prefix of the given length, all set.
  public BigInteger hostMask(int length) {
    return BigInteger.ONE.shiftLeft(width - length).subtract(BigInteger.ONE);
  }

  /// Returns the `cidr` of the address's first bits.
  public Inet network(int length) {
    return new Inet(address.andNot(hostMask(length)), width, length, true);
  }

  /// Returns the number of leading bits in which two addresses of one family agree.
  public int commonBits(Inet other) {
    return width - address.xor(other.address).bitLength();
  }

  /// Returns the address without its prefix length.
  public String host() {
    return width == 32 ? octets(4) : groups(8, 2);
  }

  /// Returns the text of a network without the zeros after its prefix.
  public String abbreviated() {
    int groups = Math.max(2, Math.ceilDiv(prefix, 16));
    String start = width == 32 ? octets(Math.max(1, Math.ceilDiv(prefix, 8))) : groups(groups, 1);
    return start + "/" + prefix;
  }

  /// Writes the first octets of the last 32 bits.
  private String octets(int count) {
    StringJoiner text = new StringJoiner(".");
    for (int i = 0; i < count; i++) {
      text.add(Integer.toString(address.intValue() >>> (24 - 8 * i) & 0xFF));
    }
    return text.toString();
  }

  /// Writes the first groups of an IPv6 address, with `::` for the longest run of zeros.
  private String groups(int count, int shortestRun) {
    int runStart = -1;
    int runLength = shortestRun - 1;
    for (int i = 0, zeros = 0; i < count; i++) {
      zeros = group(i) == 0 ? zeros + 1 : 0;
      if (zeros > runLength) {
        runLength = zeros;
        runStart = i + 1 - zeros;
      }
    }
    if (runStart < 0) {
      return hex(0, count);
    }
    if (count == 8 && runStart == 0 && (runLength == 6 || (runLength == 5 && group(5) == 0xFFFF))) {
      return (runLength == 6 ? "::" : "::ffff:") + octets(4);
    }
    return hex(0, runStart) + "::" + hex(runStart + runLength, count);
  }

  private String hex(int from, int to) {
    StringJoiner text = new StringJoiner(":");
    for (int i = from; i < to; i++) {
      text.add(Integer.toHexString(group(i)));
    }
    return text.toString();
  }

  private int group(int index) {
    return address.shiftRight(112 - 16 * index).intValue() & 0xFFFF;
  }

  /// A host's text leaves out the prefix length.
  @Override
  public String toString() {
    return !isNetwork && prefix == width ? host() : host() + "/" + prefix;
  }
}
