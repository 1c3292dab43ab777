package dev.varve.sql.jdbc;

import dev.varve.KeyFile;
import dev.varve.KeyProviders;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.wire.local.Lease;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stores that the driver has opened. Connections to one location share a store, which closes
/// with the last of them.
final class OpenDatabases {
  static final String PRODUCT = "product";
  private static final String KEEP_OPEN = "keep-open";
  private static final String KEY_FILE = "key-file";
  private static final String KEY_PROVIDER = "key-provider";
  private static final String MEMORY = "mem:";
  private static final List<String> OPTIONS =
      Stream.concat(
              StoreOptions.names().stream(), Stream.of(KEEP_OPEN, KEY_FILE, KEY_PROVIDER, PRODUCT))
          .toList();

  private static final Map<Object, Shared> OPEN = new HashMap<>();

  private static final class Shared {
    final Database database;
    int connections;
    boolean keepOpen;

    Shared(Database database) {
      this.database = database;
    }
  }

  private OpenDatabases() {}

  static Connection connect(String url, Properties properties) throws SQLException {
    String prefix =
        Stream.of(PgJdbc.PREFIX, PgJdbc.LENIENT_PREFIX)
            .filter(each -> hasPrefix(url, each))
            .findFirst()
            .orElse(VarveDriver.PREFIX);
    String target = url.substring(prefix.length());
    try {
      String[] parts = target.split("[?;]", 2);
      if (usesPgJdbc(prefix, parts.length > 1 ? parts[1] : "", properties)) {
        return PgJdbc.connect(target, prefix.equals(PgJdbc.PREFIX), properties);
      }
      SessionOptions own = new SessionOptions(properties);
      Map<String, String> options =
          options(parts.length > 1 ? parts[1] : "", properties, own::take);
      options.remove(PRODUCT);
      return share(
          parts[0],
          options,
          lease -> {
            JdbcConnection connection =
                new JdbcConnection(
                    lease.database(), url, own.user(), own.database(), lease.release());
            try {
              own.applyTo(connection);
            } catch (RuntimeException e) {
              connection.session.close();
              throw e;
            }
            return connection;
          });
    } catch (IOException | RuntimeException e) {
      // A rejected login keeps its SQLSTATE, as on a server.
      throw Errors.of(
          e instanceof SqlException error && error.code().matches("28...|3D000|42501|53300")
              ? e
              : cannotOpen(url, e));
    }
  }

  static SqlException cannotOpen(String url, Exception cause) {
    return new SqlException(
        SqlState.UNABLE_TO_CONNECT,
        "cannot open " + url.split("[?;]", 2)[0] + ": " + cause.getMessage(),
        cause);
  }

  /// Opens or finds the store at a location, and passes it to a new connection. The lease ends if
  /// that throws.
  static synchronized <T> T share(
      String place, Map<String, String> options, Function<Lease, T> connection) throws IOException {
    Object keepOpen = Casts.assign(options.remove(KEEP_OPEN), SqlType.BOOLEAN);
    Object location = locate(place);
    KeyProvider keys = keys(options.remove(KEY_FILE), options.remove(KEY_PROVIDER));
    Shared known = OPEN.get(location);
    if (known != null && !place.startsWith(DatabaseUrl.PREFIX)) {
      requireKey(known.database.store(), keys);
    }
    if (known != null
        && !apply(options, known.database.store().options())
            .equals(known.database.store().options())) {
      throw new UsageException("the store is already open with other options");
    }
    Shared shared =
        OPEN.computeIfAbsent(
            location, _ -> new Shared(Database.owning(open(location, options, keys))));
    shared.connections++;
    try {
      T opened = connection.apply(new Lease(shared.database, () -> release(location, shared)));
      if (keepOpen instanceof Boolean keep) {
        shared.keepOpen = keep;
      }
      return opened;
    } catch (RuntimeException e) {
      release(location, shared);
      throw e;
    }
  }

  /// An existing directory whose name starts with `postgresql:` or `pg:` takes precedence.
  private static boolean hasPrefix(String url, String prefix) {
    return url.startsWith(prefix)
        && !new File(url.substring(VarveDriver.PREFIX.length()).split("[?;]", 2)[0]).isDirectory();
  }

