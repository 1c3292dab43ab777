package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.datatype.Bytes;
import dev.varve.server.login.Identity;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The logins of browsers, in memory. A token travels in the `Authorization` header and never in a
/// cookie, so a browser adds it to no request that another site causes.
///
/// @threads safe
final class Tokens {
  static final String SCHEME = "Bearer ";
  static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(12);
  static final int PER_USER_MAX = 64;

  private static final SecureRandom RANDOM = new SecureRandom();

  private record Login(Identity user, long issuedAt) {}

  /// Oldest first. The keys are digests, so the time of a lookup reveals nothing about a token.
  private final Map<String, Login> logins = new LinkedHashMap<>();

  private final LongSupplier nanos;

  Tokens(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Returns a token for the user of an `Authorization` header. A header that already has a token
  /// gets the same one, so a token cannot extend its own life.
  synchronized String issue(Identity user, String header) {
    if (header.startsWith(SCHEME)) {
      return header.substring(SCHEME.length());
    }
    logins.values().removeIf(login -> !isValid(login));
    List<String> own =
        logins.entrySet().stream()
            .filter(entry -> entry.getValue().user.name().equals(user.name()))
            .map(Map.Entry::getKey)
            .toList();
    if (own.size() >= PER_USER_MAX) {
      logins.remove(own.getFirst());
    }
    byte[] random = new byte[32];
    RANDOM.nextBytes(random);
    String token = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    logins.put(digest(SCHEME + token), new Login(user, nanos.getAsLong()));
    return token;
  }

  /// Returns the user of an `Authorization` header, or null if it has no valid token.
  synchronized @Nullable Identity find(String header) {
    Login login = header.startsWith(SCHEME) ? logins.get(digest(header)) : null;
    if (login != null && !isValid(login)) {
      revoke(header);
      return null;
    }
    return login == null ? null : login.user;
  }

  synchronized void revoke(String header) {
    logins.remove(digest(header));
  }

  private boolean isValid(Login login) {
    return nanos.getAsLong() - login.issuedAt < LIFETIME_NANOS && login.user.isValid();
  }

  private static String digest(String header) {
    return new String(Bytes.sha256(header.getBytes(ISO_8859_1)), ISO_8859_1);
  }
}
