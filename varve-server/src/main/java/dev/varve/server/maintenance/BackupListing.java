package dev.varve.server.maintenance;

import dev.varve.Locations;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.VarveException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The report of `VARVE BACKUPS`.
///
/// @param directory the setting `backup-dir`, or null
/// @param intervalMillis the time between scheduled backups, or 0
/// @param keep how many scheduled backups are kept
/// @param running the names of the requested backups that have not ended
public record BackupListing(
    @Nullable String directory,
    long intervalMillis,
    long keep,
    Maintenance.Status scheduled,
    Maintenance.Status verification,
    List<String> running,
    List<Series> series) {

  /// The backups with one name, oldest first.
  ///
  /// @param problem why they cannot be listed, or null
  public record Series(String name, List<BackupInfo> backups, @Nullable String problem) {}

  /// Reads the backup directory.
  public static BackupListing of(Maintenance maintenance, ServerConfig config) {
    Path root = config.path(Setting.BACKUP_DIR);
    return new BackupListing(
        root == null ? null : root.toString(),
        config.number(Setting.BACKUP_INTERVAL),
        config.number(Setting.BACKUP_KEEP),
        maintenance.backupStatus(),
        maintenance.verifyStatus(),
        maintenance.requestedBackups().names(),
        root == null ? List.of() : list(maintenance, root));
  }

  private static List<Series> list(Maintenance maintenance, Path root) {
    // In object storage, Files.isDirectory would hide an unreachable service.
    boolean exists = Locations.isRemote(root) || Files.isDirectory(root);
    try (Stream<Path> children = exists ? Files.list(root) : Stream.empty()) {
      Stream<Series> found =
          children
              .filter(Files::isDirectory)
              .map(child -> child.getFileName().toString())
              .filter(Maintenance.BACKUP_NAME.asMatchPredicate())
              .sorted()
              .map(name -> read(maintenance, root, name));
      return Stream.concat(Stream.ofNullable(obstacle(root)), found).toList();
    } catch (IOException | StoreIoException e) {
      // The status of the schedule matters most while the directory is unreachable.
      return List.of(
          new Series(
              Maintenance.SCHEDULED,
              List.of(),
              "cannot read the backup-dir " + root + ": " + e.getMessage()));
    }
  }

  /// Returns why no backup can be written to a local directory, or null.
  private static @Nullable Series obstacle(Path root) {
    if (Locations.isRemote(root)) {
      return null;
    }
    Path existing = root.toAbsolutePath();
    while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (Files.isDirectory(existing) && Files.isWritable(existing)) {
      return null;
    }
    return new Series(
        Maintenance.SCHEDULED,
        List.of(),
        "cannot write to the backup-dir %s: %s is not %s"
            .formatted(root, existing, Files.isDirectory(existing) ? "writable" : "a directory"));
  }

  private static Series read(Maintenance maintenance, Path root, String name) {
    try {
      return new Series(name, maintenance.backupsIn(root.resolve(name)).list(), null);
    } catch (VarveException e) {
      return new Series(name, List.of(), e.getMessage());
    }
  }
}
