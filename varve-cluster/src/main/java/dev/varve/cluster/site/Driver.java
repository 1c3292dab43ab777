package dev.varve.cluster.site;

import dev.varve.cluster.site.Calls.Op;
import dev.varve.cluster.site.Ledger.Turn;
import dev.varve.cluster.site.Marker.Position;
import dev.varve.cluster.site.State.Cut;
import dev.varve.cluster.site.State.Role;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.Tasks;
import dev.varve.server.cluster.SiteStatus;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Moves a standby from cut to cut, and brings the shards in line with the site's role. It runs on
/// the leader of the first shard.
///
/// @threads [#round] on one thread; the rest is safe
final class Driver {
  private static final System.Logger LOG = System.getLogger(Driver.class.getName());

  /// A standby's request for a cut.
  ///
  /// @param handOver whether the primary is to stop writing first
  record Request(long standby, long epoch, boolean handOver) {}

  /// A cut of the primary.
  ///
  /// @param last whether the primary has stopped writing
  record Offer(Map<Integer, Long> indexes, boolean last) {}

  static final Op<Request, Offer> CUT = Op.of("cut", 20, Request.class, Offer.class);

  /// An offer that is being fetched for a state.
  private record Goal(State state, Offer offer, long asOf) {}

  private record Frozen(long raftTerm, long epoch, Set<Integer> shards) {}

  /// How far this node has taken the site while it followed `source`.
  private record Progress(long source, SiteStatus.Standby standby) {}

  private final Host host;
  private final Ledger ledger;
  private final Calls calls;
  private final Tasks.Mutex settling;
  private @Nullable Goal goal;
  private @Nullable Frozen frozen;
  private Cut applied = Cut.NONE;
  private volatile Progress progress = new Progress(0, SiteStatus.Standby.NONE);

  Driver(Host host, Ledger ledger, Calls calls) {
    this.host = host;
    this.ledger = ledger;
    this.calls = calls;
    settling = host.tasks().mutex();
  }

  /// Returns how far this site is as a standby.
  SiteStatus.Standby progress(State state) {
    Progress last = progress;
    SiteStatus.Standby seen =
        last.source == state.peer().id() ? last.standby : SiteStatus.Standby.NONE;
    long asOf =
        state.cut().asOf() == 0 || !ledger.replica().leads() ? state.cut().asOf() : seen.asOf();
    return new SiteStatus.Standby(seen.copying(), seen.copiedBytes(), asOf, 0)
        .agedAt(host.tasks().currentTimeMillis());
  }

  /// Does one step, and returns whether the next should follow at once.
  boolean round() {
    Turn turn = settle();
    State state = turn.state();
    if (!state.role().follows()) {
      progress = new Progress(0, SiteStatus.Standby.NONE);
      return false;
    }
    Goal current = goal != null && goal.state.equals(state) ? goal : request(state);
    goal = null;
    Map<Integer, Long> indexes = current.offer.indexes;
    if (current.offer.last || !indexes.equals(state.cut().indexes())) {
      Map<Integer, Marker> staged = fetch(turn, indexes);
      if (!indexes.entrySet().stream()
          .allMatch(each -> at(staged, each.getKey()).canReach(each.getValue()))) {
        noteCopy(state, staged.values());
        return true;
      }
      if (!indexes.entrySet().stream()
          .allMatch(each -> at(staged, each.getKey()).index() == each.getValue())) {
        goal = current;
        return true;
      }
      commit(current, staged);
    }
    progress = new Progress(state.peer().id(), new SiteStatus.Standby(false, 0, current.asOf, 0));
    return false;
  }

  private static Position at(Map<Integer, Marker> staged, int shard) {
    return staged.getOrDefault(shard, Marker.INITIAL).at();
  }

  private Goal request(State state) {
    long asOf = host.tasks().currentTimeMillis();
    Request request = new Request(state.id(), state.epoch(), state.role() == Role.SWITCHING);
    return new Goal(state, calls.remote(state.peer(), CUT, Host.FIRST, request), asOf);
  }

  private Map<Integer, Marker> fetch(Turn turn, Map<Integer, Long> indexes) {
    State state = turn.state();
    if (!host.shards().containsAll(indexes.keySet())) {
      host.createShards(indexes.keySet());
    }
    boolean direct = indexes.size() == 1 && host.shards().size() == 1;
    Map<Integer, Marker> staged =
        calls.each(
            Mirror.FETCH,
            indexes.keySet(),
            shard ->
                new Mirror.Fetch(
                    turn.token(),
                    state.peer(),
                    indexes.getOrDefault(shard, 0L),
                    state.bases().getOrDefault(shard, 0L),
                    direct));
    if (staged.values().stream().anyMatch(each -> each.at().source() != state.peer().id())) {
      throw new IllegalStateException("a shard is too slow to fetch");
    }
    return staged;
  }

