package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Distributed tables in a cluster of one node: as its shards change, and in its backups.
@Tag("soak")
final class DistributedSqlTest {
  @TempDir Path root;

  private static List<Integer> prepare(TestCluster cluster) {
    cluster.memory = "64MiB";
    cluster.pgPorts = List.of(Nodes.freePort());
    return cluster.pgPorts;
  }

  @Test
  void rows_follow_the_layout_and_a_backup_splits_no_transaction() throws IOException {
    try (TestCluster old = new TestCluster(root.resolve("old"));
        TestCluster next = new TestCluster(root.resolve("new"))) {
      List<Integer> ports = prepare(old);
      old.add(0, false);
      old.awaitHealthy(1);
      SqlBank bank = new SqlBank(ports, 1);
      try (bank) {
        bank.awaitProgress();
        old.rebalance("SHARDS 3");
        bank.awaitProgress();
        old.rebalance("SHARDS 2");
        assertEquals(2, old.node(0).layout().shards().stream().filter(s -> s.shard() > 0).count());

        // The cut finds a transaction that is decided, and still only an intent on some shard.
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> cut = new CompletableFuture<>();
        old.onStep =
            step -> {
              if (step.equals("sql-resolving") && held.complete(null)) {
                cut.completeOnTimeout(null, 10, TimeUnit.SECONDS).join();
              } else if (step.equals("backup-cut")) {
                cut.complete(null);
              }
            };
        held.join();
        ClusterBackupTest.backUp(old, 0);
        bank.awaitProgress();
      }
      bank.check();
      old.stop(0);

      List<Integer> restored = prepare(next);
      ClusterBackupTest.copy(old.backups(0), next.backups(0));
      ClusterBackupTest.restore(next, 1, 1);
      SqlBank.checkBalances(restored);
    }
  }
}
