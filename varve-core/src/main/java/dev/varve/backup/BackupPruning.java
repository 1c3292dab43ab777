package dev.varve.backup;

import dev.varve.backup.BackupFileName.Data;
import dev.varve.backup.BackupFileName.Manifest;
import dev.varve.backup.BackupFileName.Retired;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.PruneReport;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Removes backups, and data that none needs.
///
/// A backup ends with its manifest, durably; only then its data goes. So what a crash leaves is
/// backups that are whole, and data of nobody.
///
/// @threads one at a time
public final class BackupPruning {
  private final BackupDirectory directory;
  private final BackupMedium medium;

  BackupPruning(BackupDirectory directory) {
    this.directory = directory;
    this.medium = directory.medium();
  }

  /// Removes all backups but those that `retention` keeps.
  ///
  /// @param history the only history to prune, or null for each
  /// @param nowMillis what ages are counted from
  /// @throws dev.varve.kv.CorruptionException when a manifest is damaged: what it needs is unknown,
  ///   and nothing was removed
  /// @throws dev.varve.fs.LockHeldException when somebody changes the directory now
  /// @throws IOException when the device refuses
  public static PruneReport prune(
      FileSystem fs,
      Path path,
      @Nullable Long history,
      BackupRetention retention,
      long nowMillis,
      ByteProgress progress)
      throws IOException {
    return prune(
        fs,
        path,
        (histories, backup) ->
            (history != null
                    && histories.named(history).number()
                        != histories.owner(histories.named(backup.lineage().number())).number())
                || histories.isAmongLast(backup, retention.last())
                || nowMillis - backup.envelope().createdMillis() < retention.newerThan().toMillis(),
        progress);
  }

  /// Removes the backups of one history, unless it is the only one.
  ///
  /// @throws IOException if an I/O error occurs, or the directory is locked
  public static PruneReport dropHistory(
      FileSystem fs, Path path, long history, ByteProgress progress) throws IOException {
    return prune(
        fs,
        path,
        (histories, backup) -> {
          boolean keeps = histories.named(history).number() != backup.lineage().number();
          if (histories.all().size() == 1) {
            throw new UsageException(
                "history " + history + " is the only one in " + path + "; nothing was removed");
          }
          return keeps;
        },
        progress);
  }

  /// Marks a history as replaced by another, until its store takes a further backup.
  ///
  /// @throws IOException if an I/O error occurs, or the directory is locked
  public static void retire(FileSystem fs, Path path, long history) throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    BackupDirectory.Content _ = directory.list();
    try (DirectoryLock _ = directory.lock()) {
      Histories histories = new Histories(directory, directory.list());
      Histories.Branch branch = histories.named(history);
      if (branch.retired()) {
        return;
      }
      if (Histories.current(histories.all()).size() == 1) {
        throw new UsageException(
            "history "
                + history
                + " is the only current one in "
                + path
                + "; first back up the store that replaces it");
      }
      directory
          .medium()
          .publish(
              new Retired(branch.end().number()).toString(),
              "varve-retired 1\n".getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static PruneReport prune(
      FileSystem fs, Path path, BiPredicate<Histories, BackupManifest> keeps, ByteProgress progress)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    BackupDirectory.Content _ = directory.list();
    try (DirectoryLock lock = directory.lock()) {
      assert lock != null;
      return new BackupPruning(directory).prune(keeps, progress);
    }
  }

  private PruneReport prune(BiPredicate<Histories, BackupManifest> keeps, ByteProgress progress)
      throws IOException {
    BackupDirectory.Content content = directory.list();
    List<BackupInfo> removed = new ArrayList<>();
    Set<Data> needed = new HashSet<>();
    Set<Long> unneededArchives = new TreeSet<>(content.archives());
    int kept = 0;
    Histories histories = new Histories(directory, content);
    for (long number : content.backups().descendingSet()) {
      BackupManifest manifest = directory.read(number);
      if (keeps.test(histories, manifest)) {
        kept++;
        noteData(manifest, needed);
        BackupManifest archive = directory.readArchive(number);
        if (archive != null) {
          noteData(archive, needed);
          unneededArchives.remove(number);
        }
      } else {
        removed.add(manifest.info());
      }
    }
    progress.begin("prune backups", 0);
    directory.delete(unneededArchives.stream().map(BackupFileName.Archive::new));
    directory.delete(removed.reversed().stream().map(info -> new Manifest(info.number())));
    medium.sync();
    long freed = directory.delete(content.data().stream().filter(name -> !needed.contains(name)));
    directory.delete(
        removed.stream()
            .map(BackupInfo::number)
            .filter(content.retired()::contains)
            .map(Retired::new));
    medium.delete(content.temporary());
    return new PruneReport(removed.reversed(), kept, freed, progress.elapsed());
  }

  private static void noteData(BackupManifest manifest, Set<Data> needed) {
    manifest.files().forEach(file -> file.parts().forEach(part -> needed.add(part.data())));
  }

  /// Removes what an attempt left that was cut short: no manifest can know it.
  ///
  /// @throws IOException when the device refuses
  void removeUnfinished(BackupDirectory.Content content) throws IOException {
    long last = content.backups().isEmpty() ? 0 : content.backups().last();
    medium.discard(
        content.data().stream().filter(name -> name.backup() > last).map(Data::toString).toList());
    medium.discard(content.temporary());
  }

  /// Removes a backup that was not finished.
  ///
  /// @throws IOException when the device refuses; the next backup removes the rest
  void undo(long number, List<Data> written) throws IOException {
    String manifest = new Manifest(number).toString();
    if (medium.exists(manifest)) {
      medium.delete(List.of(manifest));
      medium.sync();
    }
    medium.discard(written.stream().map(Data::toString).toList());
  }
}
