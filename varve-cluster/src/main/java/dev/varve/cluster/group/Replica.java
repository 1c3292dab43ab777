package dev.varve.cluster.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.BytesUtil;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.net.RaftRpc;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.EntryCodec;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.OutgoingRun;
import dev.varve.cluster.storage.Quota;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.cluster.storage.Votes;
import dev.varve.kv.Change;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.WriteBatch;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.Committer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This node's member of one shard's Raft group.
///
/// @threads safe
public final class Replica implements AutoCloseable {
  /// While a peer catches up, the log may grow to this multiple of its usual size, or to the size
  /// of the snapshot.
  private static final int CATCH_UP_FACTOR = 16;

  /// A snapshot waits for an absent member until the log has the data's size divided by this.
  private static final int ABSENCE_DIVISOR = 8;

  /// An idle replica with enough space inspects its store once in this many ticks.
  private static final int QUIET_TICKS = 5;

  private final int shard;
  private final Member self;
  private final Tuning tuning;
  private final ShardListener listener;
  private final RaftLog log;
  private final Votes votes;
  private final Snapshots snapshots;
  private final FreeSpace space;
  private final Admission admission;
  private final Proposer proposer;
  private final ShardMachine machine;
  private final SnapshotCopies copies;
  private final NodeImpl node;
  private volatile boolean handingOver;
  private final Freshness freshness;
  private final Quiescence quiescence;
  private CompletableFuture<?> compaction = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> runDeletion = compaction;
  private long compactedBelow;

  /// The index after which an archive needs the log, while this replica leads.
  private volatile long archivedThrough = Long.MAX_VALUE;

  private long quietTicks;
  private final ReclaimPace reclaims = new ReclaimPace(System.nanoTime());

  /// Opens the shard's data.
  public Replica(
      int shard,
      Member self,
      Tuning tuning,
      Disk disk,
      FreeSpace space,
      Path directory,
      RaftStore raft,
      ShardListener listener) {
    this.shard = shard;
    this.self = self;
    this.tuning = tuning;
    this.space = space;
    this.listener = listener;
    freshness = new Freshness(tuning.maxStaleness(), System.nanoTime());
    log = new RaftLog(raft, shard);
    votes = new Votes(raft, shard);
    snapshots = new Snapshots(disk, directory);
    admission = new Admission(disk.resources().memory().bytes(), space);
    proposer = new Proposer(new Raft(), this::data, this::admit, Gathering.DELAY);
    node = new NodeImpl("shard-" + shard, self.peerId());
    machine =
        new ShardMachine(
            shard,
            () -> new ShardStore(disk, directory),
            snapshots,
            proposer,
            listener,
            node::getLastAppliedLogIndex);
    quiescence =
        new Quiescence(
            new Heartbeats(node), log, votes, machine, this::leads, tuning.electionTimeout());
    machine.afterEntries = this::wake;
    copies = new SnapshotCopies(snapshots, machine, self.peerId().getEndpoint());
  }

  /// A batch with runs shares its entry with no other, whose keys might overlap them.
  private double admit(WriteBatch batch) {
    double share = admission.check(batch, data().store());
    if (batch.runs().isEmpty()) {
      return share;
    }
    batch.runs().forEach(SortedRun::sync);
    data().checkRuns(OutgoingRun.entryOf(batch));
    return 1;
  }

  /// Reports the store to the listener and joins the group.
  public void start(Network network) {
    listener.opened(machine.data.store(), proposer);
    NodeOptions options = new RaftRpc.Options(network, machine.snapshotReceived::addAndGet, copies);
    options.setFsm(machine);
    machine.addresses = network::addressOf;
    new RaftSettings(log, votes, snapshots).configure(options, tuning);
    RaftPools.register(node.getGroupId());
    NodeManager.getInstance().addAddress(self.peerId().getEndpoint());
    if (!node.init(options)) {
      throw new CorruptionException(
          snapshots.directory(), 0, "a valid snapshot that the Raft log continues", "none");
    }
    machine.started = true;
  }

