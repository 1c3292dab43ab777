package dev.varve.cluster.net;

import dev.varve.kv.UsageException;
import java.util.regex.Pattern;

/// A host name or IPv4 address, and a port. JRaft cannot parse IPv6 literals in snapshot URIs.
public record Address(String host, int port) {
  private static final Pattern HOST = Pattern.compile("[\\w.-]{1,253}");

  public Address {
    if (!HOST.matcher(host).matches() || host.equals("0.0.0.0")) {
      throw new UsageException(
          "'" + host + "' is not a host name or IPv4 address that others can connect to");
    }
    if (port < 1 || port > 65_535) {
      throw new UsageException("a port must be from 1 to 65535, not " + port);
    }
  }

  /// Parses `HOST:PORT`.
  public static Address parse(String text) {
    if (!text.matches(".+:\\d{1,5}")) {
      throw new UsageException("expected HOST:PORT, not '" + text + "'");
    }
    int colon = text.lastIndexOf(':');
    return new Address(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
