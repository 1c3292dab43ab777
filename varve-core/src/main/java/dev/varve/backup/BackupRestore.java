package dev.varve.backup;

import dev.varve.backup.BackupFile.Role;
import dev.varve.format.HistoryFile;
import dev.varve.format.NewDirectory;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.AtomicFile;
import dev.varve.fs.FileSystem;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import dev.varve.kv.BackupReport;
import dev.varve.kv.FormatException;
import dev.varve.kv.History;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.RestorePoint;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Makes a store of a backup. Its catalog comes last: before that nothing opens.
///
/// @threads one at a time
public final class BackupRestore {
  private final BackupDirectory directory;
  private final FileSystem fs;
  private final NewDirectory to;
  private final @Nullable KeyProvider keys;
  private final ByteProgress progress;
  private final LongFunction<History.Epoch> epochs;

  private BackupRestore(
      BackupDirectory directory,
      Path to,
      @Nullable KeyProvider keys,
      LongFunction<History.Epoch> epochs,
      ByteProgress progress) {
    this.epochs = epochs;
    this.directory = directory;
    this.keys = keys;
    this.fs = directory.fileSystem();
    this.to = new NewDirectory(fs, to, "a restore");
    this.progress = progress;
  }

  /// Restores a store into a directory that is empty or missing.
  ///
  /// @param history the number of a history, or null for the only one that the point can mean
  /// @param epochs draws an epoch that starts after a commit
  /// @throws FormatException when the backups do not hold that state
  /// @throws dev.varve.kv.UsageException when `to` is not empty
  /// @throws dev.varve.kv.CorruptionException when the backup is damaged or not whole
  /// @throws IOException when the device refuses
  public static BackupReport restore(
      FileSystem fs,
      Path from,
      @Nullable Long history,
      RestorePoint point,
      Path to,
      @Nullable KeyProvider keys,
      LongFunction<History.Epoch> epochs,
      ByteProgress progress)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, from);
    return new BackupRestore(directory, to, keys, epochs, progress).run(history, point);
  }

  private BackupReport run(@Nullable Long history, RestorePoint point) throws IOException {
    RestoreChoice choice = new RestoreChoice(directory, keys != null);
    RestoreChoice.Plan plan = choice.choose(history, point);
    CommitRestore commits = plan.commits();
    BackupManifest backup = commits.before();
    if (!commits.replays()) {
      List<BackupFile> files =
          backup.files().stream().filter(file -> file.role() != Role.HISTORY).toList();
      if (keys != null) {
        // Restoring copies bytes and needs no key, but a given one must open the result.
        files = BackupKey.unlock(directory, backup, keys).replaceIn(files);
      }
      return write(commits, files, () -> new End(backup.sequence(), List.of()));
    }
    BackupKey key = BackupKey.unlock(directory, backup, keys);
    return write(commits, key.replaceIn(commits.files()), () -> cut(choice, plan, key.store()));
  }

  private End cut(RestoreChoice choice, RestoreChoice.Plan plan, StoreId store) throws IOException {
    CommitRestore commits = plan.commits();
    Instant time = plan.until();
    if (time != null || plan.orEarlier()) {
      CommitRestore.Reach reach = commits.reach(time, fs, to.path(), store);
      if (time != null && !reach.exact() && !plan.orEarlier()) {
        throw choice.inexact(
            time,
            "the log ends at commit "
                + reach.sequence()
                + ", before a bulk load or commits without a time");
      }
      commits = new CommitRestore(commits.before(), commits.after(), reach.sequence());
    }
    return new End(commits.sequence(), commits.cut(fs, to.path(), store));
  }

  /// The last restored commit, and the further files that the log needs.
  private record End(long sequence, List<BackupFile> files) {}

  /// Ends the restored log.
  private interface Finish {
    End run() throws IOException;
  }

  /// The log comes first, since only its content can still show that the point is out of reach.
  private BackupReport write(CommitRestore commits, List<BackupFile> files, Finish finish)
      throws IOException {
    BackupManifest manifest = commits.before();
    boolean existed = fs.exists(to.path());
    to.begin();
    try (PartReader reader = new PartReader(directory, manifest.envelope().store())) {
      progress.begin("restore", files.stream().mapToLong(BackupFile::length).sum());
      BackupFile catalog = files.getFirst();
      List<BackupFile> rest = new ArrayList<>();
      for (BackupFile file : files) {
        switch (StoreFileName.parse(file.name())) {
          case StoreFileName.Catalog _ -> catalog = file;
          case StoreFileName.Segment _ -> write(file, reader);
          default -> rest.add(file);
        }
      }
      End end = finish.run();
      rest.addAll(end.files());
      for (BackupFile file : rest) {
        write(file, reader);
      }
      History parent = commits.after().lineage().source();
      to.add(HistoryFile.NAME);
      HistoryFile.write(fs, to.path(), HistoryFile.fork(parent, epochs.apply(end.sequence())));
      to.sync();
      writeCatalog(catalog, reader);
      return new BackupReport(manifest.info(), end.sequence(), progress.elapsed());
    } catch (Throwable failure) {
      to.undo(failure);
      if (!existed && failure instanceof FormatException) {
        removeTarget();
      }
      throw failure;
    }
  }

  private void removeTarget() {
    try {
      fs.delete(to.path());
    } catch (IOException _) {
      // An empty directory does not hinder the next restore.
    }
  }

  private void write(BackupFile file, PartReader reader) throws IOException {
    try (StoreFile target = to.create(file.name())) {
      for (BackupPart part : file.parts()) {
        long _ = target.append(reader.read(part));
        progress.add(part.length());
      }
      target.sync(SyncMode.FULL);
    }
  }

  private void writeCatalog(BackupFile catalog, PartReader reader) throws IOException {
    to.add(StoreFileName.CATALOG);
    Path path = to.path().resolve(StoreFileName.CATALOG);
    Path temporary = path.resolveSibling(StoreFileName.CATALOG + StoreFileName.TEMPORARY_SUFFIX);
    try (AtomicFile file = AtomicFile.begin(fs, path, temporary)) {
      for (BackupPart part : catalog.parts()) {
        MemorySegment bytes = reader.read(part);
        file.append(bytes.toArray(ValueLayout.JAVA_BYTE), 0, part.length());
        progress.add(part.length());
      }
      file.commit();
    }
  }
}
