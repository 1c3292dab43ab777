package dev.varve.cluster.control;

import dev.varve.cluster.balance.Layout.State;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.task.Tasks;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// On the leader of shard 0, changes the layout: on request, and to replace nodes that are dead or
/// leaving. The shards' leaders and the [Mover] carry the changes out.
///
/// @threads safe; the methods block
public final class Controller {
  private static final System.Logger LOG = System.getLogger(Controller.class.getName());
  private static final int SHARDS_MAX = 256;
  public static final int REPLICAS_MAX = 7;

  /// Each costs threads, memory and heartbeats.
  public static final int SEATS_PER_NODE_MAX = 32;

  private static final int MIGRATIONS_MAX = 1024;

  private final Host host;
  private final Tasks tasks;
  private final Tasks.Mutex updates;
  private final Duration replaceAfter;
  private final Map<Integer, Long> seenAt = new ConcurrentHashMap<>();

  public Controller(Host host, Tasks tasks, Duration replaceAfter) {
    this.host = host;
    this.tasks = tasks;
    this.replaceAfter = replaceAfter;
    updates = tasks.mutex();
  }

  public Layout layout() {
    return host.layout();
  }

  /// Replicates a change of the current layout, and returns the result.
  public Layout update(UnaryOperator<Layout> change) {
    return updates.holding(() -> {
      long term = host.leadingTerm();
      Layout before = layout();
      Layout after = change.apply(before);
      if (!after.equals(before)) {
        host.save(term, after);
      }
      return after;
    });
  }

  public Layout edit(Consumer<Layout.Draft> change) {
    return update(layout -> layout.edit(change));
  }

  /// Places a shard whose id another site has chosen.
  public void addShard(Layout.Draft draft, int id) {
    new Planner(layout(), draft, host, this::state).add(id);
  }

  private State state(Member node) {
    if (host.isReachable(node)) {
      return layout().leaving().contains(node.id()) ? State.LEAVING : State.UP;
    }
    boolean overdue =
        tasks.nanoTime() - seenAt.getOrDefault(node.id(), tasks.nanoTime())
            > replaceAfter.toNanos();
    return overdue || layout().leaving().contains(node.id()) ? State.DEAD : State.DOWN;
  }

  /// Does the periodic work.
  public void tick() {
    for (Member node : host.members()) {
      if (!host.leads() || host.isReachable(node) || !seenAt.containsKey(node.id())) {
        seenAt.put(node.id(), tasks.nanoTime());
      }
    }
    if (!host.leads() || layout().shards().isEmpty()) {
      return;
    }
    try {
      edit(draft -> List.copyOf(draft.shards.values()).forEach(shard -> settle(draft, shard)));
      if (!host.isFormed()) {
        return; // After a restore or a recovery, the nodes of some seats are yet to arrive.
      }
      edit(this::retireDeadNode);
      update(base -> base.edit(draft -> repair(base, draft)));
      removeVacatedNode();
    } catch (NotCommittedException | CommandException | UsageException e) {
      LOG.log(System.Logger.Level.DEBUG, "The layout is unchanged for now", e);
    } catch (IllegalArgumentException | IllegalStateException e) {
      // Serving the data does not depend on planning, so this must not stop the node.
      LOG.log(System.Logger.Level.WARNING, "Cannot plan the shards' placement: " + e);
    }
  }

  /// Records what a shard's leader has achieved.
  private void settle(Layout.Draft draft, Layout.Shard shard) {
    boolean mayDelete = host.isWritable();
    Host.Group lead = host.group(shard.id()).orElse(null);
    if (lead == null) {
      if (shard.founder() > 0 && hasLostFounder(shard) && mayDelete) {
        draft.shards.remove(shard.id());
        draft.migrations.removeIf(each -> each.to() == shard.id() || each.from() == shard.id());
      }
      return;
    }
    draft.put(
        new Layout.Shard(
            shard.id(),
            0,
            shard.leader(),
            shard.draining(),
            shard.seats().stream().filter(seat -> !lead.gone().contains(seat.id())).toList()));
    boolean unused =
        layout().slotsOf(shard.id()) == 0
            && draft.migrations.stream()
                .noneMatch(each -> each.from() == shard.id() || each.to() == shard.id());
    if (mayDelete
        && shard.draining()
        && unused
        && !host.mayHoldRows(shard.id())
        && isQuiet(shard.id())) {
      draft.shards.remove(shard.id());
    }
  }

  /// Asks the leader, since a report may be older than the shard's last decision.
  private boolean isQuiet(int shard) {
    return tasks
        .done(host.send(Request.IN_DOUBT.to(shard)))
        .handle((in, error) -> error == null && in.reply().equals(Reply.EMPTY))
        .join();
  }