  /// Connects the proposer to JRaft.
  private final class Raft implements Proposer.Consensus {
    @Override
    public void append(long raftTerm, Proposer.Round round) {
      try {
        node.apply(new Task(EntryCodec.encode(round.changes), round, raftTerm));
      } catch (RuntimeException | OutOfMemoryError e) {
        listener.failed(e);
      }
    }

    @Override
    public void confirm(long raftTerm, Consumer<Boolean> result) {
      // A deposed leader forwards the request to its successor, so success alone proves nothing.
      readIndex(succeeded -> result.accept(succeeded && votes.getTerm() == raftTerm));
    }
  }

  private void readIndex(Consumer<Boolean> result) {
    node.readIndex(
        BytesUtil.EMPTY_BYTES,
        new ReadCheck(
            tuning.electionTimeout().multipliedBy(2),
            confirmed -> result.accept(confirmed && !isLeaderLeaving())));
  }

  /// Reports whether every entry that was committed before this call is now applied here.
  public void catchUp(Consumer<Boolean> result) {
    try {
      readIndex(result);
    } catch (IllegalStateException stopping) {
      result.accept(false);
    }
  }

  /// Sets what receives the changes of each entry, and the write that it must run to apply them.
  public void onApply(BiConsumer<List<Change>, Runnable> applier) {
    machine.applier = applier;
  }

  /// JRaft counts a leader toward its read quorum even when the configuration no longer includes
  /// it.
  private boolean isLeaderLeaving() {
    PeerId leader = leader();
    int id = leader == null ? self.id() : leader.getIdx();
    for (Member member : data().members()) {
      if (member.id() == id) {
        return member.isRemoved();
      }
    }
    return true;
  }

  /// Does the periodic work, on one thread. Truncating the log while a peer is catching up could
  /// force it to install one snapshot after another.
  ///
  /// @param currentPeers how many other replicas have recently reported that they are current
  /// @param quotas those of the other nodes that have a replica of this shard
  public void tick(boolean peerIsCatchingUp, long currentPeers, List<Quota> quotas) {
    proposer.flush();
    probeFreshness();
    boolean inspects =
        !freshness.isQuiet(System.nanoTime())
            || ++quietTicks % QUIET_TICKS == 0
            || space.isLow()
            || !quotas.stream().allMatch(Quota.NONE::equals);
    boolean reclaiming = inspects && measureSpace(quotas);
    copies.sweep(false);
    if (inspects) {
      deleteAbandonedRuns();
    }
    if (!leads()) {
      archivedThrough = Long.MAX_VALUE;
    }
    if ((isSnapshotDue(peerIsCatchingUp) && !waitsForArchive() && !waitsForMember(currentPeers))
        || (reclaiming && !peerIsCatchingUp)) {
      node.snapshot(_ -> {});
    }
    if (compaction.isDone() && compactedBelow != log.getFirstLogIndex()) {
      compactedBelow = log.getFirstLogIndex();
      compaction = CompletableFuture.runAsync(log::compact, machine.workers);
    }
  }

  private void deleteAbandonedRuns() {
    long term = proposer.term();
    if (proposer.leads(term) && runDeletion.isDone()) {
      try {
        List<Change> deletions = data().runs().abandoned();
        if (!deletions.isEmpty()) {
          runDeletion = propose(term, deletions);
        }
      } catch (CommandException | StoreClosedException _) {
        // The runs of a standby belong to its primary, or a snapshot is replacing the store.
      }
    }
  }

  /// Compacts the data in the background. It fails if the store is closed or replaced.
  CompletableFuture<?> compact() {
    return CompletableFuture.runAsync(data()::compact, machine.workers);
  }

  /// Keeps the entries after an index for an archive, as far as the limits of the log allow.
  public void keepLogAfter(long index) {
    archivedThrough = index;
  }

