package dev.varve.server.config;

import static dev.varve.kv.Spelling.distance;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import dev.varve.Locations;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values of all [Setting]s, store options under the prefix `store.`, and defaults of SQL
/// settings under their own names.
///
/// Each `with` method returns a copy, or throws [UsageException] for an unknown key or a bad value.
///
/// @threads immutable
public final class ServerConfig {
  private static final String STORE = "store.";
  private static final String ENVIRONMENT = "VARVE_";
  private static final String SYNTAX =
      "expected 'key = value'; put a value with special characters in double quotes";

  final Map<String, String> given;
  final @Nullable ConfigSource source;
  private final long[] numbers;

  private ServerConfig(Map<String, String> given, long[] numbers, @Nullable ConfigSource source) {
    this.source = source;
    this.given = given;
    this.numbers = numbers;
  }

  public static ServerConfig defaults() {
    return new ServerConfig(
        Map.of(),
        Arrays.stream(Setting.values()).mapToLong(each -> each.parse(each.defaultText())).toArray(),
        null);
  }

  /// Sets one value, such as `with("port", "7000")`.
  @SuppressWarnings("EnumOrdinal")
  public ServerConfig with(String key, String value) {
    if (!keys().contains(key)) {
      String sql = SqlDefaults.key(key, value);
      if (sql != null) {
        return Setting.find(sql).isPresent() ? with(sql, value) : changed(sql, value, numbers);
      }
      throw new UsageException(
          "unknown setting '" + key + "'; did you mean '" + nearest(key) + "'?");
    }
    long[] parsed = numbers.clone();
    Setting.find(key)
        .ifPresentOrElse(
            setting -> parsed[setting.ordinal()] = setting.parse(value),
            () -> StoreOptions.defaults().with(key.substring(STORE.length()), value));
    return changed(key, value, parsed);
  }

  private ServerConfig changed(String key, @Nullable String value, long[] parsed) {
    Map<String, String> texts = new TreeMap<>(given);
    texts.compute(key, (_, _) -> value);
    return new ServerConfig(texts, parsed, source);
  }

  ServerConfig without(String key) {
    return changed(
        key,
        null,
        Setting.find(key).map(setting -> with(key, setting.defaultText())).orElse(this).numbers);
  }

  ServerConfig from(ConfigSource origin) {
    return new ServerConfig(given, numbers, origin);
  }

  /// Applies a file in HOCON, JSON or properties format.
  public ServerConfig withFile(Path file) {
    ServerConfig result = this;
    for (Map.Entry<String, ConfigValue> entry : read(file)) {
      ConfigValue value = entry.getValue();
      try {
        if (value instanceof ConfigList) {
          throw new UsageException(entry.getKey() + " takes one value, not a list");
        }
        if (entry.getKey().contains(" ")) {
          throw new UsageException(SYNTAX);
        }
        // getString keeps a number as written: the password 007 is not 7.
        result =
            result.with(entry.getKey().replace("\"", ""), value.atKey("value").getString("value"));
      } catch (UsageException e) {
        throw new UsageException(value.origin().description() + ": " + e.getMessage());
      }
    }
    return result;
  }

  private static Set<Map.Entry<String, ConfigValue>> read(Path file) {
    try {
      ConfigParseOptions options = ConfigParseOptions.defaults().setAllowMissing(false);
      return ConfigFactory.parseFile(file.toFile(), options).resolve().entrySet();
    } catch (ConfigException.IO e) {
      throw new UsageException("cannot read the configuration file " + e.getMessage());
    } catch (ConfigException e) {
      // The parser's message quotes the line, which may hold the password.
      throw new UsageException(
          (e.origin() == null ? file : e.origin().description()) + ": " + SYNTAX);
    }
  }

  /// Applies variables such as `VARVE_MAX_CLIENTS`. Other `VARVE_` variables are ignored unless
  /// they look like a misspelled setting.
  public ServerConfig withEnvironment(Map<String, String> environment) {
    ServerConfig result = this;
    for (Map.Entry<String, String> entry : environment.entrySet()) {
      String name = entry.getKey();
      // Kubernetes defines VARVE_PORT=tcp://... for a service named varve.
      if (!name.startsWith(ENVIRONMENT)
          || (name.endsWith("_PORT") && entry.getValue().startsWith("tcp://"))) {
        continue;
      }
      String key =
          name.substring(ENVIRONMENT.length())
              .toLowerCase(Locale.ROOT)
              .replaceFirst("^store_", STORE)
              .replace('_', '-');
      try {
        if (SqlDefaults.hasVariable(key)
            || distance(key, nearest(key)) <= (key.length() > 5 ? 2 : 1)) {
          result = result.with(key, entry.getValue());
        }
      } catch (UsageException e) {
        throw new UsageException(name + ": " + e.getMessage());
      }
    }
    return result;
  }

  /// Returns a value as it was written; empty if it is not set.
  public String text(Setting setting) {
    return given.getOrDefault(setting.key(), setting.defaultText());
  }

  /// Returns a count, a size in bytes, a duration in milliseconds, or 1 for true.
  @SuppressWarnings("EnumOrdinal")
  public long number(Setting setting) {
    return numbers[setting.ordinal()];
  }

  /// Returns a path, or null if it is not set. `backup-dir` and `sql-files-dir` can be in object
  /// storage.
  public @Nullable Path path(Setting setting) {
    if (text(setting).isEmpty()) {
      return null;
    }
    if (setting != Setting.BACKUP_DIR && setting != Setting.SQL_FILES_DIR) {
      return Locations.local(text(setting));
    }
    Map<String, String> storage = new TreeMap<>(given);
    storage.keySet().removeIf(key -> !key.startsWith("s3-"));
    return Locations.parse(text(setting), storage);
  }

  /// Resolves the `bind` setting.
  public InetAddress bindAddress() {
    try {
      return InetAddress.getByName(text(Setting.BIND));
    } catch (UnknownHostException e) {
      throw new UsageException("bind must be an address of this host: " + e.getMessage());
    }
  }

  /// Returns `base` with the `store.` settings applied.
  public StoreOptions storeOptions(StoreOptions base) {
    StoreOptions options = base;
    for (Map.Entry<String, String> entry : given.entrySet()) {
      if (entry.getKey().startsWith(STORE)) {
        options = options.with(entry.getKey().substring(STORE.length()), entry.getValue());
      }
    }
    return options;
  }

  private static List<String> keys() {
    return Stream.concat(
            Arrays.stream(Setting.values()).map(Setting::key),
            StoreOptions.names().stream().map(STORE::concat))
        .toList();
  }

  private static String nearest(String key) {
    return Collections.min(
        keys(),
        Comparator.comparingInt(
            known -> Math.min(distance(key, known), 1 + distance(STORE + key, known))));
  }
}
