package dev.varve.cluster.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.V2Decoder;
import com.alipay.sofa.jraft.entity.codec.v2.V2Encoder;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.WriteBatch;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The log of one group. Configuration entries are stored twice, so that startup need not scan the
/// log.
///
/// @threads JRaft serializes changes; reads are safe
public final class RaftLog implements LogStorage {
  private static final char ENTRY = 'e';
  private static final char CONFIGURATION = 'c';

  private final RaftStore store;
  private final int group;
  private final byte[] firstKey;
  private final LargeEntries large = new LargeEntries();

  /// JRaft reads the last entry for every heartbeat and linearizable read.
  private volatile @Nullable LogEntry newest;

  private volatile long end = Long.MAX_VALUE;

  public RaftLog(RaftStore store, int group) {
    this.store = store;
    this.group = group;
    this.firstKey = RaftStore.key('f', group, 0);
  }

  @Override
  public boolean init(LogStorageOptions options) {
    for (Entry stored :
        store.state.entries(range(CONFIGURATION, 0, Long.MAX_VALUE), Integer.MAX_VALUE)) {
      LogEntry entry = V2Decoder.INSTANCE.decode(stored.value());
      options
          .getConfigurationManager()
          .add(
              new ConfigurationEntry(
                  entry.getId(),
                  new Configuration(entry.getPeers(), entry.getLearners()),
                  entry.getOldPeers() == null
                      ? new Configuration()
                      : new Configuration(entry.getOldPeers(), entry.getOldLearners())));
    }
    end = getLastLogIndex();
    return true;
  }

  /// Returns an index after which this replica holds no entry that it has acknowledged. Never
  /// blocks.
  public long end() {
    return end;
  }

  @Override
  public long getFirstLogIndex() {
    return Disk.number(store.state.get(firstKey), 1);
  }

  @Override
  public long getLastLogIndex() {
    Entry last = store.entries.last(range(ENTRY, getFirstLogIndex(), Long.MAX_VALUE));
    return last == null
        ? getFirstLogIndex() - 1
        : V2Decoder.INSTANCE.decode(last.value()).getId().getIndex();
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    LogEntry cached = newest;
    if (cached != null && cached.getId().getIndex() == index) {
      return cached;
    }
    LogEntry header = large.header(index);
    if (header != null) {
      return header;
    }
    long version = large.version();
    Optional<LogEntry> entry =
        store
            .guarded(
                () -> Optional.ofNullable(store.entries.get(RaftStore.key(ENTRY, group, index))))
            .map(V2Decoder.INSTANCE::decode);
    entry.ifPresent(found -> large.add(found, version));
    return entry.orElse(null);
  }

  @Override
  @SuppressWarnings("deprecation")
  public long getTerm(long index) {
    LogEntry entry = getEntry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  @Override
  public int appendEntries(List<LogEntry> entries) {
    assert entries.isEmpty()
            || entries.getLast().getId().getIndex() - entries.getFirst().getId().getIndex()
                == entries.size() - 1
        : "appended entries with a gap";
    WriteBatch batch = new WriteBatch();
    for (LogEntry entry : entries) {
      byte[] encoded = V2Encoder.INSTANCE.encode(entry);
      long index = entry.getId().getIndex();
      batch.put(store.entries, RaftStore.key(ENTRY, group, index), encoded);
      if (entry.getType() == EnumOutter.EntryType.ENTRY_TYPE_CONFIGURATION) {
        batch.put(store.state, RaftStore.key(CONFIGURATION, group, index), encoded);
      }
    }
    long version = large.version();
    store.write(batch);
    entries.forEach(entry -> large.add(entry, version));
    newest = entries.isEmpty() ? null : entries.getLast();
    entries.forEach(entry -> end = entry.getId().getIndex());
    return entries.size();
  }

  @Override
  public boolean truncatePrefix(long firstKept) {
    return delete(getFirstLogIndex(), firstKept, firstKept);
  }

  @Override
  public boolean truncateSuffix(long lastKept) {
    return delete(lastKept + 1, Long.MAX_VALUE, getFirstLogIndex());
  }

  @Override
  public boolean reset(long next) {
    return delete(0, Long.MAX_VALUE, next);
  }

  private boolean delete(long from, long to, long first) {
    newest = null;
    store.write(
        new WriteBatch()
            .deleteRange(store.entries, range(ENTRY, from, to))
            .deleteRange(store.state, range(CONFIGURATION, from, to))
            .put(store.state, firstKey, Disk.bytes(first)));
    large.remove(from, to);
    return true;
  }

  /// Frees the disk space of truncated entries.
  public void compact() {
    store.store.compact(store.entries, range(ENTRY, 0, getFirstLogIndex()), ProgressListener.NONE);
  }

  private KeyRange range(char kind, long from, long to) {
    return KeyRange.of(RaftStore.key(kind, group, from), RaftStore.key(kind, group, to));
  }

  @Override
  public void shutdown() {}
}
