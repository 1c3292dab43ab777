package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.command.Args;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.session.LocalSession;
import dev.varve.server.session.Service;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The client of one connection. Its requests run in ordinary sessions, so ACL rules, the login
/// limit and the audit log apply.
final class Peer {
  private static final int COMMAND_SECONDS = 30;
  private static final long GRANT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Service service;
  private final InetSocketAddress remote;
  private volatile @Nullable LocalSession current;
  private volatile boolean disconnected;

  /// The credentials last allowed to read statistics. Polling would otherwise flood the audit log.
  private byte @Nullable [] granted;

  private long grantedAt;

  Peer(Service service, InetSocketAddress remote) {
    this.service = service;
    this.remote = remote;
  }

  /// Ends a running command, so that a blocked one takes no element that nobody would receive.
  void disconnected() {
    disconnected = true;
    LocalSession session = current;
    if (session != null) {
      session.close();
    }
  }

  /// Rejects the request unless its user may run `VARVE STATS`.
  void requireStatistics(Request request) {
    byte[] credentials = request.header("Authorization").getBytes(UTF_8);
    if (!MessageDigest.isEqual(credentials, granted)
        || System.nanoTime() - grantedAt > GRANT_NANOS) {
      withSession(request, run -> require(run.apply(Args.of("VARVE", "STATS")), 403));
      granted = credentials;
      grantedAt = System.nanoTime();
    }
  }

  /// Opens a session as the request's user and gives `work` a function that runs commands in it.
  <T> T withSession(Request request, Function<Function<Args, Reply>, T> work) {
    try (LocalSession session = service.openLocal(remote)) {
      current = session;
      if (disconnected) {
        throw new Rejection(503, "the connection is closed");
      }
      if (!request.header("Authorization").isEmpty()) {
        String[] credentials = parseBasic(request.header("Authorization"));
        require(await(session.login(credentials[0], credentials[1])), 401);
      }
      return work.apply(args -> await(session.execute(args)));
    } catch (CommandException full) {
      throw new Rejection(503, String.valueOf(full.getMessage()));
    }
  }

  private static String[] parseBasic(String header) {
    String expected = "expected Basic authentication with a user name and a password";
    try {
      String encoded = header.regionMatches(true, 0, "Basic ", 0, 6) ? header.substring(6) : "";
      String[] parts = new String(Base64.getDecoder().decode(encoded), UTF_8).split(":", 2);
      if (parts.length < 2) {
        throw new Rejection(401, expected);
      }
      return parts;
    } catch (IllegalArgumentException e) {
      throw new Rejection(401, expected);
    }
  }

  /// Turns an error reply into a rejection with `status`.
  static Reply require(Reply reply, int status) {
    if (reply instanceof Reply.Failure failure) {
      throw new Rejection(status, failure.text());
    }
    return reply;
  }

  private static Reply await(CompletableFuture<Reply> future) {
    try {
      Reply reply = future.orTimeout(COMMAND_SECONDS, TimeUnit.SECONDS).join();
      if (reply instanceof Reply.Failure failure && failure.text().startsWith("NOAUTH")) {
        throw new Rejection(401, failure.text());
      }
      return reply;
    } catch (CompletionException e) {
      throw new Rejection(
          504,
          "no reply within " + COMMAND_SECONDS + " seconds; the command may still take effect");
    }
  }
}
