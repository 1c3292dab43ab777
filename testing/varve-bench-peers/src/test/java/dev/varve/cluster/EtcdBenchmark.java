package dev.varve.cluster;

import dev.varve.cluster.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Compares three nodes with three of etcd. `docs/benchmarks/cluster.md` describes the method.
final class EtcdBenchmark {
  private static final int ROUNDS = 3;
  private static final Duration SAMPLE = Duration.ofSeconds(2);

  private record Case(boolean writes, int clients) {}

  private static final List<Case> CASES =
      List.of(new Case(true, 64), new Case(true, 1), new Case(false, 64), new Case(false, 1));

  private EtcdBenchmark() {}

  public static void main(String[] arguments) throws IOException {
    Path root = Files.createTempDirectory("varve-cluster-bench");
    try (ProcessCluster cluster =
        new ProcessCluster(root, System.getProperty("varve.cluster.jvm", "-server"), null)) {
      speed(cluster, root);
    }
    Disk.delete(root);
  }

  private static void speed(ProcessCluster cluster, Path root) {
    try (EtcdCluster etcd = new EtcdCluster(root)) {
      Function<Case, LoadClient.Result> ours =
          each ->
              LoadClient.measure(
                  LoadClient.Resp::new,
                  cluster.port(cluster.awaitHealthy()),
                  each.clients,
                  each.writes,
                  SAMPLE);
      Function<Case, LoadClient.Result> theirs =
          each ->
              LoadClient.measure(
                  LoadClient.Etcd::new, etcd.leaderPort(), each.clients, each.writes, SAMPLE);

      fill(LoadClient.Etcd::new, etcd.leaderPort());
      fill(LoadClient.Resp::new, cluster.port(cluster.awaitHealthy()));
      for (Case each : CASES) {
        System.out.printf(
            "first round: %s  Varve %d/s  etcd %d/s%n",
            each, ours.apply(each).perSecond(), theirs.apply(each).perSecond());
      }
      for (int round = 0; round < Integer.getInteger("warmups", 15); round++) {
        System.out.println(
            "warm-up: " + CASES.stream().map(ours).map(LoadClient.Result::perSecond).toList());
      }
      for (Case each : CASES) {
        List<LoadClient.Result> varve = new ArrayList<>();
        List<LoadClient.Result> peer = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
          varve.add(ours.apply(each));
          peer.add(theirs.apply(each));
        }
        System.out.println(each + "  Varve " + summary(varve) + "  etcd " + summary(peer));
      }
    }
  }

  /// Writes every key, since a read that finds no value counts as an error.
  private static void fill(Function<LoadClient.Run, LoadClient> product, int port) {
    long seconds = 4;
    while (LoadClient.measure(product, port, 64, true, Duration.ofSeconds(seconds)).perSecond()
            * seconds
        < LoadClient.KEYS * 1.1) {
      seconds *= 2;
    }
  }

  private static String summary(List<LoadClient.Result> results) {
    results.sort(Comparator.comparingLong(LoadClient.Result::perSecond));
    LoadClient.Result median = results.get(ROUNDS / 2);
    return "%d/s (%d to %d), p99 %.1f ms, %d errors"
        .formatted(
            median.perSecond(),
            results.getFirst().perSecond(),
            results.getLast().perSecond(),
            median.p99Millis(),
            results.stream().mapToLong(LoadClient.Result::errors).sum());
  }
}
