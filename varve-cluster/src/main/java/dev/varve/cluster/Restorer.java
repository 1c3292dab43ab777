package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.control.Controller;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.TimeLimits;
import dev.varve.cluster.storage.Charter;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Restoration;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.UsageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// On the leader of shard 0, gives a data shard a new Raft group: after its majority is lost, or in
/// a cluster that is being restored.
///
/// A node first builds the shard's store. One change of the layout then replaces all seats, which
/// is the commit point: until then, the surviving replicas are untouched.
///
/// @threads safe; the methods block
final class Restorer {
  private static final System.Logger LOG = System.getLogger(Restorer.class.getName());
  private static final Duration REPORT_TIME = Duration.ofSeconds(5);
  private static final Duration ELECTION_TIME = Duration.ofSeconds(8);
  private static final Duration START_TIME = Duration.ofMinutes(1);
  private static final Duration RETRY_TIME = Duration.ofSeconds(3);

  private final Jobs jobs;
  private final Status status;
  private final ShardService sharding;
  private final Controller controller;
  private final Volumes volumes;
  private final Duration electionTime;
  private long nextAttempt = System.nanoTime();
  private String lastProblem = "";

  Restorer(Jobs jobs, Status status, ShardService sharding, Volumes volumes, TimeLimits limits) {
    electionTime = limits.stretch(ELECTION_TIME);
    this.jobs = jobs;
    this.status = status;
    this.sharding = sharding;
    this.controller = sharding.controller;
    this.volumes = volumes;
  }

  /// See [ShardBackups#recover].
  ///
  /// @param accepted runs once the shard is known to be lost, before it is replaced
  List<String> recover(
      int shard, @Nullable String series, long number, Runnable accepted, Runnable cancellation) {
    if (controller.layout().shard(shard).isEmpty()) {
      throw new UsageException("there is no data shard " + shard + "; see 'varve cluster status'");
    }
    if (sharding.site.lastStatus().paired()) {
      throw new UsageException(
          "the other site follows this shard's log; fail over to it, or run 'varve site detach'");
    }
    List<String> lines = new ArrayList<>();
    if (series == null) {
      awaitLoss(shard);
      accepted.run();
      force(shard, cancellation, lines);
    } else {
      Manifest manifest = volumes.series(series, cancellation).findWithLog(number);
      requireOwn(series, manifest);
      awaitLoss(shard);
      accepted.run();
      Member node = leastUsed(shard);
      List<String> losses =
          replace(order(shard, series, manifest, true), List.of(node), cancellation);
      lines.add(
          "restored shard %s on %s from backup %s; its writes since %s are lost"
              .formatted(shard, node.address(), manifest.number(), manifest.info().made()));
      lines.addAll(losses);
    }
    LOG.log(System.Logger.Level.WARNING, "Recovery: " + String.join("; ", lines));
    if (!Waits.until(START_TIME, () -> isServing(shard))) {
      lines.add("the shard has no leader yet; see 'varve cluster status'");
    }
    return lines;
  }

  private boolean isServing(int shard) {
    return controller.layout().shard(shard).filter(each -> each.founder() == 0).isPresent()
        && status.lead(shard).isPresent();
  }

  /// Lets the reports of a dead leader expire, and a running majority elect another.
  private void awaitLoss(int shard) {
    var _ = Waits.until(REPORT_TIME, () -> status.lead(shard).isEmpty());
    var _ = Waits.until(electionTime, () -> status.lead(shard).isPresent() || !mayElect(shard));
    requireLost(shard);
  }

  /// Seats that are yet to vote count as well, so this proves no majority.
  private boolean mayElect(int shard) {
    List<Layout.Seat> seats =
        controller.layout().shard(shard).map(Layout.Shard::seats).orElse(List.of());
    return 2 * seats.stream().filter(seat -> node(seat).isPresent()).count() >= seats.size();
  }

  private void requireLost(int shard) {
    if (status.lead(shard).isPresent()) {
      throw new UsageException("shard " + shard + " has a leader, so it needs no recovery");
    }
    Layout.Shard placed = controller.layout().shard(shard).orElse(null);
    if (placed != null
        && placed.founder() == 0
        && !placed.seats().isEmpty()
        && placed.seats().stream().allMatch(seat -> node(seat).isPresent())) {
      throw new UsageException(
          "all nodes of shard " + shard + " are running, and will elect a leader");
    }
  }

  /// Returns a seat's node if it is reachable.
  private Optional<Member> node(Layout.Seat seat) {
    return status.peers().members().stream()
        .filter(node -> node.id() == seat.node() && status.peers().isReachable(node))
        .findFirst();
  }

  private void requireOwn(String series, Manifest manifest) {
    Restoration origin = status.replicas().first().data().restoration();
    if (manifest.cluster().equals(status.formation().id())) {
      return;
    }
    if (origin == null || !manifest.cluster().equals(origin.cluster())) {
      throw new UsageException(series + " has backups of another cluster, " + manifest.cluster());
    }
    // The two clusters have given the same ids to different tables and shards since they parted.
    if (manifest.made() > origin.made()) {
      throw new UsageException(
          "backup %s is newer than the one that this cluster was restored from; use --from %s --backup %s"
              .formatted(manifest.number(), origin.name(), origin.number()));
    }
  }