  /// A snapshot truncates the log through the previous one.
  private boolean waitsForArchive() {
    long logged = machine.bytesSinceSnapshot.get();
    return archivedThrough < machine.snapshotIndex
        && logged / CATCH_UP_FACTOR < tuning.snapshotAfter().bytes()
        && space.allowsLog(logged);
  }

  /// Returns whether to keep the log for a member that is away, which would otherwise have to copy
  /// all data. Followers do so too, since any may lead when it returns.
  private boolean waitsForMember(long currentPeers) {
    long logged = machine.bytesSinceSnapshot.get();
    return currentPeers + 1 < data().members().stream().filter(each -> !each.isRemoved()).count()
        && logged < data().usedBytes() / ABSENCE_DIVISOR
        && space.allowsLog(logged);
  }

  private boolean isSnapshotDue(boolean peerIsCatchingUp) {
    long logged = machine.bytesSinceSnapshot.get();
    long limit = Math.min(tuning.snapshotAfter().bytes(), space.logBytesMax());
    if (peerIsCatchingUp) {
      return logged / CATCH_UP_FACTOR > limit && logged > machine.snapshotBytes;
    }
    // A snapshot also releases the files of the previous one.
    return logged + machine.checkpointBytes > limit;
  }

  /// A full store reclaims space only when it is written to, which no client can then do. A
  /// snapshot, which releases the log and the files of the previous one, also needs a new entry.
  ///
  /// @return whether to take a snapshot now
  private boolean measureSpace(List<Quota> others) {
    Quota own = space.quota();
    try {
      admission.recordAvailable(
          others.stream()
              .mapToLong(each -> each.availableBytes(shard))
              .reduce(Math.min(own.availableBytes(shard), data().measureSpace()), Math::min));
    } catch (StoreClosedException e) {
      return false; // A snapshot is replacing the store.
    }
    if ((data().isNearlyFull() || own.isTight() || others.stream().anyMatch(Quota::isTight))
        && reclaims.begin(
            System.nanoTime(),
            data().applied(),
            own.usedBytes() + others.stream().mapToLong(Quota::usedBytes).sum())) {
      proposer.appendEntry();
      return own.isTight();
    }
    return false;
  }

  private void probeFreshness() {
    long began = System.nanoTime();
    if (leads() || leader() != null) {
      freshness.logEnded(self.id(), log.end(), began);
      freshness.prove(began, machine.appliedThrough(), machine.voters);
    }
    if (freshness.beginProbe(began, data().applied())) {
      readIndex(succeeded -> freshness.endProbe(began, succeeded));
    }
    quiescence.tick(freshness.isQuiet(began));
  }

  /// The quorum check announces the commit before the heartbeats resume.
  private void wake() {
    if (quiescence.wake()) {
      catchUp(_ -> {});
    }
  }

  /// See [RaftLog#end].
  public long logEnd() {
    return log.end();
  }

  /// Notes another member's [#logEnd], for which this node asked at a [System#nanoTime].
  public void logEnded(int member, long index, long askedAt) {
    freshness.logEnded(member, index, askedAt);
  }

  /// Returns the term in which this replica needs no heartbeats, or 0. Never blocks.
  public long quietTerm() {
    return quiescence.term();
  }

  /// Notes another member's [#quietTerm] and [#logEnd].
  public void heard(int member, long quietTerm, long logEnd) {
    quiescence.heard(member, quietTerm, logEnd);
  }

  /// Finishes the admitted commands, asks `successor` to lead, and returns whether another node
  /// leads.
  public synchronized boolean handOver(PeerId successor) {
    Duration patience = tuning.electionTimeout().multipliedBy(2);
    handingOver = true;
    try {
      listener.drain();
      proposer.flush();
      return Waits.until(
              patience,
              () ->
                  leader() != null
                      || (proposer.isIdle() && node.transferLeadershipTo(successor).isOk()))
          && Waits.until(patience, () -> leader() != null);
    } finally {
      handingOver = false;
    }
  }

  /// Throws [dev.varve.kv.DiskFullException] if this node is too low on disk space to take more
  /// data.
  public void requireDiskSpace() {
    admission.requireDiskSpace(0);
  }

