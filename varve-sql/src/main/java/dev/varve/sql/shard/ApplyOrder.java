package dev.varve.sql.shard;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A data shard's state machine for one term of its leader. It has no thread, clock or I/O.
///
/// It follows the [Sequencer]: a local view is captured for each open snapshot, after the intents
/// that were decided before it, and before any later commit. Commits between two snapshots are
/// applied concurrently, since they hold the locks of their keys.
///
/// @param <V> a view of the shard
/// @threads safe. Futures complete under the monitor, and their actions must not call back.
public final class ApplyOrder<V> {
  /// The shard's local snapshots.
  public interface Views<V> {
    /// Returns a view of the latest state.
    V take();

    /// Returns a view of the same state that is released separately.
    V share(V view);

    /// Ends the use of a view.
    void release(V view);
  }

  private static final Tick NEVER = new Tick(Long.MAX_VALUE, 0);

  private static final class Intent {
    final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    Tick decision = NEVER;
  }

  private record Unstored(Tick decision, Future<?> stored) {}

  private record Capture<V>(Tick at, CompletableFuture<V> view) {}

  private final Views<V> views;
  private final Queue<Capture<V>> captures = new ArrayDeque<>();
  private final List<CompletableFuture<?>> permitted = new ArrayList<>();
  private final List<Unstored> unstored = new ArrayList<>();
  private final Map<Tick, Intent> intents = new LinkedHashMap<>();

  /// The admitted commits of coordinators. One that its coordinator has given up maps to the last
  /// agenda that listed it, and counts as decided there, because its other locks are free.
  private final Map<Tick, Tick> admitted = new LinkedHashMap<>();

  private final Map<Tick, V> retained = new LinkedHashMap<>();
  private final NavigableMap<Tick, CompletableFuture<Boolean>> waiting = new TreeMap<>();
  private Agenda agenda = new Agenda(Tick.ZERO, List.of(), Map.of());
  private Tick horizon;
  private Tick storedHorizon;

  /// The last snapshot that was captured while a one-phase commit was being replicated.
  private Tick raced = Tick.ZERO;

  private Tick lastApplied = Tick.ZERO;
  private Tick revoked = Tick.ZERO;
  private int replicating;

  /// Starts a term, with the last [#horizon] that the shard has stored.
  public ApplyOrder(Tick stored, Views<V> views) {
    this.views = views;
    horizon = stored;
    storedHorizon = stored;
  }

  /// Follows an agenda, unless a later one is known.
  public synchronized void follow(Agenda next) {
    if (!next.at().isAfter(agenda.at())) {
      return;
    }
    admitted.replaceAll((id, due) -> next.hasDropped(id) ? due.min(agenda.at()) : due);
    agenda = next;
    horizon = horizon.max(next.tick(0));
    for (var each = retained.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<Tick, V> entry = each.next();
      if (!agenda.isOpen(entry.getKey())) {
        views.release(entry.getValue());
        each.remove();
      }
    }
    advance();
  }

  /// Registers an intent, before the shard votes for it. The result is false if it must be deleted,
  /// and true once it must be applied, which the caller then reports to [#applied].
  public synchronized CompletableFuture<Boolean> prepare(Tick id) {
    Intent intent = new Intent();
    intents.put(id, intent);
    advance();
    return intent.outcome;
  }

  /// Notes that an intent's changes are visible.
  ///
  /// @param stored succeeds when the intent has been replaced by its changes
  public synchronized void applied(Tick id, Future<?> stored) {
    Intent intent = intents.remove(id);
    if (intent != null) {
      unstored.add(new Unstored(intent.decision, stored));
      advance();
    }
  }

  /// Returns a future that completes when the decisions before a tick are applied, and the
  /// snapshots up to it are captured. An agenda of that tick or a later one must have been
  /// followed.
  public synchronized CompletableFuture<Boolean> reach(Tick tick) {
    return firstUnapplied().isAfter(tick)
        ? CompletableFuture.completedFuture(true)
        : waiting.computeIfAbsent(tick, _ -> new CompletableFuture<>());
  }

  /// Returns a view of a snapshot that was [reached][#reach], which the caller releases. Returns
  /// null if the snapshot is closed, or was lost with an earlier leader.
  public synchronized @Nullable V read(Tick snapshot) {
    V view = retained.get(snapshot);
    return view == null ? null : views.share(view);
  }

  /// Admits a one-phase commit whose id was [reached][#reach], unless its coordinator has given up.
  /// The caller appends it to the log before it validates another, and then calls [#replicated].
  public synchronized boolean admit(Tick id) {
    if (agenda.hasDropped(id)) {
      return false;
    }
    horizon = horizon.max(id);
    admitted.put(id, NEVER);
    replicating++;
    return true;
  }

  /// Captures a view at the latest agenda for a deputy's statement, which releases it. The latest
  /// state would not do, since it can have a commit without one that was decided before.
  public synchronized CompletableFuture<V> capture() {
    Capture<V> capture = new Capture<>(agenda.at(), new CompletableFuture<>());
    captures.add(capture);
    advance();
    return capture.view;
  }

  /// Returns whether a [Permit] that this leader has asked for and followed is still valid.
  public synchronized boolean permits(Tick permit) {
    return isOfCoordinator(permit) && permit.isAfter(revoked);
  }