  private boolean hasLostFounder(Layout.Shard shard) {
    return shard.seats().stream()
        .filter(seat -> seat.id() == shard.founder())
        .noneMatch(seat ->
            host.members().stream()
                .anyMatch(node -> node.id() == seat.node() && state(node) != State.DEAD));
  }

  /// A dead node leaves if enough others remain for all replicas.
  private void retireDeadNode(Layout.Draft draft) {
    List<Member> voters =
        host.members().stream().filter(node -> node.goal() == Member.Goal.VOTER).toList();
    if (voters.stream().filter(node -> state(node) == State.UP).count()
        >= Math.max(3, draft.replicas)) {
      voters.stream()
          .filter(node -> state(node) == State.DEAD && draft.leaving.add(node.id()))
          .forEach(node ->
              LOG.log(
                  System.Logger.Level.WARNING,
                  "Replacing " + node.address() + ", which is unreachable"));
    }
  }

  private void repair(Layout base, Layout.Draft draft) {
    Planner planner = new Planner(base, draft, host, this::state);
    if (base.shards().stream().anyMatch(planner::needsRepair)) {
      planner.place(planner::needsRepair);
    }
  }

  private void removeVacatedNode() {
    edit(draft -> draft.leaving.retainAll(host.members().stream().map(Member::id).toList()));
    Layout layout = layout();
    host.members().stream()
        .filter(node -> layout.leaving().contains(node.id()))
        .filter(node ->
            layout.shards().stream()
                .flatMap(shard -> shard.seats().stream())
                .noneMatch(seat -> seat.node() == node.id()))
        .findFirst()
        .ifPresent(host::remove);
  }

  /// See [Sharding#rebalance].
  public List<String> rebalance(int shards, int replicas, boolean dryRun) {
    if (shards > SHARDS_MAX || replicas > REPLICAS_MAX) {
      throw new UsageException(
          "a cluster has at most " + SHARDS_MAX + " shards, of " + REPLICAS_MAX + " replicas");
    }
    List<String> lines = new ArrayList<>();
    update(base -> {
      if (!base.migrations().isEmpty()) {
        throw new UsageException("slots are migrating; wait for that to end, or cancel it");
      }
      Layout planned = base.edit(draft -> lines.addAll(plan(base, draft, shards, replicas)));
      for (Member node : host.members()) {
        if (planned.shards().stream().filter(shard -> shard.nodes().contains(node.id())).count()
            > SEATS_PER_NODE_MAX) {
          throw new UsageException(
              "a node may have at most " + SEATS_PER_NODE_MAX + " shards; add nodes");
        }
      }
      return dryRun ? base : planned;
    });
    return lines;
  }

  private List<String> plan(Layout base, Layout.Draft draft, int shards, int replicas) {
    draft.straysPaused = false;
    draft.replicas = replicas == 0 ? draft.replicas : replicas;
    Planner planner = new Planner(base, draft, host, this::state);
    if (shards != 0) {
      planner.resize(shards);
    }
    if (draft.shards.isEmpty()) {
      throw new UsageException("every node has all the data; give a number of shards to spread it");
    }
    planner.place(_ -> true);
    planner.moveSlots();
    planner.checkSpace();
    return planner.lines;
  }

  /// See [Sharding#migrate].
  public void migrate(int firstSlot, int lastSlot, int to) {
    edit(draft -> {
      if (layout().shard(to).filter(shard -> !shard.draining()).isEmpty()) {
        throw new UsageException("there is no data shard " + to + "; see 'varve cluster status'");
      }
      if (draft.migrations.size() >= MIGRATIONS_MAX
          || draft.migrations.stream()
              .anyMatch(each -> each.next() <= lastSlot && each.last() >= firstSlot)) {
        throw new UsageException("these slots, or too many others, are already migrating");
      }
      draft.straysPaused = false;
      for (LayoutStatus.Range range : draft.slots) {
        if (range.shard() != to && range.first() <= lastSlot && range.last() >= firstSlot) {
          draft.queue(
              Math.max(firstSlot, range.first()),
              Math.min(lastSlot, range.last()),
              range.shard(),
              to);
        }
      }
    });
  }

  /// See [Sharding#cancelMigrations].
  public void cancelMigrations() {
    edit(draft -> {
      draft.straysPaused =
          host.rows().filter(rows -> !Strays.of(layout(), rows).isEmpty()).isPresent();
      draft.migrations.removeIf(each -> each.stage() == Layout.Stage.QUEUED);
      draft.migrations.replaceAll(each ->
          each.stage() == Layout.Stage.SWITCHING
              ? new Layout.Migration(
                  each.id(),
                  each.first(),
                  each.end(),
                  each.from(),
                  each.to(),
                  each.next(),
                  each.end(),
                  each.attempt(),
                  each.stage(),
                  each.bytes())
              : each.at(Layout.Stage.CANCELLING, each.end(), each.attempt()));
    });
  }
}
