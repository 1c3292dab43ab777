package dev.varve.server.http;

import dev.varve.server.login.Identity;
import dev.varve.server.service.Service;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;

/// The requests that send a file in pieces, preview it and load it, or that write and fetch a clip.
/// Each names its file by `id`.
final class UploadApi {
  static final String PATH = "/api/upload";

  private static final int UPLOADS_PER_USER = 4;

  private final Service service;
  private final Leases<Transfer> transfers =
      new Leases<>("upload", UPLOADS_PER_USER, System::nanoTime);

  UploadApi(Service service) {
    this.service = service;
  }

  Response handle(Peer peer, Request request) {
    String action = request.path().substring(PATH.length());
    Identity user = peer.identify(request);
    try {
      return Response.json(
          action.equals("/append")
              ? append(user, request)
              : handle(peer, user, action, request.json()));
    } catch (SqlException e) {
      throw new Rejection(e.state() == SqlState.INSUFFICIENT_PRIVILEGE ? 403 : 422, e.reason());
    }
  }

  private Object append(Identity user, Request request) {
    request.requireType("application/octet-stream");
    String offset = request.header("Upload-Offset");
    if (!offset.matches("\\d{1,18}")) {
      throw new Rejection(400, "the header Upload-Offset must be a number of bytes");
    }
    return transfers.use(
        user,
        request.header("Upload-Id"),
        transfer -> transfer.append(Long.parseLong(offset), request.body()));
  }

  private Object handle(Peer peer, Identity user, String action, JsonNode body) {
    String id = body.required("id").asString();
    Transfer found = transfers.find(user, id);
    switch (action) {
      case "" -> {
        String name = body.required("name").asString();
        long size = body.required("size").asLong();
        transfers.open(user, id, () -> new Transfer(service, user, peer, name, size));
      }
      case "/preview" -> {
        return read(peer, user, body, Transfer::preview);
      }
      case "/load" -> {
        int seen = body.path("seen").asInt(Integer.MAX_VALUE);
        return read(peer, user, body, (transfer, options) -> transfer.load(options, seen));
      }
      case "/mcap" -> {
        return read(peer, user, body, Transfer::writeMcap);
      }
      case "/read" -> {
        return transfers.use(user, id, transfer -> transfer.read(body.required("offset").asLong()));
      }
      case "/progress" -> {
        return found == null ? Map.of() : found.progress();
      }
      case "/cancel" -> {
        if (found != null) {
          found.cancel();
        }
      }
      case "/close" -> transfers.close(user, id);
      default -> throw new Rejection(404, "not found");
    }
    return true;
  }

  private Object read(
      Peer peer, Identity user, JsonNode body, BiFunction<Transfer, List<String>, Object> job) {
    List<String> options = body.path("options").valueStream().map(JsonNode::asString).toList();
    return transfers.use(
        user,
        body.required("id").asString(),
        transfer -> {
          transfer.useDatabase(SqlApi.database(body));
          return peer.onSqlWorker(transfer::cancel, () -> job.apply(transfer, options));
        });
  }

  void closeIdle() {
    transfers.closeIdle();
  }

  void close() {
    transfers.close();
  }
}
