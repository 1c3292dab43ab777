package dev.varve.adapters;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.jdbc.VarveDriver;
import dev.varve.sql.setting.Settings;

/// How the adapters recognize the driver.
final class EmbeddedDriver {
  static final String URL_PREFIX = "jdbc:varve:";
  static final String CLASS_NAME = VarveDriver.class.getName();
  static final String PRODUCT = "Varve";

  /// The driver has this name also where it reports PostgreSQL as the product.
  static final String NAME = "Varve JDBC";

  private EmbeddedDriver() {}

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
