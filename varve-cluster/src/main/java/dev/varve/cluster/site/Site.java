package dev.varve.cluster.site;

import dev.varve.cluster.group.Gate;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.site.State.Role;
import dev.varve.cluster.task.Tasks;
import dev.varve.kv.Change;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.cluster.Sites;
import dev.varve.server.reply.CommandException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One node's part in replication between two sites.
///
/// @threads safe
/// @lifetime close it before the node's replicas
public final class Site implements Sites, Gate, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Site.class.getName());
  private static final String EXCHANGING = "READONLY the sites are exchanging their roles";
  private static final Duration CUT_INTERVAL = Duration.ofMillis(200);
  private static final Duration HELLO_INTERVAL = Duration.ofMillis(500);
  private static final Duration COMMAND_TIME = Duration.ofSeconds(20);

  /// How long a starting node refuses writes while it waits to hear whether it was replaced.
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final Map<Integer, Mirror> mirrors = new ConcurrentHashMap<>();
  private final Ledger ledger;
  private final Calls calls;
  private final Driver driver;
  private final Contact contact;
  private final long graceEnd;
  private final Tasks tasks;
  private volatile boolean checked;
  private volatile SiteStatus last = SiteStatus.STANDALONE;

  public Site(Host host) {
    tasks = host.tasks();
    graceEnd = tasks.nanoTime() + GRACE.toNanos();
    ledger = new Ledger(host, mirror(Host.FIRST).lock);
    calls = new Calls(host, () -> ledger.local().id());
    driver = new Driver(host, ledger, calls);
    contact = new Contact(host, ledger, calls, driver);
    Transitions transitions = new Transitions(host, ledger, calls, driver, contact);
    calls.serve(Source.READ, Source::read);
    calls.serve(Mirror.FETCH, (replica, fetch) -> mirror(replica).fetch(replica, fetch, calls));
    calls.serve(Mirror.APPLY, (replica, apply) -> mirror(replica).apply(replica, apply));
    calls.serve(Mirror.SEAL, (replica, apply) -> mirror(replica).seal(replica, apply));
    calls.serve(Mirror.FREEZE, (replica, token) -> mirror(replica).freeze(replica, token));
    calls.serve(Mirror.THAW, (replica, token) -> mirror(replica).thaw(replica, token));
    calls.serve(Mirror.HAS_DATA, (replica, _) -> Keyspaces.hasUserData(replica.data()));
    calls.serve(Driver.CUT, (_, request) -> driver.offer(request));
    calls.serve(Contact.HELLO, (_, hello) -> contact.meet(hello));
    calls.serve(Contact.REPORT, (_, _) -> contact.report());
    calls.serve(Transitions.FOLLOW, (_, follow) -> transitions.follow(follow));
    calls.serve(Transitions.PAIR, (_, hello) -> transitions.pair(hello));
    calls.serve(Transitions.SWITCH, (_, _) -> transitions.switchOver());
    calls.serve(Transitions.FORCE, (_, _) -> transitions.failOver());
    calls.serve(Transitions.DETACH, (_, _) -> transitions.detach());
  }

  /// The ids of this site and the other, which are 0 if there is none, and the other's peer
  /// addresses.
  public record Pairing(long own, long other, List<String> nodes) {}

  public Pairing pairing() {
    State state = ledger.local();
    return new Pairing(state.id(), state.peer().id(), state.peer().nodes());
  }

  private Mirror mirror(int shard) {
    return mirrors.computeIfAbsent(shard, _ -> new Mirror(tasks));
  }

  private Mirror mirror(Shard replica) {
    return mirror(replica.id());
  }

  private Marker marker(Shard replica) {
    return mirror(replica).marker(replica);
  }

  /// Starts the periodic work, once the first shard's replica runs.
  public void start() {
    calls.listen();
    repeat(CUT_INTERVAL, this::drive);
    repeat(HELLO_INTERVAL, this::greet);
    repeat(CUT_INTERVAL, this::watch);
  }

  /// Runs `step` until the node stops, pausing whenever it returns false or fails.
  private void repeat(Duration pause, BooleanSupplier step) {
    tasks.execute(() -> {
      while (!tasks.isClosed()) {
        if (!attempt(step)) {
          tasks.sleep(pause);
        }
      }
    });
  }

  private static boolean attempt(BooleanSupplier step) {
    try {
      return step.getAsBoolean();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.log(System.Logger.Level.DEBUG, "A step of site replication failed", e);
      return false;
    }
  }

  private boolean drive() {
    if (!ledger.replica().leads() || ledger.local().role() == Role.PRIMARY) {
      contact.driverProblem = "";
      return false;
    }
    try {
      boolean busy = driver.round();
      contact.driverProblem = "";
      return busy;
    } catch (RuntimeException | OutOfMemoryError e) {
      String problem = Calls.explain(e);
      if (contact.driverProblem.isEmpty() && !tasks.isClosed()) {
        LOG.log(System.Logger.Level.WARNING, "Site replication is delayed: " + problem);
      }
      contact.driverProblem = problem;
      throw e;
    }
  }

  private boolean greet() {
    if (ledger.replica().leads() && ledger.local().isPaired()) {
      contact.greet();
    }
    return false;
  }

  private boolean watch() {
    if (ledger.local().isPaired() || last.paired()) {
      var _ = status();
    } else if (ledger.replica().isFresh()) {
      checked = true;
    }
    return false;
  }

  /// Returns the error for a client's write, or null if this site accepts writes.
  public @Nullable String writeRefusal() {
    State state = ledger.local();
    if (state.role() == Role.PRIMARY) {
      return checked || !state.isPaired() || tasks.nanoTime() - graceEnd > 0
          ? null
          : "TRYAGAIN the command had no effect: checking whether this site is still the primary";
    }
    String other = String.join(", ", state.peer().clients());
    return switch (state.role()) {
      case STANDBY -> "READONLY this site is a standby; write to " + other;
      case FENCED -> "READONLY this site was fenced by a failover; write to " + other;
      default -> EXCHANGING;
    };
  }

  @Override
  public void checkWrite(Replica replica, List<Change> changes) {
    checkWrite(new RaftShard(replica), changes);
  }

  void checkWrite(Shard replica, List<Change> changes) {
    String refusal = writeRefusal();
    // During a handover, transactions that have begun may finish until their shards are frozen.
    if ((marker(replica).frozen()
            || (refusal != null && ledger.local().role() != Role.HANDING_OVER))
        && changes.stream().anyMatch(change -> Keyspaces.isShared(change.keyspace()))) {
      throw new CommandException(refusal == null ? EXCHANGING : refusal);
    }
  }

  @Override
  public void checkRead(Replica replica) {
    if (marker(new RaftShard(replica)).loading()) {
      throw new CommandException("LOADING this standby is applying a full copy");
    }
  }

  /// Returns whether the shard is about to apply a cut that other shards may already show.
  public boolean isSealed(Replica replica) {
    return marker(new RaftShard(replica)).sealed();
  }

  @Override
  public SiteStatus lastStatus() {
    return describe(last, last.problem());
  }

  private SiteStatus describe(SiteStatus status, String problem) {
    return new SiteStatus(
        status.role(),
        status.epoch(),
        status.nodes(),
        status.otherRole(),
        status.otherNodes(),
        status.heardAt(),
        status.standby().agedAt(tasks.currentTimeMillis()),
        status.divergedAt(),
        problem);
  }

  @Override
  public SiteStatus status() {
    try {
      Contact.Report report = calls.local(Contact.REPORT, Host.FIRST, 0L);
      last = report.status();
      if (report.checked() && report.status().role().equals(ledger.local().role().text)) {
        checked = true;
      }
    } catch (RuntimeException e) {
      last = describe(contact.report().status(), "this node cannot reach its own leader");
    }
    return lastStatus();
  }

  @Override
  public void follow(List<String> peers, boolean discard) {
    peers.forEach(Address::parse);
    command(Transitions.FOLLOW, new Transitions.Follow(peers, discard), Duration.ofSeconds(3));
  }

  @Override
  public void switchOver() {
    command(Transitions.SWITCH, 0L, COMMAND_TIME);
  }

  @Override
  public void failOver() {
    command(Transitions.FORCE, 0L, COMMAND_TIME);
  }

  @Override
  public void detach() {
    command(Transitions.DETACH, 0L, COMMAND_TIME);
  }

  /// Repeats a transition through changes of leader.
  private <Q> void command(Calls.Op<Q, Boolean> op, Q request, Duration patience) {
    long deadline = tasks.nanoTime() + patience.toNanos();
    while (true) {
      try {
        var _ = calls.local(op, Host.FIRST, request);
        return;
      } catch (UsageException e) {
        throw e;
      } catch (RuntimeException e) {
        if (tasks.nanoTime() - deadline > 0 || tasks.isClosed()) {
          throw new CommandException("TRYAGAIN " + Calls.explain(e));
        }
        tasks.sleep(CUT_INTERVAL);
      }
    }
  }

  @Override
  public void close() {
    tasks.close();
  }
}
