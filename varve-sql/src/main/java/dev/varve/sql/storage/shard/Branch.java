package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.shard.Agenda;
import dev.varve.sql.shard.Barrier;
import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.shard.WaitingThread;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.commit.CommitGate;
import dev.varve.sql.storage.remote.StatementShards;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A transaction's part on one data shard: a local transaction, and the counterparts of the
/// coordinator's statements.
///
/// @threads [#run], [#poll] and [#abort] under the host's lock; the steps on one worker at a time
final class Branch {
  private static final System.Logger LOG = System.getLogger(Branch.class.getName());

  /// The state before the step with a position.
  private record Point(long position, SqlTransaction.Mark mark) {}

  /// One statement's part.
  private static final class Counterpart {
    final StatementContext context;
    final long firstChange;
    ShardAccess.@Nullable Handler handler;

    @Nullable RuntimeException failure;
    boolean confirmed;

    /// The transaction's last statement number when another counterpart took over.
    int pausedAt;

    Counterpart(StatementContext context, long firstChange) {
      this.context = context;
      this.firstChange = firstChange;
    }

    void close() {
      try (context) {
        if (handler != null) {
          handler.close();
        }
      }
    }
  }

  /// Both change when the leader of shard 0 adopts the branch of a deputy.
  volatile long generation;

  volatile long id;
  final Interrupts session = new Interrupts();
  volatile long lastHeard = System.nanoTime();
  int silentSweeps;

  private final ShardHost host;
  private final SqlTransaction transaction;
  private final NavigableMap<Integer, Counterpart> counterparts = new TreeMap<>();
  private final List<Point> points = new ArrayList<>();

  private final StatementNumbers statements = new StatementNumbers();

  private int sequence;
  private CompletableFuture<byte[]> reply = new CompletableFuture<>();
  private CompletableFuture<?> work = CompletableFuture.completedFuture(true);
  private Cancellation cancellation = new Cancellation(Long.MAX_VALUE);

  /// The counterpart that the running message has called.
  private @Nullable Counterpart called;

  /// The counterpart that was opened or called last.
  private @Nullable Counterpart current;

  private byte[] constraints = ShardMessage.EMPTY;
  private boolean confirmed;
  private boolean adopted;
  private volatile boolean aborted;

  /// The agenda of the running message, or null if a deputy sent it.
  private @Nullable Agenda agenda;

  Branch(ShardHost host, long generation, long id, byte[] modes) {
    this.host = host;
    this.generation = generation;
    this.id = id;
    MessageReader in = new MessageReader(modes);
    transaction = host.store.begin(in.choice(Isolation.class), in.flag(), session);
    transaction.now(in.time());
  }

  boolean isOfDeputy() {
    return generation == ShardMessage.DEPUTY;
  }

  /// Passes an idle branch to the leader of shard 0, whose first message follows.
  void rename(long leader, long newId) {
    generation = leader;
    id = newId;
    sequence = 0;
    adopted = true;
  }

  /// Starts a message unless it is a repetition, and returns its reply.
  @Nullable CompletableFuture<byte[]> run(int number, MessageReader in) {
    if (number > sequence) {
      sequence = number;
      CompletableFuture<byte[]> next = new CompletableFuture<>();
      Cancellation own = new Cancellation(Long.MAX_VALUE);
      reply = next;
      cancellation = own;

      work =
          host.runAfter(
              work,
              () -> serve(in, own, next),
              work.isDone() ? WaitingThread.orWorkersOf(host.link) : host.link.workers());
    }
    return poll(number, false);
  }

  /// Returns the reply to the last message, or null if that has another number.
  @Nullable CompletableFuture<byte[]> poll(int number, boolean cancel) {
    lastHeard = System.nanoTime();
    silentSweeps = 0;
    if (cancel && number == sequence) {
      cancellation.cancel();
    }
    return number == sequence ? reply : null;
  }

  /// Cancels the running message and rolls back.
  void abort() {
    aborted = true;
    cancellation.cancel();
    work = host.runAfter(work, this::dispose);
  }

  private void dispose() {
    try (transaction) {
      while (!counterparts.isEmpty()) {
        counterparts.pollLastEntry().getValue().close();
      }
    }
  }

