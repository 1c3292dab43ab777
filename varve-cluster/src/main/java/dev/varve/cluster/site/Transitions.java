package dev.varve.cluster.site;

import dev.varve.cluster.site.Calls.Op;
import dev.varve.cluster.site.Contact.Hello;
import dev.varve.cluster.site.State.Cut;
import dev.varve.cluster.site.State.Peer;
import dev.varve.cluster.site.State.Role;
import dev.varve.kv.UsageException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// The operator's changes of role, on the leader of the first shard. Each can be repeated, and
/// fails with an [IllegalStateException] while it is incomplete.
///
/// @threads safe
final class Transitions {
  private static final Duration TURN = Duration.ofSeconds(5);

  record Follow(List<String> peers, boolean discard) {}

  static final Op<Follow, Boolean> FOLLOW = Op.of("follow", 60, Follow.class, Boolean.class);
  static final Op<Hello, Hello> PAIR = Op.of("pair", 20, Hello.class, Hello.class);
  static final Op<Long, Boolean> SWITCH = Op.of("switch", 30, Long.class, Boolean.class);
  static final Op<Long, Boolean> FORCE = Op.of("force", 30, Long.class, Boolean.class);
  static final Op<Long, Boolean> DETACH = Op.of("detach", 30, Long.class, Boolean.class);

  private final Host host;
  private final Ledger ledger;
  private final Calls calls;
  private final Driver driver;
  private final Contact contact;

  Transitions(Host host, Ledger ledger, Calls calls, Driver driver, Contact contact) {
    this.host = host;
    this.ledger = ledger;
    this.calls = calls;
    this.driver = driver;
    this.contact = contact;
  }

  private State identified() {
    return ledger.update(state -> state.id() == 0 ? state.withId(host.tasks().uniqueId()) : state);
  }

  boolean follow(Follow follow) {
    State before = ledger.turn().state();
    if (!List.of(Role.PRIMARY, Role.STANDBY, Role.FENCED).contains(before.role())) {
      throw new UsageException("a switchover is in progress; see 'varve site status'");
    }
    if (before.role() == Role.PRIMARY && before.isPaired()) {
      throw new UsageException("this site is a primary; run 'varve site detach' on it first");
    }
    boolean resumes = before.role() == Role.STANDBY && !follow.discard;
    if (!resumes
        && !follow.discard
        && calls.each(Mirror.HAS_DATA, host.shards(), _ -> 0L).containsValue(true)) {
      throw new UsageException(
          "following replaces all data and users of this site; to confirm, add --discard-data");
    }
    // A standby that does not discard its data can only learn new addresses of its primary.
    Peer named = new Peer(resumes ? before.peer().id() : 0, follow.peers, List.of());
    Hello primary = calls.remote(named, PAIR, Host.FIRST, contact.hello(identified()));
    var _ =
        ledger.update(
            state -> {
              if (state.role() != before.role()) {
                throw new IllegalStateException("the site's role changed");
              }
              State next = state.with(Role.STANDBY, primary.state().epoch()).with(primary.self());
              return state.role() == Role.STANDBY && state.peer().id() == primary.self().id()
                  ? next
                  : next.with(new Cut(Map.of(), state.cut().limits(), 0))
                      .withBases(Map.of())
                      .withDivergence(0);
            });
    var _ = driver.settle();
    return true;
  }

  /// Accepts a standby.
  Hello pair(Hello standby) {
    if (!Collections.disjoint(
        standby.self().nodes(), contact.hello(ledger.local()).self().nodes())) {
      throw new UsageException("a site cannot follow itself");
    }
    var _ = identified();
    return contact.hello(
        ledger.update(
            state -> {
              if (state.role() != Role.PRIMARY) {
                throw new UsageException(
                    "that site cannot be followed, since its role is " + state.role().text);
              }
              if (state.isPaired() && state.peer().id() != standby.self().id()) {
                throw new UsageException(
                    "that site already has a second site; run 'varve site detach' on it first");
              }
              return state.with(state.role(), Math.max(1, state.epoch())).with(standby.self());
            }));
  }

  /// Starts only after a new cut has arrived, so that the primary does not stop for long.
  boolean switchOver() {
    State state = ledger.turn().state();
    if (!state.isPaired() || state.role() == Role.FENCED || state.role() == Role.HANDING_OVER) {
      throw new UsageException("this site is not a standby; run the switchover on the standby");
    }
    if (state.role() == Role.STANDBY) {
      long began = host.tasks().currentTimeMillis();
      if (!host.tasks().until(TURN, () -> driver.progress(ledger.local()).asOf() >= began)) {
        String problem = contact.report().status().problem();
        throw new IllegalStateException(
            "the switchover has not started, since the standby is not current"
                + (problem.isEmpty() ? "" : ": " + problem));
      }
      var _ =
          ledger.update(
              each -> each.role() == Role.STANDBY ? each.with(Role.SWITCHING, each.epoch()) : each);
    }
    if (!host.tasks().until(TURN, () -> ledger.local().role() == Role.PRIMARY)) {
      throw new IllegalStateException(
          "the switchover has started, and completes when both sites are available");
    }
    return true;
  }

  /// Skips an epoch, so that it also outranks a switchover that this site has not heard of.
  boolean failOver() {
    var _ =
        ledger.update(
            state -> {
              if (!state.isPaired()) {
                throw new UsageException("this cluster has no second site");
              }
              if (state.role() == Role.PRIMARY || state.role() == Role.PROMOTING) {
                return state;
              }
              if (state.role().follows() && state.cut().asOf() == 0) {
                throw new UsageException(
                    "this standby has no complete copy of the primary's data yet; 'varve site"
                        + " detach' returns it to the data that it had before");
              }
              long since =
                  state.role().follows()
                      ? Math.max(state.cut().asOf(), driver.progress(state).asOf())
                      : state.divergedAt();
              return state
                  .with(Role.PROMOTING, state.epoch() + 2)
                  .withBases(Map.of())
                  .withDivergence(since);
            });
    var _ = driver.settle();
    return true;
  }

  /// Takes a new id, so that the other site can neither fence nor follow this one.
  boolean detach() {
    var _ =
        ledger.update(
            state ->
                state.isPaired()
                    ? new State(
                        host.tasks().uniqueId(),
                        state.role() == Role.PRIMARY ? Role.PRIMARY : Role.PROMOTING,
                        state.epoch(),
                        Peer.NONE,
                        state.cut(),
                        Map.of(),
                        0)
                    : state);
    var _ = driver.settle();
    return true;
  }
}
