package dev.varve.store.transfer;

import dev.varve.backup.ArchiveWriter;
import dev.varve.backup.ByteProgress;
import dev.varve.format.FileImage;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.MutationReader;
import dev.varve.kv.ProgressListener;
import dev.varve.log.LogCursor;
import dev.varve.log.LogHistory;
import dev.varve.log.LogImage;
import dev.varve.log.RecordKind;
import dev.varve.log.RecordVisitor;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.FeedConsumers;
import dev.varve.store.state.KeyspaceState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies the new part of an open store's log to the archive of its newest backup.
///
/// @threads one at a time; readers, writers and flushes continue
public final class LogArchiving {
  /// An archive ends with a new backup once it exceeds both this size and its backup's. That bounds
  /// its manifest, and the log that a restored store replays.
  public static final long ROLLOVER_BYTES = 1L << 30;

  private final StoreCore store;
  private final Path to;
  private final String consumer;

  public LogArchiving(StoreCore store, Path to) {
    this.store = store;
    this.to = to.toAbsolutePath().normalize();
    this.consumer = FeedConsumers.BACKUP_PREFIX + this.to;
  }

  /// Extends the archive, or takes a backup if the log alone cannot bring the directory up to date.
  public BackupReport run(long rolloverBytes, ProgressListener listener) {
    StoreImage.requireFiles(store);
    store.pipeline().requireWritable();
    EarlierArchive earlier = new EarlierArchive(store, to);
    ByteProgress progress =
        new ByteProgress(
            done -> {
              store.pipeline().requireOpen();
              earlier.keepUp();
              return listener.onProgress(done);
            },
            store.clock());
    progress.begin("archive log", -1);
    BackupInfo archive;
    try {
      archive =
          ArchiveWriter.onNewest(
              store.fileSystem(),
              to,
              StoreBackup.source(store),
              progress,
              writer -> {
                if (writer.isNew()) {
                  earlier.follow(writer::previous);
                }
                BackupInfo found = writer.found();
                long before = writer.isNew() ? 0 : found.bytes();
                BackupInfo extended = extend(writer);
                return extended != null
                        && extended.sequenceNumber() > found.sequenceNumber()
                        && isTooLong(writer, before, extended.bytes(), rolloverBytes)
                    ? null
                    : extended;
              });
    } catch (IOException e) {
      throw BackupLibrary.translated(to, e);
    }
    if (archive == null) {
      return new StoreBackup(store, to, BackupOptions.defaults().withEveryCommit(true), listener)
          .runWithArchive();
    }
    store.consumers().acknowledge(consumer, StoreBackup.position(archive.sequenceNumber()));
    return new BackupReport(archive, archive.sequenceNumber(), progress.elapsed());
  }

  /// Returns whether a restore would take too long to replay an archive. That depends on the
  /// backup's manifest, which grows with the store, so it is decided only when the archive has
  /// grown by a step. After a failed backup, archiving also continues until the next step.
  private boolean isTooLong(ArchiveWriter writer, long before, long bytes, long rolloverBytes)
      throws IOException {
    long memory = store.budget().bytesMax();
    long step = Math.clamp(rolloverBytes / 8, 1, memory);
    if (bytes / step == before / step) {
      return false;
    }
    return (bytes > rolloverBytes && bytes > writer.backupBytes())
        || (bytes >= memory && predatesLsmTree(writer));
  }

  /// The log does not record a switch of engines, so a restore replays into those of the backup.
  private boolean predatesLsmTree(ArchiveWriter writer) throws IOException {
    List<Integer> switched =
        store.keyspaceTable().all().stream()
            .filter(each -> each.files() != each.id() && each.options().engine() == EngineKind.LSM)
            .map(KeyspaceState::files)
            .toList();
    return !switched.isEmpty() && !writer.backupLsmTrees().containsAll(switched);
  }

  /// Archives as many commits as possible. Returns null unless that is all of them.
  @Nullable BackupInfo extend(ArchiveWriter writer) throws IOException {
    long position = StoreBackup.position(writer.found().sequenceNumber());
    FeedConsumers consumers = store.consumers();
    // The position of a backup is stored at once, that of an archive only with the next flush.
    if (writer.isNew()
        ? !consumers.all().contains(new FeedConsumer(consumer, position))
        : !consumers.knows(consumer)) {
      return null;
    }
    return append(writer);
  }

  /// Like [#extend], for an archive that the store's log is known to continue.
  @Nullable BackupInfo append(ArchiveWriter writer) throws IOException {
    long archived = writer.found().sequenceNumber();
    try (LogHistory.Hold hold = store.log().history().resume(StoreBackup.position(archived))) {
      try {
        return hold.isCut() ? null : copy(writer, archived, hold);
      } catch (CorruptionException _) {
        // A new backup needs neither the archive nor the flushed part of the log.
        return null;
      } catch (IOException e) {
        if (hold.isCut()) {
          // Writers got ahead by more than the log may retain, and a segment was recycled.
          return null;
        }
        throw e;
      }
    }
  }

  /// The end of the log between two commits.
  private record End(long sequence, long millis, List<FileImage> segments) {}

  private End end(long archived) {
    store.pipeline().lockLanes();
    try {
      store.pipeline().requireHealthy();
      return new End(
          store.moments().visibleThrough(),
          store.clock().wallMillis(),
          LogImage.since(store.log().ranges(), archived));
    } finally {
      store.pipeline().unlockAll();
    }
  }

  private @Nullable BackupInfo copy(ArchiveWriter writer, long archived, LogHistory.Hold hold)
      throws IOException {
    End end = end(archived);
    if (end.sequence < archived
        || !(writer.isNew() || writer.isContinuedBy(store.directory(), end.segments))) {
      return null;
    }
    // Without commits, only the time moves on: a restore needs to know that there were none.
    if (end.sequence == archived
        && (end.segments.isEmpty() || end.millis <= writer.found().made().toEpochMilli())) {
      return writer.found();
    }
    store.log().syncNow();
    long through = lastLogged(hold, archived, end.sequence);
    if (through == archived && through < end.sequence) {
      return null;
    }
    for (FileImage segment : end.segments) {
      writer.add(store.directory(), segment);
    }
    if (hold.isCut()) {
      return null;
    }
    BackupInfo archive = writer.finish(through, end.millis, StoreBackup.source(store));
    return through == end.sequence ? archive : null;
  }

  /// Validates the new commits, and returns the last one before a bulk load, whose entries are not
  /// in the log.
  private long lastLogged(LogHistory.Hold hold, long after, long through) throws IOException {
    MutationReader reader = new MutationReader();
    long[] last = {through};
    RecordVisitor findLoad =
        (kind, sequence, array, offset, length) -> {
          reader.reset(array, offset, offset + length);
          while (kind == RecordKind.COMMIT && sequence > after && reader.next()) {
            if (reader.kind() == MutationReader.Kind.INGEST) {
              last[0] = sequence - 1;
            }
          }
        };
    try (LogCursor cursor = store.log().read(hold)) {
      while (cursor.next(last[0], findLoad)) {
        store.pipeline().requireOpen();
      }
    }
    return last[0];
  }
}
