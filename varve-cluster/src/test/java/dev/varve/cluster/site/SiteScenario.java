package dev.varve.cluster.site;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.net.Address;
import dev.varve.kv.Change;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.CommandException;
import dev.varve.simulation.Nemesis;
import dev.varve.simulation.Node;
import dev.varve.simulation.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An operator pairs two sites and exchanges their roles, under faults and while clients try to
/// write to both. In some runs the operator also forces failovers, which may lose writes.
final class SiteScenario {
  /// Plays one run.
  static final class Play implements Consumer<Simulation> {
    @Override
    public void accept(Simulation run) {
      new SiteScenario(run).play();
    }
  }

  /// @param earlier how many writes were acknowledged when this one began
  private record Write(int number, int earlier) {}

  final Map<Address, SimulatedSite.NodeHost> hosts = new HashMap<>();
  private final Simulation run;
  private final List<SimulatedSite> sites;
  private final Nemesis nemesis;
  private final List<Write> acknowledged = new ArrayList<>();
  private final Set<Integer> numbers = new HashSet<>();
  private final boolean mayForce;
  private final Map<SimulatedSite, State.Role> roles = new HashMap<>();
  private int commands;
  private int failovers;
  private int writesBeforeFailover = Integer.MAX_VALUE;
  private boolean paired;
  private boolean operating = true;

  private SiteScenario(Simulation run) {
    this.run = run;
    int shards = run.random().nextInt(1, 4);
    sites =
        Stream.of("east", "west").map(name -> new SimulatedSite(run, this, name, shards)).toList();
    nemesis =
        new Nemesis(
            run,
            sites.stream().flatMap(site -> site.nodes.stream()).toList(),
            sites.stream().flatMap(site -> site.groups.stream()).map(group -> group.log).toList());
    mayForce = run.chance(0.4);
  }

  private SimulatedSite other(SimulatedSite site) {
    return sites.get(1 - sites.indexOf(site));
  }

  private void play() {
    repeat(
        2,
        100,
        () -> {
          var _ =
              write(
                  paired ? run.pick(sites) : sites.getFirst(),
                  run.random().nextInt(sites.getFirst().groups.size()));
        });
    run.runFor(run.millis(50, 1000));
    for (int tries = 0; !paired; tries++) {
      assertTrue(tries < 10, "no pairing");
      follow(sites.getLast());
      var _ = run.runUntil(Duration.ofSeconds(10), () -> paired);
    }
    repeat(100, 2000, this::operate);
    nemesis.runFor(Duration.ofSeconds(5));
    operating = false;
    for (int tries = 0; !hasConverged(); tries++) {
      assertTrue(
          tries < 240,
          () ->
              "no convergence: "
                  + sites.stream().map(site -> site.state() + " " + site.writes()).toList());
      sites.stream()
          .filter(site -> commands == 0 && site.state().role() == State.Role.FENCED)
          .forEach(this::follow);
      run.runFor(Duration.ofMillis(500));
    }
  }

  /// Returns whether every shard of one site takes a write, and the other site then has its data.
  private boolean hasConverged() {
    for (SimulatedSite site : sites) {
      if (site.state().role() == State.Role.PRIMARY
          && other(site).state().role() == State.Role.STANDBY) {
        CompletableFuture<?> written =
            CompletableFuture.allOf(
                IntStream.range(0, site.groups.size())
                    .mapToObj(shard -> write(site, shard))
                    .toArray(CompletableFuture<?>[]::new));
        run.runFor(Duration.ofMillis(500));
        return written.state() == Future.State.SUCCESS
            && site.writes().equals(other(site).writes());
      }
    }
    return false;
  }

  private void repeat(int leastMillis, int mostMillis, Runnable action) {
    run.after(
        run.millis(leastMillis, mostMillis),
        () -> {
          if (operating) {
            action.run();
            repeat(leastMillis, mostMillis, action);
          }
        });
  }

