package dev.varve.adapters;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.jdbc.VarveDriver;
import dev.varve.sql.setting.Settings;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.regex.Pattern;

/// How the adapters recognize the driver.
final class EmbeddedDriver {
  static final String URL_PREFIX = "jdbc:varve:";
  static final String CLASS_NAME = VarveDriver.class.getName();
  static final String PRODUCT = "Varve";

  /// What pgJDBC's URL contains for a database in process that does not stand in for PostgreSQL.
  private static final Pattern LENIENT = Pattern.compile("socketFactoryArg=[^&]*strict%3Dfalse");

  private EmbeddedDriver() {}

  /// Returns whether a connection comes from a `jdbc:varve:postgresql:` URL.
  static boolean isLenientPgJdbc(DatabaseMetaData connection) {
    try {
      return LENIENT.matcher(String.valueOf(connection.getURL())).find();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot read the connection's URL", e);
    }
  }

  /// Converts a name such as `integer[]` to `_int4`, and leaves other names alone.
  static String postgreSqlArrayName(String name) {
    if (!name.endsWith("[]")) {
      return name;
    }
    return PgType.values().stream()
        .filter(type -> type.type().name().equals(name))
        .map(PgType::typeName)
        .findFirst()
        .orElse("_" + name.substring(0, name.length() - 2));
  }

  /// Returns the major version of PostgreSQL whose SQL the tools should write.
  static int postgreSqlVersion() {
    return Integer.parseInt(new Settings().show("server_version_num")) / 10_000;
  }
}
