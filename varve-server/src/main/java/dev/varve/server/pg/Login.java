package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.Logins;
import dev.varve.server.auth.Scram;
import dev.varve.server.auth.User;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.login.SqlConnection;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.ScramVerifier;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.FatalException;
import dev.varve.sql.wire.MessageReader;
import dev.varve.sql.wire.MessageWriter;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The authentication that follows a startup message.
///
/// @param given the name of the user
record Login(String given, MessageReader in, MessageWriter out) {

  /// Returns once the client has proved who it is.
  ///
  /// @param certified the user that the client's certificate names, or null
  void authenticate(
      SqlConnection session,
      ServerConfig config,
      byte @Nullable [] certificateHash,
      @Nullable String certified)
      throws IOException {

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
            ? given.equals(certified) || (role.login().password() == null && session.isOpen())
            : user != null && (user.isOpen() || (given.equals(certified) && user.isEnabled()));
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
}
