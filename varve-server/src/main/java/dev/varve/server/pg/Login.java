package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.Logins;
import dev.varve.server.auth.Scram;
import dev.varve.server.auth.User;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.session.ExternalSession;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.ScramVerifier;
import dev.varve.sql.setting.LoginOptions;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Zone;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The parameters of a startup message, and the authentication that follows it.
final class Login {
  private static final int VERSION = 3;
  private static final int MINOR_MAX = 2;

  private final MessageReader in;
  private final MessageWriter out;
  private final int minor;
  private final Map<String, String> parameters = new LinkedHashMap<>();

  /// Reads the rest of a startup message, and tells a newer client which version it gets.
  Login(int version, MessageReader in, MessageWriter out) throws FatalException {
    this.in = in;
    this.out = out;
    if (version >>> 16 != VERSION) {
      throw new FatalException(
          SqlState.FEATURE_NOT_SUPPORTED, "this port speaks version 3 of the PostgreSQL protocol");
    }
    for (String name = in.string(); !name.isEmpty(); name = in.string()) {
      parameters.put(name, in.string());
    }
    List<String> extensions =
        parameters.keySet().stream().filter(name -> name.startsWith("_pq_.")).toList();
    minor = Math.min(version & 0xFFFF, MINOR_MAX);
    if (minor != (version & 0xFFFF) || !extensions.isEmpty()) {
      out.begin('v').int32(VERSION << 16 | minor).int32(extensions.size());
      extensions.forEach(out::string);
      extensions.forEach(parameters::remove);
      out.end();
    }
  }

  /// Returns the length of the secret for cancel requests, which version 3.2 has extended.
  int cancelKeyBytes() {
    return minor < 2 ? 4 : 32;
  }

  /// Returns once the client has proved who it is.
  void authenticate(ExternalSession session, ServerConfig config, byte @Nullable [] certificateHash)
      throws IOException {
    String given = parameters.getOrDefault("user", "");
    String name = new String(given.getBytes(UTF_8), ISO_8859_1);
    User user = session.findUser(name);
    Role role = user == null ? session.findRole(given) : null;
    if (user == null && role == null && requireNonNull(session.findUser(User.DEFAULT)).isOpen()) {
      // Anyone may log in here, so there is nothing to hide.
      throw new FatalException(
          SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
          "user "
              + Names.quote(given)
              + " does not exist or cannot log in; connect as the user \"default\", or create it"
              + " with CREATE USER or ACL SETUSER");
    }
    boolean open =
        role != null
            ? role.login().password() == null && session.isOpen()
            : user != null && user.isOpen();
    String signature =
        open ? null : exchange(new Scram(name, verifiers(user, role), config, certificateHash));
    Logins.Outcome outcome =
        session.logIn(name, user, role == null ? 0 : role.id(), () -> open || signature != null);
    if (outcome != Logins.Outcome.ACCEPTED) {
      throw new FatalException(
          SqlState.INVALID_PASSWORD,
          outcome == Logins.Outcome.LIMITED
              ? "too many failed logins; try again in a minute"
              : "password authentication failed for user " + Names.quote(given));
    }
    if (signature != null) {
      out.begin('R').int32(12).bytes(signature.getBytes(ISO_8859_1)).end();
    }
    out.begin('R').int32(0).end();
  }

  private static List<ScramVerifier> verifiers(@Nullable User user, @Nullable Role role) {
    if (role == null) {
      return user == null || !user.isEnabled() ? List.of() : user.scramVerifiers();
    }
    String password = role.login().password();
    Instant until = role.login().validUntil();
    return password == null || (until != null && until.isBefore(Instant.now()))
        ? List.of()
        : List.of(requireNonNull(ScramVerifier.parseStandard(password)));
  }

  private @Nullable String exchange(Scram scram) throws IOException {
    try {
      out.begin('R').int32(10);
      scram.mechanisms().forEach(out::string);
      out.int8(0).end();
      awaitResponse();
      String challenge = scram.challenge(in.string(), in.latin1(in.integer()));
      out.begin('R').int32(11).bytes(challenge.getBytes(ISO_8859_1)).end();
      awaitResponse();
      return scram.verify(in.latin1(in.remaining()));
    } catch (IllegalArgumentException _) {
      throw new FatalException(
          SqlState.PROTOCOL_VIOLATION, "invalid SCRAM message or channel binding");
    }
  }

  private void awaitResponse() throws IOException {
    out.flush();
    if (in.next() != 'p') {
      throw new FatalException(SqlState.PROTOCOL_VIOLATION, "expected a SCRAM response");
    }
  }

  /// Returns the name of the database, which by default is the user's.
  String database() {
    return parameters.getOrDefault("database", parameters.getOrDefault("user", ""));
  }

  /// Returns whether the client asks for a replication connection.
  boolean replicates() {
    return "database".equalsIgnoreCase(parameters.get("replication"));
  }

  /// Applies the remaining parameters.
  void configure(Settings settings) {
    parameters.forEach(
        (name, value) -> {
          switch (name) {
            case "user", "database" -> {}
            case "replication" -> {
              if (!value.matches("(?i)false|off|no|0|database")) {
                throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "physical replication is not supported; use replication=database");
              }
            }
            case "options" -> LoginOptions.apply(value, settings);
            case "TimeZone", "timezone" -> offerZone(value, settings);
            default -> settings.start(name, value);
          }
        });
  }

  /// Drivers send their own zone and then follow the one that the server reports, so a zone that
  /// this JDK does not know is no reason to reject them.
  private static void offerZone(String name, Settings settings) {
    if (Zone.ofSetting(name) != null) {
      settings.offerZone(name);
    }
  }
}
