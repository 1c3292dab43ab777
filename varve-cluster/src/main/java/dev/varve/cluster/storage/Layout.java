package dev.varve.cluster.storage;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// The replicated description of a cluster's shards. It is one value in shard 0.
///
/// @param nextId the next id for a seat, a migration or an attempt
/// @param replicas how many voters a data shard should have
/// @param bytesPerSecond the limit for all migrations together
/// @param shards the data shards, in ascending order
/// @param slots covers all slots, in order
/// @param migrations in order of arrival; those under way share no shard
/// @param leaving the nodes to remove once they have no seat
/// @param straysPaused true if a cancellation has stopped the rows that are away from their keys,
///   and otherwise absent
public record Layout(
    int format,
    int nextShard,
    int nextId,
    int replicas,
    long bytesPerSecond,
    List<Shard> shards,
    List<LayoutStatus.Range> slots,
    List<Migration> migrations,
    List<Integer> leaving,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean straysPaused) {
  private static final int FORMAT = 1;

  /// The layout of a cluster without data shards.
  public static final Layout INITIAL =
      new Layout(
          FORMAT,
          1,
          1,
          3,
          64 << 20,
          List.of(),
          List.of(new LayoutStatus.Range(0, Slots.COUNT - 1, 0)),
          List.of(),
          List.of(),
          null);

  /// A replica's place on a node. Its id is its Raft name and is never reused, so a node that gets
  /// a shard back cannot answer for the replica that it deleted.
  public record Seat(int id, int node, boolean leaving) {}

  /// A data shard.
  ///
  /// @param founder the seat that creates the Raft group, or 0 once the group exists. It is negated
  ///   if the group starts with restored data instead of none.
  /// @param leader the node that should lead, or 0
  /// @param draining whether to delete the shard once it has no slots
  public record Shard(int id, int founder, int leader, boolean draining, List<Seat> seats) {
    public Shard withSeats(List<Seat> changed) {
      return new Shard(id, founder, leader, draining, List.copyOf(changed));
    }

    /// Returns whether the shard has data, but no Raft group yet.
    public boolean isRestoring() {
      return founder < 0;
    }

    public Shard withLeader(int node) {
      return new Shard(id, founder, node, draining, seats);
    }

    /// Returns the nodes that are to keep a replica.
    public List<Integer> nodes() {
      return seats.stream().filter(seat -> !seat.leaving).map(Seat::node).toList();
    }
  }

  /// The stage of a migration's current chunk.
  public enum Stage {
    QUEUED,
    COPYING,
    /// The slot map has changed, and the two shards are yet to follow.
    SWITCHING,
    CANCELLING
  }

  /// A migration of the slots `first` to `last`, in chunks. The current one is `next` to `end`.
  public record Migration(
      int id,
      int first,
      int last,
      int from,
      int to,
      int next,
      int end,
      int attempt,
      Stage stage,
      long bytes) {
    /// Returns false for the migration that only takes the empty tables from a leaving shard.
    public boolean hasSlots() {
      return first <= last;
    }

    public boolean sharesShardWith(Migration other) {
      return from == other.from || from == other.to || to == other.from || to == other.to;
    }

    public Migration at(Stage changed, int chunkEnd, int currentAttempt) {
      return new Migration(
          id, first, last, from, to, next, chunkEnd, currentAttempt, changed, bytes);
    }
  }

  public static Layout parse(byte[] stored) {
    Layout layout = JsonMapper.shared().readValue(stored, Layout.class);
    if (layout.format != FORMAT) {
      throw new UsageException(
          "a newer version of Varve wrote the cluster's layout; upgrade this node");
    }
    return layout;
  }

  public byte[] toBytes() {
    return JsonMapper.shared().writeValueAsBytes(this);
  }

  public Optional<Shard> shard(int id) {
    return shards.stream().filter(shard -> shard.id == id).findFirst();
  }

  /// Returns whether a data shard has existed and is gone.
  public boolean hasDeleted(int id) {
    return id != 0 && id < nextShard && shard(id).isEmpty();
  }

  /// Returns whether a data shard has given up its last slot and is to be deleted, or has been.
  public boolean isLeaving(int id) {
    return shard(id).map(shard -> shard.draining && slotsOf(id) == 0).orElse(hasDeleted(id));
  }

  public int shardOf(int slot) {
    int low = 0;
    for (int high = slots.size() - 1; low < high; ) {
      int middle = (low + high) >>> 1;
      if (slots.get(middle).last() < slot) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return slots.get(low).shard();
  }

  /// Returns how many slots a shard owns.
  public int slotsOf(int shard) {
    return slots.stream()
        .filter(range -> range.shard() == shard)
        .mapToInt(range -> range.last() - range.first() + 1)
        .sum();
  }

  /// Returns the slots that a slot map gives to a shard.
  public static BitSet slotsOf(List<LayoutStatus.Range> slots, int shard) {
    BitSet owned = new BitSet();
    slots.stream()
        .filter(range -> range.shard() == shard)
        .forEach(range -> owned.set(range.first(), range.last() + 1));
    return owned;
  }

  /// Returns whether a seat of a data shard has been given up.
  public boolean isVacated(int shard, int seat) {
    // A plain loop, since this runs for every command.
    for (Shard each : shards) {
      for (int i = 0; each.id == shard && i < each.seats.size(); i++) {
        if (each.seats.get(i).id == seat) {
          return false;
        }
      }
    }
    return seat < nextId;
  }

  /// Returns a changed copy.
  public Layout edit(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    assert coversAllSlots(draft.slots) : "a slot has no shard, or two: " + draft.slots;
    assert draft.nextId >= nextId && draft.nextShard >= nextShard : "an id could be used twice";
    return new Layout(
        FORMAT,
        draft.nextShard,
        draft.nextId,
        draft.replicas,
        draft.bytesPerSecond,
        List.copyOf(draft.shards.values()),
        List.copyOf(draft.slots),
        List.copyOf(draft.migrations),
        List.copyOf(draft.leaving),
        draft.straysPaused ? true : null);
  }

  private static boolean coversAllSlots(List<LayoutStatus.Range> ranges) {
    int next = 0;
    for (LayoutStatus.Range range : ranges) {
      if (range.first() != next || range.last() < next) {
        return false;
      }
      next = range.last() + 1;
    }
    return next == Slots.COUNT;
  }

  /// A layout that is being changed.
  public static final class Draft {
    public int nextShard;
    public int nextId;
    public int replicas;
    public long bytesPerSecond;
    public final NavigableMap<Integer, Shard> shards = new TreeMap<>();
    public final List<LayoutStatus.Range> slots;
    public final List<Migration> migrations;
    public final Set<Integer> leaving;
    public boolean straysPaused;

    private Draft(Layout base) {
      nextShard = base.nextShard;
      nextId = base.nextId;
      replicas = base.replicas;
      bytesPerSecond = base.bytesPerSecond;
      base.shards.forEach(shard -> shards.put(shard.id, shard));
      slots = new ArrayList<>(base.slots);
      migrations = new ArrayList<>(base.migrations);
      leaving = new TreeSet<>(base.leaving);
      straysPaused = base.straysPaused != null;
    }

    public void put(Shard shard) {
      shards.put(shard.id, shard);
    }

    /// Adds a shard, which the first of `nodes` creates.
    public void addShard(int id, List<Integer> nodes) {
      List<Seat> seats = nodes.stream().map(node -> new Seat(nextId++, node, false)).toList();
      put(new Shard(id, seats.getFirst().id, nodes.getFirst(), false, seats));
      nextShard = Math.max(nextShard, id + 1);
    }

    /// Replaces all seats of a shard. The first of `nodes` has built its data.
    public void restoreShard(int id, List<Integer> nodes) {
      boolean draining = shards.containsKey(id) && shards.get(id).draining;
      List<Seat> seats = nodes.stream().map(node -> new Seat(nextId++, node, false)).toList();
      put(new Shard(id, -seats.getFirst().id, nodes.getFirst(), draining, seats));
    }

    public void queue(int first, int last, int from, int to) {
      migrations.add(
          new Migration(nextId++, first, last, from, to, first, first, 0, Stage.QUEUED, 0));
    }

    /// Gives the slots from `first` to `last` to a shard.
    public void assign(int first, int last, int shard) {
      List<LayoutStatus.Range> before = List.copyOf(slots);
      slots.clear();
      before.forEach(
          range -> append(range.first(), Math.min(range.last(), first - 1), range.shard()));
      append(first, last, shard);
      before.forEach(
          range -> append(Math.max(range.first(), last + 1), range.last(), range.shard()));
    }

    private void append(int first, int last, int shard) {
      if (first <= last) {
        boolean continues = !slots.isEmpty() && slots.getLast().shard() == shard;
        slots.add(
            new LayoutStatus.Range(continues ? slots.removeLast().first() : first, last, shard));
      }
    }
  }
}
