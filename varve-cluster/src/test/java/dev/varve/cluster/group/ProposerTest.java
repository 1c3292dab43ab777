package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import dev.varve.kv.Change;
import dev.varve.server.shard.NotCommittedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks the outcomes that clients see for each way a round can end.
final class ProposerTest implements Proposer.Consensus {
  private static final List<Change> WRITE = List.of(new Change.Delete("keyspace", new byte[1]));

  private final Deque<Proposer.Round> appended = new ArrayDeque<>();
  private final Deque<Consumer<Boolean>> checks = new ArrayDeque<>();
  private final Proposer proposer = new Proposer(this, _ -> 0);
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
}
