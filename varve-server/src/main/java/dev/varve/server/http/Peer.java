package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.login.Clients;
import dev.varve.server.login.CommandSession;
import dev.varve.server.login.Identity;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.service.Service;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The client of one connection. Its requests run in ordinary sessions, so ACL rules, the login
/// limit and the audit log apply.
final class Peer {
  private static final int COMMAND_SECONDS = 30;
  private static final long GRANT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// The workbench encodes the name and the password apart, since Basic allows no colon in a name.
  private static final Pattern SEPARATE_CREDENTIALS = Pattern.compile("Password ([^:]*):(.*)");

  private final Service service;
  private final Clients clients;
  private final Tokens tokens;
  private final InetSocketAddress remote;
  private volatile @Nullable Runnable cancel;
  private volatile boolean disconnected;

  /// The credentials last allowed to read statistics. Polling would otherwise flood the audit log.
  private byte @Nullable [] granted;

  private long grantedAt;

  private @Nullable Identity identified;
  private byte @Nullable [] identifiedBy;

  /// The user, if another node has checked the credentials.
  private final @Nullable Identity forwarded;

  Peer(
      Service service,
      Clients clients,
      Tokens tokens,
      InetSocketAddress remote,
      @Nullable Identity forwarded) {
    this.forwarded = forwarded;
    this.service = service;
    this.clients = clients;
    this.tokens = tokens;
    this.remote = remote;
  }

  InetSocketAddress remote() {
    return remote;
  }

  /// Lists a SQL client with this one's address. Throws `CommandException` if there are too many.
  SqlConnection connect(Runnable close) {
    InetSocketAddress local = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new SqlConnection(service, clients, remote, local, close, close);
  }

  /// Ends a running command, so that a blocked one takes no element that nobody would receive.
  void disconnected() {
    disconnected = true;
    Runnable running = cancel;
    if (running != null) {
      running.run();
    }
  }

  /// Rejects the request unless its user may run `VARVE STATS`.
  void requireStatistics(Request request) {
    var _ = tokenUser(request);
    byte[] credentials = request.header("Authorization").getBytes(UTF_8);
    if (!MessageDigest.isEqual(credentials, granted)
        || System.nanoTime() - grantedAt > GRANT_NANOS) {
      withSession(request, run -> require(run.apply(Args.of("VARVE", "STATS")), 403));
      granted = credentials;
      grantedAt = System.nanoTime();
    }
  }

  /// Returns the request's user, after checking its token or password.
  Identity identify(Request request) {
    Identity known = forwarded != null ? forwarded : tokenUser(request);
    if (known != null) {
      return known;
    }
    String header = request.header("Authorization");
    // Looking the user up first means that a password change during the check revokes the result.
    Optional<Identity> user =
        join(Identity.find(service, header.isEmpty() ? User.DEFAULT : parseCredentials(header)[0]));
    if (!header.isEmpty()) {
      withSession(request, _ -> Reply.OK);
    }
    return user.filter(each -> !header.isEmpty() || each.isOpen())
        .orElseThrow(() -> new Rejection(401, "NOAUTH Authentication required."));
  }

  /// Like [#identify], but checks a connection's password once, so that a stream of requests does
  /// not flood the audit log.
  Identity identifyOnce(Request request) {
    String header = request.header("Authorization");
    if (header.isEmpty() || header.startsWith(Tokens.SCHEME)) {
      return identify(request);
    }
    byte[] credentials = header.getBytes(UTF_8);
    Identity user = identified;
    if (user == null || !user.isValid() || !MessageDigest.isEqual(credentials, identifiedBy)) {
      user = identify(request);
      identified = user;
      identifiedBy = credentials;
    }
    return user;
  }

  /// Returns null if the request has no token.
  private @Nullable Identity tokenUser(Request request) {
    String header = request.header("Authorization");
    Identity user = tokens.find(header);
    if (user == null && header.startsWith(Tokens.SCHEME)) {
      throw signedOut();
    }
    return user;
  }

  static Rejection signedOut() {
    return new Rejection(401, "the login has ended; sign in again");
  }

  /// Opens a session as the request's user and gives `work` a function that runs commands in it.
  <T> T withSession(Request request, Function<Function<Args, Reply>, T> work) {
    Identity known = tokenUser(request);
    try (CommandSession session = clients.openCommands(remote, known)) {
      return cancellable(
          session::close,
          () -> {
            if (known == null && !request.header("Authorization").isEmpty()) {
              String[] credentials = parseCredentials(request.header("Authorization"));
              require(await(session.login(credentials[0], credentials[1])), 401);
            }
            return work.apply(args -> await(session.execute(args)));
          });
    } catch (CommandException full) {
      throw new Rejection(503, String.valueOf(full.getMessage()));
    }
  }

  /// Runs SQL work, and calls `stop` if the client disconnects first. It gets a platform thread,
  /// since a few statements that compute would otherwise occupy all carriers of virtual threads.
  <T> T onSqlWorker(Runnable stop, Supplier<T> work) {
    try {
      return cancellable(
          stop, () -> CompletableFuture.supplyAsync(work, service.sql().workers()).join());
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /// Runs work, and calls `stop` if the client disconnects first.
  <T> T cancellable(Runnable stop, Supplier<T> work) {
    cancel = stop;
    try {
      if (disconnected) {
        throw new Rejection(503, "the connection is closed");
      }
      return work.get();
    } finally {
      cancel = null;
    }
  }

  /// Returns the user's name and the password.
  private static String[] parseCredentials(String header) {
    String expected = "expected Basic authentication with a user name and a password";
    try {
      Matcher separate = SEPARATE_CREDENTIALS.matcher(header);
      if (separate.matches()) {
        return new String[] {decode(separate.group(1)), decode(separate.group(2))};
      }
      String encoded = header.regionMatches(true, 0, "Basic ", 0, 6) ? header.substring(6) : "";
      String[] parts = decode(encoded).split(":", 2);
      if (parts.length < 2) {
        throw new Rejection(401, expected);
      }
      return parts;
    } catch (IllegalArgumentException e) {
      throw new Rejection(401, expected);
    }
  }

  private static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), UTF_8);
  }

  /// Turns an error reply into a rejection with `status`.
  static Reply require(Reply reply, int status) {
    if (reply instanceof Reply.Failure failure) {
      throw new Rejection(status, failure.text());
    }
    return reply;
  }

  private static Reply await(CompletableFuture<Reply> future) {
    Reply reply = join(future);
    if (reply instanceof Reply.Failure failure && failure.text().startsWith("NOAUTH")) {
      throw new Rejection(401, failure.text());
    }
    return reply;
  }

  static <T> T join(CompletableFuture<T> future) {
    try {
      return future.orTimeout(COMMAND_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new Rejection(
          504,
          "no reply within " + COMMAND_SECONDS + " seconds; the command may still take effect");
    }
  }
}
