package dev.varve.server.config;

import dev.varve.kv.UsageException;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.SqlException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The SQL settings in a server's configuration.
public final class SqlDefaults {
  private static final Map<String, Setting> ALIASES =
      Map.of(
          "max_connections",
          Setting.MAX_SQL_CLIENTS,
          "superuser_reserved_connections",
          Setting.RESERVED_CLIENTS);

  private SqlDefaults() {}

  /// Returns the server's setting that SQL knows by a name.
  public static Optional<Setting> serverSetting(String name) {
    return Optional.ofNullable(ALIASES.get(name)).or(() -> Setting.find(name.replace('_', '-')));
  }

  /// Checks the value of a SQL setting and returns its key, or returns null for another name.
  static @Nullable String key(String name, String value) {
    if (ALIASES.containsKey(name)) {
      return ALIASES.get(name).key();
    }
    var setting = SettingTable.find(name.replace('-', '_'));
    if (setting == null || !Settings.hasSystemDefault(setting)) {
      return null;
    }
    try {
      Settings.ofServer().set(setting.name(), value, false);
    } catch (SqlException e) {
      throw new UsageException(e.reason(), e);
    }
    return setting.name();
  }

  /// Variables for short names such as `timezone` may already be in use for something else.
  static boolean hasVariable(String key) {
    return key.matches("(log|tcp|temp|client-connection)-.*|.*-timeout")
        && SettingTable.find(key.replace('-', '_')) != null;
  }

  static boolean isSql(String key) {
    return Setting.find(key).isEmpty() && !key.startsWith("store.");
  }

  /// Returns the values by name.
  public static Map<String, String> of(ServerConfig config) {
    Map<String, String> values = new TreeMap<>(config.given);
    values.keySet().removeIf(key -> !isSql(key));
    return values;
  }
}
