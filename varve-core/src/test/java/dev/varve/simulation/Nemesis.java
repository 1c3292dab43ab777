package dev.varve.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Injects random faults. Each seed enables only some kinds, at its own rate, because a run with
/// all of them rarely gets far into a protocol.
public final class Nemesis {
  private final Simulation simulation;
  private final Network network;
  private final List<Node> nodes;
  private final List<Runnable> faults = new ArrayList<>();
  private boolean active;

  public Nemesis(Simulation simulation, List<Node> nodes, List<? extends ReplicatedLog<?>> logs) {
    this.simulation = simulation;
    this.nodes = nodes;
    network = simulation.network();
    List<Runnable> kinds =
        List.of(
            this::crash,
            this::partition,
            () -> simulation.pick(nodes).pause(outage()),
            () -> simulation.pick(nodes).stepClock(),
            () -> simulation.pick(logs).elect());
    kinds.stream().filter(_ -> simulation.chance(0.6)).forEach(faults::add);
  }

  /// Runs the simulation with faults. Then heals the network and starts the nodes that are down.
  /// Pauses and delayed messages end by themselves.
  public void runFor(Duration time) {
    active = true;
    network.inject(new Network.Faults(rate(), rate(), rate()));
    repeat(simulation.millis(100, 2000));
    simulation.runFor(time);
    active = false;
    network.inject(Network.Faults.NONE);
    network.heal();
    nodes.forEach(Node::restart);
  }

  /// Injects a fault as the next event, during [#runFor]. A scenario calls this at critical steps.
  public void strike() {
    if (active && !faults.isEmpty()) {
      simulation.after(Duration.ZERO, simulation.pick(faults));
    }
  }

  private void repeat(Duration mean) {
    simulation.after(
        Duration.ofNanos(simulation.random().nextLong(2 * mean.toNanos())),
        () -> {
          if (active) {
            strike();
            repeat(mean);
          }
        });
  }

  private double rate() {
    return simulation.pick(List.of(0.0, 0.0, 0.005, 0.03));
  }

  private Duration outage() {
    return simulation.millis(10, 4000);
  }

  private void crash() {
    for (Node node : simulation.chance(0.1) ? nodes : List.of(simulation.pick(nodes))) {
      node.crash();
      simulation.after(outage(), node::restart);
    }
  }

  private void partition() {
    if (simulation.chance(0.3)) {
      network.cut(simulation.pick(nodes), simulation.pick(nodes));
    } else {
      List<Node> side = nodes.stream().filter(_ -> simulation.chance(0.4)).toList();
      network.partition(side, nodes.stream().filter(node -> !side.contains(node)).toList());
    }
    simulation.after(outage(), network::heal);
  }
}