  private void force(int shard, Runnable cancellation, List<String> lines) {
    record Survivor(Member node, ShardBuilder.LogEnd end) {}
    Survivor best =
        controller.layout().shard(shard).stream()
            .flatMap(each -> each.seats().stream())
            .flatMap(seat -> node(seat).stream())
            .map(node ->
                new Survivor(node, jobs.call(node, ShardBuilder.LOG_END, shard, cancellation)))
            .filter(each -> each.end.index() > 0)
            .max(
                Comparator.<Survivor>comparingLong(each -> each.end.term())
                    .thenComparingLong(each -> each.end.index()))
            .orElseThrow(() ->
                new UsageException(
                    "no reachable node has a replica of shard %s; restore it with --from NAME"
                        .formatted(shard)));
    List<String> losses = replace(order(shard, null, null, true), List.of(best.node), cancellation);
    lines.add(
        "recovered shard %s from %s, whose log ends at index %s; later writes are lost"
            .formatted(shard, best.node.address(), best.end.index()));
    lines.addAll(losses);
  }

  private Member leastUsed(int lost) {
    Layout layout = controller.layout();
    return status.peers().members().stream()
        .filter(node -> node.goal() == Member.Goal.VOTER && status.peers().isReachable(node))
        .min(
            Comparator.<Member, Boolean>comparing(node -> layout.leaving().contains(node.id()))
                .thenComparing(status.peers()::isDiskLow)
                .thenComparingLong(node ->
                    layout.shards().stream()
                        .filter(shard -> shard.id() != lost && shard.nodes().contains(node.id()))
                        .count()))
        .orElseThrow();
  }

  private ShardBuilder.Order order(
      int shard, @Nullable String series, @Nullable Manifest backup, boolean alone) {
    Layout layout = controller.layout();
    return new ShardBuilder.Order(
        shard,
        series,
        backup == null ? 0 : backup.number(),
        backup == null ? 0 : backup.made(),
        layout.slots(),
        layout.migrations().stream()
            .filter(move -> move.stage() == Layout.Stage.SWITCHING)
            .filter(move -> move.from() == shard || move.to() == shard)
            .findFirst()
            .orElse(null),
        alone ? status.replicas().first().data().applied() : 0);
  }

  /// Builds a shard on the first of `nodes` and seats it on all. Returns the losses.
  private List<String> replace(
      ShardBuilder.Order order, List<Member> nodes, Runnable cancellation) {
    int shard = order.shard();
    String[] losses = jobs.call(nodes.getFirst(), ShardBuilder.BUILD, order, cancellation);
    sharding.reached("shard-built");
    controller.edit(draft -> {
      requireLost(shard);
      if (!draft.shards.containsKey(shard)
          || !Layout.slotsOf(draft.slots, shard).equals(Layout.slotsOf(order.slots(), shard))) {
        throw new UsageException("the slots of shard " + shard + " have changed; try again");
      }
      draft.restoreShard(shard, nodes.stream().map(Member::id).toList());
    });
    return List.of(losses);
  }

  /// Advances the restore of a whole cluster, once it has its nodes. Only one thread calls this.
  void tick(Runnable cancellation) {
    Replica first = status.replicas().first();
    Restoration origin = first.data().restoration();
    Charter charter = first.data().charter();
    if (origin == null
        || !origin.pending()
        || charter == null
        || !first.leads()
        || status.replicas().voters(0).size() < charter.awaitedVoters()
        || System.nanoTime() - nextAttempt < 0) {
      return;
    }
    try {
      long term = first.committer().term();
      loadShards(origin, cancellation);
      if (controller.layout().shards().stream().allMatch(this::hasMajority)) {
        var _ = ClusterService.await(first.propose(term, List.of(ShardStore.save(origin.done()))));
        LOG.log(
            System.Logger.Level.INFO,
            "Restored backup " + origin.number() + " of " + origin.name());
      }
      status.formation().obstacle = lastProblem = "";
    } catch (RuntimeException e) {
      nextAttempt = System.nanoTime() + RETRY_TIME.toNanos();
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.log(System.Logger.Level.WARNING, "The restore is waiting: " + problem);
      }
      status.formation().obstacle = lastProblem = problem;
    }
  }

  private boolean hasMajority(Layout.Shard shard) {
    return shard.founder() == 0
        && status
            .lead(shard.id())
            .filter(lead -> 2 * lead.voters().size() > shard.nodes().size())
            .isPresent();
  }

  private void loadShards(Restoration origin, Runnable cancellation) {
    Layout layout = controller.layout();
    List<Integer> absent =
        layout.shards().stream().filter(this::isAbsent).map(Layout.Shard::id).toList();
    if (absent.isEmpty()) {
      return;
    }
    Map<Integer, Member> members = new HashMap<>();
    status.peers().members().forEach(node -> members.put(node.id(), node));
    if (!members.values().stream().allMatch(status.peers()::isReachable)) {
      throw new UsageException("a node is unreachable; start it, or join another at its address");
    }
    Manifest manifest =
        volumes.series(origin.name(), cancellation).findAgain(origin.number(), origin.made());
    List<Integer> largestFirst =
        absent.stream()
            .sorted(
                Comparator.comparingLong(
                    id -> -manifest.part(id).map(Manifest.Part::bytes).orElse(0L)))
            .toList();
    Layout planned =
        layout.edit(draft -> {
          absent.forEach(draft.shards::remove);
          largestFirst.forEach(id -> controller.addShard(draft, id));
        });
    var _ =
        jobs.forAll(
            absent,
            cancellation,
            (id, stop) ->
                replace(
                    order(id, origin.name(), manifest, false),
                    planned.shard(id).orElseThrow().nodes().stream()
                        .map(node -> requireNonNull(members.get(node)))
                        .toList(),
                    stop));
  }

  /// Returns whether no member has the shard's data.
  private boolean isAbsent(Layout.Shard shard) {
    List<Layout.Seat> holders =
        shard.isRestoring() && !shard.seats().isEmpty()
            ? shard.seats().subList(0, 1)
            : shard.seats();
    return holders.stream()
        .noneMatch(
            seat -> status.peers().members().stream().anyMatch(node -> node.id() == seat.node()));
  }
}