  /// The option `product` overrides the prefix `postgresql:` and the adapters.
  private static boolean usesPgJdbc(String prefix, String query, Properties properties) {
    String option = options(query, properties, (_, _) -> true).get(PRODUCT);
    if (option == null || prefix.equals(PgJdbc.PREFIX)) {
      return !prefix.equals(VarveDriver.PREFIX) || Services.POSTGRESQL_BY_DEFAULT;
    }
    return switch (option.toLowerCase(Locale.ROOT)) {
      case "varve" -> false;
      case "postgresql" -> true;
      default -> throw new UsageException("product must be varve or postgresql, not " + option);
    };
  }

  private static final class Services {
    static final boolean POSTGRESQL_BY_DEFAULT =
        ServiceLoader.load(ProductDefault.class, ProductDefault.class.getClassLoader()).stream()
            .anyMatch(service -> service.get().isPostgreSql());
  }

  private static synchronized void release(Object location, Shared shared) {
    if (--shared.connections == 0 && !shared.keepOpen) {
      OPEN.remove(location);
      shared.database.close();
    }
  }

  /// Adds a database that its owner closes. The owner counts as a connection.
  static synchronized void lend(String location, Database database) {
    Shared shared = new Shared(database);
    shared.connections = 1;
    OPEN.put(location, shared);
  }

  static synchronized void withdraw(String location) {
    OPEN.remove(location);
  }

  static List<String> optionNames() {
    return Stream.concat(OPTIONS.stream(), SessionOptions.NAMES.stream()).toList();
  }

  /// Returns the store's options, and offers the others of the URL to `own`. Unknown properties are
  /// ignored, because pools and tools pass their own.
  static Map<String, String> options(
      String query, Properties properties, BiPredicate<String, @Nullable String> own) {
    Map<String, String> options = new LinkedHashMap<>();
    OPTIONS.stream()
        .filter(properties::containsKey)
        .forEach(name -> options.put(name, String.valueOf(properties.get(name))));
    for (String option : query.split("[&;]", -1)) {
      String[] pair = option.split("=", 2);
      if (pair.length == 2 && OPTIONS.contains(pair[0])) {
        options.put(pair[0], pair[1]);
      } else if (!option.isEmpty() && !own.test(pair[0], pair.length == 2 ? pair[1] : null)) {
        throw new UsageException(
            "expected option=value, found "
                + Names.quote(pair[0])
                + Names.suggest(pair[0], optionNames()));
      }
    }
    return options;
  }

  /// Returns a key that is equal for all spellings of one location.
  private static Object locate(String location) throws IOException {
    if (location.isBlank()) {
      throw new UsageException("expected jdbc:varve:DIR or jdbc:varve:mem:NAME");
    }
    if (location.startsWith(MEMORY)) {
      return location.equals(MEMORY) ? new Object() : location;
    }
    Locations.check(location);
    return Path.of(location).toFile().getCanonicalFile().toPath();
  }

  private static @Nullable KeyProvider keys(@Nullable String file, @Nullable String provider) {
    if (file != null && provider != null) {
      throw new UsageException("give either " + KEY_FILE + " or " + KEY_PROVIDER);
    }
    return file != null
        ? KeyFile.at(Path.of(file))
        : provider != null ? KeyProviders.named(provider) : null;
  }

  /// A connection needs the same key whether or not another one has the store open.
  private static void requireKey(Store store, @Nullable KeyProvider keys) {
    String id = store.keyId().orElse(null);
    if (id == null && keys != null) {
      throw new UsageException("a key was given, but the store is not encrypted");
    }
    if (id != null && (keys == null || keys.findKey(id).isEmpty())) {
      throw new UsageException(
          "the store is encrypted with key " + id + "; give it with " + KEY_FILE + "=FILE");
    }
  }

  private static Store open(
      Object location, Map<String, String> options, @Nullable KeyProvider keys) {

    if (!(location instanceof Path directory)) {
      if (keys != null) {
        throw new UsageException("a memory database has no files to encrypt; omit the key");
      }
      if (location instanceof String name && name.startsWith(DatabaseUrl.PREFIX)) {
        throw new UsageException("the database has been closed");
      }
      return Varve.inMemory(apply(options, StoreOptions.defaults()));
    }
    StoreBuilder builder =
        keys == null ? Varve.builder(directory) : Varve.builder(directory).key(keys);
    options.forEach(builder::option);
    return builder.open();
  }

  private static StoreOptions apply(Map<String, String> options, StoreOptions base) {
    StoreOptions result = base;
    for (Map.Entry<String, String> option : options.entrySet()) {
      result = result.with(option.getKey(), option.getValue());
    }
    return result;
  }
}
