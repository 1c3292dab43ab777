package dev.varve.compatibility;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/// Resolves the host name in the cluster fixtures to a loopback address of this process alone.
///
/// Raft logs hold each node's host and ports, so a test cannot choose free ports. It chooses an
/// address on which they are free instead, and builds on one machine do not collide. The ports are
/// below the ranges from which operating systems assign ports to connections.
public final class FixtureHost extends InetAddressResolverProvider {
  static final String NAME = "fixture.varve.test";

  /// The fixtures use the ports after this one, which reserves the address until the JVM exits.
  static final int BASE_PORT = 26_900;

  private static final int PORTS = 20;
  private static ServerSocket reservation;

  /// Returns the reserved address. On a system with only 127.0.0.1, it waits for that.
  static synchronized InetAddress address() throws Exception {
    Waits.untilNo(
        () -> {
          for (int last = 1; last < 255 && reservation == null; last++) {
            reservation = reserve(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last}));
          }
          return reservation == null ? "the ports from " + BASE_PORT + " on are in use" : null;
        });
    return reservation.getInetAddress();
  }

  private static ServerSocket reserve(InetAddress address) throws IOException {
    ServerSocket first = null;
    try {
      first = new ServerSocket(BASE_PORT, 1, address);
      for (int port = BASE_PORT + 1; port < BASE_PORT + PORTS; port++) {
        new ServerSocket(port, 1, address).close();
      }
      return first;
    } catch (IOException _) {
      if (first != null) {
        first.close();
      }
      return null;
    }
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    InetAddressResolver others = configuration.builtinResolver();
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        return host.equals(NAME)
            ? Stream.of(InetAddress.getByAddress(NAME, reserved()))
            : others.lookupByName(host, policy);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return address[0] == 127 ? "localhost" : others.lookupByAddress(address);
      }
    };
  }

  private static synchronized byte[] reserved() {
    return reservation.getInetAddress().getAddress();
  }

  @Override
  public String name() {
    return NAME;
  }
}