  /// Replicates changes that were decided in a committer term, and returns their log index.
  public CompletableFuture<Long> propose(long term, List<Change> changes) {
    return proposer.propose(term, changes, 0);
  }

  /// Replicates changes to tables that the local server caches, and starts a new committer term.
  /// Until the future completes, other proposals fail without effect.
  public CompletableFuture<Long> proposeForeign(long term, List<Change> changes) {
    return proposer.proposeForeign(term, changes);
  }

  /// Adds an entry to the log soon, an empty one if need be. Does nothing unless this node leads.
  public void appendEntry() {
    proposer.appendEntry();
  }

  /// Returns the changes of a log entry, or null if the log does not have it.
  public @Nullable List<Change> entry(long index) {
    LogEntry entry = log.getEntry(index);
    if (entry == null) {
      return null;
    }
    return entry.getType() == EnumOutter.EntryType.ENTRY_TYPE_DATA
        ? EntryCodec.decode(entry.getData())
        : List.of();
  }

  /// Returns a time before which an entry was not acknowledged, in milliseconds since 1970, or 0.
  public long notAcknowledgedBefore(long index) {
    return machine.commitTimes.notBefore(index);
  }

  /// Submits reads and proposals to a gate. Call it before [#start].
  public void restrict(Gate gate) {
    proposer.guard =
        changes -> {
          if (changes.isEmpty()) {
            gate.checkRead(this);
          } else {
            gate.checkWrite(this, changes);
          }
        };
  }

  public Committer committer() {
    return proposer;
  }

  /// Returns whether new commands may run in this committer term.
  public boolean leads(long term) {
    return proposer.leads(term) && !handingOver;
  }

  public boolean leads() {
    return proposer.leads(proposer.term());
  }

  /// Returns the node that this one follows, or null.
  public @Nullable PeerId leader() {
    return machine.leader;
  }

  /// Returns whether this replica's memory limits the writes to its shard.
  public boolean isShortOfMemory() {
    try {
      Store store = data().store();
      return store.isShortOfMemory() || admission.areTreesFull(store);
    } catch (StoreClosedException e) {
      return false; // A snapshot is replacing the store.
    }
  }

  /// Returns whether the node has a [Quota] on a volume with space, so that only that can stop it.
  public boolean isBoundByQuota() {
    return space.quota().boundBytes() > 0 && !space.isVolumeLow();
  }

  /// Returns whether the data is within the staleness bound.
  public boolean isFresh() {
    return freshness.isFresh(System.nanoTime());
  }

  /// Like [#isFresh], and keeps the data as fresh as it can be, since the client may ask again.
  public boolean isFreshForClient() {
    long now = System.nanoTime();
    freshness.asked(now);
    return freshness.isFresh(now);
  }

  /// Returns the latest Raft configuration, which may be uncommitted.
  public Configuration configuration() {
    return node.getNodeState().isActive() ? node.getCurrentConf() : new Configuration();
  }

  /// Returns the Raft node, for changing the configuration.
  public Node node() {
    return node;
  }

  public int shard() {
    return shard;
  }

  public Member self() {
    return self;
  }

  public ShardStore data() {
    return machine.data;
  }

  public long raftTerm() {
    return votes.getTerm();
  }

  /// Returns the size of the snapshot that peers get.
  public long snapshotBytes() {
    return machine.snapshotBytes;
  }

  /// Returns the downloaded bytes of the snapshot being installed.
  public long snapshotReceived() {
    return machine.snapshotReceived.get();
  }

  /// Returns the checksum that the entry at `index` asked for, or null if it is not the last such
  /// entry applied.
  public @Nullable CompletableFuture<String> checksumAt(long index) {
    return machine.checksumAt(index);
  }

  @Override
  public void close() {
    proposer.close();
    node.shutdown();
    try {
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    listener.closing();
    machine.data.close();
    copies.sweep(true);
    machine.workers.close();
  }
}
