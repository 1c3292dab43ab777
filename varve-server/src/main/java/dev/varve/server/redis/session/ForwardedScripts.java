package dev.varve.server.redis.session;

import dev.varve.server.forward.Frames;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.ScriptSession;
import dev.varve.server.sql.SessionState;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.concurrent.CompletionException;

/// Runs the `SQL` commands of a Redis client that is connected to another node.
record ForwardedScripts(RedisService service) {
  private static final System.Logger LOG = System.getLogger(ForwardedScripts.class.getName());

  void accept(ServedTunnel tunnel) {
    service.sql.workers().execute(() -> serve(tunnel));
  }

  private void serve(ServedTunnel tunnel) {
    try (tunnel) {
      try {
        run(tunnel, SessionState.read(new Packet.Reader(tunnel.opening())));
      } catch (SqlException e) {
        refuse(tunnel, e);
      } catch (CommandException full) {
        refuse(
            tunnel,
            new SqlException(SqlState.TOO_MANY_CONNECTIONS, "the leader has reached max-clients"));
      }
    } catch (IOException | CompletionException e) {
      LOG.log(System.Logger.Level.DEBUG, "A forwarded session ended", e);
    }
  }

  private void run(ServedTunnel tunnel, SessionState state) throws IOException {
    try (SqlConnection session =
        new SqlConnection(
            service.server,
            service,
            state.remote(),
            state.local(),
            tunnel::close,
            tunnel::abandon)) {
      session.assume(state, "forwarded");
      try (ScriptSession script = ScriptSession.resume(service.sql, session.principal(), state)) {
        tunnel.onCancel(script::cancel);
        tunnel.onAbandon(script::close);
        while (true) {
          Packet.Reader request = new Packet.Reader(Frames.read(tunnel.getInputStream()));
          reply(tunnel, script.perform(request.list(request::bytes)));
        }
      }
    }
  }

  private static void refuse(ServedTunnel tunnel, SqlException reason) throws IOException {
    var _ = Frames.read(tunnel.getInputStream());
    reply(tunnel, ScriptSession.failure(reason, -1, false));
  }

  private static void reply(ServedTunnel tunnel, Reply reply) throws IOException {
    Frames.write(tunnel.getOutputStream(), new Packet().reply(reply).toBytes());
  }
}
