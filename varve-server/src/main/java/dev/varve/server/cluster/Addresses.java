package dev.varve.server.cluster;

/// Formats network addresses. Varve writes an IPv6 host in brackets, whereas Redis Cluster's
/// replies have none, and clients split them at the last colon.
public final class Addresses {
  private Addresses() {}

  /// Returns `HOST:PORT` or `[IPV6]:PORT`.
  public static String join(String host, long port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /// Converts the result of [#join] for `MOVED` and `CLUSTER NODES`.
  public static String toRedis(String address) {
    return address.startsWith("[") ? address.substring(1).replace("]", "") : address;
  }

  /// Reverses [#toRedis], and returns any other text unchanged.
  public static String fromRedis(String address) {
    return address.replaceFirst("^([^\\[:]*:.*):(\\d+)$", "[$1]:$2");
  }
}
