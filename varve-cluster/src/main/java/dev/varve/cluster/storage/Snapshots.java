package dev.varve.cluster.storage;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import dev.varve.kv.Change;
import dev.varve.kv.CheckpointReport;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The Raft snapshots of a shard. Each is a checkpoint at or after the snapshot's log index.
public final class Snapshots {
  /// The index and term of a new cluster's snapshot. It makes every joining node copy the founder's
  /// data.
  static final long FIRST = 1;

  private final Disk disk;
  private final Path shard;

  public Snapshots(Disk disk, Path shard) {
    this.disk = disk;
    this.shard = shard;
  }

  public Path directory() {
    return shard.resolve("snapshots");
  }

  /// Returns JRaft's storage for the snapshots, not yet initialized.
  public SnapshotStorage storage(RaftOptions options) {
    Disk.access(shard, () -> disk.fileSystem().createDirectories(directory()));
    options.setSyncMeta(true);
    return new LocalSnapshotStorage(directory().toString(), null, options);
  }

  private SnapshotStorage offline() {
    SnapshotStorage storage = storage(new RaftOptions());
    if (!storage.init(null)) {
      throw new UsageException("cannot open the snapshots in " + directory());
    }
    return storage;
  }

  /// Creates shard 0 from a copy of `source`, with `founder` as its only voter.
  public void found(Store source, Member founder, Charter charter) {
    Disk.access(shard, () -> disk.fileSystem().createDirectories(directory()));
    source.checkpoint(ShardStore.directory(shard));
    found(founder, charter, List.of());
  }

  /// Creates a data shard, with the data that is in its directory.
  public void found(Member founder) {
    found(founder, null, List.of());
  }

  /// Makes the data in the directory, after `changes`, the first snapshot of a new group.
  public void found(Member founder, @Nullable Charter charter, List<Change> changes) {
    Disk.delete(directory());
    SnapshotStorage storage = offline();
    Disk.access(
        shard,
        () -> {
          try (ShardStore data = new ShardStore(disk, shard);
              SnapshotWriter writer = storage.create()) {
            data.found(founder, charter);
            data.apply(FIRST, changes);
            save(data, writer);
            writer.saveMeta(
                RaftOutter.SnapshotMeta.newBuilder()
                    .setLastIncludedIndex(FIRST)
                    .setLastIncludedTerm(FIRST)
                    .addPeers(founder.peerId().toString())
                    .build());
          }
        });
  }

  /// Writes a snapshot while entries are being applied. This also syncs the data.
  public CheckpointReport save(ShardStore data, SnapshotWriter writer) {
    Path target = Path.of(writer.getPath());
    data.store().flush(); // Flushed files are linked, whereas the store's log would be copied.
    CheckpointReport report = data.store().checkpoint(target);
    Disk.list(target).forEach(file -> writer.addFile(String.valueOf(file.getFileName())));
    return report;
  }

  /// Verifies a snapshot and replaces the data with it, calling `closeData` just before.
  public void install(SnapshotReader snapshot, Runnable closeData) {
    Path source = Path.of(snapshot.getPath());
    Path incoming = shard.resolve("data.new");
    Path outgoing = shard.resolve("data.old");
    Disk.delete(incoming);
    Disk.delete(outgoing);
    try (Store copy = disk.store(source).readOnly().open()) {
      Disk.verify(copy, source);
      copy.checkpoint(incoming);
    }
    closeData.run();
    // A crash between the renames leaves no data, so the next start installs the snapshot again.
    Disk.rename(ShardStore.directory(shard), outgoing);
    Disk.rename(incoming, ShardStore.directory(shard));
    Disk.delete(outgoing);
  }

  /// Applies the whole log of a stopped node, including entries not known to be committed.
  public void replay(RaftLog log) {
    Disk.access(
        shard,
        () -> {
          try (SnapshotReader snapshot = offline().open()) {
            if (snapshot == null) {
              throw new UsageException(
                  "this node has no complete copy of the data; use another node or a backup");
            }
            RaftOutter.SnapshotMeta meta = snapshot.load();
            try (ShardStore data = new ShardStore(disk, shard)) {
              if (data.applied() < meta.getLastIncludedIndex()) {
                install(snapshot, data::close);
              }
            }
            long term = log.getTerm(meta.getLastIncludedIndex());
            // Another term means that the snapshot superseded this log.
            if (term == 0 || term == meta.getLastIncludedTerm()) {
              applyTail(log);
            }
          }
        });
  }

  private void applyTail(RaftLog log) {
    try (ShardStore data = new ShardStore(disk, shard)) {
      long last = log.getLastLogIndex();
      for (long index = data.applied() + 1; index <= last; index++) {
        LogEntry entry = requireNonNull(log.getEntry(index));
        if (entry.getType() == EnumOutter.EntryType.ENTRY_TYPE_DATA) {
          data.apply(index, EntryCodec.decode(entry.getData()));
        }
      }
    }
  }
}