  /// Writes on a node that believes that it leads. Only the guard of the proposer is asked, as for
  /// a command that was admitted earlier.
  private CompletableFuture<?> write(SimulatedSite site, int shard) {
    SimulatedGroup group = site.groups.get(shard);
    List<Node> leaders =
        site.nodes.stream().filter(node -> node.isRunning() && group.on(node).leads()).toList();
    Node node = run.pick(leaders.isEmpty() ? site.nodes : leaders);
    Write write = new Write(unusedNumber(), acknowledged.size());
    List<Change> changes =
        List.of(
            new Change.Put(
                MapData.KEYS, ByteBuffer.allocate(4).putInt(write.number).array(), new byte[0]));
    try {
      hosts.get(SimulatedSite.address(node)).site.checkWrite(group.on(node), changes);
    } catch (CommandException e) {
      return CompletableFuture.failedFuture(e);
    }
    return group
        .on(node)
        .propose(group.on(node).term(), changes)
        .thenRun(
            () -> {
              acknowledged.add(write);
              run.trace(() -> node + " acknowledges " + write + " in shard " + shard);
              run.check(
                  !paired
                      || failovers > 0
                      || other(site).state().role().follows()
                      || other(site).state().role() == State.Role.HANDING_OVER,
                  () -> "two writable sites");
            });
  }

  /// Keys are in random order, so that a full copy misses some that are written while it runs.
  private int unusedNumber() {
    int number = run.random().nextInt(1_000_000);
    return numbers.add(number) ? number : unusedNumber();
  }

  /// Checks the data of a site that becomes the primary.
  void onCommit() {
    for (SimulatedSite site : sites) {
      State.Role role = site.state().role();
      if (roles.put(site, role) == State.Role.PROMOTING && role == State.Role.PRIMARY) {
        Set<Integer> present = site.writes();
        List<Write> ordered = acknowledged.stream().limit(writesBeforeFailover).toList();
        // After a failover, a write must be present only if one that began after it is.
        int required =
            failovers == 0
                ? ordered.size()
                : ordered.stream()
                    .filter(write -> present.contains(write.number))
                    .mapToInt(Write::earlier)
                    .max()
                    .orElse(0);
        ordered
            .subList(0, required)
            .forEach(
                write ->
                    run.check(
                        present.contains(write.number),
                        () -> (failovers == 0 ? "lost " : "inconsistent cut without ") + write));
        writesBeforeFailover = failovers == 0 ? writesBeforeFailover : ordered.size();
      }
    }
  }

  /// Sometimes injects a fault or a command between two steps of a change of role.
  void disturb() {
    if (run.chance(0.2)) {
      nemesis.strike();
    } else if (paired && operating && run.chance(0.2)) {
      operate();
    }
  }

  private void operate() {
    SimulatedSite site = run.pick(sites);
    if (run.chance(0.15)) {
      SimulatedGroup group = run.pick(site.groups);
      group.truncated = group.truth.applied();
    } else if (mayForce && run.chance(0.3)) {
      failovers++;
      command(site, "failover", Site::failOver);
    } else if (site.state().role() == State.Role.FENCED) {
      follow(site);
    } else {
      command(site, "switchover", Site::switchOver);
    }
  }

  private void follow(SimulatedSite site) {
    List<String> peers =
        other(site).nodes.stream().map(node -> SimulatedSite.address(node).toString()).toList();
    command(site, "follow", each -> each.follow(peers, true));
  }

  private void command(SimulatedSite site, String name, Consumer<Site> command) {
    Node node = run.pick(site.nodes);
    node.spawn(
        () -> {
          run.trace(() -> name + " on " + node);
          commands++;
          try {
            command.accept(hosts.get(SimulatedSite.address(node)).site);
            paired = true;
          } catch (UsageException | CommandException e) {
            run.trace(() -> name + " on " + node + ": " + e);
          } finally {
            commands--;
          }
        });
  }
}
