package dev.varve.sql.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.util.Objects;
import java.util.Properties;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The driver. `DriverManager` finds it on the class path or the module path.
///
/// The jar has this class compiled for Java 11, because `DriverManager` skips all drivers after one
/// that it cannot load. On an older JDK than Varve's, it must load no other class of Varve.
public final class VarveDriver implements Driver {
  static final String PREFIX = "jdbc:varve:";
  static final String VERSION =
      Objects.requireNonNullElse(
          VarveDriver.class.getPackage().getImplementationVersion(), "0.5.0-SNAPSHOT");

  private static final int JAVA_MIN = 25;
  private static final int JAVA = Runtime.version().feature();

  static {
    try {
      DriverManager.registerDriver(new VarveDriver());
    } catch (SQLException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /// Creates a driver. All instances share their open stores.
  public VarveDriver() {}

  static int version(int part) {
    return Integer.parseInt(VERSION.split("\\D", -1)[part]);
  }

  @Override
  public @Nullable Connection connect(String url, @Nullable Properties properties)
      throws SQLException {
    if (!acceptsURL(url)) {
      return null;
    }
    if (JAVA < JAVA_MIN) {
      throw new SQLNonTransientConnectionException(
          "Varve needs Java " + JAVA_MIN + " or newer, but this is Java " + JAVA, "08001");
    }
    return OpenDatabases.connect(url, properties == null ? new Properties() : properties);
  }

  @Override
  public boolean acceptsURL(String url) {
    return url.startsWith(PREFIX);
  }

  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties properties) {
    if (JAVA < JAVA_MIN) {
      return new DriverPropertyInfo[0];
    }
    return OpenDatabases.optionNames().stream()
        .map(name ->
            new DriverPropertyInfo(name, properties == null ? null : properties.getProperty(name)))
        .toArray(DriverPropertyInfo[]::new);
  }

  @Override
  public int getMajorVersion() {
    return version(0);
  }

  @Override
  public int getMinorVersion() {
    return version(1);
  }

  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("Varve does not support java.util.logging", "0A000");
  }
}
