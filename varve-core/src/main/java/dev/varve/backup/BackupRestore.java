package dev.varve.backup;

import dev.varve.backup.BackupFile.Role;
import dev.varve.format.HistoryFile;
import dev.varve.format.NewDirectory;
import dev.varve.format.StoreFileName;
import dev.varve.fs.AtomicFile;
import dev.varve.fs.FileSystem;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import dev.varve.kv.BackupReport;
import dev.varve.kv.Bookmark;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.History;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.RestorePoint;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  /// @throws FormatException when there is no such backup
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
    BackupDirectory.Content content = directory.list();
    if (content.backups().isEmpty()) {
      throw new FormatException(directory.path(), "there are no backups in " + directory.path());
    }
    if (history == null && point instanceof RestorePoint.Backup(long number)) {
      return restore(directory.read(number));
    }
    Histories histories = new Histories(directory, content);
    List<Histories.Branch> branches =
        history == null ? histories.all() : List.of(histories.named(history));
    return switch (point) {
      case RestorePoint.Newest _ -> {
        List<Histories.Branch> current = Histories.current(branches);
        histories.requireReadableAfter(current.isEmpty() ? 0 : current.getLast().end().number());
        yield newest(histories.only(current).backups());
      }
      case RestorePoint.Backup(long number) ->
          restore(
              branches.getFirst().backups().stream()
                  .filter(each -> each.number() == number)
                  .findAny()
                  .orElseThrow(() -> none(number + " of history " + history)));
      case RestorePoint.Commit(long sequence) -> restore(histories, branches, sequence);
      case RestorePoint.Time(Instant time) -> {
        histories.requireReadableAfter(0);
        List<Histories.Branch> begun =
            branches.stream()
                .filter(
                    each ->
                        each.backups().stream()
                            .anyMatch(backup -> !backup.info().made().isAfter(time)))
                .toList();
        yield asOf(
            begun.isEmpty() ? List.of() : histories.only(Histories.current(begun)).backups(), time);
      }
    };
  }

  private BackupReport newest(List<BackupManifest> manifests) throws IOException {
    BackupManifest backup = manifests.getFirst();
    BackupManifest archive = directory.readArchive(backup.number());
    return archive == null
        ? withoutArchive(manifests, backup, null)
        : replay(new CommitRestore(backup, archive, archive.sequence()), null);
  }

  /// Until a backup has its own archive, that of the backup before has the later commits.
  private BackupReport withoutArchive(
      List<BackupManifest> manifests, BackupManifest backup, @Nullable Instant until)
      throws IOException {
    BackupManifest before =
        manifests.stream().filter(each -> each.number() < backup.number()).findFirst().orElse(null);
    if (before != null && (keys != null || !backup.envelope().store().cipher().isOn())) {
      try {
        BackupManifest log = directory.readArchive(before.number());
        if (log != null
            && log.sequence() > backup.sequence()
            && !log.info().made().isBefore(backup.info().made())) {
          return replay(new CommitRestore(before, log, log.sequence()), until);
        }
      } catch (CorruptionException e) { // The backup does not depend on earlier ones.
        System.getLogger("dev.varve")
            .log(
                System.Logger.Level.WARNING,
                "The restore ends at backup %d. An archive that may hold later commits is corrupt: %s"
                    .formatted(backup.number(), e.getMessage()));
      }
    }
    return restore(backup);
  }

  private BackupReport asOf(List<BackupManifest> manifests, Instant time) throws IOException {
    BackupManifest next = null;
    for (BackupManifest backup : manifests) {
      if (!backup.info().made().isAfter(time)) {
        BackupManifest log = directory.readArchive(backup.number());
        // After an earlier restore, the next backup can lack commits that the archive has.
        if ((log == null || log.info().made().isBefore(time))
            && next != null
            && leadsOn(backup, next)) {
          log = next;
        }
        return log == null
            ? withoutArchive(manifests, backup, time)
            : replay(new CommitRestore(backup, log, log.sequence()), time);
      }
      next = backup;
    }
    throw none("as old as " + time);
  }

  /// Returns whether `next` has the commits since `backup`, and they can be read.
  private boolean leadsOn(BackupManifest backup, BackupManifest next) {
    return next.historyFrom() == backup.sequence()
        && next.sequence() > backup.sequence()
        && (keys != null || !backup.envelope().store().cipher().isOn());
  }

  private BackupReport replay(CommitRestore log, @Nullable Instant until) throws IOException {
    BackupKey key = BackupKey.unlock(directory, log.before(), keys);
    return write(
        log.before(),
        log.after().lineage().source(),
        key.replaceIn(log.files()),
        () -> {
          CommitRestore chosen = until == null ? log : log.until(until, fs, to.path(), key.store());
          return new End(chosen.sequence(), chosen.cut(fs, to.path(), key.store()));
        });
  }

  private BackupReport restore(Histories histories, List<Histories.Branch> branches, long sequence)
      throws IOException {
    histories.requireReadableAfter(0);
    Map<Bookmark, Histories.Branch> holders = new LinkedHashMap<>();
    for (Histories.Branch branch : branches) {
      CommitRestore found = find(branch.backups(), sequence);
      if (found != null) {
        holders.put(found.after().lineage().source().bookmark(sequence), branch);
      }
    }
    CommitRestore chosen =
        holders.isEmpty()
            ? null
            : find(histories.only(List.copyOf(holders.values())).backups(), sequence);
    if (chosen == null) {
      throw none("of commit " + sequence + ", nor two with the log in between,");
    }
    return chosen.before().sequence() == sequence ? restore(chosen.before()) : replay(chosen, null);
  }

  private @Nullable CommitRestore find(List<BackupManifest> manifests, long sequence)
      throws IOException {
    for (BackupManifest manifest : manifests) {
      if (manifest.sequence() == sequence) {
        return new CommitRestore(manifest, manifest, sequence);
      }
      BackupManifest archive =
          manifest.sequence() < sequence ? directory.readArchive(manifest.number()) : null;
      if (archive != null && sequence <= archive.sequence()) {
        return new CommitRestore(manifest, archive, sequence);
      }
    }
    return CommitRestore.find(manifests, sequence);
  }

  private BackupReport restore(BackupManifest manifest) throws IOException {
    List<BackupFile> files =
        manifest.files().stream().filter(file -> file.role() != Role.HISTORY).toList();
    if (keys != null) {
      // Restoring copies bytes and needs no key, but a given one must open the result.
      files = BackupKey.unlock(directory, manifest, keys).replaceIn(files);
    }
    return write(
        manifest,
        manifest.lineage().source(),
        files,
        () -> new End(manifest.sequence(), List.of()));
  }

  /// The last restored commit, and the further files that the log needs.
  private record End(long sequence, List<BackupFile> files) {}

  /** What is done with the files before they are a store. */
  private interface Finish {
    End run() throws IOException;
  }

  private FormatException none(String what) {
    return new FormatException(
        directory.path(),
        "there is no backup "
            + what
            + " in "
            + directory.path()
            + "; varve backups lists the available ones");
  }

  private BackupReport write(
      BackupManifest manifest, History parent, List<BackupFile> files, Finish finish)
      throws IOException {
    to.begin();
    try (PartReader reader = new PartReader(directory, manifest.envelope().store())) {
      progress.begin("restore", files.stream().mapToLong(BackupFile::length).sum());
      BackupFile catalog = files.getFirst();
      for (BackupFile file : files) {
        if (file.name().equals(StoreFileName.CATALOG)) {
          catalog = file;
        } else {
          write(file, reader);
        }
      }
      End end = finish.run();
      for (BackupFile file : end.files()) {
        write(file, reader);
      }
      to.add(HistoryFile.NAME);
      HistoryFile.write(fs, to.path(), HistoryFile.fork(parent, epochs.apply(end.sequence())));
      to.sync();
      writeCatalog(catalog, reader);
      return new BackupReport(manifest.info(), end.sequence(), progress.elapsed());
    } catch (Throwable failure) {
      to.undo(failure);
      throw failure;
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
