package dev.varve.sync.device;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The URL of a base: `postgresql://USER[:PASSWORD]@HOST[:PORT][,HOST...]/DATABASE[?PARAMETERS]`.
/// Errors never quote it, because it may hold a password.
public final class BaseAddress {
  private static final Pattern URL =
      Pattern.compile(
          "postgres(?:ql)?://([^:@/?]+)(?::([^@/?]*))?@([^@/?]+)(?:/([^/?]*))?(?:\\?(.*))?");
  private static final Pattern HOST =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::([1-9]\\d{0,4}))?");
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");
  private static final List<String> MODES =
      List.of("verify-full", "verify-ca", "require", "disable");

  private final String user;
  private final @Nullable String password;
  private final List<String> hosts;
  private final String database;
  private final Map<String, String> parameters = new HashMap<>();

  public BaseAddress(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw invalid("it must look like postgresql://USER@HOST:PORT/varve");
    }
    user = decode(parts.group(1));
    password = parts.group(2) == null ? null : decode(parts.group(2));
    hosts = List.of(parts.group(3).split(",", -1));
    for (String host : hosts) {
      Matcher address = HOST.matcher(host);
      if (!address.matches()
          || (address.group(2) != null && Integer.parseInt(address.group(2)) > 65_535)) {
        throw invalid("each node must be HOST:PORT");
      }
    }
    database =
        parts.group(4) == null || parts.group(4).isEmpty() ? "varve" : decode(parts.group(4));
    for (String pair : parts.group(5) == null ? new String[0] : parts.group(5).split("&", -1)) {
      String[] both = pair.split("=", 2);
      if (both.length < 2
          || !List.of("sslmode", "sslrootcert", "sslcert", "sslkey").contains(both[0])) {
        throw invalid("its only parameters are sslmode, sslrootcert, sslcert and sslkey");
      }
      parameters.put(both[0], decode(both[1]));
    }
    if (!MODES.contains(parameters.getOrDefault("sslmode", "disable"))) {
      throw invalid("sslmode is one of " + String.join(", ", MODES));
    }
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException _) {
      throw invalid("a % must be followed by two hexadecimal digits");
    }
  }

  private static UsageException invalid(String problem) {
    return new UsageException("the base's URL is invalid: " + problem);
  }

  String jdbcUrl() {
    return "jdbc:postgresql://"
        + String.join(",", hosts)
        + "/"
        + URLEncoder.encode(database, UTF_8);
  }

  /// Returns the driver's settings for the login and for TLS. Only a base on this machine may go
  /// without TLS unless the URL says so.
  public Properties properties(@Nullable String givenPassword, @Nullable Path givenTrust) {
    Properties properties = new Properties();
    properties.setProperty("user", user);
    properties.setProperty(
        "password", password != null ? password : givenPassword != null ? givenPassword : "");
    String trust = givenTrust != null ? givenTrust.toString() : parameters.get("sslrootcert");
    boolean local = trust == null && hosts.stream().allMatch(LOOPBACK.asMatchPredicate());
    String mode = parameters.getOrDefault("sslmode", local ? "prefer" : "verify-full");
    properties.setProperty("sslmode", mode);
    if (parameters.containsKey("sslcert") || parameters.containsKey("sslkey")) {
      if (trust == null) {
        throw invalid("a client certificate needs sslrootcert or --tls-ca");
      }
      for (String name : List.of("sslcert", "sslkey")) {
        String file = parameters.getOrDefault(name, "");
        if (!Files.isRegularFile(Path.of(file))) {
          throw invalid(name + " must name a PEM file");
        }
        properties.setProperty(name, file);
      }
      properties.setProperty(
          "pemKeyAlgorithm", keyAlgorithm(Path.of(properties.getProperty("sslcert"))));
    }
    if (trust != null) {
      if (!mode.startsWith("verify")) {
        throw invalid("sslmode=" + mode + " would ignore the trusted certificates");
      }
      if (!Files.isRegularFile(Path.of(trust))) {
        throw new UsageException("there is no file " + trust + " with certificates to trust");
      }
      properties.setProperty("sslrootcert", trust);
    } else if (!mode.equals("require")) {
      properties.setProperty("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    }
    return properties;
  }

  @Override
  public String toString() {
    return String.join(",", hosts);
  }

  /// The driver would assume RSA.
  private static String keyAlgorithm(Path certificate) {
    try (InputStream pem = Files.newInputStream(certificate)) {
      return CertificateFactory.getInstance("X.509")
          .generateCertificate(pem)
          .getPublicKey()
          .getAlgorithm();
    } catch (IOException | GeneralSecurityException e) {
      throw invalid("sslcert is not a readable certificate: " + e.getMessage());
    }
  }
}
