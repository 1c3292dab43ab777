package dev.varve.cluster.storage;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.varve.kv.Change;
import dev.varve.kv.CheckpointReport;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The Raft snapshots of a shard. Each has a checkpoint at or after its log index, or only records
/// that the shard's own store is durable up to that index.
public final class Snapshots {
  /// The index and term of a new cluster's snapshot. It makes every joining node copy the founder's
  /// data.
  static final long FIRST = 1;

  static final String COPIES = "outgoing";

  /// A checkpoint that peers can download.
  public record Copy(Path directory, SnapshotReader reader, String uri, long bytes) {
    /// Ends the downloads and deletes the files.
    public void close() {
      Disk.access(directory, reader::close);
      Disk.delete(directory);
    }
  }

  private final AtomicLong copies = new AtomicLong();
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
    return storage(directory(), options);
  }

  private LocalSnapshotStorage storage(Path directory, RaftOptions options) {
    Disk.access(shard, () -> disk.fileSystem().createDirectories(directory));
    options.setSyncMeta(true);
    return new LocalSnapshotStorage(directory.toString(), null, options);
  }

  private LocalSnapshotStorage open(Path directory) {
    LocalSnapshotStorage storage = storage(directory, new RaftOptions());
    if (!storage.init(null)) {
      throw new UsageException("cannot open the snapshots in " + directory);
    }
    return storage;
  }

  /// Creates shard 0 from a copy of `source`, with `founder` as its only voter.
  public void found(Store source, Member founder, Charter charter) {
    Disk.access(shard, () -> disk.fileSystem().createDirectories(directory()));
    source.checkpoint(ShardStore.directory(shard));
    if (source.history().openFork() == null) {
      // The copy replaces its source, so no consumer of the change feed is ahead of it.
      try (ShardStore data = new ShardStore(disk, shard)) {
        data.store().confirmFork();
      }
    }
    found(founder, charter, List.of());
  }

  /// Creates a data shard, with the data that is in its directory.
  public void found(Member founder) {
    found(founder, null, List.of());
  }

  /// Makes the data in the directory, after `changes`, the first snapshot of a new group.
  public void found(Member founder, @Nullable Charter charter, List<Change> changes) {
    Disk.delete(directory());
    SnapshotStorage storage = open(directory());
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
  private CheckpointReport save(ShardStore data, SnapshotWriter writer) {
    Path target = Path.of(writer.getPath());
    data.store().flush(); // Flushed files are linked, whereas the store's log would be copied.
    CheckpointReport report = data.store().checkpoint(target);
    Disk.list(target).forEach(file -> writer.addFile(String.valueOf(file.getFileName())));
    return report;
  }

  /// Makes the data durable, for a snapshot without a checkpoint.
  public static void saveInPlace(ShardStore data) {
    data.store().flush();
    data.store().sync();
  }

  /// Returns whether the snapshot at a log index has a checkpoint.
  public boolean hasData(long index) {
    return hasData(directory().resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index));
  }

  private static boolean hasData(Path snapshot) {
    return Files.exists(snapshot.resolve("CATALOG"));
  }

  /// Writes a checkpoint in place of the one that a snapshot lacks.
  ///
  /// @param source where peers reach this node
  public Copy copy(ShardStore data, RaftOutter.SnapshotMeta meta, Endpoint source) {
    Path directory = shard.resolve(COPIES).resolve(Long.toString(copies.incrementAndGet()));
    try {
      LocalSnapshotStorage storage = open(directory);
      storage.setServerAddr(source);
      SnapshotWriter writer = requireNonNull(storage.create(), "cannot create a snapshot");
      long bytes = save(data, writer).bytes();
      writer.saveMeta(meta);
      Disk.access(directory, writer::close);
      SnapshotReader reader = requireNonNull(storage.open(), "cannot open the new snapshot");
      return new Copy(directory, reader, requireNonNull(reader.generateURIForCopy()), bytes);
    } catch (RuntimeException e) {
      Disk.delete(directory);
      throw e;
    }
  }

  /// Deletes the results of [#copy] that an earlier run has left.
  public void deleteCopies() {
    Disk.delete(shard.resolve(COPIES));
  }

  /// Verifies a snapshot and replaces the data with it, calling `closeData` just before.
  public void install(SnapshotReader snapshot, Runnable closeData) {
    Path source = Path.of(snapshot.getPath());
    if (!hasData(source)) {
      throw new CorruptionException(
          ShardStore.directory(shard), 0, "the data up to " + source.getFileName(), "older data");
    }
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
          try (SnapshotReader snapshot = open(directory()).open()) {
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
