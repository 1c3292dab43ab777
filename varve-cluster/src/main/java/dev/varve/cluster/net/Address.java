package dev.varve.cluster.net;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.Addresses;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.regex.Pattern;

/// A host name or IP address, and a port. An IPv6 host is kept in its shortest form, without
/// brackets.
public record Address(String host, int port) {
  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,253}");

  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):\\d{1,5}");

  /// Marks an IPv6 address in which hyphens stand for colons.
  private static final String ENCODED = ".ipv6.invalid";

  public Address {
    String given = host;
    boolean ipv6 =
        host.contains(":")
            && host.matches("[\\p{XDigit}:.\\[\\]]+")
            && NetUtil.isValidIpV6Address(host);
    if (ipv6) {
      host = NetUtil.toAddressString(InetAddress.ofLiteral(host));
    }
    if (!(ipv6 || NAME.matcher(host).matches()) || host.equals("0.0.0.0") || host.equals("::")) {
      throw new UsageException(
          "'" + given + "' is not a host name or IP address that others can connect to");
    }
    if (port < 1 || port > 65_535) {
      throw new UsageException("a port must be from 1 to 65535, not " + port);
    }
  }

  /// Parses `HOST:PORT` or `[IPV6]:PORT`.
  public static Address parse(String text) {
    if (!WITH_PORT.matcher(text).matches()) {
      throw new UsageException("expected HOST:PORT or [IPV6]:PORT, not '" + text + "'");
    }
    int colon = text.lastIndexOf(':');
    return new Address(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  /// As [#parse(String)], for text that may leave out the port.
  public static Address parse(String text, int defaultPort) {
    return text.matches("[^:]+|\\[.+]") ? new Address(text, defaultPort) : parse(text);
  }

  /// Reverses [#toEndpoint].
  public static Address of(Endpoint endpoint) {
    String host = endpoint.getIp();
    return new Address(
        host.endsWith(ENCODED) ? host.replace(ENCODED, "").replace('-', ':') : host,
        endpoint.getPort());
  }

  /// Returns the address in a form that JRaft can parse, which rules out colons in the host.
  public Endpoint toEndpoint() {
    return new Endpoint(isIpv6() ? host.replace(':', '-') + ENCODED : host, port);
  }

  public boolean isIpv6() {
    return host.contains(":");
  }

  @Override
  public String toString() {
    return Addresses.join(host, port);
  }
}
