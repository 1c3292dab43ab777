package dev.varve.server.http;

import dev.varve.server.login.Identity;
import dev.varve.server.service.Service;
import dev.varve.sql.syntax.Parser;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/// The requests of the SQL editor. Each names its session in the field `session`.
final class SqlApi {
  private static final int SESSIONS_PER_USER = 16;

  private final Service service;
  private final Leases<EditorSession> sessions =
      new Leases<>("SQL session", SESSIONS_PER_USER, System::nanoTime);

  SqlApi(Service service) {
    this.service = service;
  }

  /// Runs the statements in `sql`. A missing session is opened in `database`, unless `resume` is
  /// set because the statements rely on a transaction or setting of it.
  Response run(Peer peer, Request request) {
    Identity user = peer.identify(request);
    JsonNode body = request.json();
    String id = body.required("session").asString();
    String script = body.required("sql").asString();
    EditorSession found = sessions.find(user, id);
    if (found == null || found.hasEnded()) {
      sessions.close(user, id);
      if (!body.path("resume").asBoolean(false)) {
        sessions.open(
            user,
            id,
            () -> new EditorSession(service, user, peer, database(body), !isOwnQuery(body)));
      }
    }
    return reply(peer, user, body, session -> session.run(script));
  }

  /// Returns the next rows of the last result.
  Response next(Peer peer, Request request) {
    return reply(peer, peer.identify(request), request.json(), EditorSession::next);
  }

  /// Returns the database that a request names, or the main one.
  static String database(JsonNode body) {
    return body.path("database").asString(Parser.DATABASE);
  }

  /// The page sets `once` on its own queries, such as those of the catalog. Their session closes
  /// after the last row, and they stay out of the slow log, which polling would fill.
  private static boolean isOwnQuery(JsonNode body) {
    return body.path("once").asBoolean(false);
  }

  private Response reply(
      Peer peer, Identity user, JsonNode body, Function<EditorSession, SqlPage> work) {
    String id = body.required("session").asString();
    SqlPage page =
        sessions.use(
            user, id, session -> peer.onSqlWorker(session::cancel, () -> work.apply(session)));
    if (isOwnQuery(body) && !page.more()) {
      sessions.close(user, id);
    }
    return Response.json(page);
  }

  Response cancel(Peer peer, Request request) {
    EditorSession session =
        sessions.find(peer.identify(request), request.json().required("session").asString());
    if (session != null) {
      session.cancel();
    }
    return Response.json(session != null);
  }

  Response close(Peer peer, Request request) {
    sessions.close(peer.identify(request), request.json().required("session").asString());
    return Response.json(true);
  }

  void close() {
    sessions.close();
  }

  void closeIdle() {
    sessions.closeIdle();
  }
}
