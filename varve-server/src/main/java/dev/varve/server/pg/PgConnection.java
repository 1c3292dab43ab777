package dev.varve.server.pg;

import static dev.varve.server.pg.Liveness.exceeds;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.Tls;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.forward.Tunnel;
import dev.varve.server.login.Clients;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.service.Service;
import dev.varve.server.sql.SessionState;
import dev.varve.server.sql.SqlClient;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.Backend;
import dev.varve.sql.wire.FatalException;
import dev.varve.sql.wire.MessageReader;
import dev.varve.sql.wire.MessageWriter;
import dev.varve.sql.wire.Startup;
import dev.varve.sql.wire.Timeouts;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// One client: its socket, its encryption and its timeouts.
///
/// @threads [#run] on its own thread; the rest is safe and does not block
final class PgConnection {
  private static final System.Logger LOG = System.getLogger(PgConnection.class.getName());

  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// The process id and the secret that a cancel request must present.
  private volatile byte @Nullable [] key;

  private final Service service;
  private final Clients clients;
  private final Socket socket;
  private final @Nullable Tls tls;
  private final Consumer<byte[]> canceller;
  private final long openedAt = System.nanoTime();
  private InterruptibleInput input;
  private MessageReader in;
  private MessageWriter out;
  private @Nullable SSLSocket secured;
  private volatile @Nullable SqlClient client;
  private @Nullable Backend backend;

  /// Set once the session has moved to the leader, which then enforces its timeouts.
  private volatile @Nullable Tunnel tunnel;

  private volatile @Nullable SqlException farewell;
  private volatile long stoppedAt;

  private final Timeouts timeouts = new Timeouts();
  private final Liveness liveness;

  PgConnection(
      Service service,
      Clients clients,
      Socket socket,
      @Nullable Tls tls,
      Consumer<byte[]> canceller)
      throws IOException {
    this.service = service;
    this.clients = clients;
    this.socket = socket;
    this.tls = tls;

    this.canceller = canceller;
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    liveness = new Liveness(socket);
    input = new InterruptibleInput(socket.getInputStream(), service.sql().workers());
    in = reader(input);
    out = writer(socket);
  }

