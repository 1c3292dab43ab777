package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Checks passwords and limits failed attempts per minute, by address and by user at an address.
///
/// @threads one worker thread, so that parallel attempts cannot overtake the limit
public final class Logins {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int USERS_PER_ADDRESS = 5;
  private static final int TRACKED_MAX = 10_000;

  /// The result of an attempt.
  public enum Outcome {
    ACCEPTED,
    REJECTED,
    LIMITED
  }

  private record Failures(long since, int count) {}

  private final LinkedHashMap<String, Failures> failures = new LinkedHashMap<>();
  private final long attempts;
  private final int iterations;
  private final LongSupplier nanos;

  public Logins(ServerConfig config, LongSupplier nanos) {
    this.attempts = config.number(Setting.LOGIN_ATTEMPTS);
    this.iterations = (int) config.number(Setting.PASSWORD_ITERATIONS);
    this.nanos = nanos;
  }

  /// Checks a password. This is slow unless it has been accepted before.
  ///
  /// @param from null for a Unix socket, whose clients share one limit
  /// @param user null if there is no user called `name`
  public Outcome attempt(
      @Nullable InetAddress from, String name, @Nullable User user, byte[] password) {
    return attempt(from, name, () -> accepts(user, PasswordHash.digest(password)));
  }

  /// Runs another check of a user's credentials under the same limits.
  public Outcome attempt(@Nullable InetAddress from, String name, BooleanSupplier check) {
    long now = nanos.getAsLong();
    while (!failures.isEmpty()
        && (failures.size() > TRACKED_MAX
            || now - failures.firstEntry().getValue().since >= WINDOW_NANOS)) {
      failures.pollFirstEntry();
    }
    // An IPv6 host usually controls a whole /64 network.
    String address =
        from == null ? "socket" : HexFormat.of().formatHex(Arrays.copyOf(from.getAddress(), 8));
    String account = address + PasswordHash.digest(name.getBytes(ISO_8859_1));
    if (count(account) >= attempts || count(address) >= attempts * USERS_PER_ADDRESS) {
      return Outcome.LIMITED;
    }
    if (check.getAsBoolean()) {
      return Outcome.ACCEPTED;
    }
    for (String key : List.of(address, account)) {
      failures.merge(key, new Failures(now, 1), (old, _) -> new Failures(old.since, old.count + 1));
    }
    return Outcome.REJECTED;
  }

  private int count(String key) {
    Failures found = failures.get(key);
    return found == null ? 0 : found.count;
  }

  private boolean accepts(@Nullable User user, String digest) {
    if (user != null && user.isOpen()) {
      return true;
    }
    if (user == null || !user.isEnabled() || user.passwordHashes().isEmpty()) {
      // Takes as long as a wrong password, to hide which users exist.
      var _ = PasswordHash.create(digest, iterations);
      return false;
    }
    return user.findPassword(digest) != null;
  }
}
