package dev.varve.server.http;

import static dev.varve.server.http.Browser.MARKUP;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.TestServer;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.cluster.Sites;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import java.lang.reflect.Proxy;
import java.util.List;

/// A server whose cluster returns fixed reports.
final class ReportingCluster implements AutoCloseable {
  private final Store store = Varve.inMemory();
  private final Committer committer = new LocalCommitter(store);
  volatile int slotsDone = 100;
  private final VarveServer server = VarveServer.start(store, TestServer.config(), cluster());
  final String url = "http://127.0.0.1:" + server.httpPort().orElseThrow();

  private Cluster cluster() {
    return (Cluster)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Cluster.class, Sharding.class, Sites.class},
            (self, method, _) ->
                switch (method.getName()) {
                  case "sharding", "sites" -> self;
                  case "committer" -> committer;
                  case "leads", "isFresh" -> true;
                  case "isSharded", "isBoundByQuota", "isShortOfMemory" -> false;
                  case "shards" -> List.of(0);
                  case "replicas" -> List.of(replica(0), replica(1));
                  case "layout" -> layout();
                  case "lastStatus" -> site();
                  default -> null;
                });
  }

  private static ReplicaStatus replica(int shard) {
    return new ReplicaStatus(
        shard, "0000000a", "west1", 7000, 17_000, true, "leader", "online", 2, 90, 0, 0, 0, "");
  }

  private LayoutStatus layout() {
    return new LayoutStatus(
        List.of(new LayoutStatus.Range(0, 4095, 0), new LayoutStatus.Range(4096, 16_383, 1)),
        List.of(
            new LayoutStatus.ShardLoad(0, 4096, 5, 1024, 0, List.of()),
            new LayoutStatus.ShardLoad(
                1, 12_288, 15, 2048, 900, List.of(new LayoutStatus.HotKey(MARKUP, 800)))),
        List.of(new LayoutStatus.Node("0000000a", "west1:7000", "<b>zone", "online")),
        List.of(new LayoutStatus.Move(1, 0, 4095, 0, 1, slotsDone, 4096, "copying")),
        true,
        new LayoutStatus.Identity("", 0),
        List.of());
  }

  private static SiteStatus site() {
    return new SiteStatus(
        "standby",
        3,
        List.of("west1:7000"),
        "primary",
        List.of("east1:7000"),
        1,
        new SiteStatus.Standby(false, 0, 1, 2500),
        0,
        MARKUP);
  }

  @Override
  public void close() {
    server.close();
    store.close();
  }
}
