package dev.varve.cluster.group;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import dev.varve.cluster.net.SnapshotFiles;
import dev.varve.cluster.net.TimeLimits;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.cluster.storage.Votes;
import java.util.concurrent.TimeUnit;

/// Configures JRaft for one group and supplies its storage.
record RaftSettings(RaftLog log, Votes votes, Snapshots snapshots) implements JRaftServiceFactory {
  /// JRaft requires these threads, but the network runs their callbacks itself.
  private static final FixedThreadsExecutorGroup APPEND_THREADS =
      DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
          1, "varve-append", 1024, true);

  void configure(NodeOptions options, Tuning tuning) {
    int timeout = (int) tuning.electionTimeout().toMillis();
    options.setServiceFactory(this);
    options.setLogUri("varve");
    options.setRaftMetaUri("varve");
    options.setSnapshotUri(snapshots.directory().toString());
    options.setSnapshotIntervalSecs(0); // The size of the log triggers snapshots.
    options.setElectionTimeoutMs(timeout);
    options.setRpcDefaultTimeout((int) new TimeLimits(tuning.electionTimeout()).stall().toMillis());
    options.setRpcInstallSnapshotTimeout((int) TimeUnit.DAYS.toMillis(1));
    options.setRpcProcessorThreadPoolSize(3);
    options.setAppendEntriesExecutors(APPEND_THREADS);
    options.setSharedTimerPool(true);
    options.setSharedElectionTimer(true);
    options.setSharedVoteTimer(true);
    options.setSharedStepDownTimer(true);
    options.setSharedSnapshotTimer(true);

    // Entry checksums stay off: the store and TLS cover the same bytes, and JRaft would recompute
    // the last entry's for every heartbeat.
    RaftOptions raft = options.getRaftOptions();
    raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    raft.setMaxElectionDelayMs(timeout / 2);
    raft.setReplicatorPipeline(false); // The network already delivers appends in order.
    raft.setMaxReplicatorInflightMsgs(3);
    raft.setMaxLogsInMemoryBytes(Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16));
    raft.setDisruptorBufferSize(4096);
    raft.setMaxByteCountPerRpc(SnapshotFiles.PIECE_BYTES);
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    return log;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    return votes;
  }

  @Override
  public SnapshotStorage createSnapshotStorage(NodeOptions options) {
    return snapshots.storage(options.getRaftOptions());
  }

  @Override
  public LogEntryCodecFactory createLogEntryCodecFactory() {
    return LogEntryV2CodecFactory.getInstance();
  }
}
