package dev.varve.cluster.site;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.cluster.task.Tasks;
import dev.varve.simulation.Node;
import dev.varve.simulation.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster with fixed shards, each of whose nodes runs the production [Site].
final class SimulatedSite {
  final List<Node> nodes;
  final List<SimulatedGroup> groups;
  private final Simulation run;
  private final SiteScenario scenario;
  private final List<Member> members;
  private final Stored<State> state = new Stored<>("state", State.class, State.INITIAL);

  SimulatedSite(Simulation run, SiteScenario scenario, String name, int shards) {
    this.run = run;
    this.scenario = scenario;
    nodes =
        IntStream.range(0, run.chance(0.3) ? 1 : 3).mapToObj(id -> run.node(name + id)).toList();
    members =
        nodes.stream()
            .map(node -> new Member(node.id() + 1, address(node), 1, Member.Goal.VOTER, ""))
            .toList();
    groups =
        IntStream.range(0, shards)
            .mapToObj(id -> new SimulatedGroup(run, id, nodes, scenario::onCommit))
            .toList();
    nodes.forEach(
        node -> node.onStart(() -> scenario.hosts.put(address(node), new NodeHost(node))));
  }

  static Address address(Node node) {
    return new Address(node.toString(), 1);
  }

  /// Returns the committed state.
  State state() {
    return state.read(groups.getFirst().truth);
  }

  /// Returns the numbers of the committed writes.
  Set<Integer> writes() {
    Set<Integer> writes = new TreeSet<>();
    groups.forEach(
        group ->
            group
                .truth
                .map(MapData.KEYS)
                .keySet()
                .forEach(key -> writes.add(ByteBuffer.wrap(key).getInt())));
    return writes;
  }

  /// One life of a node.
  final class NodeHost implements Host {
    final Site site;
    private final Node node;
    private final SimulatedTasks tasks;
    private BiFunction<byte[], Boolean, CompletableFuture<byte[]>> handler;

    NodeHost(Node node) {
      this.node = node;
      tasks = new SimulatedTasks(run, node);
      site = new Site(this);
      site.start();
    }

    @Override
    public Shard replica(int shard) {
      return groups.get(shard).on(node);
    }

    @Override
    public @Nullable Address leader(int shard) {
      return groups
          .get(shard)
          .log
          .leaderKnownTo(node)
          .filter(other -> other != node)
          .map(SimulatedSite::address)
          .orElse(null);
    }

    @Override
    public List<Member> members() {
      return members;
    }

    @Override
    public Tasks tasks() {
      return tasks;
    }

    /// The time limit is short, so that requests often outlive their callers.
    @Override
    public CompletableFuture<byte[]> call(
        Address to, boolean isMember, byte[] request, Duration limit) {
      return tasks.call(
          scenario.hosts.get(to).node,
          Duration.ofSeconds(1),
          () -> scenario.hosts.get(to).handler.apply(request, isMember));
    }

    @Override
    public void listen(BiFunction<byte[], Boolean, CompletableFuture<byte[]>> given) {
      handler = given;
    }

    @Override
    public Set<Integer> shards() {
      return new TreeSet<>(IntStream.range(0, groups.size()).boxed().toList());
    }

    /// Stands in for the transaction that locks all shards.
    @Override
    public Map<Integer, Long> cut() {
      node.sleep(run.millis(1, 20));
      Map<Integer, Long> cut = new TreeMap<>();
      shards().forEach(shard -> cut.put(shard, groups.get(shard).truth.applied()));
      return cut;
    }

    @Override
    public void createShards(Set<Integer> shards) {
      run.fail(new AssertionError("both sites have the same shards"));
    }

    @Override
    public void adoptLayout(Layout layout) {
      run.check(layout.equals(Layout.INITIAL), layout::toString);
    }

    @Override
    public void reached(String step) {
      run.trace(() -> node + " " + step + " " + state());
      scenario.disturb();
    }
  }
}
