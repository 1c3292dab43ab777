package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.XAConnection;

/// Connects PostgreSQL's own driver to a database in this process. It is loaded by name, so that an
/// application can leave it out.
final class PgJdbc {
  static final String PREFIX = VarveDriver.PREFIX + "pg:";

  /// The same with `strict=false`.
  static final String LENIENT_PREFIX = VarveDriver.PREFIX + "postgresql:";

  /// The option that decides whether a new database becomes strict.
  static final String STRICT = "strict";

  private static final String DATABASE = "database";
  private static final String SERVER = "jdbc:postgresql://localhost/";

  private PgJdbc() {}

  /// Returns a connection of pgJDBC, given what follows the prefix of a URL.
  static Connection connect(String target, boolean strict, Properties properties)
      throws SQLException {
    Driver driver = driver();
    String[] parts = target.split("[?;]", 2);
    String query = parts.length > 1 ? parts[1] : "";
    Set<String> known = query.isEmpty() ? Set.of() : optionsOf(driver);
    Map<String, String> forDriver = new LinkedHashMap<>();
    Map<String, String> forStore;
    try {
      forStore =
          OpenDatabases.options(
              query,
              properties,
              (name, value) -> {
                forDriver.put(name, requireNonNullElse(value, ""));
                return known.contains(name) || name.matches("database|strict|abort-on-error");
              });
    } catch (UsageException e) {
      throw Errors.of(OpenDatabases.cannotOpen(PREFIX + target, e));
    }
    forStore.remove(OpenDatabases.PRODUCT);
    forStore.put(
        STRICT,
        requireNonNullElse(
            forDriver.remove(STRICT), properties.getProperty(STRICT, String.valueOf(strict))));
    String aborts = forDriver.remove("abort-on-error");
    if (aborts != null && !SessionOptions.isTrue(aborts)) {
      forDriver.putIfAbsent("autosave", "always");
    }
    if (properties.getProperty("user", "").isEmpty()) {
      // The driver would name the user of the operating system.
      forDriver.putIfAbsent("user", Role.DEFAULT);
    }
    String database =
        requireNonNullElse(
            forDriver.remove(DATABASE),
            URLEncoder.encode(properties.getProperty(DATABASE, Parser.DATABASE), UTF_8));
    forDriver.put("socketFactory", VarveSocketFactory.class.getName());
    forDriver.put("socketFactoryArg", URLEncoder.encode(parts[0] + query(forStore), UTF_8));
    return requireNonNull(driver.connect(SERVER + database + query(forDriver), properties));
  }

  /// Returns pgJDBC's XA connection around one of its connections.
  static XAConnection withXa(Connection connection) throws SQLException {
    try {
      return Class.forName("org.postgresql.xa.PGXAConnection")
          .asSubclass(XAConnection.class)
          .getConstructor(Class.forName("org.postgresql.core.BaseConnection"))
          .newInstance(connection);
    } catch (ReflectiveOperationException e) {
      connection.close();
      throw new SQLException("pgJDBC cannot open an XA connection", "08001", e);
    }
  }

  private static String query(Map<String, String> options) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    options.forEach((name, value) -> query.add(name + "=" + value));
    return query.toString();
  }

  private static Set<String> optionsOf(Driver driver) throws SQLException {
    return Stream.of(driver.getPropertyInfo(SERVER, new Properties()))
        .map(option -> option.name)
        .filter(name -> !name.startsWith("socketFactory"))
        .collect(Collectors.toSet());
  }

  private static Driver driver() throws SQLException {
    try {
      return Class.forName("org.postgresql.Driver")
          .asSubclass(Driver.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw Errors.of(
          new SqlException(
              SqlState.UNABLE_TO_CONNECT,
              "this URL needs PostgreSQL's driver; add the dependency org.postgresql:postgresql",
              e));
    }
  }
}
