package dev.varve.cluster.site;

import dev.varve.cluster.site.Calls.Op;
import dev.varve.cluster.site.State.Cut;
import dev.varve.cluster.site.State.Peer;
import dev.varve.cluster.site.State.Role;
import dev.varve.cluster.storage.Member;
import dev.varve.server.cluster.SiteStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Exchanges states with the other site, which is how a primary learns that it was replaced. It
/// runs on the leader of the first shard.
///
/// @threads safe
final class Contact {
  /// What a site says about itself.
  record Hello(State state, Peer self, SiteStatus.Standby standby, String problem) {}

  /// A site's status.
  ///
  /// @param checked whether the leader has tried to reach the other site
  record Report(SiteStatus status, boolean checked) {}

  static final Op<Hello, Hello> HELLO = Op.of("hello", 10, Hello.class, Hello.class);
  static final Op<Long, Report> REPORT = Op.of("report", 3, Long.class, Report.class);

  private record Heard(Hello hello, long at) {}

  private final Host host;
  private final Ledger ledger;
  private final Calls calls;
  private final Driver driver;
  private volatile @Nullable Heard heard;
  private volatile boolean checked;
  private volatile String linkProblem = "";

  /// Why the driver's last round failed, or empty.
  volatile String driverProblem = "";

  Contact(Host host, Ledger ledger, Calls calls, Driver driver) {
    this.host = host;
    this.ledger = ledger;
    this.calls = calls;
    this.driver = driver;
  }

  Hello hello(State state) {
    List<Member> members = host.members();
    Peer self =
        new Peer(
            state.id(),
            members.stream().map(member -> member.peerAddress().toString()).sorted().toList(),
            members.stream().map(member -> member.address().toString()).sorted().toList());
    return new Hello(state, self, driver.progress(state), driverProblem);
  }

  /// Greets the other site, and acts on its answer.
  void greet() {
    State state = ledger.local();
    Hello answer;
    try {
      answer = calls.remote(state.peer(), HELLO, Host.FIRST, hello(state));
    } catch (RuntimeException e) {
      linkProblem = "cannot reach the other site: " + e.getMessage();
      checked = true;
      return;
    }
    var _ = meet(answer);
    checked = true;
  }

  /// Acts on the other site's state, which may be out of date, and returns this site's.
  Hello meet(Hello other) {
    State state =
        ledger.update(
            own -> {
              if (own.peer().id() != other.state.id()) {
                throw new IllegalStateException("it is paired with another site");
              }
              return react(own.with(other.self), other.state);
            });
    heard = new Heard(other, host.tasks().currentTimeMillis());
    linkProblem = "";
    return hello(state);
  }

  private static State react(State own, State other) {
    if (!other.outranks(own) || own.role() == Role.PROMOTING) {
      return own;
    }
    if (own.role().follows() || own.role() == Role.FENCED) {
      // A primary that was forced out of a switchover has thereby cancelled it.
      Role role = own.role() == Role.FENCED ? Role.FENCED : Role.STANDBY;
      return other.epoch() > own.epoch() ? own.with(role, other.epoch()) : own;
    }
    if (own.role() == Role.HANDING_OVER
        && other.epoch() == own.epoch() + 1
        && !other.bases().isEmpty()) {
      return own.with(Role.STANDBY, other.epoch())
          .with(new Cut(Map.of(), Map.of(), own.divergedAt()))
          .withBases(other.bases())
          .withDivergence(0);
    }
    return own.with(Role.FENCED, other.epoch())
        .withBases(Map.of())
        .withDivergence(other.divergedAt());
  }

  Report report() {
    State state = ledger.local();
    Heard last = heard;
    Heard other = last != null && last.hello.state.id() == state.peer().id() ? last : null;
    SiteStatus.Standby standby = SiteStatus.Standby.NONE;
    String problem = linkProblem.isEmpty() ? driverProblem : linkProblem;
    if (state.role().follows()) {
      standby = driver.progress(state);
    } else if (other != null && other.hello.state.role().follows()) {
      // The clocks of the sites may differ, so only the lag is taken over.
      SiteStatus.Standby told = other.hello.standby;
      long asOf = told.lagMillis() < 0 ? 0 : other.at - told.lagMillis();
      standby =
          new SiteStatus.Standby(told.copying(), told.copiedBytes(), asOf, 0)
              .agedAt(host.tasks().currentTimeMillis());
      problem = problem.isEmpty() ? other.hello.problem : problem;
    }
    return new Report(
        new SiteStatus(
            state.isPaired() || state.role() != Role.PRIMARY ? state.role().text : "standalone",
            state.epoch(),
            hello(state).self.clients(),
            other == null ? "" : other.hello.state.role().text,
            state.peer().clients(),
            other == null ? 0 : other.at,
            standby,
            state.role() == Role.HANDING_OVER ? 0 : state.divergedAt(),
            state.isPaired() ? problem : ""),
        checked);
  }
}
