package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.StoreStats;
import dev.varve.server.admin.StoreWatch;
import dev.varve.server.command.Args;
import dev.varve.server.command.InlineWords;
import dev.varve.server.reply.CommandException;
import dev.varve.server.service.Service;
import dev.varve.server.stats.LatencyHistogram;
import dev.varve.server.stats.ServerStats;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/// The requests of the workbench for statistics and Redis commands.
final class AdminApi {
  private AdminApi() {}

  static Response status(Service service, Health health, History history) {
    ServerStats stats = service.stats();
    StoreStats store = service.store().stats();
    Runtime runtime = Runtime.getRuntime();
    Optional<Health.Counts> counts = health.counts();
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("time", System.nanoTime() / 1e9);
    status.put("problems", health.problems(counts));
    status.put("keys", counts.map(Health.Counts::keys).orElse(List.of()));
    status.put("calls", stats.calls());
    status.put("clients", stats.connectedClients.get());
    status.put("latencyCounts", Metrics.counts(stats.latency()));
    status.put(
        "latencyBounds", Arrays.copyOf(Metrics.boundSeconds(), LatencyHistogram.BUCKETS - 1));
    status.put("heapBytes", runtime.totalMemory() - runtime.freeMemory());
    status.put("sample", history.latest());
    status.put("store", store);
    status.put("replicas", service.replicas());
    // The permission to read statistics does not cover the names of keys.
    Optional.ofNullable(service.layout())
        .ifPresent(each -> status.put("layout", each.withoutHotKeys()));
    status.put("schedules", service.maintenance().schedules());
    status.put("site", service.lastSiteStatus());
    status.put("keyspaces", StoreWatch.keyspaces(service.store(), store));
    return Response.json(status);
  }

  /// Runs `{"db": 0, "lines": ["GET key"]}` in a new session and returns an array of replies.
  ///
  /// The array `expected` may have the replies of the first lines. The first that differs is the
  /// last to run.
  static Response commands(Peer peer, Request request) {
    JsonNode body = request.json();
    int db = body.path("db").asInt();
    List<Args> commands = new ArrayList<>();
    try {
      for (JsonNode line : body.required("lines")) {
        commands.add(
            new Args(InlineWords.split(line.asString().getBytes(UTF_8)).toArray(byte[][]::new)));
      }
    } catch (CommandException e) {
      throw new Rejection(400, String.valueOf(e.getMessage()));
    }
    return peer.withSession(
        request,
        run -> {
          if (db != 0) {
            Peer.require(run.apply(Args.of("SELECT", "" + db)), 400);
          }
          JsonNode expected = body.path("expected");
          ReplyJson json = new ReplyJson();
          ArrayNode replies = JsonMapper.shared().createArrayNode();
          for (Args command : commands) {
            JsonNode wanted = expected.get(replies.size());
            JsonNode reply = JsonMapper.shared().valueToTree(json.convert(run.apply(command)));
            replies.add(reply);
            if (wanted != null && !wanted.equals(reply)) {
              break;
            }
          }
          return Response.json(replies);
        });
  }
}