  private MessageReader reader(InterruptibleInput source) {
    return new MessageReader(
        new FilterInputStream(source) {
          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            SqlClient open = client;
            if (open != null) {
              timeouts.startWaiting(open, backend != null && backend.isReady());
            }
            int count = -1;
            try {
              count = super.read(bytes, offset, length);
            } finally {
              if (count < 0
                  && open != null
                  && farewell == null
                  && open.activity().inTransaction()) {
                reportLoss(open.activity());
              }
            }
            timeouts.stopWaiting();
            if (open != null) {
              open.received();
            }
            service.stats().inputBytes.add(Math.max(0, count));
            return count;
          }
        });
  }

  private MessageWriter writer(Socket target) throws IOException {
    return new MessageWriter(
        new FilterOutputStream(target.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            liveness.toggleWriting();
            this.out.write(bytes, offset, length);
            liveness.toggleWriting();
            service.stats().outputBytes.add(length);
          }
        });
  }

  /// Serves the client until the connection ends.
  void run() {
    try {
      if (socket instanceof ServedTunnel from) {
        resume(from);
      } else {
        serve();
      }
    } catch (FatalException e) {
      sayGoodbye(e);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "A PostgreSQL connection ended", e);
      SqlException reason = farewell;
      if (reason != null) {
        sayGoodbye(new FatalException(reason, true));
      }
    } catch (SqlException e) {
      sayGoodbye(new FatalException(e, false));
    } catch (CommandException full) {
      sayGoodbye(
          new FatalException(SqlState.TOO_MANY_CONNECTIONS, "the server has reached max-clients"));
    } catch (CompletionException | RejectedExecutionException e) {
      sayGoodbye(
          new FatalException(
              SqlState.ADMIN_SHUTDOWN, "the server is stopping or changing its leader"));
    } catch (OutOfMemoryError e) {
      sayGoodbye(
          new FatalException(
              new SqlException(
                  SqlState.OUT_OF_MEMORY, "the server has too little memory for this statement"),
              true));
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "Closing a connection after an error", e);
    } finally {
      abort();
    }
  }

  /// Closing with unread input would reset the connection, and the client could lose the error.
  private void sayGoodbye(FatalException cause) {
    stoppedAt = System.nanoTime();
    farewell = cause.error;
    try {
      out.fatal(cause);
      drain();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot send the last error", e);
    }
  }

  private void drain() throws IOException {
    socket.shutdownOutput();
    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
  }

  private void serve() throws IOException {
    int code = negotiate();
    if (code == Startup.CANCEL_REQUEST) {
      canceller.accept(in.latin1(in.remaining()).getBytes(ISO_8859_1));
      return;
    }
    Startup login = new Startup(code, in, out);
    if (tls != null && secured == null) {
      throw new FatalException(
          SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
          "this server requires TLS; use sslmode=verify-full or require");
    }
    try (SqlConnection session =
        new SqlConnection(
            service,
            clients,
            (InetSocketAddress) socket.getRemoteSocketAddress(),
            (InetSocketAddress) socket.getLocalSocketAddress(),
            this::stop,
            this::abort)) {
      service.sql().catchUpForLogin();
      new Login(login.user(), in, out)
          .authenticate(
              session, service.config(), certificateHash(), Tls.user(clientCertificate()));
      session.requireWithinLimit();
      Handover.Moved moved = serve(session, login);
      if (moved != null) {
        relay(moved);
      }
    }
  }

  private Handover.@Nullable Moved serve(SqlConnection session, Startup login) throws IOException {
    try (SqlClient opened = service.sql().connect(session.principal())) {
      attach(
          opened,
          (InetSocketAddress) socket.getRemoteSocketAddress(),
          (InetSocketAddress) socket.getLocalSocketAddress());
      opened.activity().cipher(secured == null ? null : secured.getSession().getCipherSuite());
      opened.activity().certificate(clientCertificate());
      String version = service.config().text(Setting.PG_VERSION);
      if (!version.equals("auto") || login.replicates()) {
        // A subscriber leaves out the options that an older publisher would not know.
        opened.settings().start("server_version", version.equals("auto") ? "18" : version);
      }
      login.configure(opened.settings());
      opened.open(login.database());
      Handover handover = new Handover(service.sql(), opened, in, out);
      try (Backend serving = backend(session, opened, handover)) {
        if (login.replicates()) {
          serving.replicate();
          opened.movesTransactions(false);
        }
        byte[] secret = login.cancelKey(opened.activity().pid());
        key = secret;
        out.begin('K').bytes(secret).end();
        serving.ready();
        serving.run();
      }
      Handover.Moved moved = handover.moved;
      if (moved != null) {
        tunnel = moved.tunnel();
      }
      return moved;
    }
  }

  /// Serves a session that has moved here from the node to which its client is connected.
  private void resume(ServedTunnel from) throws IOException {
    Packet.Reader opening = new Packet.Reader(from.opening());
    SessionState state = SessionState.read(opening);
    try (SqlConnection session =
        new SqlConnection(
            service, clients, state.remote(), state.local(), this::stop, this::abort)) {
      session.assume(state, "postgresql");
      try (SqlClient opened = service.sql().resume(session.principal(), state)) {
        attach(opened, state.remote(), state.local());
        from.onCancel(opened::cancel);
        from.onAbandon(this::abort);
        Handover handover = new Handover(service.sql(), opened, in, out);
        try (Backend serving = backend(session, opened, handover)) {
          handover.restore(opening, serving);
          serving.run();
        }
      }
    }
  }

  private void attach(SqlClient opened, InetSocketAddress remote, InetSocketAddress local) {
    client = opened;
    opened.activity().connected(remote, local, () -> stop(opened.brokenReason()));
  }

  private Backend backend(SqlConnection session, SqlClient opened, Handover handover) {
    opened.movesTransactions(true);
    in.allow(service.config().number(Setting.MAX_REQUEST), session::charge);
    out.guard(
        opened::passBarrier,
        service.sql().rowBytesMax(),
        session::charge,
        session::chargeEssential);
    backend = new Backend(new ServerHost(service, session), handover, opened, input, in, out);
    return backend;
  }

  private void relay(Handover.Moved moved) throws IOException {
    try (Tunnel open = moved.tunnel()) {
      if (farewell != null) {
        throw new FatalException(farewell, true);
      }
      new Relay(open).run(moved.messages(), in.source(), out.target(), service.sql().workers());
    }
    stoppedAt = System.nanoTime();
    farewell = new SqlException(SqlState.ADMIN_SHUTDOWN, "the leader has ended the session");
    try {
      drain();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "A forwarded connection ended", e);
    }
  }

  /// Answers requests for encryption, and returns the code of the first other message.
  private int negotiate() throws IOException {
    for (int requests = 0; ; requests++) {
      in.nextUntyped();
      int code = in.integer();
      if (code != Startup.TLS_REQUEST && code != Startup.GSS_REQUEST) {
        return code;
      }
      // Someone on the path could have added bytes that would later count as encrypted.
      if (requests == 2 || secured != null || in.hasBuffered()) {
        throw new FatalException(
            SqlState.PROTOCOL_VIOLATION, "unexpected data with a request for encryption");
      }
      boolean accepted = code == Startup.TLS_REQUEST && tls != null;
      socket.getOutputStream().write(accepted ? 'S' : 'N');
      if (accepted) {
        SSLSocket layer = requireNonNull(tls).accept(socket);
        secured = layer;
        input = new InterruptibleInput(layer.getInputStream(), service.sql().workers());
        in = reader(input);
        out = writer(layer);
      }
    }
  }

  private @Nullable X509Certificate clientCertificate() {
    return secured == null ? null : Tls.client(secured.getSession());
  }

  /// Returns the channel binding data of RFC 5929, or null if there is none.
  private byte @Nullable [] certificateHash() {
    if (secured == null) {
      return null;
    }
    X509Certificate certificate = (X509Certificate) secured.getSession().getLocalCertificates()[0];
    Matcher digest =
        Pattern.compile("(?i)(?:SHA(224|256|384|512)|SHA1|MD5)with.*")
            .matcher(certificate.getSigAlgName());
    try {
      return digest.matches()
          ? MessageDigest.getInstance("SHA-" + Objects.requireNonNullElse(digest.group(1), "256"))
              .digest(certificate.getEncoded())
          : null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  void cancel(byte[] presented) {
    SqlClient open = client;
    if (open != null && MessageDigest.isEqual(presented, key)) {
      Tunnel moved = tunnel;
      if (moved == null) {
        open.cancel();
      } else {
        moved.cancel();
      }
    }
  }

  void checkTimeouts(long now, ServerConfig config) {

    if (farewell != null) {
      if (now - stoppedAt > LINGER_NANOS) {
        abort();
      }
    } else if (client == null) {
      if (exceeds(now - openedAt, config.number(Setting.LOGIN_TIMEOUT))) {
        abort();
      }
    } else if (liveness.isLost(client, input, config, now)) {
      reportLoss(requireNonNull(client).activity());
      stop();
      abort();
    } else if (tunnel != null) {
      return;
    } else if (exceeds(timeouts.idleNanos(now), config.number(Setting.IDLE_TIMEOUT))) {
      stop(new SqlException(SqlState.ADMIN_SHUTDOWN, "the connection was idle for too long"));
    } else {
      timeouts.check(requireNonNull(client), now);
    }
  }

  private static void reportLoss(Activity session) {
    session.report(Incident.CLIENT_LOST, () -> "connection to client lost; " + session.describe());
  }

  /// Cancels the running statement, and closes after telling the client why.
  void stop() {
    stop(new SqlException(SqlState.ADMIN_SHUTDOWN, "the server is closing this connection"));
  }

  private void stop(SqlException reason) {
    if (farewell == null) {
      stoppedAt = System.nanoTime();
      farewell = reason;
      endSession();
      try {
        socket.shutdownInput();
      } catch (IOException _) {
        abort();
      }
    }
  }

  private void endSession() {
    SqlClient open = client;
    if (open != null) {
      open.abort();
    }
    Tunnel moved = tunnel;
    if (moved != null) {
      moved.close();
    }
  }

  /// Closes at once.
  void abort() {
    endSession();
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot close a socket", e);
    }
  }
}