  private void serve(MessageReader in, Cancellation own, CompletableFuture<byte[]> out) {
    called = null;
    session.enter(own);
    try {
      byte[] result = ShardMessage.EMPTY;
      Throwable failure = null;
      try {
        byte[] encoded = in.optionalBytes();
        agenda = encoded == null ? null : Agenda.decode(encoded);
        if (agenda != null) {
          host.commits.order.follow(agenda);
        }
        if (adopted) {
          adopted = false;
          PermittedWork.of(host, transaction).adopted(generation);
        }
        adopt(in.optionalBytes(), in.bytes());
        while (in.hasMore()) {
          result = step(in, out);
        }
      } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
        failure = e;
      }
      if (!out.isDone()) {
        out.complete(respond(result, failure, in.hasMore()));
      }
    } finally {
      session.exit();
      if (!out.isDone()) {
        dispose();
        out.complete(new byte[] {ShardMessage.LOST});
      }
    }
  }

  private void adopt(byte @Nullable [] changedSession, byte[] modes) {
    if (changedSession != null) {
      host.session(changedSession).applyTo(session);
    }
    if (!Arrays.equals(modes, constraints)) {
      constraints = modes;
      transaction.deferred().adoptModes(modes);
    }
  }

  /// @param incomplete whether steps were left out, so that the coordinator's picture is wrong
  private byte[] respond(byte[] result, @Nullable Throwable thrown, boolean incomplete) {
    RuntimeException failure =
        thrown == null || thrown instanceof SqlTransaction.Restart
            ? (RuntimeException) thrown
            : host.errors.apply(thrown);
    if (called != null) {
      called.failure = failure;
    }
    boolean unknown =
        failure instanceof SqlException e && e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN;
    if ((failure != null && !unknown && (aborted || !host.link.isCurrent()))
        || (called != null && !confirm(called))
        || incomplete) {
      LOG.log(
          incomplete && !aborted && host.link.isCurrent()
              ? System.Logger.Level.WARNING
              : System.Logger.Level.DEBUG,
          "Rolling back a transaction's branch",
          thrown);
      dispose();
      return new byte[] {ShardMessage.LOST};
    }
    int status =
        failure == null
            ? ShardMessage.DONE
            : failure instanceof SqlException ? ShardMessage.FAILED : ShardMessage.RESTART;
    MessageWriter out = header(status, state(failure != null));
    // The coordinator reports the notices of a schema change itself.
    List<Notice> notices = session.notices().take();
    notices = !transaction.changesSchema() ? notices : List.of();
    out.number(notices.size());
    notices.forEach(out::notice);
    return (failure instanceof SqlException e ? out.error(e) : out.bytes(result)).toBytes();
  }

  private static MessageWriter header(int status, int state) {
    return new MessageWriter().code(status).number(state);
  }

  /// Confirms the leadership before a snapshot is revealed. Changes leave that to their commit, and
  /// a restart to the next attempt.
  private boolean confirm(Counterpart counterpart) {
    if (counterpart.confirmed
        || confirmed
        || counterpart.failure instanceof SqlTransaction.Restart
        || (counterpart.failure == null
            && !transaction.isEnded()
            && transaction.changeCount() > counterpart.firstChange)) {
      return true;
    }
    try {
      // No new leader serves the snapshot to a transaction that loses changes with this one.
      if (!transaction.isEnded()
          && transaction.hasChanges()
          && !transaction.hasFixedSnapshot()
          && !host.commits.order.mustFence()) {
        host.link.confirmReads();
      } else {
        host.commits.confirmReads();
      }
    } catch (SqlException _) {
      return false;
    }
    counterpart.confirmed = true;
    confirmed = transaction.hasFixedSnapshot();
    return true;
  }

  /// Returns the flags of a reply. A branch that holds nothing ends, which saves a message.
  private int state(boolean failed) {
    int stale = called != null && called.context.isStale() ? ShardMessage.STALE : 0;
    if (transaction.isEnded()) {
      return counterparts.isEmpty() ? stale : ShardMessage.LIVE | stale;
    }
    int flags =
        (transaction.hasChanges() ? ShardMessage.CHANGED : 0)
            | (transaction.lockCount() > 0
                    || (transaction.validatesReads() && transaction.hasRead())
                ? ShardMessage.DEPENDS
                : 0)
            | (transaction.deferred().hasUnchecked() ? ShardMessage.DEFERRED : 0)
            | (transaction.writeSets().isEmpty() && host.claims.of(session).isEmpty()
                ? 0
                : ShardMessage.LOCKS)
            | (called == null || called.context.isSettled() ? 0 : ShardMessage.UNSETTLED)
            | (transaction.isLarge() ? ShardMessage.LARGE : 0);
    if (flags == 0 && !failed && counterparts.isEmpty() && !transaction.hasFixedSnapshot()) {
      transaction.close();
      return stale;
    }
    int rowLocks = transaction.lockCount() > 0 ? ShardMessage.ROW_LOCKS : 0;
    int keyed =
        (transaction.hasChanges() || rowLocks != 0) && transaction.sealing().mayPrepareKeys()
            ? ShardMessage.KEYED
            : 0;
    int unsealed = transaction.sealing().needsSeal() ? ShardMessage.UNSEALED : 0;
    return flags | rowLocks | keyed | unsealed | stale | ShardMessage.LIVE;
  }

  private byte[] step(MessageReader in, CompletableFuture<byte[]> out) {
    int step = in.code();
    switch (step) {
      case ShardMessage.OPEN, ShardMessage.OPEN_AT, ShardMessage.OPEN_PERMITTED -> open(in, step);
      case ShardMessage.AWAIT_CLAIMS -> {
        return awaitClaims(Barrier.read(in), in.flag());
      }
      case ShardMessage.CALL -> {
        return call(in);
      }
      case ShardMessage.SETTLE -> enter(in.integer(), in.number()).context.settle(false);
      case ShardMessage.ADVANCE -> advance(counterparts.get(in.integer()));
      case ShardMessage.ADVANCE_TO -> {
        advance(counterparts.get(in.integer()));
        statements.add(in.integer(), transaction.lastStatement());
      }
      case ShardMessage.CLOSE -> close(in.integer());
      case ShardMessage.UNDO -> undo(in.number(), in.flag());
      case ShardMessage.CHECK -> {
        catchUp();
        transaction.runDeferred();
      }
      case ShardMessage.SEAL -> {
        keepResults();
        catchUp();
        transaction.sealing().seal();
      }
      case ShardMessage.VALIDATE -> {
        excludeDeputies();
        catchUp();
        transaction.validate();
        host.link.confirmReads();
      }
      case ShardMessage.PREPARE -> prepare(new Tick(generation, in.number()), in.flag(), out);
      case ShardMessage.COMMIT -> {
        Tick commit = new Tick(generation, in.number());
        host.commits.reach(commit);
        commit(host.commits.new Alone(commit, host.commits.order::admit));
      }
      case ShardMessage.COMMIT_PERMITTED ->
          commit(PermittedWork.of(host, transaction).commit(in.flag()));
      case ShardMessage.END -> {
        keepResults();
        transaction.close();
      }
      default -> throw new IllegalArgumentException("unknown step " + step);
    }
    return ShardMessage.EMPTY;
  }

  /// Waits for the intents that had committed when the running message was sent.
  private void catchUp() {
    host.commits.reach(agenda == null ? Tick.ZERO : agenda.at());
  }

  private void excludeDeputies() {
    if (agenda != null && transaction.validatesReads()) {
      host.commits.revoke(agenda.at());
    }
  }

  private byte[] awaitClaims(Barrier barrier, boolean wait) {
    long outdated = host.claims.await(session, barrier, requireNonNull(agenda).at(), wait);
    host.link.confirmReads();
    return new MessageWriter().number(outdated).toBytes();
  }

  private void open(MessageReader in, int step) {
    int number = in.integer();
    long position = in.number();
    forgetPoints(in.number(), in.number());
    boolean nested = in.flag();
    Instant start = in.time();
    close(number);
    pause();
    if (step == ShardMessage.OPEN && !transaction.hasFixedSnapshot()) {
      catchUp();
    }
    points.add(new Point(position, transaction.mark()));
    Map.Entry<Integer, Counterpart> outer = nested ? counterparts.lowerEntry(number) : null;
    StatementContext routine =
        outer == null ? null : transaction.nesting().enter(outer.getValue().context);
    Counterpart opened =
        switch (step) {
          case ShardMessage.OPEN_AT -> openAt(in);
          case ShardMessage.OPEN_PERMITTED -> openPermitted(in.bytes(), Claim.read(in));
          default -> new Counterpart(transaction.context(0), transaction.changeCount());
        };
    opened.context.statementStart(start);
    if (routine != null) {
      transaction.nesting().leave(routine);
    }
    current = opened;
    counterparts.put(number, opened);
    if (opened.failure != null && !in.hasMore()) {
      throw opened.failure;
    }
  }

  /// Returns a counterpart at a numbered snapshot. Its calls fail if the shard does not have that.
  private Counterpart openAt(MessageReader in) {
    Tick snapshot = new Tick(generation, in.number());
    int statement = in.integer();
    boolean borrows = in.flag();
    boolean keepsEarlier = in.flag();
    if (!keepsEarlier) {
      statements.clear();
    }
    host.commits.reach(snapshot);
    ReadView view = host.commits.order.read(snapshot);
    if (view != null && transaction.hasFixedSnapshot()) {
      transaction.replaceView(view.retain());
    }
    StatementContext context =
        transaction.context(
            view == null ? host.commits.take() : view,
            borrows ? statements.firstSince(statement) : Integer.MAX_VALUE);
    if (!borrows) {
      statements.add(statement, context.statement());
    }
    Counterpart counterpart = new Counterpart(context, transaction.changeCount());
    if (view == null) {
      counterpart.failure =
          transaction.hasFixedSnapshot() ? StatementShards.lostSnapshot() : transaction.conflict();
    }
    return counterpart;
  }

  /// Returns the counterpart of a deputy's statement. Its calls fail if it gets no permit.
  private Counterpart openPermitted(byte[] catalog, Claim claim) {
    ReadView view;
    SqlException refusal = null;
    try {
      view = PermittedWork.of(host, transaction).open(catalog, claim);
    } catch (SqlException e) {
      view = host.commits.take();
      refusal = e;
    }
    Counterpart counterpart =
        new Counterpart(transaction.context(view, Integer.MAX_VALUE), transaction.changeCount());
    counterpart.failure = refusal;
    return counterpart;
  }

  private void pause() {
    if (current != null) {
      current.pausedAt = transaction.lastStatement();
    }
  }

  /// The statements since a counterpart's last call were those of its routines, whose changes it
  /// must tell from its own.
  private void switchTo(Counterpart counterpart) {
    pause();
    current = counterpart;
    counterpart.context.resumeAfter(counterpart.pausedAt);
  }

  /// No rollback goes between two positions, so only the first point there is still needed.
  private void forgetPoints(long after, long through) {
    for (int i = points.size() - 1; i > 0 && points.get(i - 1).position > after; i--) {
      if (points.get(i).position <= through) {
        points.remove(i);
      }
    }
  }

  private Counterpart enter(int number, long position) {
    Counterpart counterpart = requireNonNull(counterparts.get(number));
    called = counterpart;
    if (counterpart.failure != null) {
      throw counterpart.failure;
    }
    session.check();
    if (!transaction.isEnded()) {
      switchTo(counterpart);
      SqlTransaction.Mark mark = transaction.mark();
      if (!points.isEmpty() && points.getLast().mark.equals(mark)) {
        points.removeLast();
      }
      points.add(new Point(position, mark));
    }
    return counterpart;
  }

  private byte[] call(MessageReader in) {
    int number = in.integer();
    long position = in.number();
    boolean severalChanges = in.flag();
    boolean last = in.flag();
    byte[] request = in.bytes();
    try {
      Counterpart counterpart = enter(number, position);
      StatementContext context = counterpart.context;
      if (severalChanges) {
        context.writes().expectSeveralChanges();
      }
      if (counterpart.handler == null) {
        counterpart.handler = host.store.newHandler(context);
      }
      byte[] result = StatementShards.requireSendable(counterpart.handler.handle(request));
      if (last && !transaction.isEnded()) {
        context.settle(false);
      }
      return result;
    } finally {
      if (last) {
        close(number);
      }
    }
  }

  private static void advance(@Nullable Counterpart counterpart) {
    if (counterpart != null && counterpart.failure == null) {
      counterpart.context.advance();
    }
  }

  private void close(int number) {
    Counterpart counterpart = counterparts.remove(number);
    if (counterpart != null) {
      counterpart.close();
    }
  }

  private void undo(long position, boolean releasesLocks) {
    int kept = points.size();
    while (kept > 0 && points.get(kept - 1).position > position) {
      kept--;
    }
    if (kept == points.size() || transaction.isEnded()) {
      return;
    }
    Point target = points.get(kept);
    if (releasesLocks) {
      transaction.rollbackTo(target.mark);
      transaction.deferred().adoptModes(constraints);
    } else {
      transaction.undo(target.mark, false);
    }
    // The point stays, since a later rollback must release the locks that a restart keeps.
    points.subList(kept + 1, points.size()).clear();
  }

  private void keepResults() {
    if (!transaction.isEnded()) {
      counterparts.values().forEach(counterpart -> counterpart.context.keepReadable());
    }
  }

  /// Commits, and replies as soon as the intent is stored.
  private void prepare(Tick commit, boolean keyed, CompletableFuture<byte[]> out) {
    excludeDeputies();
    // Earlier intents need the commit lock, and a validation must see their changes.
    if (!keyed || transaction.validatesReads()) {
      catchUp();
    }
    commit(
        keyed
            ? host.commits.new Keyed(commit, transaction, vote(out))
            : host.commits.new Locking(commit, vote(out)));
  }

  private Runnable vote(CompletableFuture<byte[]> out) {
    MessageWriter yes = header(ShardMessage.DONE, counterparts.isEmpty() ? 0 : ShardMessage.LIVE);
    return () -> out.complete(yes.number(0).bytes(ShardMessage.EMPTY).toBytes());
  }

  private void commit(CommitGate gate) {
    keepResults();
    transaction.commit(gate);
  }
}
