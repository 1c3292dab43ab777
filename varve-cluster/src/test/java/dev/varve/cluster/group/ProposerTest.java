package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import dev.varve.Varve;
import dev.varve.kv.Change;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Checks the outcomes that clients see for each way a round can end.
final class ProposerTest implements Proposer.Consensus {
  private static final List<Change> WRITE = List.of(new Change.Delete("keyspace", new byte[1]));

  private final BlockingQueue<Proposer.Round> appended = new LinkedBlockingQueue<>();
  private final Deque<Consumer<Boolean>> checks = new ArrayDeque<>();
  private Proposer proposer = new Proposer(this, () -> null, _ -> 0, Duration.ofDays(1));
  private long term;

  @Override
  public void append(long raftTerm, Proposer.Round round) {
    appended.add(round);
  }

  @Override
  public void confirm(long raftTerm, Consumer<Boolean> result) {
    checks.add(result);
  }

  private boolean applyNext() {
    return proposer.apply(appended.remove(), 1, () -> {});
  }

  @BeforeEach
  void lead() {
    proposer.leaderStarted(2);
    assertFalse(proposer.leads(proposer.term()));
    applyNext();
    term = proposer.term();
    assertTrue(proposer.leads(term));
  }

  @Test
  void no_batch_commits_after_its_predecessor_failed() {
    var sent = proposer.propose(term, WRITE, 1);
    var waiting = proposer.propose(term, WRITE, 1);
    appended.remove().run(new Status(RaftError.EBUSY, "busy"));
    assertFalse(sent.exceptionNow() instanceof NotCommittedException);
    assertTrue(waiting.exceptionNow() instanceof NotCommittedException);
    proposer.advance();
    assertEquals(List.of(), appended.element().changes);
    applyNext();
    assertTrue(proposer.propose(term, WRITE, 1).exceptionNow() instanceof NotCommittedException);
  }

  @Test
  void after_a_failed_handover_the_leader_waits_for_its_earlier_entries() {
    var _ = proposer.propose(term, WRITE, 1);
    proposer.leaderStopped();
    proposer.leaderStarted(2);
    assertFalse(applyNext());
    assertFalse(proposer.leads(proposer.term()));
    applyNext();
    assertTrue(proposer.leads(proposer.term()));
  }

  private void write(int batches) {
    for (int i = 0; i < batches; i++) {
      var _ = proposer.propose(term, WRITE, 1);
    }
  }

  /// Leaves a round with this many batches in flight.
  private void startRoundOf(int batches) {
    write(1 + batches);
    applyNext();
    assertEquals(batches, appended.element().changes.size());
  }

  @Test
  void a_round_waits_for_most_of_the_clients_that_the_last_one_released() {
    startRoundOf(8);
    write(2);
    applyNext();
    write(5);
    assertTrue(appended.isEmpty());
    write(1);
    assertEquals(8, appended.element().changes.size());
  }

  @Test
  void a_round_waits_neither_for_two_clients_nor_when_it_is_full() {
    startRoundOf(2);
    applyNext();
    startRoundOf(8);
    write(1);
    var _ = proposer.propose(term, WRITE, 1 << 20);
    applyNext();
    assertEquals(1, appended.element().changes.size());
  }

  @Test
  @Timeout(60)
  void a_round_starts_without_the_clients_that_do_not_return() throws InterruptedException {
    proposer = new Proposer(this, () -> null, _ -> 0, Duration.ofMillis(20));
    lead();
    startRoundOf(8);
    write(1);
    applyNext();
    assertEquals(WRITE, appended.take().changes);
  }

  @Test
  void a_read_never_shares_a_check_that_began_before_it() {
    var first = proposer.readBarrier(term, false);
    var second = proposer.readBarrier(term, false);
    checks.remove().accept(true);
    assertEquals(Future.State.SUCCESS, first.state());
    checks.remove().accept(false);
    assertFalse(second.isDone());
    applyNext();
    assertEquals(Future.State.SUCCESS, second.state());
  }

  private CompletableFuture<?> defer() {
    try (Store store = Varve.inMemory()) {
      return proposer.commitLater(
          term, new WriteBatch().delete(store.keyspace("later"), new byte[1]));
    }
  }

  @Test
  void a_deferred_batch_lets_reads_pass_and_precedes_the_next_write() {
    var later = defer();
    var read = proposer.readBarrier(term, false);
    checks.remove().accept(true);
    assertTrue(read.isDone() && appended.isEmpty() && !proposer.isIdle());
    write(1);
    assertEquals(
        List.of("later", "keyspace"),
        appended.element().changes.stream().map(Change::keyspace).toList());
    assertFalse(later.isDone());
    applyNext();
    assertEquals(Future.State.SUCCESS, later.state());
  }

  @Test
  void a_deferred_batch_starts_at_a_flush_and_fails_with_its_term() {
    var flushed = defer();
    proposer.flush();
    var lost = defer();
    applyNext();
    proposer.leaderStopped();
    assertEquals(Future.State.SUCCESS, flushed.state());
    assertTrue(lost.exceptionNow() instanceof NotCommittedException);
    assertTrue(appended.isEmpty() && proposer.isIdle());
  }
}
