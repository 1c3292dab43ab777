package dev.varve.sql.jdbc;

import dev.varve.kv.UsageException;
import dev.varve.sql.setting.LoginOptions;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options that apply to one connection instead of its store. Most are pgJDBC's.
final class SessionOptions {
  static final List<String> NAMES =
      List.of(
          "user",
          "database",
          "options",
          "currentSchema",
          "ApplicationName",
          "readOnly",
          "autosave",
          "abort-on-error");

  /// The options of pgJDBC that concern only its login, its network or its speed.
  private static final Set<String> IGNORED =
      Set.of(
          ("password ssl sslmode sslcert sslkey sslrootcert sslpassword sslfactory gssEncMode"
                  + " channelBinding connectTimeout loginTimeout socketTimeout cancelSignalTimeout"
                  + " tcpKeepAlive tcpNoDelay targetServerType loadBalanceHosts"
                  + " assumeMinServerVersion binaryTransfer defaultRowFetchSize preferQueryMode"
                  + " prepareThreshold preparedStatementCacheQueries preparedStatementCacheSizeMiB"
                  + " reWriteBatchedInserts reWriteBatchedInsertsSize loggerLevel loggerFile"
                  + " sslfactoryarg sslhostnameverifier sslNegotiation sslpasswordcallback"
                  + " sslResponseTimeout pemKeyAlgorithm authenticationPluginClassName requireAuth"
                  + " scramMaxIterations gsslib gssResponseTimeout gssUseDefaultCreds useSpnego"
                  + " jaasApplicationName jaasLogin kerberosServerName sspiServiceClass"
                  + " protocolVersion groupStartupParameters hostRecheckSeconds localSocketAddress"
                  + " socketFactory socketFactoryArg connectExecutor connectExecutorArg"
                  + " receiveBufferSize sendBufferSize maxSendBufferSize binaryTransferEnable"
                  + " binaryTransferDisable adaptiveFetch adaptiveFetchMinimum"
                  + " adaptiveFetchMaximum databaseMetadataCacheFields cleanupSavepoints"
                  + " databaseMetadataCacheFieldsMiB")
              .split(" ", -1));

  private final Map<String, String> values = new LinkedHashMap<>();

  SessionOptions(Properties properties) {
    for (String name : NAMES) {
      if (properties.containsKey(name)) {
        values.put(name, String.valueOf(properties.get(name)));
      }
    }
  }

  /// Takes an option of the URL, and returns false if it is not one of these.
  boolean take(String name, @Nullable String encoded) {
    if (encoded != null && NAMES.contains(name)) {
      values.put(name, URLDecoder.decode(encoded, StandardCharsets.UTF_8));
      return true;
    }
    if (name.equals("stringtype") && !"unspecified".equalsIgnoreCase(encoded)) {
      throw new UsageException(
          "stringtype can only be unspecified: a string parameter takes the type of its column");
    }
    return name.equals("stringtype") || IGNORED.contains(name);
  }

  String user() {
    return values.getOrDefault("user", "");
  }

  String database() {
    return values.getOrDefault("database", Parser.DATABASE);
  }

  void applyTo(JdbcConnection connection) {
    Settings settings = connection.session.settings();
    for (String name : NAMES) {
      String value = values.get(name);
      if (value == null) {
        continue;
      }
      switch (name) {
        case "user", "database" -> {}
        case "options" -> LoginOptions.apply(value, settings);
        case "currentSchema" -> settings.start("search_path", value);
        case "ApplicationName" -> settings.start("application_name", value);
        case "readOnly" -> {
          if (isTrue(value)) {
            connection.session.modes(null, true);
          }
        }
        case "autosave" -> connection.session.abortOnError(!savesEachStatement(value));
        default -> connection.session.abortOnError(isTrue(value));
      }
    }
  }

  static boolean isTrue(String value) {
    return Boolean.TRUE.equals(Casts.assign(value, SqlType.BOOLEAN));
  }

  private static boolean savesEachStatement(String autosave) {
    return switch (autosave.toLowerCase(Locale.ROOT)) {
      case "always" -> true;
      case "never", "conservative" -> false;
      default ->
          throw new UsageException(
              "autosave must be always, never or conservative, not " + autosave);
    };
  }
}
