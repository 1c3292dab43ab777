package dev.varve.cli.command;

import dev.varve.cli.console.Console;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.client.RemoteCluster;
import dev.varve.server.redis.client.RemoteSql;
import dev.varve.server.redis.client.RemoteStore;
import dev.varve.server.redis.client.RespClient;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The options that direct a command to a running server.
public final class ServerChoice {
  private static final int DEFAULT_PORT = 6379;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      description = "Use a running server instead of -d. A value with a slash is a Unix socket.",
      scope = ScopeType.INHERIT)
  private @Nullable String address;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "Log in to the server as this user. The password is read from VARVE_PASSWORD.")
  private @Nullable String user;

  @Option(names = "--tls", description = "Connect to the server with TLS.")
  private boolean tls;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Connect with TLS and trust the certificates in this PEM file.")
  private @Nullable Path trusted;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Connect with TLS and log in with this PEM certificate.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "The key of that certificate.")
  private @Nullable Path key;

  public boolean isGiven() {
    return address != null;
  }

  /// @param hasStore whether a directory or an open store is given too
  void check(boolean hasStore) {
    if (isGiven() && hasStore) {
      throw new UsageException("the store is already specified; give either -d or --server");
    }
    if ((certificate == null) != (key == null) || (key != null && !isGiven())) {
      throw new UsageException("--tls-cert and --tls-key need each other and --server");
    }
    if (!isGiven() && (user != null || tls || trusted != null)) {
      throw new UsageException("--user, --tls and --tls-ca need --server");
    }
  }

  /// Returns the value of `--server`, or null.
  public @Nullable String address() {
    return address;
  }

  /// Connects to a node of a cluster with the given login and TLS options.
  public RemoteCluster cluster(Console console, String node) {
    return new RemoteCluster(connect(node), user, password(console));
  }

  /// Opens a SQL session on the server.
  public RemoteSql sql(Console console) {
    return new RemoteSql(() -> connect(address), user, password(console));
  }

  private static String password(Console console) {
    return console.streams().environment().getOrDefault("VARVE_PASSWORD", "");
  }

  StoreAccess access(Console console) {
    return access(console, address);
  }

  /// Reaches the store of the server at an address, with the given login and TLS options.
  public StoreAccess access(Console console, @Nullable String address) {
    return new StoreAccess() {
      @Override
      public Lease existing() {
        return new Lease(RemoteStore.over(connect(address), user, password(console)), true);
      }

      @Override
      public Lease existingOrNew() {
        return existing();
      }
    };
  }

  private RespClient connect(@Nullable String address) {
    try {
      return address != null && address.contains("/") && !address.contains("://")
          ? connectSocket(address)
          : connectTcp(address);
    } catch (UncheckedIOException e) {
      throw new StoreIoException(
          "cannot connect to " + address, Objects.requireNonNull(e.getCause()));
    }
  }

  private RespClient connectSocket(String path) {
    if (tls || trusted != null || key != null) {
      throw new UsageException("a Unix socket is not encrypted; leave out --tls and --tls-ca");
    }
    return RespClient.connect(Path.of(path));
  }

  private RespClient connectTcp(@Nullable String address) {
    Matcher parts =
        Pattern.compile("([\\w.-]+|\\[[\\w:.%]+])(?::(\\d{1,5}))?")
            .matcher(String.valueOf(address));
    boolean valid = parts.matches();
    int port = valid && parts.group(2) != null ? Integer.parseInt(parts.group(2)) : DEFAULT_PORT;
    if (!valid || port > 65_535) {
      throw new UsageException("--server takes HOST:PORT, such as localhost:6379");
    }
    return tls || trusted != null || key != null
        ? RespClient.connectTls(parts.group(1), port, trusted, certificate, key)
        : RespClient.connect(parts.group(1), port);
  }
}
