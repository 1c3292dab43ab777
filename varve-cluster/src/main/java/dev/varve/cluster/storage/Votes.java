package dev.varve.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.varve.kv.WriteBatch;

/// The current term of one group and this node's vote in it.
///
/// @threads JRaft serializes changes; reads are safe
public final class Votes implements RaftMetaStorage {
  private final RaftStore store;
  private final byte[] termKey;
  private final byte[] voteKey;
  private volatile long term;

  public Votes(RaftStore store, int group) {
    this.store = store;
    termKey = RaftStore.key('t', group, 0);
    voteKey = RaftStore.key('v', group, 0);
    term = Disk.number(store.state.get(termKey), Snapshots.FIRST);
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    return true;
  }

  @Override
  public long getTerm() {
    return term;
  }

  @Override
  public PeerId getVotedFor() {
    byte[] vote = store.state.get(voteKey);
    return vote == null ? PeerId.emptyPeer() : PeerId.parsePeer(new String(vote, UTF_8));
  }

  @Override
  public boolean setTerm(long changed) {
    return setTermAndVotedFor(changed, getVotedFor());
  }

  @Override
  public boolean setVotedFor(PeerId candidate) {
    return setTermAndVotedFor(term, candidate);
  }

  @Override
  public boolean setTermAndVotedFor(long changed, PeerId candidate) {
    assert changed >= term : "the Raft term fell";
    term = changed;
    return store.write(
        new WriteBatch()
            .put(store.state, termKey, Disk.bytes(changed))
            .put(store.state, voteKey, candidate.toString().getBytes(UTF_8)));
  }

  @Override
  public void shutdown() {}
}
