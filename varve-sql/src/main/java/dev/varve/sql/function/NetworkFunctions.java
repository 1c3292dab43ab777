package dev.varve.sql.function;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.network.Inet;
import dev.varve.sql.type.network.InetType;
import dev.varve.sql.type.network.MacAddress8Type;
import dev.varve.sql.type.network.MacAddressType.Address;
import java.math.BigInteger;
import java.util.function.BinaryOperator;

/// The operators and functions of `inet`, `cidr` and `macaddr`.
final class NetworkFunctions {
  private static final long MAC_BITS = (1L << 48) - 1;
  private static final long MAC_DEVICE_BITS = (1L << 24) - 1;

  private NetworkFunctions() {}

  static void addTo(Builtins table) {
    table.add("<<(inet, inet) boolean", a -> contains(inet(a, 1), inet(a, 0), 1));
    table.add("<<=(inet, inet) boolean", a -> contains(inet(a, 1), inet(a, 0), 0));
    table.add(">>(inet, inet) boolean", a -> contains(inet(a, 0), inet(a, 1), 1));
    table.add(">>=(inet, inet) boolean", a -> contains(inet(a, 0), inet(a, 1), 0));
    table.add(
        "&&(inet, inet) boolean",
        a -> contains(inet(a, 0), inet(a, 1), 0) || contains(inet(a, 1), inet(a, 0), 0));
    table.add("~(inet) inet", a -> changed(a, inet(a, 0).address().xor(inet(a, 0).hostMask(0))));
    table.add("&(inet, inet) inet", a -> combine(a, BigInteger::and));
    table.add("|(inet, inet) inet", a -> combine(a, BigInteger::or));
    table.add("+(inet, bigint) inet", a -> plus(inet(a, 0), BigInteger.valueOf(a.integer(1))));
    table.add("+(bigint, inet) inet", a -> plus(inet(a, 1), BigInteger.valueOf(a.integer(0))));
    table.add(
        "-(inet, bigint) inet", a -> plus(inet(a, 0), BigInteger.valueOf(a.integer(1)).negate()));
    table.add("-(inet, inet) bigint", NetworkFunctions::distance);

    table.add("inet(inet) inet", a -> a.get(0));
    table.add("cidr(text) cidr", a -> Casts.convert(a.get(0), InetType.CIDR));
    table.add("cidr network(inet) cidr", a -> inet(a, 0).network(inet(a, 0).prefix()));
    table.add("text(inet) text", a -> inet(a, 0).host() + "/" + inet(a, 0).prefix());
    table.add("host(inet) text", a -> inet(a, 0).host());
    table.add("abbrev(inet) text", a -> a.get(0).toString());
    table.add("abbrev(cidr) text", a -> inet(a, 0).abbreviated());
    table.add("family(inet) integer", a -> inet(a, 0).width() == 32 ? 4L : 6L);
    table.add("masklen(inet) integer", a -> (long) inet(a, 0).prefix());
    table.add("broadcast(inet) inet", a -> changed(a, inet(a, 0).address().or(hostMask(a))));
    table.add("hostmask(inet) inet", a -> host(a, hostMask(a)));
    table.add("netmask(inet) inet", a -> host(a, inet(a, 0).hostMask(0).xor(hostMask(a))));
    table.add(
        "set_masklen(inet, integer) inet", a -> inet(a, 0).with(inet(a, 0).address(), prefix(a)));
    table.add("set_masklen(cidr, integer) cidr", a -> inet(a, 0).network(prefix(a)));
    table.add(
        "inet_same_family(inet, inet) boolean", a -> inet(a, 0).width() == inet(a, 1).width());
    table.add("inet_merge(inet, inet) cidr", NetworkFunctions::merge);

    table.add("~(macaddr) macaddr", a -> new Address(mac(a, 0) ^ MAC_BITS));
    table.add("&(macaddr, macaddr) macaddr", a -> new Address(mac(a, 0) & mac(a, 1)));
    table.add("|(macaddr, macaddr) macaddr", a -> new Address(mac(a, 0) | mac(a, 1)));
    table.add("trunc(macaddr) macaddr", a -> new Address(mac(a, 0) & ~MAC_DEVICE_BITS));
    addLongMacs(table);
  }

  private static Inet inet(Arguments a, int index) {
    return (Inet) a.get(index);
  }

  private static long mac(Arguments a, int index) {
    return ((Address) a.get(index)).bits();
  }

  private static BigInteger hostMask(Arguments a) {
    return inet(a, 0).hostMask(inet(a, 0).prefix());
  }

  private static Inet changed(Arguments a, BigInteger address) {
    return inet(a, 0).with(address, inet(a, 0).prefix());
  }

  private static Inet host(Arguments a, BigInteger address) {
    return inet(a, 0).with(address, inet(a, 0).width());
  }

  /// @param margin how much longer the inner prefix must be
  private static boolean contains(Inet outer, Inet inner, int margin) {
    return outer.width() == inner.width()
        && inner.prefix() >= outer.prefix() + margin
        && outer.commonBits(inner) >= outer.prefix();
  }

  private static Inet sameFamily(Arguments a) {
    if (inet(a, 0).width() != inet(a, 1).width()) {
      throw Builtins.invalid("an IPv4 address cannot be combined with an IPv6 address");
    }
    return inet(a, 1);
  }

  private static Inet combine(Arguments a, BinaryOperator<BigInteger> operator) {
    Inet other = sameFamily(a);
    return other.with(
        operator.apply(inet(a, 0).address(), other.address()),
        Math.max(inet(a, 0).prefix(), other.prefix()));
  }

  private static Inet plus(Inet start, BigInteger offset) {
    BigInteger sum = start.address().add(offset);
    if (sum.signum() < 0 || sum.bitLength() > start.width()) {
      throw Casts.outOfRange(InetType.INET);
    }
    return start.with(sum, start.prefix());
  }

  private static long distance(Arguments a) {
    BigInteger distance = inet(a, 0).address().subtract(sameFamily(a).address());
    if (distance.bitLength() >= Long.SIZE) {
      throw Casts.outOfRange(a.resultType());
    }
    return distance.longValue();
  }

  /// The length -1 stands for the whole address.
  private static int prefix(Arguments a) {
    long length = a.integer(1) == -1 ? inet(a, 0).width() : a.integer(1);
    if (length < 0 || length > inet(a, 0).width()) {
      throw Builtins.invalid("invalid mask length " + length);
    }
    return (int) length;
  }

  private static Inet merge(Arguments a) {
    Inet other = sameFamily(a);
    int shorter = Math.min(inet(a, 0).prefix(), other.prefix());
    return other.network(Math.min(shorter, other.commonBits(inet(a, 0))));
  }

  private static void addLongMacs(Builtins table) {
    table.add("~(macaddr8) macaddr8", a -> new MacAddress8Type.Address(~mac8(a, 0)));
    table.add(
        "&(macaddr8, macaddr8) macaddr8",
        a -> new MacAddress8Type.Address(mac8(a, 0) & mac8(a, 1)));
    table.add(
        "|(macaddr8, macaddr8) macaddr8",
        a -> new MacAddress8Type.Address(mac8(a, 0) | mac8(a, 1)));
    table.add(
        "trunc(macaddr8) macaddr8", a -> new MacAddress8Type.Address(mac8(a, 0) & (-1L << 40)));
    table.add(
        "macaddr8_set7bit(macaddr8) macaddr8",
        a -> new MacAddress8Type.Address(mac8(a, 0) | (1L << 57)));
  }

  private static long mac8(Arguments a, int index) {
    return ((MacAddress8Type.Address) a.get(index)).bits();
  }
}
