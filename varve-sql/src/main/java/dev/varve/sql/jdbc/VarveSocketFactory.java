package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.wire.local.Lease;
import dev.varve.sql.wire.local.LocalSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// The `socketFactory` through which pgJDBC reaches a database in this process. Its
/// `socketFactoryArg` is what follows `jdbc:varve:pg:` in a URL, with the store's options.
///
/// A `jdbc:varve:pg:` URL sets both. Set them yourself for pgJDBC's own data sources.
///
/// @threads safe
public final class VarveSocketFactory extends SocketFactory {
  private final String target;
  private final boolean usesCaller;

  /// Creates a factory from the properties of a pgJDBC connection.
  public VarveSocketFactory(Properties properties) {
    target = properties.getProperty("socketFactoryArg", "");
    // On the caller's thread, the driver sees a result only when all of it is in memory.
    usesCaller = properties.getProperty("maxResultBuffer") == null;
  }

  @Override
  public Socket createSocket() throws SocketException {
    return new LocalSocket(this::open, usesCaller);
  }

  @Override
  public Socket createSocket(String host, int port) throws SocketException {
    return createSocket();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws SocketException {
    return createSocket();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws SocketException {
    return createSocket();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws SocketException {
    return createSocket();
  }

  private Lease open() {
    String[] parts = target.split("[?;]", 2);
    try {
      Map<String, @Nullable String> own = new HashMap<>();
      Map<String, String> options =
          OpenDatabases.options(
              parts.length > 1 ? parts[1] : "",
              new Properties(),
              (name, value) -> {
                own.put(name, value);
                return name.equals(PgJdbc.STRICT);
              });
      boolean strict = SessionOptions.isTrue(requireNonNullElse(own.get(PgJdbc.STRICT), "true"));
      return OpenDatabases.share(
          parts[0],
          options,
          lease -> {
            if (strict) {
              lease.database().makeStrictIfNew();
            }
            return lease;
          });
    } catch (IOException | RuntimeException e) {
      throw OpenDatabases.cannotOpen(PgJdbc.PREFIX + target, e);
    }
  }
}