  private void noteCopy(State state, Collection<Marker> staged) {
    List<Position> copies =
        staged.stream()
            .filter(each -> each.head() < each.tail() && each.at().floor() > 0)
            .map(Marker::at)
            .toList();
    SiteStatus.Standby before = progress(state);
    if (copies.stream().anyMatch(Position::copying) || before.copying() || before.asOf() == 0) {
      if (!before.copying()) {
        LOG.log(System.Logger.Level.INFO, "Copying all data from the primary site");
      }
      long bytes = copies.stream().mapToLong(Position::copiedBytes).sum();
      progress =
          new Progress(state.peer().id(), new SiteStatus.Standby(true, bytes, before.asOf(), 0));
    }
  }

  /// Commits a cut that all shards have staged. From then on it is applied, whatever fails.
  private void commit(Goal reached, Map<Integer, Marker> staged) {
    Map<Integer, Long> limits = new TreeMap<>();
    staged.forEach((shard, marker) -> limits.put(shard, marker.tail()));
    Cut cut = new Cut(reached.offer.indexes, limits, reached.asOf);
    State committed = ledger.advance(reached.state, state -> state.with(cut).withBases(Map.of()));
    if (reached.offer.last) {
      host.reached("site-last-cut");
    }
    Turn turn = settle();
    if (reached.offer.last
        && committed.role() == Role.SWITCHING
        && turn.state().equals(committed)) {
      Map<Integer, Long> bases = calls.each(Mirror.FREEZE, host.shards(), _ -> turn.token());
      var _ =
          ledger.advance(
              committed,
              state ->
                  state.with(Role.PROMOTING, state.epoch() + 1).withBases(bases).withDivergence(0));
      var _ = settle();
    }
  }

  /// Applies the committed cut, and freezes or thaws the shards as the role requires.
  Turn settle() {
    return settling.holding(this::settleShards);
  }

  private Turn settleShards() {
    Turn turn = ledger.turn();
    State state = turn.state();
    if (state.role() == Role.PRIMARY) {
      return turn;
    }
    Frozen wanted = new Frozen(turn.raftTerm(), state.epoch(), host.shards());
    if ((state.role().follows() || state.role() == Role.FENCED) && !wanted.equals(frozen)) {
      var _ = calls.each(Mirror.FREEZE, wanted.shards, _ -> turn.token());
      frozen = wanted;
    }
    if (!state.cut().equals(applied)) {
      apply(state.cut().limits(), turn.token());
      applied = state.cut();
      progress =
          new Progress(state.peer().id(), new SiteStatus.Standby(false, 0, applied.asOf(), 0));
    }
    if (state.role() != Role.PROMOTING) {
      return turn;
    }
    frozen = null;
    var _ = calls.each(Mirror.THAW, host.shards(), _ -> turn.token());
    host.reached("site-thawed");
    var _ = ledger.advance(state, each -> each.with(Role.PRIMARY, each.epoch()).with(Cut.NONE));
    return ledger.turn();
  }

  private void apply(Map<Integer, Long> limits, long token) {
    Set<Integer> left = new HashSet<>(limits.keySet());
    left.retainAll(host.shards());
    IntFunction<Mirror.Apply> request =
        shard -> new Mirror.Apply(token, limits.getOrDefault(shard, 0L));
    if (left.size() > 1) {
      var _ = calls.each(Mirror.SEAL, left, request);
    }
    while (!left.isEmpty()) {
      Map<Integer, Marker> markers = calls.each(Mirror.APPLY, left, request);
      left.removeIf(
          shard ->
              markers.getOrDefault(shard, Marker.INITIAL).head() >= limits.getOrDefault(shard, 0L));
    }
    byte[] layout = ledger.replica().data().own(Stored.KEYSPACE, Keyspaces.LAYOUT);
    if (layout != null) {
      host.adoptLayout(Layout.parse(layout));
    }
  }

  /// Answers the standby. For a switchover it freezes the shards, which makes any cut consistent.
  Offer offer(Request request) {
    State state = ledger.turn().state();
    requirePrimaryOf(state, request);
    if (state.role() == Role.PRIMARY && !request.handOver) {
      return new Offer(host.cut(), false);
    }
    if (state.role() == Role.PRIMARY) {
      var _ =
          ledger.advance(
              state,
              each ->
                  each.with(Role.HANDING_OVER, each.epoch())
                      .withDivergence(host.tasks().currentTimeMillis()));
      var _ = host.cut(); // Lets running transactions finish, now that new ones are refused.
    }
    return settling.holding(() -> lastOffer(request));
  }

  private Offer lastOffer(Request request) {
    Turn turn = ledger.turn();
    requirePrimaryOf(turn.state(), request);
    Map<Integer, Long> indexes =
        new TreeMap<>(calls.each(Mirror.FREEZE, host.shards(), _ -> turn.token()));
    // The layout is not frozen, and must be at least as new as the shards.
    indexes.put(Host.FIRST, calls.local(Mirror.FREEZE, Host.FIRST, turn.token()));
    host.reached("site-frozen");
    return new Offer(indexes, true);
  }

  private static void requirePrimaryOf(State state, Request request) {
    if (state.peer().id() != request.standby) {
      throw new IllegalStateException("the primary no longer has this standby");
    }
    if ((state.role() != Role.PRIMARY && state.role() != Role.HANDING_OVER)
        || state.epoch() != request.epoch) {
      throw new IllegalStateException("the other site is not the primary of this epoch");
    }
  }
}
