package dev.varve.server.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The file, variables and flags of a configuration, which can be read again. It outlasts the
/// server, which a cluster's node may restart.
///
/// @threads safe
public final class ConfigSource {
  private static final Set<Setting> OF_TLS =
      EnumSet.of(
          Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CLIENT_CA, Setting.TLS_AUTH_CLIENTS);

  private final Supplier<ServerConfig> reader;
  private final ServerConfig first;
  private volatile ServerConfig accepted;

  private ConfigSource(Supplier<ServerConfig> reader) {
    this.reader = reader;
    first = reader.get();
    accepted = first;
  }

  /// Reads a configuration that remembers its reader.
  public static ServerConfig load(Supplier<ServerConfig> reader) {
    ConfigSource source = new ConfigSource(reader);
    return source.first.from(source);
  }

  /// Returns the source of a configuration, or one that never changes.
  public static ConfigSource of(ServerConfig config) {
    return config.source != null ? config.source : new ConfigSource(() -> config);
  }

  /// Returns the values at the start of the process.
  public ServerConfig first() {
    return first;
  }

  /// Returns the values of the last successful reload.
  public ServerConfig accepted() {
    return accepted;
  }

  /// Returns the present values, or throws.
  public ServerConfig read() {
    return reader.get();
  }

  /// Notes a successful reload.
  public void accept(ServerConfig values) {
    accepted = values;
  }

  /// Returns the keys whose values differ.
  public static List<String> differences(ServerConfig a, ServerConfig b) {
    return Stream.concat(a.given.keySet().stream(), b.given.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(a.given.get(key), b.given.get(key)))
        .sorted()
        .toList();
  }

  /// Returns whether a reload can change a value.
  public static boolean isReloadable(String key) {
    return SqlDefaults.isSql(key)
        || Setting.find(key).filter(each -> each.isDynamic() || OF_TLS.contains(each)).isPresent();
  }

  /// Applies the reloadable differences between two readings to a running configuration. Its other
  /// values stay, such as those of `CONFIG SET`.
  public static ServerConfig apply(ServerConfig before, ServerConfig after, ServerConfig running) {
    ServerConfig result = running;
    for (String key : differences(before, after)) {
      String value = after.given.get(key);
      if (isReloadable(key)) {
        result = value == null ? result.without(key) : result.with(key, value);
      }
    }
    return result;
  }
}
