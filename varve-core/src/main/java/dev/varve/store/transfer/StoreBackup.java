package dev.varve.store.transfer;

import dev.varve.backup.BackupCheck;
import dev.varve.backup.BackupSource;
import dev.varve.backup.BackupWriter;
import dev.varve.backup.ByteProgress;
import dev.varve.format.FileImage;
import dev.varve.format.StoreFileName;
import dev.varve.fs.ObjectStorage;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.log.LogHistory;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.FeedConsumers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Adds an open store, as of one commit, to a directory of backups.
///
/// @threads one at a time; readers, writers and flushes go on
public final class StoreBackup implements StoreImage.Target {
  /* For each commit between two backups to be restorable, the second has the log since the first. The
   * store keeps that as for anybody who follows it: the directory of backups is a consumer, who is
   * where its newest backup is. If he is not, that backup is of another course that the store took:
   * it was restored to an earlier one, and what the log has since does not lead on from there. */

  private final StoreCore store;
  private final Path to;
  private final ProgressListener listener;
  private final BackupOptions options;
  private final ByteProgress progress;
  private final String consumer;
  private final EarlierArchive earlier;

  // While it runs.
  private @Nullable BackupWriter writer;
  private LogHistory.@Nullable Hold hold;
  private boolean hasHistory;
  private boolean archives;
  private long cut;
  private @Nullable NewArchive own;

  public StoreBackup(StoreCore store, Path to, BackupOptions options, ProgressListener listener) {
    this.store = store;
    this.to = to.toAbsolutePath().normalize();
    this.options = options;
    this.earlier = new EarlierArchive(store, this.to);
    this.listener = listener;
    this.progress = new ByteProgress(this::report, store.clock());
    this.consumer = FeedConsumers.BACKUP_PREFIX + this.to;
  }

  private boolean report(Progress done) {
    // Whoever closes the store waits for this.
    store.pipeline().requireOpen();
    earlier.keepUp();
    if (own != null) {
      own.keepUp();
    }
    return listener.onProgress(done);
  }

  private BackupWriter writer() {
    if (writer == null) {
      throw new IllegalStateException("the backup has not begun");
    }
    return writer;
  }

  private BackupSource source() throws IOException {
    String group = options.replicaOf();
    return group == null ? source(store) : BackupSource.replica(store.id(), group);
  }

  static BackupSource source(StoreCore store) throws IOException {
    long last = store.moments().visibleThrough();
    return new BackupSource(
        store.id(),
        store.history().current(),
        last,
        store.environment().fileSystem().placeOf(store.directory()));
  }

  /// See [dev.varve.kv.Store#lastBackup].
  public Optional<BackupInfo> last() {
    StoreImage.requireFiles(store);
    try {
      return Optional.ofNullable(BackupCheck.newest(store.fileSystem(), to, source()));
    } catch (IOException e) {
      throw BackupLibrary.translated(to, e);
    }
  }

  /// Takes the backup, and archives the commits that are made meanwhile.
  BackupReport runWithArchive() {
    archives = true;
    return run();
  }

  public BackupReport run() {
    StoreImage.requireFiles(store);
    if (options.everyCommit()) {
      store.pipeline().requireWritable();
    }
    try (BackupWriter begun = beginWriting()) {
      writer = begun;
      Catalog catalog = StoreImage.copy(store, this);
      add(FileImage.made(StoreFileName.CATALOG, catalog.encode()));
      long sequence = catalog.catalogThrough();
      // Leaves no gap between the previous backup's archive and this backup.
      earlier.extend();
      BackupInfo made =
          begun.finish(
              sequence,
              hasHistory ? begun.sequenceBefore() : sequence,
              catalog.createdMillis(),
              source());
      if (own != null) {
        try {
          own.extend();
        } finally {
          sequence = own.end().sequenceNumber();
          follow(sequence);
        }
      } else if (!store.isReadOnly()) {
        follow(sequence);
      }
      return new BackupReport(made, sequence, progress.elapsed());
    } catch (IOException e) {
      throw BackupLibrary.translated(to, e);
    } finally {
      if (hold != null) {
        hold.close();
      }
    }
  }

  private BackupWriter beginWriting() throws IOException {
    try {
      return BackupWriter.begin(store.fileSystem(), to, source(), options.full(), progress);
    } catch (CorruptionException e) {
      if (!archives) {
        throw e;
      }
      // Archiving is unattended, and a full backup needs nothing of a corrupt one.
      return BackupWriter.begin(store.fileSystem(), to, source(), true, progress);
    }
  }

  @Override
  public void begin(long bytes) {
    if (!hasHistory && !store.isReadOnly()) {
      earlier.follow(writer()::archiveBefore);
    }
    if (archives && hold != null) {
      ByteProgress whileOpen =
          new ByteProgress(
              _ -> {
                store.pipeline().requireOpen();
                return true;
              },
              store.clock());
      own = new NewArchive(store, to, writer().beginArchive(cut, whileOpen), hold);
    }
    progress.begin("backup", bytes);
  }

  @Override
  public boolean isRemote() {
    return ObjectStorage.of(to) != null;
  }

  @Override
  public void add(FileImage file) throws IOException {
    writer().add(store.directory(), file);
  }

  @Override
  public void addHistory(FileImage segment) throws IOException {
    writer().addHistory(store.directory(), segment);
  }

  @Override
  public long wantsLogFrom() {
    if (!options.everyCommit()) {
      return Long.MAX_VALUE;
    }
    LogHistory history = store.log().history();
    cut = store.moments().visibleThrough();
    hold = history.resume(position(cut)).withTimestamps();
    long before = writer().sequenceBefore();
    hasHistory =
        before > 0
            && history.keptAfter() <= position(before)
            && store.consumers().all().contains(new FeedConsumer(consumer, position(before)));
    return hasHistory ? before : Long.MAX_VALUE;
  }

  /** What is appended behind a commit without a number of its own has that of the commit. */
  static long position(long sequence) {
    return Math.max(0, sequence - 1);
  }

  /** Has the log stay from this backup on, or not any more. */
  private void follow(long sequence) {
    FeedConsumers consumers = store.consumers();
    if (options.everyCommit() && hold != null && hold.isCut()) {
      // More was written meanwhile than the log may keep for others: the next one begins anew.
      return;
    }
    if (options.everyCommit()) {
      long _ = consumers.take(consumer, position(sequence));
      consumers.acknowledge(consumer, position(sequence));
      consumers.giveBack(consumer);
    } else if (consumers.knows(consumer)) {
      consumers.forget(consumer);
    } else {
      return;
    }
    try {
      store.catalogFile().noteConsumers();
    } catch (DiskFullException e) {
      // The backup is made. The next flush notes it; after a crash before, the next backup lacks
      // the commits in between, and says so.
      return;
    }
  }
}