  private boolean isOfCoordinator(Tick permit) {
    return permit.generation() == agenda.at().generation();
  }

  /// Starts a deputy's commit whose permit was [reached][#reach], unless it needs a new one.
  ///
  /// @param ended completes when the commit is visible or has failed
  public synchronized boolean enter(Tick permit, CompletableFuture<?> ended) {
    permitted.removeIf(CompletableFuture::isDone);
    return permits(permit) && permitted.add(ended);
  }

  /// Like [#admit], for a commit that has [entered][#enter].
  public synchronized boolean admitEntered(Tick permit) {
    if (!isOfCoordinator(permit)) {
      return false;
    }
    replicating++;
    return true;
  }

  /// Voids the permits up to a tick. The result completes when their commits have ended.
  public synchronized CompletableFuture<Boolean> revoke(Tick through) {
    revoked = revoked.max(through);
    return CompletableFuture.allOf(permitted.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> true);
  }

  /// Notes that a commit is visible or has failed, by the tick with which it was admitted.
  public synchronized void replicated(Tick id) {
    replicating--;
    if (!admitted.remove(id, NEVER) && admitted.remove(id) != null) {
      advance();
    }
  }

  /// Returns the tick up to which the latest state no longer serves as a snapshot. Each commit
  /// stores it for the next leader.
  public synchronized Tick horizon() {
    return horizon;
  }

  /// Returns whether the [#horizon] must be stored before a read is revealed. The next leader could
  /// otherwise capture the same snapshot again, with one more commit: one that was under way, or
  /// one of a former coordinator.
  public synchronized boolean mustStoreHorizon() {
    return raced.isAfter(storedHorizon) || mustFence();
  }

  /// Returns whether the next leader would still accept a former coordinator. The [#horizon] must
  /// then be stored before an agenda is answered.
  public synchronized boolean mustFence() {
    return horizon.generation() > storedHorizon.generation();
  }

  /// Notes that a result of [#horizon] is durable.
  public synchronized void stored(Tick durable) {
    storedHorizon = storedHorizon.max(durable);
  }

  /// Returns a tick up to which all decisions are stored. It never passes this leader's last write,
  /// because a deposed leader does not know the intents of its successor.
  public synchronized Tick appliedThrough() {
    Tick first = firstUnapplied();
    for (var each = unstored.iterator(); each.hasNext(); ) {
      Unstored batch = each.next();
      if (hasSucceeded(batch.stored)) {
        lastApplied = lastApplied.max(batch.decision);
        each.remove();
      } else if (first.isAfter(batch.decision)) {
        first = batch.decision;
      }
    }
    return first.isAfter(lastApplied)
        ? lastApplied
        : new Tick(first.generation(), first.number() - 1);
  }

  private static boolean hasSucceeded(Future<?> future) {
    return future.state() == Future.State.SUCCESS;
  }

  /// Returns whether the shard keeps nothing for the coordinator.
  public synchronized boolean isIdle() {
    return retained.isEmpty() && intents.isEmpty();
  }

  /// Releases the views, and ignores later agendas. Intents stay undecided.
  public synchronized void close() {
    intents.clear();
    captures.clear();
    waiting.clear();
    follow(new Agenda(NEVER, List.of(), Map.of()));
  }

  private Tick firstUnapplied() {
    Tick first = NEVER;
    for (Intent intent : intents.values()) {
      first = first.min(intent.decision);
    }
    for (Tick due : admitted.values()) {
      first = first.min(due);
    }
    return first;
  }

  private void advance() {
    intents.entrySet().removeIf(each -> resolve(each.getKey(), each.getValue()));
    Tick first = firstUnapplied();
    Tick nextSnapshot = captureBefore(first).min(captureForDeputies(first));
    for (Intent intent : intents.values()) {
      if (nextSnapshot.isAfter(intent.decision)) {
        horizon = horizon.max(intent.decision);
        intent.outcome.complete(true);
      }
    }
    while (!waiting.isEmpty() && first.isAfter(waiting.firstKey())) {
      waiting.pollFirstEntry().getValue().complete(true);
    }
  }

  /// Looks an undecided intent up in the agenda, and returns whether it has aborted.
  private boolean resolve(Tick id, Intent intent) {
    if (!intent.decision.equals(NEVER)) {
      return false;
    }
    if (agenda.hasCommitted(id)) {
      intent.decision = agenda.tick(agenda.decision(id));
    }
    return agenda.hasDropped(id) && intent.outcome.complete(false);
  }

  /// Captures the new snapshots before a tick, and returns the first that has to wait.
  private Tick captureBefore(Tick limit) {
    V view = null;
    for (long number : agenda.snapshots()) {
      Tick snapshot = agenda.tick(number);
      if (snapshot.isAfter(horizon)) {
        if (snapshot.isAfter(limit)) {
          return snapshot;
        }
        view = view == null ? views.take() : views.share(view);
        retained.put(snapshot, view);
        horizon = snapshot;
        raced = replicating > 0 ? snapshot : raced;
      }
    }
    return NEVER;
  }

  /// Like [#captureBefore], for the calls of [#capture].
  private Tick captureForDeputies(Tick limit) {
    while (!captures.isEmpty() && limit.isAfter(captures.element().at)) {
      captures.remove().view.complete(views.take());
    }
    return captures.isEmpty() ? NEVER : captures.element().at;
  }
}
