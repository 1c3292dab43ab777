package dev.varve.sync.subscription;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A connection string of libpq, as pairs or as a URI. Errors quote no part of it, because any part
/// may belong to a password.
final class ConnectionString {
  private static final int LENGTH_MAX = 8192;
  private static final Pattern PAIR =
      Pattern.compile(
          "(?s)\\G\\s*+(\\w++)\\s*+=\\s*+(?:'((?:[^'\\\\]++|\\\\.)*+)'|(?!')((?:[^\\s\\\\]++|\\\\.)*+))");
  private static final Pattern URI =
      Pattern.compile(
          "postgres(?:ql)?://(?:([^:@/]*)(?::([^@/]*))?@)?([^@/?]*)(?:/([^@?]*))?(?:\\?(.*))?");
  private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^]]*)]|([^:]*))(?::(\\d*))?");

  /// The driver's names of the keywords that it takes as they are. No other property can be set.
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "user",
          "user",
          "password",
          "password",
          "sslmode",
          "sslmode",
          "sslcert",
          "sslcert",
          "sslkey",
          "sslkey",
          "sslpassword",
          "sslpassword",
          "channel_binding",
          "channelBinding",
          "connect_timeout",
          "connectTimeout",
          "application_name",
          "ApplicationName",
          "options",
          "options");

  private final Map<String, String> values = new HashMap<>();

  /// Checks only the syntax, so that a dump loads whatever its subscriptions connect to.
  ConnectionString(String text) {
    if (text.length() > LENGTH_MAX) {
      throw invalid("it has more than " + LENGTH_MAX + " characters");
    }
    Matcher uri = URI.matcher(text);
    if (uri.matches()) {
      readUri(uri);
      return;
    }
    int end = 0;
    for (Matcher pair = PAIR.matcher(text); pair.find(); end = pair.end()) {
      put(
          pair.group(1),
          requireNonNullElse(pair.group(2), pair.group(3)).replaceAll("(?s)\\\\(.)", "$1"));
    }
    if (!text.substring(end).isBlank()) {
      throw invalid("it must be keyword=value pairs or a postgresql:// URI");
    }
  }

  private void readUri(Matcher uri) {
    put("user", decode(uri.group(1)));
    put("password", decode(uri.group(2)));
    put("dbname", decode(uri.group(4)));
    List<String> hosts = new ArrayList<>();
    List<String> ports = new ArrayList<>();
    for (String each : uri.group(3).split(",", -1)) {
      Matcher address = ADDRESS.matcher(each);
      if (!address.matches()) {
        throw invalid("each server must be HOST or HOST:PORT");
      }
      hosts.add(decode(requireNonNullElse(address.group(1), address.group(2))));
      ports.add(requireNonNullElse(address.group(3), ""));
    }
    put("host", String.join(",", hosts));
    put("port", String.join(",", ports));
    for (String pair : uri.group(5) == null ? new String[0] : uri.group(5).split("&", -1)) {
      String[] both = pair.split("=", 2);
      if (both.length < 2) {
        throw invalid("each parameter needs a value");
      }
      put(both[0], decode(both[1]));
    }
  }

  private void put(String keyword, String value) {
    values.compute(keyword, (_, _) -> value.isEmpty() ? null : value);
  }

  private static String decode(@Nullable String text) {
    try {
      return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException _) {
      throw invalid("a % must be followed by two hexadecimal digits");
    }
  }

  private String required(String keyword) {
    String value = values.get(keyword);
    if (value == null) {
      throw invalid("it needs a " + keyword);
    }
    return value;
  }

  String url() {
    String[] hosts = required("host").split(",", -1);
    String[] ports = values.getOrDefault("port", "").split(",", -1);
    if (ports.length != 1 && ports.length != hosts.length) {
      throw invalid("it needs one port, or one for each host");
    }
    for (int i = 0; i < hosts.length; i++) {
      String port = ports[i % ports.length].isEmpty() ? "5432" : ports[i % ports.length];
      if (!hosts[i].matches("[\\w.-]+|[\\p{XDigit}:.]+")
          || !port.matches("[1-9]\\d{0,4}")
          || Integer.parseInt(port) > 65_535) {
        throw invalid("host must be a name or an IP address, and port a number up to 65535");
      }
      hosts[i] = (hosts[i].contains(":") ? "[" + hosts[i] + "]" : hosts[i]) + ":" + port;
    }
    return "jdbc:postgresql://"
        + String.join(",", hosts)
        + "/"
        + URLEncoder.encode(values.getOrDefault("dbname", required("user")), UTF_8);
  }

  /// Sets the driver's properties for the login and for TLS.
  void configure(Properties properties) {
    Set<String> known = new TreeSet<>(PROPERTIES.keySet());
    known.addAll(List.of("host", "port", "dbname", "sslrootcert"));
    if (!known.containsAll(values.keySet())) {
      throw invalid("its only keywords are " + String.join(", ", known));
    }
    // Without these, the driver would look for credentials in the server's home directory.
    List.of("password", "sslcert", "sslkey").forEach(name -> properties.setProperty(name, ""));
    PROPERTIES.forEach(
        (keyword, name) ->
            Optional.ofNullable(values.get(keyword))
                .ifPresent(value -> properties.setProperty(name, value)));
    String trusted = values.get("sslrootcert");
    if (trusted == null) {
      return;
    }
    boolean system = trusted.equals("system");
    if (system) {
      properties.setProperty("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    } else {
      properties.setProperty("sslrootcert", trusted);
    }
    // The driver would ignore the certificates in these modes.
    if (values.getOrDefault("sslmode", "prefer").matches("allow|prefer|require")) {
      properties.setProperty("sslmode", system ? "verify-full" : "verify-ca");
    }
  }

  private static SqlException invalid(String problem) {
    return new SqlException(SqlState.SYNTAX_ERROR, "invalid connection string: " + problem);
  }
}
